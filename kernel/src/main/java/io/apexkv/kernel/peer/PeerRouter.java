package io.apexkv.kernel.peer;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.FrameError;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;

/** Checks the frames of other servers, and gives each to the part of the kernel that it is for. */
public final class PeerRouter {

  private final ClusterId cluster;
  private final int node;
  private final PeerReceiver raft;
  private final PeerReceiver forwards;
  private final PeerReceiver quorum;
  private final PeerReceiver transfers;
  private final PeerReceiver healing;
  private final PeerReceiver ranges;
  private final PeerReceiver digests;
  private final PeerReceiver refusals;
  private final PeerReceiver reports;
  private final PeerReceiver levels;
  private final PeerReceiver relays;
  private final PeerGate gate;
  private final Crc crc = new Crc();
  private MinUsersIndexListener minUsersIndexListener = (_, _) -> {};

  /**
   * @param raft takes messages of Raft, of one group or of all
   * @param forwards takes what is forwarded, and its answers
   * @param quorum takes the frames of quorum keyspaces
   * @param transfers takes pieces of snapshots, and requests for them
   * @param healing takes what servers ask that have lost a state, and the answers
   * @param ranges takes the key ranges that repair corrupt tables, and requests for them
   * @param digests takes what replicas have hashed
   * @param refusals takes what a peer says that refuses this node
   * @param reports takes what leaders report to the map
   * @param levels takes POSITION, for the level of the peer's program
   * @param relays takes RELAY
   * @param gate sees each intact frame first
   */
  public PeerRouter(
      Config config,
      PeerReceiver raft,
      PeerReceiver forwards,
      PeerReceiver quorum,
      PeerReceiver transfers,
      PeerReceiver healing,
      PeerReceiver ranges,
      PeerReceiver digests,
      PeerReceiver refusals,
      PeerReceiver reports,
      PeerReceiver levels,
      PeerReceiver relays,
      PeerGate gate) {
    cluster = config.cluster();
    node = config.node();
    this.raft = raft;
    this.forwards = forwards;
    this.quorum = quorum;
    this.transfers = transfers;
    this.healing = healing;
    this.ranges = ranges;
    this.digests = digests;
    this.refusals = refusals;
    this.reports = reports;
    this.levels = levels;
    this.relays = relays;
    this.gate = gate;
  }

  /** Gets each minimum {@link PeerFrame#usersIndex}, before the frame's receiver. */
  public interface MinUsersIndexListener {
    void heard(int peer, long minIndex);
  }

  public void onMinUsersIndex(MinUsersIndexListener listener) {
    minUsersIndexListener = listener;
  }

  /** Takes one whole frame; null if it was taken, else why it was dropped. */
  public @Nullable FrameError accept(
      long nowNanos, int peer, ByteBuffer buffer, int offset, int length) {
    FrameError error = PeerFrame.validate(buffer, offset, length, cluster, crc);
    if (error != null) {
      return error;
    }
    if (!gate.admits(peer, PeerFrame.logPosition(buffer, offset))) {
      return null;
    }
    int kind = PeerFrame.kind(buffer, offset);
    if (kind != PeerFrame.FORWARD) {
      minUsersIndexListener.heard(peer, PeerFrame.usersIndex(buffer, offset));
    }
    return switch (kind) {
      case PeerFrame.PRE_VOTE,
          PeerFrame.PRE_VOTE_ANSWER,
          PeerFrame.VOTE,
          PeerFrame.VOTE_ANSWER,
          PeerFrame.TRANSFER,
          PeerFrame.APPEND,
          PeerFrame.APPEND_ANSWER,
          PeerFrame.SNAPSHOT,
          PeerFrame.WANT_ENTRIES,
          PeerFrame.WANTED_ENTRIES ->
          raft.accept(nowNanos, peer, buffer, offset, length);
      case PeerFrame.HEARTBEAT, PeerFrame.HEARTBEAT_ANSWER ->
          acceptForNode(raft, nowNanos, peer, buffer, offset, length);
      case PeerFrame.FORWARD, PeerFrame.FORWARD_ANSWER ->
          acceptForNode(forwards, nowNanos, peer, buffer, offset, length);
      case PeerFrame.HOLDINGS,
          PeerFrame.ASK,
          PeerFrame.ASK_ANSWER,
          PeerFrame.COMPARE,
          PeerFrame.COMPARE_ANSWER,
          PeerFrame.LIST,
          PeerFrame.LIST_ANSWER ->
          acceptForNode(quorum, nowNanos, peer, buffer, offset, length);
      case PeerFrame.FETCH, PeerFrame.PIECE ->
          acceptForNode(transfers, nowNanos, peer, buffer, offset, length);
      case PeerFrame.STATE_WANTED,
          PeerFrame.STATE_OFFER,
          PeerFrame.EPOCH_WANTED,
          PeerFrame.EPOCH_BEGUN ->
          acceptForNode(healing, nowNanos, peer, buffer, offset, length);
      case PeerFrame.RANGE_WANTED, PeerFrame.RANGE_PAGE ->
          acceptForNode(ranges, nowNanos, peer, buffer, offset, length);
      case PeerFrame.DIGEST -> acceptForNode(digests, nowNanos, peer, buffer, offset, length);
      case PeerFrame.REFUSED -> acceptForNode(refusals, nowNanos, peer, buffer, offset, length);
      case PeerFrame.REPORT -> acceptForNode(reports, nowNanos, peer, buffer, offset, length);
      case PeerFrame.POSITION -> acceptForNode(levels, nowNanos, peer, buffer, offset, length);
      case PeerFrame.RELAY -> acceptForNode(relays, nowNanos, peer, buffer, offset, length);
      default -> FrameError.KIND;
    };
  }

  /** A frame from server to server, in which no group is named. */
  private @Nullable FrameError acceptForNode(
      PeerReceiver receiver, long nowNanos, int peer, ByteBuffer buffer, int offset, int length) {
    if (PeerFrame.group(buffer, offset) != 0) {
      return FrameError.GROUP;
    }
    if (PeerFrame.sender(buffer, offset) != peer) {
      return FrameError.SENDER;
    }
    if (PeerFrame.receiver(buffer, offset) != node) {
      return FrameError.RECEIVER;
    }
    return receiver.accept(nowNanos, peer, buffer, offset, length);
  }
}
