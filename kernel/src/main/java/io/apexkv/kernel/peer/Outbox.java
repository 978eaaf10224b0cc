package io.apexkv.kernel.peer;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.Host;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.Memory;
import io.apexkv.kernel.RepairReport;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.base.InvariantViolation;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.kernel.wire.Refusal;
import io.apexkv.kernel.wire.RelayHeader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Frames on their way to the other servers: one chunk of memory for each, filled during a batch of
 * inputs and given to the host at its end with one {@link Host#send}.
 *
 * <p>There is no backlog: a frame for which the peer's credit or its chunk has no room is refused
 * at {@link #begin}, and whoever wanted it says it later, with newer content, or not at all. So
 * nothing can pile up behind a slow connection, and a frame that was refused was certainly never
 * sent.
 *
 * <pre>{@code
 * int body = outbox.begin(peer, PeerFrame.VOTE, group, sender, receiver, term, VoteRequest.BYTES);
 * if (body >= 0) {
 *   VoteRequest.put(outbox.buffer(), body, lastIndex, lastTerm);
 *   outbox.end(VoteRequest.BYTES);
 * }
 * }</pre>
 */
public final class Outbox {

  /** What {@link #begin} answers if there is no room. */
  public static final int NO_ROOM = -1;

  /** Stands for all peers, in a wait for several. */
  public static final int ANY_PEER = -1;

  /** Room that large frames leave to heartbeats, votes and answers. */
  public static final int SMALL_MESSAGES_BYTES = 2048;

  private static final int ENVELOPE_BYTES = PeerFrame.HEADER_BYTES + RelayHeader.BYTES;

  private final int node;
  private final ClusterId cluster;
  private final Memory memory;
  private final int appendBytes;
  private final Crc crc = new Crc();

  /** The way to one other server. */
  private static final class Slot {
    final int peer;

    /** Whether it stays while the peer is not connected. */
    final boolean isKept;

    boolean isUp;
    long creditBytes;

    /** Whether the host's connection leads to a boot that has ended. */
    boolean isStale;

    /** Whether the peer may be unable to read anything but POSITION and REFUSED. */
    boolean isWithheld;

    boolean wasUsed;
    @Nullable Tunnel tunnel;
    Congestion congestion = new Congestion();

    /** Filled from 0 to {@code used}, never beyond the credit. */
    @Nullable ByteBuffer chunk;

    int used;

    /** Bytes of entries that found no room when appends were last written; 0 if all did. */
    int wantedBytes;

    Slot(int peer, boolean isKept) {
      this.peer = peer;
      this.isKept = isKept;
    }
  }

  /** Those that this server began with, and the later ones that are connected; ascending. */
  private final List<Slot> slots = new ArrayList<>();

  private int[] peers = {};

  private final List<Integer> everConnected = new ArrayList<>();

  /** Stands for every other server: it is never up. */
  private final Slot unknown = new Slot(0, true);

  /** The slot of the frame between begin and end, or null. */
  private @Nullable Slot open;

  /** The tunnel of that frame, or null. */
  private @Nullable Tunnel openTunnel;

  private long logPosition;
  private long forwardUsersIndex;
  private long minUsersIndex;

  /** An outbox to every member but the node itself; memory is taken with the first frame. */
  public Outbox(Config config) {
    node = config.node();
    cluster = config.cluster();
    appendBytes = config.limits().appendBytes();
    memory = config.memory();
    for (Member member : config.members()) {
      if (member.node() != config.node()) {
        slots.add(new Slot(member.node(), true));
      }
    }
    list();
  }

  private void list() {
    slots.sort(Comparator.comparingInt(slot -> slot.peer));
    peers = new int[slots.size()];
    for (int i = 0; i < peers.length; i++) {
      peers[i] = slots.get(i).peer;
    }
  }

  /** The other servers that may be connected, ascending; not to be changed. */
  public int[] peers() {
    return peers;
  }

  /** The other servers that are connected, ascending. */
  public List<Integer> connected() {
    List<Integer> connected = new ArrayList<>();
    for (Slot slot : slots) {
      if (isUp(slot.peer)) {
        connected.add(slot.peer);
      }
    }
    return connected;
  }

  /** Whether the peer has been connected directly since this node started. */
  public boolean wasEverUp(int peer) {
    return everConnected.contains(peer);
  }

  /** A connection to the peer exists, without credit; what was left for an earlier one is void. */
  public void peerUp(int peer) {
    if (!wasEverUp(peer)) {
      everConnected.add(peer);
    }
    reset(addSlot(peer), true);
  }

  private Slot addSlot(int peer) {
    if (slotOf(peer) == unknown) {
      slots.add(new Slot(peer, false));
      list();
    }
    return slotOf(peer);
  }

  /** While a connected peer is withheld, only POSITION and REFUSED find room. */
  public void withhold(int peer, boolean isWithheld) {
    Check.that(isUp(peer), "only a connected peer is withheld", peer);
    slotOf(peer).isWithheld = isWithheld;
  }

  public boolean isWithheld(int peer) {
    return slotOf(peer).isWithheld;
  }

  /** Frames to the peer take this tunnel from now on; with null, the direct link. */
  void route(int peer, @Nullable Tunnel tunnel) {
    Slot slot = addSlot(peer);
    slot.tunnel = tunnel;
    removeIfUnused(slot);
  }

  /**
   * The host's current connection carries only probes from now on, so that the host sees it fail.
   */
  void markStale(int peer) {
    addSlot(peer).isStale = true;
  }

  /** Whether a frame other than RELAY was due to the peer since the last call. */
  boolean takeWasUsed(int peer) {
    Slot slot = slotOf(peer);
    boolean wasUsed = slot.wasUsed;
    slot.wasUsed = false;
    return wasUsed;
  }

  /** The peers that are connected by a tunnel, ascending. */
  public List<RepairReport.BrokenLink> brokenLinks() {
    List<RepairReport.BrokenLink> broken = new ArrayList<>();
    for (Slot slot : slots) {
      if (slot.tunnel != null) {
        broken.add(new RepairReport.BrokenLink(slot.peer, slot.tunnel.relay));
      }
    }
    return broken;
  }

  /** The peers that are connected without a tunnel, ascending. */
  public List<Integer> connectedDirectly() {
    List<Integer> direct = connected();
    direct.removeIf(peer -> slotOf(peer).tunnel != null);
    return direct;
  }

  /** Whether forwarded requests and answers must wait, or they could overtake those in a tunnel. */
  public boolean holdsForwards(int peer) {
    Tunnel tunnel = tunnel(peer);
    return tunnel != null && tunnel.isDraining;
  }

  @Nullable
  Tunnel tunnel(int peer) {
    return slotOf(peer).tunnel;
  }

  /** The connection is gone; what was not emitted is void. */
  public void peerDown(int peer) {
    Slot slot = slotOf(peer);
    reset(slot, false);
    ByteBuffer chunk = slot.chunk;
    if (chunk != null) {
      memory.give(chunk);
      slot.chunk = null;
    }
    removeIfUnused(slot);
  }

  private void removeIfUnused(Slot slot) {
    if (!slot.isKept && !slot.isUp && slot.tunnel == null) {
      slots.remove(slot);
      list();
    }
  }

  /** The host takes {@code bytes} more. */
  public void sendSpace(int peer, int bytes) {
    slotOf(peer).creditBytes += bytes;
  }

  /** This node's log is durable so far; each frame says so from now on. */
  public void logReached(long position) {
    logPosition = position;
  }

  /** Sets the {@link PeerFrame#usersIndex} of FORWARD, and that of the other frames. */
  public void setUsersIndexes(long forwardIndex, long minIndex) {
    forwardUsersIndex = forwardIndex;
    minUsersIndex = minIndex;
  }

  /** Whether there is a connection to a peer. */
  public boolean isUp(int peer) {
    return isDirect(peer) || slotOf(peer).tunnel != null;
  }

  /** Whether the host has a connection to the peer, which may be silent. */
  boolean isDirect(int peer) {
    Slot slot = slotOf(peer);
    return slot.isUp && !slot.isStale;
  }

  /** The slot whose connection carries the frames of this one. */
  private Slot carrierOf(Slot slot) {
    Tunnel tunnel = slot.tunnel;
    return tunnel != null && !tunnel.isDraining
        ? slotOf(tunnel.relay)
        : slot.isStale ? unknown : slot;
  }

  /** The congestion state of the direct connection to a peer. */
  Congestion congestion(int peer) {
    return slotOf(peer).congestion;
  }

  /**
   * Until when {@link Congestion} postpones the timeout of a wait for a peer's frame, or for its
   * answer to one; {@link Long#MIN_VALUE} if it does not.
   */
  public long postponedNanos(int peer, long sinceNanos, long timeoutNanos) {
    return postpone(peer, sinceNanos, timeoutNanos, /* isOneTrip= */ true);
  }

  /** Whether such a wait has timed out, and is not postponed. */
  public boolean isOverdue(long nowNanos, int peer, long sinceNanos, long timeoutNanos) {
    return nowNanos - sinceNanos >= timeoutNanos
        && nowNanos >= postponedNanos(peer, sinceNanos, timeoutNanos);
  }

  /** The deadline of a client's request, whose value may cross a slow link several times. */
  public long requestDeadlineNanos(int peer, long sinceNanos, long timeoutNanos) {
    return Math.max(
        sinceNanos + timeoutNanos,
        postpone(peer, sinceNanos, timeoutNanos, /* isOneTrip= */ false));
  }

  /** For how long frames to a peer have been queuing on a slow link; negative if they do not. */
  public long backlogNanos(long nowNanos, int peer, long electionTimeoutNanos) {
    return congestion(peer).backlogNanos(nowNanos, electionTimeoutNanos);
  }

  private long postpone(int peer, long sinceNanos, long timeoutNanos, boolean isOneTrip) {
    long untilNanos = Congestion.NEVER;
    for (int i = 0; i < peers.length; i++) {
      if (peers[i] == peer || peer == ANY_PEER) {
        Slot carrier = carrierOf(slots.get(i));
        boolean isRelayed = carrier != slots.get(i);
        long nanos = carrier.congestion.postpone(sinceNanos, timeoutNanos, isRelayed, isOneTrip);
        untilNanos = Math.max(untilNanos, nanos);
      }
    }
    return untilNanos;
  }

  /** Bytes of body that one frame to this peer may have now; negative if not even a header fits. */
  public int room(int peer) {
    Slot slot = slotOf(peer);
    Slot carrier = carrierOf(slot);
    return slot.isWithheld ? NO_ROOM : room(carrier) - (carrier == slot ? 0 : ENVELOPE_BYTES);
  }

  private int room(Slot slot) {
    if (!slot.isUp) {
      return NO_ROOM;
    }
    long room = Math.min(slot.creditBytes, memory.chunkBytes()) - slot.used;
    return (int) Math.min(room, PeerFrame.MAX_BYTES) - PeerFrame.HEADER_BYTES;
  }

  /** Appends are written from now on: they tell anew what they {@link #want}. */
  public void beginAppends() {
    for (int i = 0; i < peers.length; i++) {
      slots.get(i).wantedBytes = 0;
    }
  }

  /** An append with so many bytes of entries found no room: others have to leave it some. */
  public void want(int peer, int bytes) {
    Slot slot = carrierOf(slotOf(peer));
    slot.wantedBytes = Math.max(slot.wantedBytes, bytes);
  }

  /** The most that an append to this peer {@linkplain #want wants}. */
  public int wantedBytes(int peer) {
    return carrierOf(slotOf(peer)).wantedBytes;
  }

  /** The {@link #room} that is left if Raft keeps enough for an append and for small messages. */
  public int roomBesideRaft(int peer) {
    return room(peer) - Math.max(appendBytes, wantedBytes(peer)) - SMALL_MESSAGES_BYTES;
  }

  /**
   * Begins a frame and writes its header.
   *
   * @param bodyBytes most bytes that the body will have
   * @return where the body begins in {@link #buffer}, or {@link #NO_ROOM}
   */
  public int begin(
      int peer, int kind, long group, long sender, long receiver, long term, int bodyBytes) {
    Check.that(open == null, "one frame is written at a time");
    Check.that(!(Tunnel.isOrdered(kind) && holdsForwards(peer)), "no forward overtakes a tunnel");
    Slot slot = slotOf(peer);
    Slot carrier = carrierOf(slot);
    int envelopeBytes = carrier == slot ? 0 : ENVELOPE_BYTES;
    slot.wasUsed = true;
    boolean isWithheld = slot.isWithheld && kind != PeerFrame.POSITION && kind != PeerFrame.REFUSED;
    if (isWithheld || bodyBytes > room(carrier) - envelopeBytes || !open(carrier)) {
      return NO_ROOM;
    }
    openTunnel = carrier == slot ? null : slot.tunnel;
    int at = carrier.used + envelopeBytes;
    PeerFrame.putHeader(chunk(carrier), at, kind, cluster, group, sender, receiver, term);
    PeerFrame.putLogPosition(chunk(carrier), at, logPosition);
    PeerFrame.putUsersIndex(
        chunk(carrier), at, kind == PeerFrame.FORWARD ? forwardUsersIndex : minUsersIndex);
    return at + PeerFrame.HEADER_BYTES;
  }

  private boolean open(Slot slot) {
    if (slot.chunk == null) {
      slot.chunk = memory.take();
    }
    open = slot.chunk == null ? null : slot;
    return open != null;
  }

  /**
   * Writes RELAY to the host's connection with a peer, or drops it. Waiting appends go before a
   * large one.
   */
  void relay(int peer, RelayHeader header, ByteBuffer payload) {
    Check.that(open == null, "RELAY does not interrupt another frame");
    Slot slot = slotOf(peer);
    int bodyBytes = RelayHeader.BYTES + payload.capacity();
    int keptBytes = bodyBytes > SMALL_MESSAGES_BYTES ? slot.wantedBytes : 0;
    if (bodyBytes + keptBytes <= room(slot) && open(slot)) {
      putEnvelope(slot, header);
      chunk(slot).put(slot.used + ENVELOPE_BYTES, payload, 0, payload.capacity());
      end(bodyBytes);
    }
  }

  private void putEnvelope(Slot slot, RelayHeader header) {
    PeerFrame.putHeader(chunk(slot), slot.used, PeerFrame.RELAY, cluster, 0, node, slot.peer, 0);
    PeerFrame.putLogPosition(chunk(slot), slot.used, logPosition);
    header.put(chunk(slot), slot.used + PeerFrame.HEADER_BYTES);
  }

  /** The buffer of the frame that was begun. */
  public ByteBuffer buffer() {
    return chunk(begun());
  }

  /** Ends the frame that was begun, with as many bytes of body as were written. */
  public void end(int bodyBytes) {
    Slot slot = begun();
    int length = PeerFrame.HEADER_BYTES + bodyBytes;
    Tunnel tunnel = openTunnel;
    if (tunnel != null) {
      int inner = slot.used + ENVELOPE_BYTES;
      PeerFrame.seal(chunk(slot), inner, length, crc);
      putEnvelope(slot, tunnel.wrap(PeerFrame.kind(chunk(slot), inner)));
      length += ENVELOPE_BYTES;
      openTunnel = null;
    }
    PeerFrame.seal(chunk(slot), slot.used, length, crc);
    slot.used += length;
    Check.that(slot.used <= slot.creditBytes, "frames stay within the credit", slot.used);
    open = null;
  }

  /**
   * Writes REFUSED; false if there is no room.
   *
   * @param bootId of the peer's process that is meant, or 0 if all are
   */
  public boolean refuse(int node, int peer, long bootId, Refusal refusal) {
    int body = begin(peer, PeerFrame.REFUSED, 0, node, peer, bootId, Refusal.MAX_BODY_BYTES);
    if (body >= 0) {
      end(refusal.putBody(buffer(), body));
    }
    return body >= 0;
  }

  /** Gives everything to the host: at most one call for each peer, in ascending order. */
  public void emit(Host host) {
    Check.that(open == null, "no frame is half written");
    for (int i = 0; i < peers.length; i++) {
      Slot slot = slots.get(i);
      if (slot.used > 0) {
        host.send(slot.peer, chunk(slot), 0, slot.used);
        slot.creditBytes -= slot.used;
        slot.used = 0;
      }
    }
  }

  private static void reset(Slot slot, boolean isUp) {
    slot.isUp = isUp;
    slot.isStale = false;
    slot.congestion = new Congestion();
    slot.creditBytes = 0;
    slot.used = 0;
  }

  private Slot begun() {
    return open == null ? unknown : open;
  }

  private static ByteBuffer chunk(Slot slot) {
    ByteBuffer chunk = slot.chunk;
    if (chunk == null) {
      throw new InvariantViolation("a frame was begun");
    }
    return chunk;
  }

  private Slot slotOf(int peer) {
    for (int i = 0; i < peers.length; i++) {
      if (peers[i] == peer) {
        return slots.get(i);
      }
    }
    return unknown;
  }

  void audit() {
    Check.that(peers.length == slots.size() && !unknown.isUp, "each connected peer has a slot");
    for (Slot slot : slots) {
      Check.that(slotOf(slot.peer).equals(slot), "the list of peers leads to their slots");
      Check.that(slot.isUp || slot.chunk == null, "only a connection holds a chunk", slot.peer);
    }
  }
}
