package io.apexkv.server.net;

import io.apexkv.kernel.base.Nullable;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The address of a server. A separate thread resolves names, at the start and after every failed
 * attempt to connect, so the event loop never waits for a name server. A look-up that fails keeps
 * the last address.
 */
final class PeerAddress {

  /** Not virtual threads: a silent name server would block their carriers, and so HTTP. */
  private static final Executor RESOLVERS =
      task -> Thread.ofPlatform().daemon().name("resolver").start(task);

  /** Looks a name up, and may block. */
  interface NameService {
    InetAddress find(String host) throws UnknownHostException;
  }

  private final NameService names;
  private final AtomicBoolean isResolving = new AtomicBoolean();
  private final String host;
  private final int port;
  private final boolean literal;
  private volatile @Nullable InetSocketAddress resolved;

  /** Where the server has moved to, by the map. */
  private @Nullable PeerAddress moved;

  /** Both are tried in turn: the map may be older than what this node was given. */
  private boolean usesMoved;

  /**
   * @param address "host:port", the host a name or an address (IPv6 in brackets); empty if it is
   *     unknown until {@link #movedTo}
   * @throws IllegalArgumentException saying what is wrong with it
   */
  PeerAddress(String address) {
    this(address, InetAddress::getByName);
  }

  PeerAddress(String address, NameService names) {
    this.names = names;
    if (address.isEmpty()) {
      host = "";
      port = 0;
      literal = true;
      return;
    }
    int colon = address.lastIndexOf(':');
    if (colon <= 0) {
      throw new IllegalArgumentException("an address is host:port, but got '" + address + "'");
    }
    this.host = address.substring(0, colon);
    this.port = Integer.parseInt(address.substring(colon + 1));
    InetAddress known = literalOf(host);
    this.literal = known != null;
    if (known != null) {
      resolved = new InetSocketAddress(known, port);
    } else {
      refresh();
    }
  }

  /** The address as far as it is known by now, or null. */
  @Nullable
  InetSocketAddress current() {
    return usesMoved && moved != null ? moved.current() : resolved;
  }

  /** The name or literal behind {@link #current}. */
  String host() {
    return usesMoved && moved != null ? moved.host : host;
  }

  /** The map says that the server has moved to this address. */
  void movedTo(String address) {
    if (address.equals(host + ":" + port)) {
      moved = null;
    } else if (moved == null || !address.equals(moved.toString())) {
      moved = new PeerAddress(address, names);
      usesMoved = true;
    }
  }

  /** The present address has not helped. Asks for the name again, without waiting. */
  void refresh() {
    if (moved != null) {
      usesMoved = !usesMoved || host.isEmpty();
      moved.refresh();
    }
    if (!literal && isResolving.compareAndSet(false, true)) {
      RESOLVERS.execute(this::resolve);
    }
  }

  private void resolve() {
    try {
      resolved = new InetSocketAddress(names.find(host), port);
    } catch (UnknownHostException ignored) {
      // Java tells a silent name server and an unknown name alike. The server may still be there.
    } finally {
      isResolving.set(false);
    }
  }

  private static @Nullable InetAddress literalOf(String host) {
    try {
      return InetAddress.ofLiteral(host);
    } catch (IllegalArgumentException aName) {
      return null;
    }
  }

  @Override
  public String toString() {
    return usesMoved && moved != null ? moved.toString() : host + ":" + port;
  }
}
