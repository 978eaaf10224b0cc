package io.apexkv.server.net;

import io.apexkv.kernel.Inputs;

/**
 * A connection that this node closes. It still sends what is queued, then the end of the stream,
 * and ignores all input until the other side closes too. If it closed at once with unread bytes,
 * the system would reset the connection, and the last answer could be lost.
 */
final class Lingering implements ConnectionRole {

  private final Link link;
  private final NetBounds bounds;
  private long untilNanos;
  private boolean outputEnded;

  private Lingering(Link link, NetBounds bounds, long nowNanos) {
    this.link = link;
    this.bounds = bounds;
    untilNanos = nowNanos + bounds.handshakeNanos();
  }

  /** Begins to close a link. */
  static void begin(Link link, NetBounds bounds, long nowNanos) {
    Lingering role = new Lingering(link, bounds, nowNanos);
    link.become(role);
    role.discard();
    role.advance();
  }

  @Override
  public void deliver(Inputs kernel, long nowNanos) {
    discard();
    advance();
  }

  private void discard() {
    if (link.in.size() > 0) {
      link.in.consume(link.in.size());
    }
  }

  @Override
  public void written(int bytes, long nowNanos) {
    untilNanos = nowNanos + bounds.handshakeNanos();
    advance();
  }

  private void advance() {
    if (link.failure() != null) {
      link.close();
      return;
    }
    if (link.pendingBytes() == 0) {
      link.standAside();
      if (link.isOver()) {
        link.close();
      } else if (!outputEnded) {
        outputEnded = true;
        link.endOutput();
      }
    }
  }

  @Override
  public boolean wantsBytes() {
    return true;
  }

  @Override
  public boolean isIdle() {
    return false;
  }

  @Override
  public void sweep(long nowNanos) {
    if (link.pendingBytes() > 0
        ? link.isStalled(nowNanos, bounds.patienceNanos(), Client.MIN_PROGRESS_BYTES)
        : nowNanos - untilNanos > 0) {
      link.close();
    }
  }
}
