package io.apexkv.kernel.map;

import io.apexkv.kernel.ClusterIdentity;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClusterLevel;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.Configuration.Row;
import io.apexkv.kernel.wire.FeatureGate;
import java.util.ArrayList;
import java.util.List;

/**
 * Which servers belong to the cluster, and where the replicas of each group shall be.
 *
 * @param highestServer the highest id that any server ever had
 * @param highestReplica the highest id that any replica ever had
 * @param level of the oldest program that may run in the cluster. A stored map may have one below
 *     {@link ClusterLevel#OLDEST}
 * @param servers ascending by id
 * @param assignments by group, from group 0 on
 * @param keyspaces the quorum keyspaces; the groups hold the linearizable one
 */
public record ClusterMap(
    int highestServer,
    long highestReplica,
    Policy policy,
    int level,
    List<ServerRow> servers,
    List<Assignment> assignments,
    KeyspaceTable keyspaces,
    ClusterIdentity identity) {

  /**
   * What the cluster does by itself.
   *
   * @param copies replicas of each partition, as far as there are servers
   * @param deadAfterMillis how long a server may be dead before its replicas are rebuilt elsewhere
   * @param minVoters in a group of up to this size all replicas vote, even if their number is even
   * @param flags a bit set. {@link MapChange.SetPolicy} does not change it
   * @param voters if not empty, exactly the replicas on these servers vote, in each group that has
   *     at least {@code minVoters} such replicas, and at least one
   */
  public record Policy(
      int copies, long deadAfterMillis, int minVoters, int flags, List<Integer> voters) {

    public static final int DEFAULT_COPIES = 3;
    public static final int MAX_COPIES = 9;
    public static final long DEFAULT_DEAD_AFTER_MILLIS = 300_000;
    public static final long MIN_DEAD_AFTER_MILLIS = 100;

    /** A year. */
    public static final long MAX_DEAD_AFTER_MILLIS = 365L * 24 * 3_600_000;

    static final int CROSS_PARTITION_TRANSACTIONS = 1;

    /** A stored map may have it. A leader of version 0.3.0 then places replicas by other rules. */
    private static final int OLD_PLACEMENT = 2;

    public Policy {
      voters = List.copyOf(voters);
    }

    /** A policy under which any server may vote. */
    public Policy(int copies, long deadAfterMillis, int minVoters, int flags) {
      this(copies, deadAfterMillis, minVoters, flags, List.of());
    }

    /** A policy under which a group has an odd number of voters. */
    public Policy(int copies, long deadAfterMillis) {
      this(copies, deadAfterMillis, 0);
    }

    /** A policy without flags. */
    public Policy(int copies, long deadAfterMillis, int minVoters) {
      this(copies, deadAfterMillis, minVoters, 0);
    }

    /** Whether a transaction may span partitions. Once true, it stays true. */
    public boolean crossPartitionTransactions() {
      return (flags & CROSS_PARTITION_TRANSACTIONS) != 0;
    }

    public Policy withCrossPartitionTransactions() {
      return withFlags(flags | CROSS_PARTITION_TRANSACTIONS);
    }

    public boolean hasObsoleteFlags() {
      return (flags & OLD_PLACEMENT) != 0;
    }

    public Policy withoutObsoleteFlags() {
      return withFlags(flags & ~OLD_PLACEMENT);
    }

    public Policy withFlags(int newFlags) {
      return new Policy(copies, deadAfterMillis, minVoters, newFlags, voters);
    }

    /** Up to this number of eligible replicas, all vote, even if the number is even. */
    public int allVoteUpTo() {
      return Math.max(minVoters, voters.size());
    }

    /** Those of a group's replicas that may vote, in their order. */
    public List<Row> eligibleVoters(List<Row> replicas) {
      List<Row> listed = new ArrayList<>(replicas);
      listed.removeIf(row -> !voters.contains(row.server()));
      return listed.size() < Math.max(1, minVoters) ? replicas : listed;
    }
  }

  /** The group that holds the map. */
  public static final long GROUP = 0;

  /** Most other servers that a node deals with at once: some that are gone may still greet it. */
  public static final int MAX_PEERS = Config.MAX_SERVERS + 8;

  /** What a server that has joined knows until it gets the map. */
  public static final ClusterMap UNKNOWN =
      new ClusterMap(
          0,
          0,
          new Policy(0, 0),
          0,
          List.of(),
          List.of(),
          KeyspaceTable.NONE,
          ClusterIdentity.NONE);

  public ClusterMap {
    servers = List.copyOf(servers);
    assignments = List.copyOf(assignments);
  }

  /** The map of a cluster that was never changed: all founders vote in all groups. */
  public static ClusterMap ofFounders(List<Member> founders, int groups) {
    List<ServerRow> servers = new ArrayList<>();
    for (Member founder : founders) {
      servers.add(
          new ServerRow(
              founder.node(),
              founder.address(),
              "",
              ServerRow.DEFAULT_VIRTUAL_NODES,
              ServerRow.State.MEMBER,
              0));
    }
    Configuration first = Configuration.ofFounders(founders);
    List<Assignment> assignments = new ArrayList<>();
    for (int group = 0; group <= groups; group++) {
      List<Row> target = new ArrayList<>();
      for (int i = 0; i < founders.size(); i++) {
        target.add(
            first.rows().get((group + i) % founders.size())); // as the first election prefers
      }
      assignments.add(new Assignment(group, target, first, Assignment.Reason.FOUNDED));
    }
    int copies = Math.max(Policy.DEFAULT_COPIES, founders.size());
    return new ClusterMap(
        founders.get(founders.size() - 1).node(),
        Configuration.FIRST_GIVEN_ID - 1,
        new Policy(copies, Policy.DEFAULT_DEAD_AFTER_MILLIS),
        ClusterLevel.OLDEST,
        servers,
        assignments,
        KeyspaceTable.NONE,
        ClusterIdentity.NONE);
  }

  /** What tells this cluster from all others, for clients; 0 if it has none yet. */
  public long incarnation() {
    return identity.incarnation();
  }

  /** The row of a server, or null if it has none. */
  public @Nullable ServerRow server(int id) {
    for (int i = 0; i < servers.size(); i++) { // no iterator: each frame of a peer comes here
      ServerRow server = servers.get(i);
      if (server.id() == id) {
        return server;
      }
    }
    return null;
  }

  /** Whether a server has left for good. A server that is newer than this map has not. */
  public boolean isGone(int server) {
    return server <= highestServer && server(server) == null;
  }

  public Assignment assignment(long group) {
    return assignments.get((int) group);
  }

  /** The assignments of the groups that hold keys: all but that of group 0. */
  public List<Assignment> partitions() {
    return assignments.isEmpty() ? assignments : assignments.subList(1, assignments.size());
  }

  /**
   * Whether a server must drop its replica of a group. This map must be newer than the replica, and
   * neither want it nor show it. A leader reports each configuration before it appends the next
   * one, so such a replica has no vote.
   */
  public boolean hasEnded(long group, long replica) {
    return replica <= highestReplica && !assignment(group).hasReplica(replica);
  }

  /** Whether any partition has a replica on a server, or shall get one there. */
  public boolean hasPartitionOn(int server) {
    for (Assignment partition : partitions()) {
      if (partition.hasServer(server)) {
        return true;
      }
    }
    return false;
  }

  /** Whether every group has what its target asks for. */
  public boolean isSettled() {
    for (Assignment assignment : assignments) {
      if (!assignment.isSettled()) {
        return false;
      }
    }
    return true;
  }

  /** The same with a new row of a server, or with another one in place of the one that it has. */
  public ClusterMap with(ServerRow server) {
    List<ServerRow> rows = new ArrayList<>(servers);
    int place = rows.indexOf(server(server.id()));
    if (place < 0) {
      rows.add(server);
    } else {
      rows.set(place, server);
    }
    int highest = Math.max(highestServer, server.id());
    return new ClusterMap(
        highest, highestReplica, policy, level, rows, assignments, keyspaces, identity);
  }

  /** The same without a server, which is gone from now on. */
  public ClusterMap without(int server) {
    List<ServerRow> rows = new ArrayList<>(servers);
    rows.remove(server(server));
    return new ClusterMap(
        highestServer, highestReplica, policy, level, rows, assignments, keyspaces, identity);
  }

  /** The same with another assignment of one group. The ids of its replicas are used up. */
  public ClusterMap with(Assignment assignment) {
    List<Assignment> rows = new ArrayList<>(assignments);
    rows.set((int) assignment.group(), assignment);
    long highest = highestReplica;
    for (Row row : assignment.target()) {
      highest = Math.max(highest, row.replica());
    }
    return new ClusterMap(
        highestServer, highest, policy, level, servers, rows, keyspaces, identity);
  }

  public ClusterMap with(Policy newPolicy) {
    return new ClusterMap(
        highestServer, highestReplica, newPolicy, level, servers, assignments, keyspaces, identity);
  }

  public ClusterMap with(KeyspaceTable table) {
    return new ClusterMap(
        highestServer, highestReplica, policy, level, servers, assignments, table, identity);
  }

  public ClusterMap with(ClusterIdentity newIdentity) {
    return new ClusterMap(
        highestServer, highestReplica, policy, level, servers, assignments, keyspaces, newIdentity);
  }

  /**
   * Whether nothing but level, identity, flags and addresses has changed since the cluster was
   * founded. Then the cluster moves no replica and no vote by itself.
   */
  public boolean isAsFounded() {
    if (servers.isEmpty() || servers.size() != assignment(GROUP).target().size()) {
      return false;
    }
    List<Member> founders = new ArrayList<>();
    ClusterMap unmoved = with(policy.withFlags(0));
    for (ServerRow server : servers) {
      founders.add(new Member(server.id(), server.address()));
      unmoved = server.hasMoved() ? unmoved.with(server.at(server.address(), false)) : unmoved;
    }
    return unmoved.equals(
        ofFounders(founders, partitions().size()).withLevel(level).with(identity));
  }

  /** Whether a transaction may write to several partitions, and there are several. */
  public boolean spansPartitions() {
    return policy.crossPartitionTransactions() && partitions().size() > 1;
  }

  /** Whether the cluster's level has a feature. */
  public boolean allows(FeatureGate gate) {
    return gate.isOpenAt(level);
  }

  public ClusterMap withLevel(int newLevel) {
    return new ClusterMap(
        highestServer, highestReplica, policy, newLevel, servers, assignments, keyspaces, identity);
  }
}
