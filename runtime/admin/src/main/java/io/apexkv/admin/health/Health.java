package io.apexkv.admin.health;

import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ClusterDescription.GroupStatus;
import io.apexkv.client.core.ClusterDescription.Role;
import io.apexkv.kernel.base.Nullable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Whether a cluster serves, according to what its nodes say at about the same moment.
 *
 * <p>A group has a leader if a node calls itself the leader, and a majority of its voters follows
 * it in the same term. An old leader that does not know yet that it was replaced has no such
 * majority.
 *
 * @param level the worst of all groups and nodes
 * @param members nodes that the cluster has
 * @param serving nodes that serve
 * @param whole whether every node serves, and follows the leader of every group; a full disk or
 *     memory does not count
 * @param shortage why some groups refuse writes; null if none does
 * @param refusing those groups
 * @param leaderless groups without a leader that a majority follows
 */
public record Health(
    Level level,
    int members,
    int serving,
    boolean whole,
    @Nullable Shortage shortage,
    List<Long> refusing,
    List<Long> leaderless) {

  /** How well it is. */
  public enum Level {
    /** Every node serves, follows the leader of every group, and takes what it gets. */
    HEALTHY,
    /** Every group has a leader, but not every node takes part. */
    DEGRADED,
    /**
     * Too few nodes answer to see a majority, but those that answer have a leader. This happens if
     * only one node's port is forwarded.
     */
    UNCLEAR,
    /** Some keys can't be read or written now. */
    UNAVAILABLE;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public Health {
    refusing = List.copyOf(refusing);
    leaderless = List.copyOf(leaderless);
  }

  /**
   * Judges a cluster.
   *
   * @param serving what those that serve said
   */
  public static Health of(Quorums quorums, List<ClusterDescription> serving) {
    List<Long> leaderless = new ArrayList<>();
    List<Long> refusing = new ArrayList<>();
    Shortage shortage = null;
    int groups = serving.isEmpty() ? 0 : serving.getFirst().groups().size();
    for (long group = 1; group <= groups; group++) {
      int leader = leaderOf(group, quorums, serving);
      if (leader == 0) {
        leaderless.add(group);
        continue;
      }
      Shortage found = Shortage.of(group, saidBy(leader, serving), quorums, serving);
      if (found != null) {
        refusing.add(group);
        shortage = shortage == null ? found : shortage;
      }
    }
    boolean whole = serving.size() == quorums.members() && allFollow(quorums, serving);
    Level level;
    if (groups == 0) {
      level = Level.UNAVAILABLE;
    } else if (leaderless.isEmpty()) {
      boolean isAnyFull = serving.stream().anyMatch(Shortage::isDiskFull);
      level = whole && !isAnyFull ? Level.HEALTHY : Level.DEGRADED;
    } else {
      level = Level.UNAVAILABLE;
    }
    return new Health(
        level, quorums.members(), serving.size(), whole, shortage, refusing, leaderless);
  }

  private static ClusterDescription saidBy(int node, List<ClusterDescription> serving) {
    return serving.stream().filter(one -> one.node() == node).findFirst().orElseThrow();
  }

  /**
   * Judges a cluster from outside, where some nodes may be out of reach. If too few nodes answer to
   * see a majority, but they name a leader of every group, the health is unclear.
   */
  static Health fromOutside(Quorums quorums, List<ClusterDescription> serving) {
    Health seen = of(quorums, serving);
    boolean named =
        !serving.isEmpty()
            && !quorums.isMajorityOfAll(serving.stream().map(ClusterDescription::node).toList())
            && seen.leaderless.stream().allMatch(group -> isNamed(group, serving));
    return seen.level == Level.UNAVAILABLE && named ? seen.at(Level.UNCLEAR) : seen;
  }

  /**
   * Whether every group has a leader that all of these nodes follow.
   *
   * @param serving what some of those that serve said
   */
  static boolean allFollow(Quorums quorums, List<ClusterDescription> serving) {
    int groups = serving.isEmpty() ? 0 : serving.getFirst().groups().size();
    for (long group = 1; group <= groups; group++) {
      int leader = leaderOf(group, quorums, serving);
      if (leader == 0 || followers(group, leader, serving).size() < serving.size()) {
        return false;
      }
    }
    return groups > 0;
  }

  /** Whether some node says who leads a group. */
  private static boolean isNamed(long group, List<ClusterDescription> serving) {
    return serving.stream().anyMatch(one -> statusOf(group, one).leader() != 0);
  }

  /** The node that leads a group with a majority behind it; 0 if there is none. */
  public static int leaderOf(long group, Quorums quorums, List<ClusterDescription> serving) {
    for (ClusterDescription one : serving) {
      GroupStatus status = statusOf(group, one);
      if (status.role() == Role.LEADER
          && quorums.isMajority(group, followers(group, one.node(), serving))) {
        return one.node();
      }
    }
    return 0;
  }

  /** Nodes, the leader among them, that follow it in its term. */
  private static List<Integer> followers(long group, int leader, List<ClusterDescription> serving) {
    long term = statusOf(group, saidBy(leader, serving)).term();
    List<Integer> followers = new ArrayList<>();
    for (ClusterDescription one : serving) {
      GroupStatus status = statusOf(group, one);
      if (one.node() == leader || (status.leader() == leader && status.term() == term)) {
        followers.add(one.node());
      }
    }
    return followers;
  }

  public static GroupStatus statusOf(long group, ClusterDescription description) {
    List<GroupStatus> all = description.groups();
    if (group >= 1 && group <= all.size() && all.get((int) group - 1).group() == group) {
      return all.get((int) group - 1); // the usual place
    }
    for (GroupStatus status : all) {
      if (status.group() == group) {
        return status;
      }
    }
    return new GroupStatus(group, Role.FOLLOWER, 0, 0, 0, 0, 0, false, false, false);
  }

  /** Includes the quorum keyspaces, which can only make the health worse. */
  public Health with(KeyspaceSurvey survey) {
    Level other = survey.level();
    return isAvailable() && other != Level.HEALTHY ? at(other) : this;
  }

  /** Turns HEALTHY into DEGRADED if there is a problem. */
  Health degradedIf(boolean hasProblem) {
    return level != Level.HEALTHY || !hasProblem ? this : at(Level.DEGRADED);
  }

  private Health at(Level other) {
    return new Health(other, members, serving, whole, shortage, refusing, leaderless);
  }

  /** The verdict in one word. A shortage matters only while every group has a leader. */
  public String word() {
    if (shortage == null || !isAvailable()) {
      return level.word();
    }
    return shortage == Shortage.MEMORY ? "refusing-values" : "read-only";
  }

  /** Whether nothing is wrong. */
  public boolean isHealthy() {
    return level == Level.HEALTHY && shortage == null;
  }

  /**
   * What clients notice of a cluster in which every group has a leader, and why: {@code serving
   * reads only: the disk is full}. Empty if no group refuses writes.
   *
   * @param groups that there are
   */
  public String refusal(int groups) {
    if (shortage == null || !isAvailable()) {
      return "";
    }
    String where =
        refusing.size() == groups ? "" : " in " + refusing.size() + " of " + groups + " groups";
    return shortage.effect() + where + ": the " + shortage.word() + " is full";
  }

  /** Whether every group is seen to have a leader. */
  public boolean isAvailable() {
    return level == Level.HEALTHY || level == Level.DEGRADED;
  }
}
