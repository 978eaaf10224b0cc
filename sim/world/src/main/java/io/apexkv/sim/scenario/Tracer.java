package io.apexkv.sim.scenario;

import io.apexkv.kernel.DamageLocation;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.wire.FrameError;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.kernel.wire.VoteAnswer;
import io.apexkv.sim.disk.SectorRange;
import io.apexkv.sim.plan.PlannedDamage;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.World;
import io.apexkv.sim.world.WorldObserver;
import java.nio.ByteBuffer;
import java.util.stream.Stream;

/** Writes down what a reader of a trace wants to know. */
final class Tracer implements WorldObserver {

  private final World world;
  private final Transcript text;

  /** By node: what it is, in the words of the paper. */
  private final String[] roles;

  /** By node: the term for which it asked for pre-votes last. */
  private final long[] askedFor;

  /** By node and kind of event: how often it was reported. */
  private final int[][] reported;

  Tracer(World world, Transcript text) {
    this.world = world;
    this.text = text;
    this.roles = new String[world.size() + 1];
    this.askedFor = new long[world.size() + 1];
    this.reported = new int[world.size() + 1][Trace.values().length];
    for (int id = 0; id < roles.length; id++) {
      roles[id] = "follower";
    }
  }

  /** What a node is: leader, follower, candidate or pre-candidate. */
  String role(int node) {
    return roles[node];
  }

  /** How often a node's kernel, in all of its lives, has reported an event. */
  int reported(int node, Trace event) {
    return reported[node][event.ordinal()];
  }

  private void event(SimNode node, String what) {
    text.event(world.nowNanos(), "node " + node.id(), what);
  }

  @Override
  public void sent(SimNode node, int peer, ByteBuffer frames, int offset, int length) {
    for (int at = offset; at < offset + length; at += frames.getInt(at)) {
      if (PeerFrame.kind(frames, at) == PeerFrame.VOTE_ANSWER
          && PeerFrame.group(frames, at) != ClusterMap.GROUP) {
        boolean granted = VoteAnswer.ballot(frames, at + PeerFrame.HEADER_BYTES).isGranted();
        String verb = granted ? "votes for node " : "refuses its vote to node ";
        event(node, verb + peer + " in term " + PeerFrame.term(frames, at));
      }
    }
  }

  @Override
  public void traced(SimNode node, Trace event, long group, long first, long second) {
    if (group == ClusterMap.GROUP && !isOfNode(event)) {
      return;
    }
    reported[node.id()][event.ordinal()]++;
    boolean stays = stays(node.id(), event, first, second);
    switch (event) {
      case RECOVERED -> roles[node.id()] = "follower";
      case FOLLOWER, LEADER, CANDIDATE, PRE_CANDIDATE ->
          roles[node.id()] = ValueFormats.label(event);
      default -> {}
    }
    String what = describe(event, first, second);
    if (!what.isEmpty() && !stays) {
      event(node, what);
    }
  }

  /** Whether an event is about the whole node. Traces leave out what the map's own group does. */
  private static boolean isOfNode(Trace event) {
    return switch (event) {
      case RECOVERED,
          TORN_TAIL_CUT,
          DRAINED,
          FRAME_DROPPED,
          PEER_OUTDATED,
          STRANGER,
          BUSY,
          LOG_FULL,
          MEMORY_FULL ->
          true;
      case PEER_LAGS, PEER_TOO_SLOW, PEER_RELAYED -> true;
      case DISK_FULL, DISK_HAS_ROOM, DISK_HANGS, DISK_GOES_ON, MAP_CHANGED, SERVER_GONE -> true;
      case SERVER_SUSPECT, SERVER_DEAD, SERVER_ALIVE, SUSPICION_REFUTED, DATAGRAMS_UNANSWERED ->
          true;
      case DAMAGE_FOUND, DAMAGE_REPAIRED, REPAIR_STUCK, SCRUBBED -> true;
      default -> false;
    };
  }

  /** Whether a node only goes on being what it is: a follower, or one that asks for pre-votes. */
  private boolean stays(int node, Trace event, long first, long second) {
    boolean same = roles[node].equals(ValueFormats.label(event));
    boolean asksAgain = event == Trace.PRE_CANDIDATE && askedFor[node] == first;
    askedFor[node] = event == Trace.PRE_CANDIDATE ? first : askedFor[node];
    return same && (asksAgain || (event == Trace.FOLLOWER && second == 0));
  }

  /** A sentence without its subject; empty for what happens all the time. */
  private static String describe(Trace event, long first, long second) {
    return switch (event) {
      case RECOVERED -> "recovered: boot " + first + ", entries in its log: " + second;
      case TORN_TAIL_CUT -> "cut a torn batch from the end of its log";
      case FOLLOWER ->
          "follows " + (second == 0 ? "nobody" : "node " + second) + " in term " + first;
      case PRE_CANDIDATE -> "asks for pre-votes for term " + first + ", last index " + second;
      case CANDIDATE -> "asks for votes in term " + first + ", last index " + second;
      case LEADER -> "leads term " + first + ", last index " + second;
      case QUORUM_LOST -> "heard no majority and steps down in term " + first;
      case TRUNCATED -> "cuts its log from index " + first + ", which ended at " + second;
      case CONFLICT -> "goes back to index " + second + " for node " + first;
      case SESSION_OPENED, LOG_READ_BACK -> "";
      case SESSION_EXPIRED ->
          second == 1 ? "evicts a session to make room" : "lets a session expire";
      case DUPLICATE_ANSWERED -> "gives a repeated command its old answer";
      case LOG_FULL -> "has a full log";
      case BUSY -> "refuses a request, it is busy";
      case FRAME_DROPPED -> "drops a frame from node " + first + " for its " + frameError(second);
      case DRAINED -> "has drained";
      case SESSION_REFUSED -> "refuses a session, all places are taken";
      case MEMORY_FULL -> "refuses a write, its memory is full";
      case DISK_FULL -> "has no room on its disk for another log segment";
      case DISK_HAS_ROOM -> "has another log segment";
      case DISK_HANGS -> "has a disk that has not ended a write for " + second + " ms";
      case DISK_GOES_ON -> "has a disk that works again, after " + second + " ms";
      case MEMORY_OVERFLOWS -> "holds more than its memory, with " + first + " bytes of overflow";
      case MEMORY_FITS -> "fits into its memory again";
      case SNAPSHOT_WRITTEN -> "has a snapshot of index " + first;
      case SNAPSHOT_LOADED -> "has loaded its snapshot of index " + first;
      case FETCH_RESUMED -> "asks node " + first + " again for the rest of a snapshot";
      case SNAPSHOT_FETCHED -> "has a snapshot of index " + first + " from node " + second;
      case LOG_GIVEN_UP ->
          "gives up its log, which ended at " + second + ", for a snapshot of index " + first;
      case SERVER_SUSPECT -> "suspects node " + first;
      case SERVER_DEAD -> "takes node " + first + " for dead";
      case SERVER_ALIVE -> "finds node " + first + " alive";
      case SUSPICION_REFUTED -> "refutes a suspicion";
      case DATAGRAMS_UNANSWERED -> "hears node " + first + ", but gets no datagrams from it";
      case PEER_LAGS -> (second > 0 ? "limits" : "no longer limits") + " writes for node " + first;
      case PEER_TOO_SLOW -> "finds node " + first + " too slow to catch up";
      case WRITES_WAIT -> "lets writes wait for room";
      case LONG_OUTAGE -> "warns that its keys have lost " + first / 1000 + " s to an outage";
      case ENTRIES_PARKED -> "parks " + second + " entries, from index " + first;
      case PEER_TOO_OLD -> "ignores node " + first + ", which is at level " + second;
      case HINTS_DELIVERED -> "has delivered " + second + " hints";
      case COPIES_REPAIRED -> "has taken " + second + " writes from another copy";
      case TOMBSTONES_FORGOTTEN -> "forgets " + second + " tombstones";
      case SPILLED -> "has spilled " + first + " bytes, and has " + second + " runs";
      case PEER_RELAYED ->
          second == 0
              ? "closes its tunnel to node " + first
              : "reaches node " + first + " through node " + second;
      case MERGED -> "has merged, and has " + first + " runs";
      case SNAPSHOT_DAMAGED -> "finds its snapshot damaged";
      case SNAPSHOT_WITHOUT_ROOM -> "has no room for a snapshot";
      case FETCH_ABANDONED -> "finds the snapshot of node " + first + " replaced";
      case HANDS_OVER -> "begins to hand over to node " + second;
      case HAND_OVER_FAILED -> "ends its hand-over to node " + second + " without success";
      case LEADER_DISCONNECTED -> "has lost the connection to its leader, node " + second;
      case CONFIGURATION -> "appends a configuration at index " + first + ", voters: " + second;
      case REPLICA_CREATED -> "makes replica " + first;
      case REPLICA_DROPPED -> "drops replica " + first;
      case MAP_CHANGED -> "";
      case SERVER_GONE -> "knows that node " + first + " is gone";
      case REFOUNDED -> "makes itself the only voter in term " + first;
      case DAMAGE_FOUND -> "finds damage in its " + DamageLocation.of(first).part().label();
      case DAMAGE_REPAIRED -> "has repaired its " + DamageLocation.of(first).part().label();
      case REPAIR_STUCK -> "needs help to repair its " + DamageLocation.of(first).part().label();
      case SCRUBBED -> "";
      case IN_DOUBT -> "is in doubt, last index " + second;
      case DOUBT_ENDED -> "is no longer in doubt, index " + second;
      case STRANGER -> "does not listen to a stranger that says it is node " + first;
      case PEER_OUTDATED -> "refuses node " + first + ", whose disk is an older copy";
    };
  }

  private static String frameError(long code) {
    return Stream.of(FrameError.values())
        .filter(error -> error.code() == code)
        .map(ValueFormats::label)
        .findFirst()
        .orElseThrow();
  }

  @Override
  public void damaged(SimNode node, PlannedDamage damage, SectorRange spot) {
    event(node, "is damaged: " + damage.corruption().label() + " " + spot);
  }

  @Override
  public void halted(SimNode node, String message) {
    event(node, "halts: " + firstClause(message));
  }

  @Override
  public void died(SimNode node) {
    event(node, "is down");
    roles[node.id()] = "follower";
  }

  private static String firstClause(String message) {
    String clauses = message.replace(". ", "; ") + ";";
    return clauses.substring(0, clauses.indexOf(';'));
  }
}
