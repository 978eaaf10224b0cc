package io.apexkv.kernel.raft;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.raft.Replica.Membership;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.Configuration.Row;
import java.util.ArrayList;
import java.util.List;

/**
 * The replicas of a group that this one knows: a row for each.
 *
 * <p><em>Members</em> are those of the newest configuration, in ascending order of their servers. A
 * <em>stranger</em> is any other one that has sent a message. It is answered like a member, because
 * this replica's configuration may be old. Whoever asks counts by its own (thesis, 4.1).
 */
final class Replicas {

  /** The id of this node's replica while it has none. The group is <em>vacant</em> here then. */
  static final long NONE = 0;

  private static final Replica[] NOBODY = {};

  private final Config config;
  private Replica self;
  private Replica[] members = NOBODY;
  private Replica[] followers = NOBODY;
  private Replica[] others = NOBODY;
  private VoterSet voters = new VoterSet(NOBODY, NOBODY);
  private boolean isAlone;

  /** The replicas of the first configuration, as the one with this id sees them. */
  Replicas(Config config, long group, long id) {
    this.config = config;
    self = new Replica(id, config.node(), config);
    configure(config.firstConfiguration(group), null);
  }

  /** This node's replica has another id; {@link #configure} has to follow. */
  void become(long id) {
    self = new Replica(id, config.node(), config);
  }

  /**
   * Goes by another configuration. What is known of a replica that stays is kept.
   *
   * @param leader stays known, even if it is no member
   */
  void configure(Configuration configuration, @Nullable Replica leader) {
    List<Replica> all = new ArrayList<>();
    List<Replica> now = new ArrayList<>();
    List<Replica> before = new ArrayList<>();
    self.configure(Membership.STRANGER);
    for (Replica other : others) {
      other.configure(Membership.STRANGER);
    }
    for (Row row : configuration.rows()) {
      Replica member = findOrMake(row);
      member.configure(row.votes() ? Membership.VOTER : Membership.NON_VOTER);
      all.add(member);
      if (row.votes()) {
        now.add(member);
      }
      if (row.votedBefore()) {
        before.add(member);
      }
    }
    members = all.toArray(NOBODY);
    voters = new VoterSet(now.toArray(NOBODY), before.toArray(NOBODY));
    isAlone = self.isVoter() && voters.isAll(voter -> voter == self);
    all.removeIf(member -> member.node() == self.node());
    followers = all.toArray(NOBODY);
    if (leader != null && !leader.isMember() && leader != self) {
      all.add(leader);
    }
    others = all.toArray(NOBODY);
  }

  private Replica findOrMake(Row row) {
    for (Replica other : others) {
      if (other.id() == row.replica() && other.node() == row.server()) {
        return other;
      }
    }
    boolean isSelf = row.replica() == self.id() && row.server() == self.node();
    return isSelf ? self : new Replica(row.replica(), row.server(), config);
  }

  /** This node's own. */
  Replica self() {
    return self;
  }

  boolean isVacant() {
    return self.id() == NONE;
  }

  /** Whether this replica is the only voter. */
  boolean isAlone() {
    return isAlone;
  }

  /** Whether this replica and another one are a majority by themselves. */
  boolean isMajorityWith(Replica other) {
    return voters.isMajority(self, other);
  }

  /** The members on other nodes; not to be changed. */
  Replica[] followers() {
    return followers;
  }

  /** These and the strangers; not to be changed. */
  Replica[] others() {
    return others;
  }

  /** Whether no server is known with two replicas, of which only the newer one is heard. */
  boolean hasOneOnEachNode() {
    for (Replica other : others) {
      if (other != newestOn(other.node())) {
        return false;
      }
    }
    return true;
  }

  /** Those that vote. */
  VoterSet voters() {
    return voters;
  }

  /** The nodes of the members of which something holds. */
  List<Integer> nodesWith(VoterSet.Test test) {
    List<Integer> nodes = List.of();
    for (Replica replica : members) {
      if (test.holds(replica)) {
        nodes = nodes.isEmpty() ? new ArrayList<>() : nodes;
        nodes.add(replica.node());
      }
    }
    return nodes;
  }

  /** The member on a node, or null. */
  @Nullable
  Replica onNode(int node) {
    for (Replica replica : members) {
      if (replica.node() == node) {
        return replica;
      }
    }
    return null;
  }

  /** The newest replica that is known on another node, or null. Its earlier ones are dropped. */
  @Nullable
  Replica newestOn(int node) {
    Replica newest = null;
    for (Replica other : others) {
      if (other.node() == node && (newest == null || other.id() > newest.id())) {
        newest = other;
      }
    }
    return newest;
  }

  /** The sender of a message, which may be a new stranger; null if that node can't have it. */
  @Nullable
  Replica sender(int node, long id) {
    Replica newest = newestOn(node);
    if (newest != null && id <= newest.id()) {
      return id == newest.id() ? newest : null;
    }
    if (!Configuration.isIdOn(node, id)) {
      return null;
    }
    List<Replica> all = new ArrayList<>(List.of(others));
    all.removeIf(other -> other.node() == node && !other.isMember());
    Replica stranger = new Replica(id, node, config);
    all.add(stranger);
    others = all.toArray(NOBODY);
    return stranger;
  }

  /** Checks the members against their configuration. */
  void audit(Configuration configuration) {
    int voting = 0;
    for (Row row : configuration.rows()) {
      Replica member = onNode(row.server());
      Check.that(
          member != null
              && member.id() == row.replica()
              && member.isMember()
              && member.isVoter() == row.votes(),
          "each row of the newest configuration has its member",
          row.replica());
      voting += row.votes() ? 1 : 0;
    }
    Check.that(
        members.length == configuration.rows().size() && voters.size() == voting,
        "all members and voters are in the newest configuration");
  }
}
