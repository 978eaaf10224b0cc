package io.apexkv.kernel.peer;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.HandshakeClaim;
import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Streams;
import io.apexkv.kernel.wire.FrameError;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.kernel.wire.RelayHeader;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;

/**
 * Keeps peers connected while their direct link is down or silent, by a {@link Tunnel} through one
 * other server. All frames use the tunnel, so no other protocol depends on a direct link.
 *
 * <pre>
 *   from       when                                         to
 *   direct     PINGs get no answer, but OPEN does           relayed
 *   relayed    a PING gets its PONG                         draining
 *   draining   FINs show that no ordered frame is in flight direct
 *   relayed    silence, or a lost ordered frame             direct, if the host is connected
 * </pre>
 *
 * <p>Timeouts count ticks of half an election timeout, so a pause of this node expires nothing.
 */
public final class PeerLinks implements PeerReceiver {

  private static final int PING_TICKS = 3;
  private static final int BROKEN_TICKS = 5;
  private static final int TUNNEL_TIMEOUT_TICKS = 6;
  private static final int PURPOSE_TOKEN = 0x2FD1;
  private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

  private static final class Link {
    final int peer;

    /** The peer's boot on the host's connection; 0 if there is none. */
    long directBoot;

    /** The peer's boot in the current or last tunnel. */
    long relayedBoot;

    /** For how long the direct link has been down, or silent although this node has used it. */
    long silentTicks;

    int lastRelay;

    /** Ordered frames of ended tunnels that are neither acknowledged nor reported as lost. */
    long framesInDoubt;

    @Nullable Tunnel opening;
    @Nullable Tunnel tunnel;

    Link(int peer) {
      this.peer = peer;
    }
  }

  private final int node;
  private final long seed;
  private final Timing timing;
  private final Lifecycle life;
  private final TraceQueue traces;
  private final Outbox outbox;
  private final PeerListener listener;
  private final LongMap<Link> links = new LongMap<>();
  private long tokens;
  private long nextTickNanos = Long.MIN_VALUE;

  /** After a boot, peers get some time to dial directly. */
  private long graceNanos;

  private boolean needsTimer;

  /** Until when a tunnel through this node may be waiting for a slow link. */
  private long relaysUntilNanos = Long.MIN_VALUE;

  public PeerLinks(
      Config config,
      long seed,
      Lifecycle life,
      TraceQueue traces,
      Outbox outbox,
      PeerListener listener) {
    node = config.node();
    timing = config.timing();
    graceNanos = timing.patienceNanos();
    this.seed = seed;
    this.life = life;
    this.traces = traces;
    this.outbox = outbox;
    this.listener = listener;
  }

  /** The host has a new connection. */
  public void peerUp(int peer, long bootId) {
    Link link = link(peer);
    if (link.tunnel != null && link.relayedBoot != bootId) {
      abort(link);
    }
    Tunnel opening = link.opening;
    if (opening != null && (opening.claim == null || opening.claim.bootId() != bootId)) {
      link.opening = null;
    }
    link.directBoot = bootId;
    link.silentTicks = 0;
    outbox.peerUp(peer);
    if (link.tunnel == null) {
      listener.connected(peer, bootId, link.relayedBoot == bootId);
    }
  }

  /** The host has lost a connection. */
  public void peerDown(int peer) {
    Link lost = link(peer);
    lost.directBoot = 0;
    outbox.peerDown(peer);
    if (lost.tunnel == null) {
      listener.disconnected(peer);
    } else if (lost.tunnel.isDraining) {
      abort(lost);
    }
    for (int i = links.first(); i >= 0; i = links.next(i)) {
      Link link = links.valueAt(i);
      if (link.tunnel != null && link.tunnel.relay == peer) {
        abort(link);
      }
    }
  }

  /** The host has received a frame. */
  public void message(int peer, ByteBuffer buffer, int offset, int length) {
    Link link = link(peer);
    if (link.relayedBoot == 0 || outbox.isDirect(peer)) {
      link.silentTicks = 0;
      listener.received(peer, buffer, offset, length);
    }
  }

  /** Takes {@link io.apexkv.kernel.Inputs#receiving}. Returns whether it has found congestion. */
  public boolean receiving(long nowNanos, int peer, int bytes, long nanos) {
    if (!outbox.isDirect(peer)
        || !outbox
            .congestion(peer)
            .received(nowNanos, bytes, nanos, timing.electionTimeoutNanos())) {
      return false;
    }
    link(peer).silentTicks = 0;
    congested(nowNanos, peer, RelayHeader.CONGESTED);
    return true;
  }

  /** Times a round trip. The far ends of tunnels can't see the congestion, so they are told. */
  private void congested(long nowNanos, int peer, long report) {
    outbox.congestion(peer).congestedNanos = nowNanos;
    listener.congested();
    for (int each : outbox.peers()) {
      if (each == peer || nowNanos < relaysUntilNanos) {
        long token = each == peer ? nowNanos : Congestion.NEVER;
        long received = each == peer ? report : RelayHeader.RELAY_CONGESTED;
        outbox.relay(
            each, new RelayHeader(RelayHeader.PING, node, each, token, 0, 0, received), EMPTY);
      }
    }
  }

  public boolean isTickDue(long nowNanos) {
    return nowNanos >= nextTickNanos;
  }

  /** Probes links and maintains tunnels. Only peers among {@code servers} get a new tunnel. */
  public void tick(long nowNanos, List<Member> servers) {
    long tickNanos = timing.electionTimeoutNanos() / 2;
    nextTickNanos = nowNanos + tickNanos;
    graceNanos = Math.max(0, graceNanos - tickNanos);
    needsTimer = false;
    for (int i = links.first(); i >= 0; i = links.next(i)) {
      maintain(nowNanos, tickNanos, links.valueAt(i));
    }
    for (int i = 0; i < servers.size(); i++) {
      int peer = servers.get(i).node();
      if (peer != node && servers.size() > 2) {
        probe(link(peer));
      }
    }
  }

  /** While all links work, heartbeats cause enough flushes. */
  public long nextDeadlineNanos() {
    return needsTimer ? nextTickNanos : Long.MAX_VALUE;
  }

  private void maintain(long nowNanos, long tickNanos, Link link) {
    if (link.opening != null && ++link.opening.silentTicks >= TUNNEL_TIMEOUT_TICKS) {
      link.opening = null;
    }
    Tunnel tunnel = link.tunnel;
    if (tunnel != null
        && ++tunnel.silentTicks >= TUNNEL_TIMEOUT_TICKS
        && nowNanos
            >= outbox.postponedNanos(
                link.peer,
                nowNanos - tunnel.silentTicks * tickNanos,
                TUNNEL_TIMEOUT_TICKS * tickNanos)) {
      abort(link);
    } else if (tunnel != null) {
      needsTimer = true;
      send(tunnel, tunnel.isDraining ? RelayHeader.FIN : RelayHeader.DATA);
      outbox.relay(link.peer, tunnel.header(RelayHeader.PING), EMPTY);
    }
  }

  private void probe(Link link) {
    if (outbox.takeWasUsed(link.peer) || link.silentTicks > 0 || !outbox.isDirect(link.peer)) {
      link.silentTicks++;
    }
    if (link.silentTicks < PING_TICKS || link.tunnel != null) {
      return;
    }
    needsTimer = true;
    sendProbe(RelayHeader.PING, link.peer, 0);
    if (link.silentTicks >= BROKEN_TICKS && link.opening == null && graceNanos == 0) {
      link.lastRelay = nextRelay(link);
      if (link.lastRelay != 0) {
        link.opening = newTunnel(link.peer, link.lastRelay);
        send(link.opening, RelayHeader.OPEN);
      }
    }
  }

  /** Peers with a working link take turns; 0 if there is none. */
  private int nextRelay(Link link) {
    int first = 0;
    for (int peer : outbox.peers()) {
      if (outbox.isDirect(peer)
          && link(peer).silentTicks < BROKEN_TICKS
          && link(peer).tunnel == null) {
        if (peer > link.lastRelay) {
          return peer;
        }
        first = first == 0 ? peer : first;
      }
    }
    return first;
  }

  /** Takes RELAY. */
  @Override
  public @Nullable FrameError accept(
      long nowNanos, int peer, ByteBuffer buffer, int offset, int length) {
    int headBytes = PeerFrame.HEADER_BYTES + RelayHeader.BYTES;
    if (length < headBytes) {
      return FrameError.BODY;
    }
    RelayHeader header = RelayHeader.read(buffer, offset + PeerFrame.HEADER_BYTES);
    ByteBuffer payload = buffer.slice(offset + headBytes, length - headBytes);
    boolean isProbe = header.type() == RelayHeader.PING || header.type() == RelayHeader.PONG;
    boolean isFirstHop = isProbe || header.target() != node;
    if (isFirstHop != (header.origin() == peer)
        || header.origin() == node
        || header.origin() <= 0) {
      return FrameError.SENDER;
    }
    if (header.target() != node) {
      relaysUntilNanos = nowNanos + Congestion.MAX_WAIT_NANOS;
      outbox.relay(header.target(), header, payload);
      return null;
    }
    switch (header.type()) {
      case RelayHeader.PING -> onPing(nowNanos, peer, header);
      case RelayHeader.PONG -> onPong(nowNanos, peer, header);
      case RelayHeader.OPEN, RelayHeader.ACCEPT -> onHandshake(peer, header, payload);
      case RelayHeader.DATA, RelayHeader.FIN -> onTunnelFrame(header, payload);
      default -> {
        return FrameError.BODY;
      }
    }
    return null;
  }

  private void onPing(long nowNanos, int peer, RelayHeader header) {
    sendProbe(RelayHeader.PONG, peer, header.originToken());
    if (header.received() == RelayHeader.CONGESTED && outbox.isDirect(peer)) {
      outbox.congestion(peer).reported(nowNanos, timing.electionTimeoutNanos());
      congested(nowNanos, peer, 0);
    } else if (header.received() == RelayHeader.RELAY_CONGESTED && outbox.isDirect(peer)) {
      outbox.congestion(peer).relayedNanos = nowNanos;
    }
  }

  private void onPong(long nowNanos, int peer, RelayHeader header) {
    outbox.congestion(peer).echoed(nowNanos, header.targetToken(), timing.electionTimeoutNanos());
    Tunnel tunnel = link(peer).tunnel;
    if (tunnel != null && header.targetToken() == tunnel.token) {
      tunnel.isDraining = true;
      send(tunnel, RelayHeader.FIN);
    }
  }

  private void onHandshake(int relay, RelayHeader header, ByteBuffer payload) {
    HandshakeClaim claim = HandshakeClaim.decode(payload, 0, payload.capacity());
    if (claim == null || claim.node() != header.origin() || !mayConnect(claim)) {
      return;
    }
    Link link = link(claim.node());
    Tunnel opening = link.opening;
    Tunnel proposed = opening != null && opening.claim == null ? opening : null;
    if (header.type() == RelayHeader.OPEN) {
      boolean isDuplicate = opening != null && opening.peerToken == header.originToken();
      // If both ends propose a tunnel, the lower id wins.
      if (!isDuplicate && (proposed == null || link.peer < node)) {
        link.opening = newTunnel(link.peer, relay);
        link.opening.claim = claim;
        link.opening.peerToken = header.originToken();
        send(link.opening, RelayHeader.ACCEPT);
      }
    } else if (proposed != null
        && header.targetToken() == proposed.token
        && link.silentTicks >= BROKEN_TICKS) {
      proposed.claim = claim;
      proposed.peerToken = header.originToken();
      establish(link, proposed);
      send(proposed, RelayHeader.DATA);
    }
  }

  /** A claim that shows a foreign node or an older disk is left to a direct handshake. */
  private boolean mayConnect(HandshakeClaim other) {
    HandshakeClaim own = listener.claim();
    return graceNanos == 0
        && (outbox.isUp(other.node()) || outbox.connected().size() < Config.MAX_SERVERS)
        && own.rejectionReason(other).isEmpty()
        && !own.knowsMoreOf(other)
        && !other.knowsMoreOf(own);
  }

  private void establish(Link link, Tunnel tunnel) {
    HandshakeClaim claim = Objects.requireNonNull(tunnel.claim);
    long oldBoot =
        link.tunnel != null ? link.relayedBoot : outbox.isDirect(link.peer) ? link.directBoot : 0;
    link.opening = null;
    link.relayedBoot = claim.bootId();
    tunnel.silentTicks = 0;
    if (link.directBoot != claim.bootId()) {
      outbox.markStale(link.peer);
    }
    route(link, tunnel);
    link.framesInDoubt = 0; // the listener learns of the new path
    if (oldBoot == claim.bootId()) {
      listener.rerouted(link.peer, oldBoot);
      return;
    }
    if (oldBoot != 0) {
      listener.disconnected(link.peer);
    }
    listener.connected(link.peer, claim.bootId(), /* wasRelayed= */ true);
    listener.greeted(claim);
  }

  private void onTunnelFrame(RelayHeader header, ByteBuffer frame) {
    Link link = links.get(header.origin());
    if (link != null && link.opening != null && link.opening.owns(header)) {
      establish(link, link.opening);
    }
    if (link == null || link.tunnel == null || !link.tunnel.owns(header)) {
      return;
    }
    Tunnel tunnel = link.tunnel;
    tunnel.acknowledged = header.received();
    int kind = frame.capacity() < PeerFrame.HEADER_BYTES ? 0 : PeerFrame.kind(frame, 0);
    long expected = tunnel.received + (Tunnel.isOrdered(kind) ? 1 : 0);
    if (header.sent() > expected) {
      abort(link); // no ordered frame may follow a lost one
    } else if (header.type() == RelayHeader.FIN) {
      onFin(link, tunnel, header);
    } else if (header.sent() == expected) {
      tunnel.received = expected;
      tunnel.silentTicks = tunnel.isDraining ? tunnel.silentTicks : 0;
      if (kind != 0 && kind != PeerFrame.RELAY) {
        listener.received(link.peer, frame, 0, frame.capacity());
      }
    }
  }

  private void onFin(Link link, Tunnel tunnel, RelayHeader header) {
    if (outbox.isDirect(link.peer)) {
      tunnel.isDraining = true;
      send(tunnel, RelayHeader.FIN);
      if (header.received() == tunnel.sent) {
        route(link, null);
      }
    }
  }

  /** Ends a tunnel in which frames may have been lost. */
  private void abort(Link link) {
    route(link, null);
    link.framesInDoubt = 0;
    if (outbox.isDirect(link.peer)) {
      listener.rerouted(link.peer, link.directBoot);
    } else {
      listener.disconnected(link.peer);
    }
  }

  private void route(Link link, @Nullable Tunnel tunnel) {
    link.framesInDoubt += link.tunnel == null ? 0 : link.tunnel.sent - link.tunnel.acknowledged;
    link.tunnel = tunnel;
    outbox.route(link.peer, tunnel);
    traces.add(Trace.PEER_RELAYED, 0, link.peer, tunnel == null ? 0 : tunnel.relay);
  }

  private void send(Tunnel tunnel, int type) {
    boolean hasClaim = type == RelayHeader.OPEN || type == RelayHeader.ACCEPT;
    outbox.relay(
        tunnel.relay,
        tunnel.header(type),
        hasClaim ? ByteBuffer.wrap(listener.claim().encode()) : EMPTY);
  }

  private void sendProbe(int type, int peer, long peerToken) {
    outbox.relay(peer, new RelayHeader(type, node, peer, 0, peerToken, 0, 0), EMPTY);
  }

  private Tunnel newTunnel(int peer, int relay) {
    return new Tunnel(
        node, peer, relay, Streams.draw(seed, PURPOSE_TOKEN, life.bootId(), node, ++tokens));
  }

  private Link link(int peer) {
    Link link = links.get(peer);
    if (link == null) {
      link = new Link(peer);
      links.put(peer, link);
    }
    return link;
  }

  /** Checks the links against the outbox. */
  public void audit() {
    outbox.audit();
    for (int i = links.first(); i >= 0; i = links.next(i)) {
      Link link = links.valueAt(i);
      Tunnel tunnel = link.tunnel;
      boolean isDirect = outbox.isDirect(link.peer);
      Check.that(link.framesInDoubt == 0, "a tunnel's frames arrive, or are reported as lost");
      Check.that(Objects.equals(tunnel, outbox.tunnel(link.peer)), "frames take the link's tunnel");
      Check.that(!isDirect || link.directBoot != 0, "a direct link has a boot");
      if (tunnel != null) {
        Check.that(link(tunnel.relay).directBoot != 0, "a tunnel ends with its relay's connection");
        Check.that(!isDirect || link.directBoot == link.relayedBoot, "both paths lead to one boot");
        Check.that(isDirect || !tunnel.isDraining, "a tunnel drains into a direct link");
      }
    }
  }
}
