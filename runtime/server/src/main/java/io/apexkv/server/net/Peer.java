package io.apexkv.server.net;

import io.apexkv.kernel.base.Nullable;

/** Another server of the cluster, and the one connection to it, if there is one. */
final class Peer {
  final int node;

  /** Where we dial it. Null if it connects to us; then it is kept only with a link. */
  @Nullable PeerAddress address;

  /** The connection under way or up, or null. */
  @Nullable PeerLink link;

  /** Where {@link #link} leads; empty if the peer has dialled. */
  String dialledAddress = "";

  /** Attempts to connect that failed since the last success. */
  int failures;

  /** When to connect next; meaningless while there is a link. */
  long dialAtNanos;

  /** Whether the next attempt is in plain text, because it did not answer the last one in TLS. */
  boolean lacksTls;

  /** Whether it has left the cluster, so that the end of its connection is no failure. */
  boolean isGone;

  Peer(int node, @Nullable PeerAddress address) {
    this.node = node;
    this.address = address;
  }
}
