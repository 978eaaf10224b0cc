package io.apexkv.server.meter;

import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.wire.Append;
import io.apexkv.kernel.wire.AppendAnswer;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;

/**
 * Samples the time from a Raft APPEND to its acknowledgement, for one APPEND per peer at a time. It
 * reads frames before the kernel has validated them.
 */
final class AppendSampler {

  /** A sample without an answer is replaced after this time; its replica may be gone. */
  static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final class Sample {
    boolean isOpen;
    long group;
    long term;
    long lastIndex;
    long beganNanos;
  }

  private final LongMap<Sample> byPeer = new LongMap<>();
  private final DurationCounts times;

  AppendSampler(DurationCounts times) {
    this.times = times;
  }

  /** Sees one frame on its way from a leader to a follower. */
  void toFollower(long nowNanos, int peer, ByteBuffer frame, int offset, int length) {
    int body = offset + PeerFrame.HEADER_BYTES;
    if (length <= PeerFrame.HEADER_BYTES + Append.FIXED_BYTES
        || PeerFrame.kind(frame, offset) != PeerFrame.APPEND) {
      return;
    }
    Sample sample = byPeer.get(peer);
    if (sample == null) {
      sample = new Sample();
      byPeer.put(peer, sample);
    }
    if (!sample.isOpen || nowNanos - sample.beganNanos > TIMEOUT_NANOS) {
      sample.isOpen = true;
      sample.group = PeerFrame.group(frame, offset);
      sample.term = PeerFrame.term(frame, offset);
      sample.lastIndex = Append.previousIndex(frame, body) + Append.count(frame, body);
      sample.beganNanos = nowNanos;
    }
  }

  /** Sees one frame on its way from a follower to a leader. */
  void toLeader(long nowNanos, int peer, ByteBuffer frame, int offset, int length) {
    int body = offset + PeerFrame.HEADER_BYTES;
    if (length < PeerFrame.HEADER_BYTES + AppendAnswer.BYTES
        || PeerFrame.kind(frame, offset) != PeerFrame.APPEND_ANSWER) {
      return;
    }
    Sample sample = byPeer.get(peer);
    if (sample == null || !sample.isOpen || sample.group != PeerFrame.group(frame, offset)) {
      return;
    }
    if (sample.term != PeerFrame.term(frame, offset) || !AppendAnswer.accepted(frame, body)) {
      sample.isOpen = false;
    } else if (AppendAnswer.index(frame, body) >= sample.lastIndex) {
      sample.isOpen = false;
      times.record(nowNanos - sample.beganNanos);
    }
  }

  void disconnected(int peer) {
    byPeer.remove(peer);
  }
}
