package io.apexkv.server.net;

import io.apexkv.kernel.BootId;
import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.HandshakeClaim;
import io.apexkv.kernel.Inputs;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.wire.Hello;
import io.apexkv.kernel.wire.Layout;
import io.apexkv.kernel.wire.Refusal;
import io.apexkv.server.access.AuditEvent;
import io.apexkv.server.log.NodeLogger;
import io.apexkv.server.tls.TlsMode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * The other servers. This node connects to those that it {@linkplain Layout#dials dials}, again and
 * again; the others connect to it. It greets nobody before it has recovered, since a HELLO has its
 * boot id.
 */
final class Peers {

  private static final Logger LOG = NodeLogger.of(Peers.class);

  /** The pause between two attempts to reach a server that is gone. */
  private static final long GONE_DIAL_NANOS = 5_000_000_000L;

  private static final ClusterId NOBODY = new ClusterId(-1, -1);

  private final ServerTransport transport;
  private final NetBounds bounds;
  private final ClusterId cluster;
  private final int self;
  private final Layout layout;

  /** Those that are dialled or connected: at most {@link ClusterMap#MAX_PEERS}, and gone ones. */
  private final List<Peer> others = new ArrayList<>();

  /** Lost servers whose address this node has taken. */
  private final Set<Long> predecessors = new HashSet<>();

  private final SplittableRandom random = new SplittableRandom();
  private final Crc crc = new Crc();
  private final ByteBuffer frame = ByteBuffer.allocate(Refusal.MAX_FRAME_BYTES);

  private ClusterKeys keys = ClusterKeys.NONE;

  /** This node's, as the kernel last told; 0 before it has recovered. */
  private long bootId;

  Peers(
      ServerTransport transport,
      NetBounds bounds,
      ClusterId cluster,
      int self,
      List<Member> members,
      Layout layout) {
    this.transport = transport;
    this.bounds = bounds;
    this.cluster = cluster;
    this.self = self;
    this.layout = layout;
    for (Member member : members) {
      if (!layout.dials(self, member.node())) {
        continue;
      }
      if (member.node() < self && members.contains(new Member(self, member.address()))) {
        predecessors.add((long) member.node());
      } else {
        others.add(new Peer(member.node(), new PeerAddress(member.address())));
      }
    }
  }

  /**
   * A server has left for good. It is still dialled now and then, until another one has its
   * address: if it runs again, it must hear that it is gone.
   */
  void gone(int node) {
    Peer peer = byNode(node);
    if (peer != null) {
      peer.isGone = true;
    }
  }

  /** The map has a new address of a server. */
  void moved(int node, String address) {
    Peer peer = byNode(node);
    if (peer != null && peer.address != null) {
      peer.address.movedTo(address);
    }
  }

  /** A newcomer's first byte was a peer's. It is not answered before we have recovered. */
  void greet(Link link, Inputs kernel, long nowNanos) {
    Optional<String> lack = transport.tls().peerRejection(link.session());
    if (lack.isPresent()) {
      refuseUnread(link, lack.get(), nowNanos);
      return;
    }
    bootId = kernel.bootId();
    if (bootId == 0) {
      link.close();
      return;
    }
    PeerLink role = new PeerLink(this, link, bounds, null, greeting(kernel), nowNanos);
    link.become(role);
    role.deliver(kernel, nowNanos);
  }

  /** Nothing of what the caller has sent is parsed, and it does not learn the cluster's id. */
  private void refuseUnread(Link link, String sentence, long nowNanos) {
    LOG.atWarn().addKeyValue("remote", link.remote()).log("refused a peer: {}", sentence);
    auditRefusal(link, sentence);
    link.send(frame, 0, new Refusal(Refusal.SENDER, sentence).put(frame, 0, NOBODY, self, 0, crc));
    Lingering.begin(link, bounds, nowNanos);
  }

  /** Begins TLS on a connection that we have dialled, unless this one is to be plain text. */
  void secure(Link link, Peer dialled) {
    TlsMode mode = transport.tls().peers();
    if (mode == TlsMode.REQUIRE || (mode == TlsMode.PREFER && !dialled.lacksTls)) {
      link.dialTls(transport.tls().dialling(Objects.requireNonNull(dialled.address).host()));
    }
  }

  /** Handshakes prove these keys from now on. */
  void useKeys(ClusterKeys newKeys) {
    keys = newKeys;
  }

  private PeerHandshake greeting(Inputs kernel) {
    return new PeerHandshake(cluster, keys, Objects.requireNonNull(kernel.claim()));
  }

  /** Our HELLO. */
  ByteBuffer hello(PeerHandshake greeting, int receiver) {
    return greeting.hello(self, receiver, bootId, layout);
  }

  /**
   * Judges a frame of the other side's greeting.
   *
   * @param dialled the server that we meant to connect to, or null if it connected to us
   */
  void handshake(
      PeerLink role,
      Link link,
      @Nullable Peer dialled,
      ByteBuffer bytes,
      int offset,
      int length,
      Inputs kernel,
      long nowNanos) {
    Refusal told = Refusal.read(bytes, offset, length, crc);
    if (told != null) {
      if (dialled != null && dialled.isGone) {
        dialled.address = null;
      }
      link.fail("it refused us: " + told.sentence());
      return;
    }
    PeerHandshake greeting = role.greeting();
    HandshakeClaim claim = greeting.claim();
    if (claim != null) {
      judge(role, dialled, claim, greeting.isProof(bytes, offset, length), kernel, nowNanos);
      return;
    }
    if (!Hello.isHello(bytes, offset, length, crc)) {
      link.fail("its first frame is not an intact HELLO");
      return;
    }
    Refusal refusal = Hello.check(bytes, offset, cluster, self, layout);
    if (refusal == null) {
      refusal = checkSide(dialled, Hello.node(bytes, offset));
    }
    if (refusal != null) {
      logRefusal(link, refusal, bytes, offset);
      refuse(role, link, dialled, refusal, Hello.node(bytes, offset), kernel, nowNanos);
      return;
    }
    greeting.take(bytes, offset, length);
    if (greeting.claim() == null) {
      refuseOldVersion(role, dialled, kernel, nowNanos);
      return;
    }
    if (dialled == null) {
      role.answer(transport.peerBuffers());
    }
    role.greet(greeting.proof(self));
  }

  /** Both sides have sent PROOF, and come to the same result. So neither sends REFUSED. */
  private void judge(
      PeerLink role,
      @Nullable Peer dialled,
      HandshakeClaim claim,
      boolean hasKey,
      Inputs kernel,
      long nowNanos) {
    if (!hasKey) {
      String sentence =
          "nodes "
              + self
              + " and "
              + claim.node()
              + " have no cluster key in common. If they belong to one cluster, start both with"
              + " the same --cluster-key";
      turnAway(role, dialled, sentence, kernel, nowNanos);
      return;
    }
    Refusal late = checkSide(dialled, claim.node()); // others may have connected since its HELLO
    String objection = late == null ? role.greeting().rejection() : late.sentence();
    if (objection.isEmpty()) {
      connect(role, dialled, kernel, nowNanos);
    } else {
      turnAway(role, dialled, objection, kernel, nowNanos);
    }
    kernel.greeted(nowNanos, claim);
  }

  /**
   * An old version that we have dialled gets no REFUSED: it would count that frame as its peer's.
   */
  private void refuseOldVersion(
      PeerLink role, @Nullable Peer dialled, Inputs kernel, long nowNanos) {
    int sender = role.greeting().peer();
    String sentence =
        "node "
            + sender
            + " runs an older version of ApexKV than node "
            + self
            + " supports. If it belongs to this cluster, stop it, and start it with the version"
            + " that the others run";
    if (dialled == null) {
      int length = new Refusal(Refusal.LEVEL, sentence).put(frame, 0, cluster, self, sender, crc);
      role.link().send(frame, 0, length);
    }
    turnAway(role, dialled, sentence, kernel, nowNanos);
  }

  /** Ends a handshake. An older connection of the same node id stays. */
  private void turnAway(
      PeerLink role, @Nullable Peer dialled, String sentence, Inputs kernel, long nowNanos) {
    Lingering.begin(role.link(), bounds, nowNanos);
    if (dialled == null) {
      LOG.atWarn()
          .addKeyValue("remote", role.link().remote())
          .addKeyValue("sender", role.greeting().peer())
          .log("refused a peer: {}", sentence);
      auditRefusal(role.link(), sentence);
      return;
    }
    if (dialled.isGone) {
      dialled.address = null;
    }
    forget(role, dialled, "we refused it: " + sentence, kernel, nowNanos);
  }

  private void connect(PeerLink role, @Nullable Peer dialled, Inputs kernel, long nowNanos) {
    Peer other = dialled != null ? dialled : accept(role.greeting().peer(), kernel, nowNanos);
    other.link = role;
    other.failures = 0;
    transport.routes().peerUp(other.node, other.dialledAddress);
    long itsBootId = role.greeting().bootId();
    LOG.atInfo()
        .addKeyValue("peer", other.node)
        .addKeyValue("peerBoot", BootId.counter(itsBootId))
        .addKeyValue("remote", role.link().remote())
        .log(role.link().hasTls() ? "peer connected with TLS" : "peer connected");
    role.link().identify();
    transport
        .audit()
        .add(
            new AuditEvent(
                AuditEvent.Kind.LOGIN,
                role.link().caller(),
                AuditEvent.EntryPoint.SERVER,
                "node " + other.node,
                ""));
    role.up(other, kernel, itsBootId, nowNanos);
  }

  /** A server has connected to us. That ends its older connection. */
  private Peer accept(int node, Inputs kernel, long nowNanos) {
    Peer known = byNode(node);
    if (known != null && known.link != null) {
      drop(known.link, known, "it connected again", kernel, nowNanos);
    }
    Peer peer = new Peer(node, null);
    others.add(peer);
    return peer;
  }

  /** One connection a pair: opened by the right side, to the server that was meant. */
  private @Nullable Refusal checkSide(@Nullable Peer dialled, int sender) {
    if (dialled != null && dialled.node != sender) {
      return new Refusal(
          Refusal.SENDER,
          "node " + dialled.node + " was dialled, but node " + sender + " answered");
    }
    if (dialled == null && layout.dials(self, sender)) {
      return new Refusal(
          Refusal.SENDER, "node " + self + " connects to node " + sender + ", not the other way");
    }
    if (byNode(sender) == null
        && others.stream().filter(peer -> !peer.isGone || peer.link != null).count()
            >= ClusterMap.MAX_PEERS) {
      return new Refusal(
          Refusal.SENDER,
          "node "
              + self
              + " has no room for more than "
              + ClusterMap.MAX_PEERS
              + " other servers; stop those that have left");
    }
    return null;
  }

  /** If we replace a lost server at its address, the others dial it here until it is gone. */
  private void logRefusal(Link link, Refusal refusal, ByteBuffer hello, int offset) {
    boolean isForPredecessor =
        refusal.code() == Refusal.RECEIVER && predecessors.contains(Hello.receiver(hello, offset));
    LOG.atLevel(isForPredecessor ? Level.DEBUG : Level.WARN)
        .addKeyValue("remote", link.remote())
        .addKeyValue("sender", Hello.node(hello, offset))
        .addKeyValue("code", refusal.code())
        .log("refused a peer: {}", refusal.sentence());
    auditRefusal(link, refusal.sentence());
  }

  private void auditRefusal(Link link, String sentence) {
    transport.audit().refusal(link.caller(), AuditEvent.EntryPoint.SERVER, sentence);
  }

  private void refuse(
      PeerLink role,
      Link link,
      @Nullable Peer dialled,
      Refusal refusal,
      int sender,
      Inputs kernel,
      long nowNanos) {
    int length = refusal.put(frame, 0, cluster, self, sender, crc);
    link.send(frame, 0, length);
    Lingering.begin(link, bounds, nowNanos);
    if (dialled != null) {
      forget(role, dialled, "we refused it: " + refusal.sentence(), kernel, nowNanos);
    }
  }

  /** A connection failed or was ended by the other side. */
  void lost(PeerLink role, @Nullable Peer peer, Inputs kernel, long nowNanos) {
    String failure = role.link().failure();
    drop(role, peer, failure == null ? "it closed the connection" : failure, kernel, nowNanos);
  }

  private void drop(
      PeerLink role, @Nullable Peer peer, String reason, Inputs kernel, long nowNanos) {
    role.link().close();
    forget(role, peer, reason, kernel, nowNanos);
  }

  private void forget(
      PeerLink role, @Nullable Peer peer, String reason, Inputs kernel, long nowNanos) {
    if (peer == null) {
      logStranger(role.link(), reason);
      return;
    }
    if (peer.link != role) {
      return;
    }
    peer.link = null;
    transport.routes().peerDown(peer.node);
    peer.lacksTls = role.link().hasTls() && !role.isUp();
    if (role.isUp()) {
      kernel.peerDown(nowNanos, peer.node);
    }
    if (peer.address == null) {
      others.remove(peer);
    } else {
      retry(peer, peer.address, nowNanos);
    }
    logFailure(peer, reason);
  }

  /** A connection that began like a peer's ended before it told whose it was. */
  private static void logStranger(Link link, String reason) {
    LOG.atWarn()
        .addKeyValue("remote", link.remote())
        .log("a connection began like another server's, and was closed: {}", reason);
  }

  private void retry(Peer peer, PeerAddress address, long nowNanos) {
    peer.dialAtNanos =
        nowNanos
            + (peer.isGone ? GONE_DIAL_NANOS : DialBackoff.nanos(bounds, peer.failures, random));
    peer.failures++;
    address.refresh();
  }

  private static void logFailure(Peer peer, String reason) {
    var line = LOG.atLevel(peer.isGone ? Level.DEBUG : Level.WARN).addKeyValue("peer", peer.node);
    if (peer.address != null) {
      line = line.addKeyValue("address", peer.address.toString());
    }
    line.log("no connection with peer: {}", reason);
  }

  /** Dials who is due; after each flush. */
  void dial(Inputs kernel, long nowNanos) {
    bootId = kernel.bootId();
    if (bootId == 0) {
      return;
    }
    for (int i = 0; i < others.size(); i++) {
      Peer peer = others.get(i);
      if (peer.address != null && peer.link == null && nowNanos - peer.dialAtNanos >= 0) {
        dial(peer, peer.address, kernel, nowNanos);
      }
    }
  }

  private void dial(Peer peer, PeerAddress address, Inputs kernel, long nowNanos) {
    PeerLocations locations = transport.locations();
    locations.addressOf(peer.node).ifPresent(address::movedTo);
    Link link = locations.allows(address.toString()) ? transport.connect(address) : null;
    if (link == null) {
      retry(peer, address, nowNanos);
      logFailure(peer, "its address is not known or not reachable");
      return;
    }
    PeerLink role = new PeerLink(this, link, bounds, peer, greeting(kernel), nowNanos);
    peer.link = role;
    peer.dialledAddress = address.toString();
    link.become(role);
  }

  /** When a peer is to be dialled next; far away while this node has not recovered. */
  long nextDialNanos(long nowNanos) {
    long next = Long.MAX_VALUE;
    if (bootId != 0) {
      for (int i = 0; i < others.size(); i++) {
        Peer peer = others.get(i);
        if (peer.address != null && peer.link == null) {
          next = Math.min(next, Math.max(peer.dialAtNanos - nowNanos, 0));
        }
      }
    }
    return next;
  }

  /** Effect: frames for a peer; lost if it is not connected. */
  void send(int node, ByteBuffer frames, int offset, int length, long nowNanos) {
    Peer peer = byNode(node);
    if (peer != null && peer.link != null && peer.link.isUp()) {
      peer.link.send(frames, offset, length, nowNanos);
    }
  }

  /** Gives the kernel the credit of what was written. */
  void returnCredit(Inputs kernel, long nowNanos) {
    for (int i = 0; i < others.size(); i++) {
      PeerLink link = others.get(i).link;
      if (link != null) {
        link.returnCredit(kernel, nowNanos);
      }
    }
  }

  /** True if a kernel may be waiting for credit that {@link #returnCredit} would give. */
  boolean owesCredit() {
    for (int i = 0; i < others.size(); i++) {
      PeerLink link = others.get(i).link;
      if (link != null && link.owesCredit()) {
        return true;
      }
    }
    return false;
  }

  private @Nullable Peer byNode(int node) {
    for (int i = 0; i < others.size(); i++) {
      if (others.get(i).node == node) {
        return others.get(i);
      }
    }
    return null;
  }
}
