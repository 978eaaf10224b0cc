package io.apexkv.server.meter;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.wire.Append;
import io.apexkv.kernel.wire.AppendAnswer;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class AppendSamplerTest {

  private static final int PEER = 2;
  private static final long MILLI = 1_000_000;

  private final DurationCounts times = new DurationCounts();
  private final AppendSampler sampler = new AppendSampler(times);
  private final ByteBuffer frame = ByteBuffer.allocate(200);

  @Test
  void aSampleEndsWhenItsLastEntryIsAcknowledged() {
    append(MILLI, 10);
    append(2 * MILLI, 20);
    answer(3 * MILLI, 1, true, 9);
    answer(4 * MILLI, 7, true, 10);
    answer(6 * MILLI, 1, true, 10);
    answer(9 * MILLI, 1, true, 20);
    assertEquals(1, times.count());
    assertEquals(0.005, times.sumSeconds());
  }

  @Test
  void aRejectionOrADisconnectDropsTheSample() {
    append(0, 10);
    answer(1, 1, false, 10);
    answer(2, 1, true, 10);
    append(3, 20);
    sampler.disconnected(PEER);
    answer(4, 1, true, 20);
    assertEquals(0, times.count());
  }

  @Test
  void anUnansweredSampleIsReplaced() {
    append(0, 20);
    append(AppendSampler.TIMEOUT_NANOS + MILLI, 10);
    answer(AppendSampler.TIMEOUT_NANOS + 2 * MILLI, 1, true, 10);
    assertEquals(0.001, times.sumSeconds());
  }

  @Test
  void aFrameWithoutItsBodyIsIgnored() {
    append(0, 10);
    frame.limit(PeerFrame.HEADER_BYTES);
    sampler.toFollower(1, PEER + 1, frame, 0, frame.limit());
    header(PeerFrame.APPEND_ANSWER, 1);
    sampler.toLeader(1, PEER, frame, 0, frame.limit());
    assertEquals(0, times.count());
  }

  private void append(long nowNanos, long lastIndex) {
    header(PeerFrame.APPEND, 1);
    Append.put(frame, PeerFrame.HEADER_BYTES, lastIndex - 2, 1, 0, 0, 2);
    sampler.toFollower(nowNanos, PEER, frame, 0, frame.limit());
  }

  private void answer(long nowNanos, long group, boolean isAccepted, long index) {
    header(PeerFrame.APPEND_ANSWER, group);
    AppendAnswer.put(frame, PeerFrame.HEADER_BYTES, isAccepted, index, 0, 0);
    sampler.toLeader(nowNanos, PEER, frame, 0, PeerFrame.HEADER_BYTES + AppendAnswer.BYTES);
  }

  private void header(int kind, long group) {
    PeerFrame.putHeader(frame, 0, kind, new ClusterId(1, 1), group, 1, PEER, 1);
  }
}
