package io.apexkv.server.net;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.PeerFrame;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The per-peer state that the event loop and the {@link HeartbeatRepeater} share: the frames to
 * resend, and a write lock. A thread holds the lock until its frames are fully written to the
 * socket, and neither thread blocks on it.
 */
final class HeartbeatChannel {

  private static final int FREE = 0;
  private static final int HELD_BY_LOOP = 1;
  private static final int HELD_BY_REPEATER = 2;

  /** The frame of one kind that is repeated. */
  private static final class Beat {

    /** The frame is obsolete if the kernel flushes this much later without sending another. */
    private final long validNanos;

    private byte[] frame = {};
    private int bytes;
    private long createdNanos;
    private long sentNanos;

    Beat(long validNanos) {
      this.validNanos = validNanos;
    }

    /** Shorter frames come between the regular ones, and have only some of the groups. */
    void keep(ByteBuffer frames, int offset, int length, long nowNanos) {
      if (length < bytes && nowNanos - createdNanos < validNanos) {
        return;
      }
      if (frame.length < length) {
        frame = new byte[2 * length];
      }
      frames.get(offset, frame, 0, length);
      bytes = length;
      createdNanos = nowNanos;
      sentNanos = nowNanos;
    }
  }

  private final WritableByteChannel channel;
  private final @Nullable TlsStream tls;
  private final long lateNanos;
  private final Beat heartbeat;
  private final Beat answer;

  /** The lock's owner. Initially the event loop, which may still be writing the handshake. */
  private final AtomicInteger writer = new AtomicInteger(HELD_BY_LOOP);

  /** The rest of the repeater thread's partial write. */
  private ByteBuffer unwritten = ByteBuffer.allocate(0);

  HeartbeatChannel(WritableByteChannel channel, @Nullable TlsStream tls, long heartbeatNanos) {
    this.channel = channel;
    this.tls = tls;
    lateNanos = heartbeatNanos * 3 / 2;
    heartbeat = new Beat(heartbeatNanos);
    answer = new Beat(heartbeatNanos * 5 / 2); // the heartbeats may come late themselves
  }

  // The event loop's side.

  /** Captures heartbeats and their responses from the kernel's outgoing frames. */
  void notice(ByteBuffer frames, int offset, int length, long nowNanos) {
    int end = offset + length;
    int at = offset;
    int bytes = PeerFrame.lengthOf(frames, at, length);
    while (bytes > 0 && bytes <= end - at) {
      int kind = PeerFrame.kind(frames, at);
      if (kind == PeerFrame.HEARTBEAT || kind == PeerFrame.HEARTBEAT_ANSWER) {
        synchronized (this) {
          (kind == PeerFrame.HEARTBEAT ? heartbeat : answer).keep(frames, at, bytes, nowNanos);
        }
      }
      at += bytes;
      bytes = PeerFrame.lengthOf(frames, at, end - at);
    }
  }

  /** Takes the write lock; false if the repeater holds it. */
  boolean tryLock() {
    return writer.compareAndExchange(FREE, HELD_BY_LOOP) != HELD_BY_REPEATER;
  }

  /** Releases the write lock, after the event loop has written all its frames. */
  void unlock() {
    writer.set(FREE);
  }

  // The repeater's side.

  boolean isClosed() {
    return !channel.isOpen();
  }

  /**
   * Repeats the frames that are late.
   *
   * @param flushedNanos the time of the loop's last flush
   * @param mayBegin false if it only finishes what it has begun
   */
  void beat(long nowNanos, long flushedNanos, boolean mayBegin) {
    boolean isNew = !unwritten.hasRemaining();
    if (isNew && !(mayBegin && begin(nowNanos, flushedNanos))) {
      return;
    }
    try {
      if (isNew && tls != null) {
        unwritten = tls.encrypted(unwritten);
      }
      channel.write(unwritten);
    } catch (IOException broken) {
      unwritten.limit(0); // the loop notices it too
    }
    if (!unwritten.hasRemaining()) {
      writer.set(FREE);
    }
  }

  private synchronized boolean begin(long nowNanos, long flushedNanos) {
    int heartbeatBytes = dueBytes(heartbeat, nowNanos, flushedNanos);
    int answerBytes = dueBytes(answer, nowNanos, flushedNanos);
    int bytes = heartbeatBytes + answerBytes;
    if (bytes == 0 || !writer.compareAndSet(FREE, HELD_BY_REPEATER)) {
      return false;
    }
    if (unwritten.capacity() < bytes) {
      unwritten = ByteBuffer.allocate(2 * bytes);
    }
    unwritten.clear().put(heartbeat.frame, 0, heartbeatBytes).put(answer.frame, 0, answerBytes);
    unwritten.flip();
    heartbeat.sentNanos = heartbeatBytes > 0 ? nowNanos : heartbeat.sentNanos;
    answer.sentNanos = answerBytes > 0 ? nowNanos : answer.sentNanos;
    return true;
  }

  private int dueBytes(Beat beat, long nowNanos, long flushedNanos) {
    boolean isValid = flushedNanos - beat.createdNanos < beat.validNanos;
    return isValid && nowNanos - beat.sentNanos >= lateNanos ? beat.bytes : 0;
  }
}
