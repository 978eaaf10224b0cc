package io.apexkv.kernel.quorum;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;

/**
 * Writes a frame to another server, row by row. Like forwarded requests, these frames leave room
 * for an append and for small messages. So they never keep Raft from speaking.
 */
final class RowWriter {
  static final int NO_ROOM = Outbox.NO_ROOM;

  private final int node;
  private final Outbox outbox;

  final FrameDeduplicator numbers = new FrameDeduplicator();

  private long lastId;
  private int peer;
  private int kind;
  private int roomBytes;
  private int usedBytes;

  /** Where the body begins, once it has a row. */
  private int body;

  RowWriter(Config config, Outbox outbox) {
    node = config.node();
    this.outbox = outbox;
  }

  void booted(long bootCounter) {
    numbers.booted(bootCounter);
    lastId = bootCounter << 40;
  }

  /** A number for a question to other servers, which no earlier one had. */
  long nextId() {
    return ++lastId;
  }

  boolean isConnected(int server) {
    return outbox.isUp(server);
  }

  /** Whether a wait for a frame has timed out; see {@link Outbox#postponedNanos}. */
  boolean isOverdue(long nowNanos, int server, long sinceNanos, long timeoutNanos) {
    return outbox.isOverdue(nowNanos, server, sinceNanos, timeoutNanos);
  }

  /** Whether a client's request has timed out; see {@link Outbox#requestDeadlineNanos}. */
  boolean isExpired(long nowNanos, long sinceNanos, long timeoutNanos) {
    return nowNanos - sinceNanos >= timeoutNanos
        && nowNanos >= outbox.requestDeadlineNanos(Outbox.ANY_PEER, sinceNanos, timeoutNanos);
  }

  /** Rows may follow, and then {@link #end} must. */
  void begin(int toPeer, int frameKind) {
    peer = toPeer;
    kind = frameKind;
    usedBytes = 0;
    roomBytes = kind == PeerFrame.HOLDINGS ? outbox.room(peer) : outbox.roomBesideRaft(peer);
  }

  /** Adds a row; returns where it is to be written in {@link #buffer}, or {@link #NO_ROOM}. */
  int add(int bytes) {
    if (usedBytes + bytes > roomBytes) {
      return NO_ROOM;
    }
    if (usedBytes == 0) {
      boolean hasNumber = kind == PeerFrame.ASK || kind == PeerFrame.ASK_ANSWER;
      body = outbox.begin(peer, kind, 0, node, peer, hasNumber ? numbers.next(peer) : 0, roomBytes);
      if (body < 0) {
        return NO_ROOM;
      }
    }
    usedBytes += bytes;
    return body + usedBytes - bytes;
  }

  /** Sends a frame whose body fills a buffer; false if there is no room. */
  boolean send(int toPeer, int frameKind, ByteBuffer whole) {
    begin(toPeer, frameKind);
    int at = add(whole.capacity());
    if (at >= 0) {
      Bytes.copy(whole, 0, buffer(), at, whole.capacity());
    }
    end();
    return at >= 0;
  }

  /** Bytes of the rows so far. */
  int usedBytes() {
    return usedBytes;
  }

  ByteBuffer buffer() {
    return outbox.buffer();
  }

  /** Sends the frame, if it has a row. */
  void end() {
    if (usedBytes > 0) {
      outbox.end(usedBytes);
    }
  }
}
