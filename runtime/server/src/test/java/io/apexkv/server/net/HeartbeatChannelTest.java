package io.apexkv.server.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which frames are repeated and when, with a heartbeat interval of 30. */
class HeartbeatChannelTest {

  private int roomBytes = Integer.MAX_VALUE;
  private int writtenBytes;

  private final WritableByteChannel socket =
      new WritableByteChannel() {
        @Override
        public int write(ByteBuffer bytes) {
          int count = Math.min(roomBytes, bytes.remaining());
          bytes.position(bytes.position() + count);
          writtenBytes += count;
          return count;
        }

        @Override
        public boolean isOpen() {
          return true;
        }

        @Override
        public void close() {}
      };

  private final HeartbeatChannel line = new HeartbeatChannel(socket, null, 30);

  @BeforeEach
  void greet() {
    line.unlock();
    send(1000, PeerFrame.HEARTBEAT, 200);
  }

  /** The frame comes behind an append. */
  private void send(long now, int kind, int bytes) {
    ByteBuffer frames = ByteBuffer.allocate(77 + bytes);
    PeerFrame.putHeader(frames, 0, PeerFrame.APPEND, new ClusterId(1, 2), 1, 1, 2, 1);
    PeerFrame.seal(frames, 0, 77, new Crc());
    PeerFrame.putHeader(frames, 77, kind, new ClusterId(1, 2), 0, 1, 2, 0);
    PeerFrame.seal(frames, 77, bytes, new Crc());
    line.notice(frames, 0, frames.capacity(), now);
  }

  private int beat(long now, long flushed) {
    writtenBytes = 0;
    line.beat(now, flushed, true);
    return writtenBytes;
  }

  @Test
  void whatIsLateIsRepeatedWithAllItsGroups() {
    send(1010, PeerFrame.HEARTBEAT, 100);
    send(1010, PeerFrame.HEARTBEAT_ANSWER, 150);
    assertEquals(0, beat(1044, 1020));
    assertEquals(200, beat(1045, 1020));
    assertEquals(150, beat(1060, 1020));
    assertEquals(350, beat(1200, 1020));
  }

  @Test
  void aKernelThatHasStoppedLeadingStaysSilent() {
    assertEquals(0, beat(1045, 1030));
  }

  @Test
  void aFrameIsFinishedBeforeTheOtherThreadWrites() {
    assertTrue(line.tryLock());
    assertEquals(0, beat(1045, 1000));
    line.unlock();
    roomBytes = 120;
    assertEquals(120, beat(1060, 1000));
    assertFalse(line.tryLock());
    line.beat(9000, 1000, false);
    assertEquals(200, writtenBytes);
    assertTrue(line.tryLock());
    line.unlock();
    line.beat(9100, 1000, false);
    assertEquals(200, writtenBytes, "nothing more for a loop that hangs");
  }
}
