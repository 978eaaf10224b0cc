package io.apexkv.client.core;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.Placement;
import java.util.List;

/**
 * What one node knows of itself, the cluster and its groups: the answer to DESCRIBE.
 *
 * @param node the node that answered
 * @param clusterHigh first half of the cluster's 128-bit id
 * @param clusterLow second half
 * @param bootCounter how often the node was started with this data
 * @param upNanos how long it has been up
 * @param logBytes bytes of its log in use
 * @param logBudgetBytes bytes at which it refuses writes
 * @param snapshotBytes bytes of its snapshot files
 * @param metrics what it counted since it was started
 * @param diskMode how it writes, for example with O_DIRECT; {@code full (...)} if its disk is full
 * @param placement which group has which key
 * @param members all nodes, at least 1
 * @param groups all groups that hold keys, also those of which the node has no replica
 */
public record ClusterDescription(
    State state,
    Durability durability,
    int node,
    long clusterHigh,
    long clusterLow,
    long bootCounter,
    long upNanos,
    long logBytes,
    long logBudgetBytes,
    long snapshotBytes,
    NodeMetrics metrics,
    String diskMode,
    Placement placement,
    List<Member> members,
    List<GroupStatus> groups) {

  /** In place of an incarnation: the node has not read or received the cluster's map yet. */
  public static final long NOT_KNOWN_YET = -1;

  public ClusterDescription {
    members = List.copyOf(members);
    groups = List.copyOf(groups);
  }

  /**
   * Tells clusters with the same id apart. 0 if the cluster has none, or {@link #NOT_KNOWN_YET}. It
   * is no component, because one more would break the record patterns of programs.
   */
  public long incarnation() {
    return placement.incarnation();
  }

  /** What a node is doing; the order is the protocol's. */
  public enum State {
    RECOVERING,
    SERVING,
    STOPPING,
    /** One that only a later server has. */
    OTHER
  }

  /** When a node counts a write as stored; the order is the protocol's. */
  public enum Durability {
    /** When it is on disk. */
    DURABLE,
    /** The same, and as a leader it waits for its own disk. */
    STRICT,
    /** When it is in memory. */
    UNSAFE,
    /** One that only a later server has. */
    OTHER
  }

  /** A replica's role in Raft; the order is the protocol's. */
  public enum Role {
    FOLLOWER,
    PRE_CANDIDATE,
    CANDIDATE,
    LEADER,
    /** It gets the log, but has no vote. */
    LEARNER,
    /** The node has no replica of the group. It knows only leader and term. */
    NO_REPLICA,
    /** One that only a later server has. */
    OTHER
  }

  /**
   * One node of the cluster.
   *
   * @param address "host:port"
   */
  public record Member(int node, String address) {}

  /**
   * The answering node's replica of one group.
   *
   * @param leader the node that it follows, 0 if it knows none
   * @param term its Raft term
   * @param commit index of the last entry that it knows committed
   * @param applied index of the last entry that it applied
   * @param lastIndex index of the last entry of its log
   * @param stalled whether the node has no memory for the entry after {@code applied}; only older
   *     programs say so
   * @param refusing whether it is the leader and refuses values because its memory is full
   * @param inDoubt whether a crash with unsafe durability may have taken entries that it has not
   *     got back yet
   */
  public record GroupStatus(
      long group,
      Role role,
      int leader,
      long term,
      long commit,
      long applied,
      long lastIndex,
      boolean stalled,
      boolean refusing,
      boolean inDoubt) {}

  /** The address of a node, or null if no member has this number. */
  public @Nullable String addressOf(int node) {
    for (Member member : members) {
      if (member.node() == node) {
        return member.address();
      }
    }
    return null;
  }
}
