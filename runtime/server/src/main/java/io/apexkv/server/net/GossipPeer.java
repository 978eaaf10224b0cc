package io.apexkv.server.net;

import io.apexkv.kernel.base.Nullable;
import java.net.SocketAddress;
import java.util.concurrent.TimeUnit;

/** Where the datagrams for one server go, and which datagram of it was the newest. */
final class GossipPeer {

  /**
   * After this silence the server's name is resolved again, and any authentic datagram counts. Else
   * one start on a copy of its disk, with a higher boot counter, would shut the server out.
   */
  static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(60);

  /** How often the name is resolved while the server's datagrams come from another address. */
  private static final long MOVED_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Null for a server that joined after this one. */
  private final @Nullable PeerAddress configured;

  private @Nullable SocketAddress source;
  private int boot;
  private long number;
  private long heardNanos;
  private long resolvedNanos;

  GossipPeer(@Nullable PeerAddress configured) {
    this.configured = configured;
  }

  /** The map has a new address of the server. */
  void movedTo(String address) {
    if (configured != null) {
      configured.movedTo(address);
    }
  }

  /** Notes an authentic datagram, unless it is a replay or was overtaken. */
  boolean admits(long nowNanos, int itsBoot, long itsNumber, SocketAddress itsSource) {
    boolean isNewer = itsBoot > boot || (itsBoot == boot && itsNumber > number);
    if (!isNewer && nowNanos - heardNanos < SILENCE_NANOS) {
      return false;
    }
    boot = itsBoot;
    number = itsNumber;
    source = itsSource;
    heardNanos = nowNanos;
    return true;
  }

  /** The configured address, else where its newest datagram came from; null if neither is known. */
  @Nullable
  SocketAddress address(long nowNanos) {
    if (configured == null) {
      return source;
    }
    SocketAddress known = configured.current();
    boolean isSilent = nowNanos - Math.max(heardNanos, resolvedNanos) >= SILENCE_NANOS;
    boolean hasMoved =
        source != null && !source.equals(known) && nowNanos - resolvedNanos >= MOVED_NANOS;
    if (known == null || isSilent || hasMoved) {
      resolvedNanos = nowNanos;
      configured.refresh();
    }
    return known == null ? source : known;
  }
}
