package io.apexkv.server.net;

import io.apexkv.kernel.Inputs;
import io.apexkv.server.tls.ServerTls;

/**
 * A new connection that has not yet sent the first byte, which tells what it is. It may stay
 * silent, as connections in a pool do. Only if it has no {@linkplain Places place}, it must send
 * soon. If that byte begins TLS, the first decrypted byte tells. A caller that would be refused as
 * it is must not stay either.
 */
final class Newcomer implements ConnectionRole {

  private static final int PEER_BYTE = 0;

  private final Link link;
  private final Clients clients;
  private final Peers peers;
  private final ServerTls tls;
  private long sinceNanos;
  private final NetBounds bounds;

  Newcomer(
      Link link, Clients clients, Peers peers, ServerTls tls, NetBounds bounds, long nowNanos) {
    this.link = link;
    this.clients = clients;
    this.peers = peers;
    this.tls = tls;
    this.bounds = bounds;
    this.sinceNanos = nowNanos;
  }

  @Override
  public void deliver(Inputs kernel, long nowNanos) {
    if (tls.isOn() && !link.hasTls() && link.in.size() > 0 && firstByte() == ServerTls.FIRST_BYTE) {
      sinceNanos = nowNanos;
      link.acceptTls(tls.accepting(link.caller().address()));
    }
    if (link.session() != null) {
      link.identify();
      if (isWelcome()) {
        link.leaveHandshakes();
      }
    }
    String problem = link.tlsProblem();
    if (problem != null) {
      clients.refuse(link, "its TLS handshake failed: " + problem, nowNanos);
    } else if (link.in.size() == 0 || isInHandshake()) {
      if (link.isOver()) {
        link.close();
      }
    } else if (firstByte() == PEER_BYTE) {
      peers.greet(link, kernel, nowNanos);
    } else {
      clients.admit(link, firstByte(), kernel, nowNanos);
    }
  }

  private boolean isWelcome() {
    return tls.clientRejection(link.session()).isEmpty()
        && !clients.badgeOf(link).mustAuthenticate();
  }

  private int firstByte() {
    return link.in.byteAt(0);
  }

  private boolean isInHandshake() {
    return link.hasTls() && link.session() == null;
  }

  @Override
  public void written(int bytes, long nowNanos) {}

  @Override
  public boolean wantsBytes() {
    return true;
  }

  @Override
  public boolean isIdle() {
    return true;
  }

  @Override
  public void sweep(long nowNanos) {
    if (nowNanos - sinceNanos > bounds.handshakeNanos()
        && (!link.hasPlace() || isInHandshake() || !isWelcome())) {
      link.close();
    }
  }
}
