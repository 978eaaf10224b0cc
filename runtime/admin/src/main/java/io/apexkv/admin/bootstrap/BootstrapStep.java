package io.apexkv.admin.bootstrap;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.MapReport;
import io.apexkv.kernel.map.ServerRow;
import java.util.ArrayList;
import java.util.List;

/**
 * What a node with an empty directory does next. The first row that fits counts:
 *
 * <pre>
 *   a server runs with the id that this node agreed to         Format
 *   a server runs, and this node restores a snapshot           Wait
 *   a server runs, and its map has this node's address         Wait for 'server replace'
 *   a server runs, and its map has a founder with this id      Wait
 *   a server runs, and its map contradicts --peers             Wait
 *   a server runs                                              Join
 *   all founders answer, but restore different snapshots       Refuse
 *   a founder is absent, or has another plan                   Wait
 *   a server of an older cluster has connected                 Wait, except in a restore
 *   the tokens give an id that this node has not agreed to     Agree
 *   a founder has not agreed to it                             Wait
 *   else                                                       Format
 * </pre>
 *
 * <p>If the ids are only positions in a list, the two rows that compare ids do not apply. The node
 * waits instead until the map has a leader, and each member is listed or running.
 */
sealed interface BootstrapStep {

  /** A restored minority has no quorum, so it can neither admit nor replace a server. */
  String AFTER_RESTORE = " If you are restoring a backup, restore every member from the same file.";

  /** Saves the id, tells it, and asks again. */
  record Agree(ClusterId cluster) implements BootstrapStep {}

  /** Formats the directory for a founder. */
  record Format(ClusterId cluster) implements BootstrapStep {}

  /** Joins as a new server, through the server at this address. */
  record Join(String through) implements BootstrapStep {}

  /** Ends the start. */
  record Refuse(String problem, String remedy) implements BootstrapStep {}

  /** Asks again later. */
  record Wait(String reason) implements BootstrapStep {}

  /**
   * Decides.
   *
   * @param address this node's
   * @param others one for each other founder
   */
  static BootstrapStep next(
      Founder self, String address, boolean isPositional, List<PeerState> others) {
    List<PeerState.Serving> servers = new ArrayList<>();
    for (PeerState other : others) {
      if (other instanceof PeerState.Serving server) {
        if (server.cluster().equals(self.agreed())) {
          return new Format(server.cluster());
        }
        servers.add(server);
      }
    }
    if (!servers.isEmpty() && !self.snapshot().isEmpty()) {
      return new Wait(
          ("this member restores a snapshot, but %s still runs another cluster. Stop all its"
                  + " members, and restore the same snapshot on each. To replace only this member,"
                  + " remove it, add it again, and start it with an empty directory.")
              .formatted(servers.getFirst().peer().address()));
    }
    return servers.isEmpty()
        ? found(self, others)
        : enter(self, address, isPositional, others, servers);
  }

  private static BootstrapStep found(Founder self, List<PeerState> others) {
    for (PeerState other : others) {
      if (other instanceof PeerState.Empty(var peer, Founder founder)
          && !founder.snapshot().equals(self.snapshot())) {
        String problem =
            "the members do not restore the same snapshot: this one has %s, and %s has %s."
                .formatted(describe(self), peer.address(), describe(founder));
        String remedy = "Restore one snapshot file on every member, with the same options.";
        // It waits for the last founder, so that every member reports the refusal.
        return others.stream().allMatch(PeerState.Empty.class::isInstance)
            ? new Refuse(problem, remedy)
            : new Wait(problem + " " + remedy);
      }
    }
    List<Founder> all = new ArrayList<>(List.of(self));
    List<String> absent = new ArrayList<>();
    for (PeerState other : others) {
      if (!(other instanceof PeerState.Empty(var peer, Founder founder))) {
        absent.add(other.peer().address());
      } else if (founder.node() == peer.node() && founder.plan().equals(self.plan())) {
        all.add(founder);
      } else {
        return new Wait(
            "%s is node %d with %s, expected node %d with %s."
                    .formatted(
                        peer.address(), founder.node(), founder.plan(), peer.node(), self.plan())
                + " Give all founders the same --peers and --groups.");
      }
    }
    if (!absent.isEmpty()) {
      return new Wait(
          "there is no answer from "
              + String.join(" and ", absent)
              + ". The first start of a cluster needs all founders.");
    }
    if (self.isMissed() && self.snapshot().isEmpty()) {
      return new Wait(
          "a server of an existing cluster has connected to this address, so the node founds no"
              + " new one. If you have its directory, start the node with that. To join that"
              + " cluster, add one of its servers to --peers. For a new cluster, stop the old"
              + " servers, and delete this directory.");
    }
    ClusterId cluster = Founder.clusterOf(all);
    if (!cluster.equals(self.agreed())) {
      return new Agree(cluster);
    }
    return all.stream().allMatch(founder -> cluster.equals(founder.agreed()))
        ? new Format(cluster)
        : new Wait("not all founders have reached each other yet.");
  }

  private static String describe(Founder founder) {
    return founder.snapshot().isEmpty() ? "none" : founder.snapshot();
  }

  private static BootstrapStep enter(
      Founder self,
      String address,
      boolean isPositional,
      List<PeerState> others,
      List<PeerState.Serving> servers) {
    MapReport newest = null;
    String through = servers.getFirst().peer().address();
    for (PeerState.Serving server : servers) {
      MapReport map = server.map();
      if (map != null && (newest == null || map.version() > newest.version())) {
        newest = map;
        through = server.peer().address();
      }
    }
    if (newest == null || newest.map().servers().isEmpty()) {
      return new Wait(
          "a cluster exists at "
              + through
              + ", but that server is still starting, or has another address in its --peers."
              + AFTER_RESTORE);
    }
    for (ServerRow row : newest.map().servers()) {
      if (row.address().equals(address) && row.state() != ServerRow.State.LOST) {
        return new Wait(
            ("the cluster already has server %1$d, which must not return without its data."
                        + " If you have its directory, start the node with that. If it is lost, run"
                        + " 'apex server replace %1$d --servers %2$s'; then this node joins under a"
                        + " new id.")
                    .formatted(row.id(), through)
                + (newest.mapLeader() == 0
                    ? " If a majority is lost, run 'apex refound'." + AFTER_RESTORE
                    : ""));
      }
    }
    if (!isPositional) {
      return joinIfIdsAgree(self, address, others, newest.map(), through);
    }
    if (servers.stream().map(PeerState.Serving::cluster).distinct().count() > 1) {
      return new Wait("the members run different clusters. List only the members of one cluster.");
    }
    if (newest.mapLeader() == 0) {
      return new Wait(
          "the cluster at " + through + " has no quorum. Start a majority of its members.");
    }
    // A member that was only dropped from the list keeps its vote, so this node would get none.
    for (ServerRow row : newest.map().servers()) {
      if (row.isMember() && !isListedOrConnected(row, others)) {
        return new Wait(
            ("server %1$d at %2$s is still a member, but is neither listed nor running. Start it."
                 + " If it is lost, run 'apex server replace %1$d --servers %3$s'; then this node"
                 + " joins.")
                .formatted(row.id(), row.address(), through));
      }
    }
    return new Join(through);
  }

  private static boolean isListedOrConnected(ServerRow row, List<PeerState> others) {
    return others.stream()
        .anyMatch(
            other ->
                other.peer().address().equals(row.address())
                    || (other instanceof PeerState.Serving(_, _, MapReport map)
                        && map != null
                        && (map.mapLeader() == row.id() || map.connected().contains(row.id()))));
  }

  private static BootstrapStep joinIfIdsAgree(
      Founder self, String address, List<PeerState> others, ClusterMap map, String through) {
    // Only a founder's id is its --id. The cluster chose the others, in the order of the joins.
    ServerRow namesake = map.server(self.node());
    if (namesake != null && isFounder(namesake) && namesake.state() != ServerRow.State.LOST) {
      return new Wait(
          ("--id %1$d is the founder at %2$s, but this node is at %3$s. For a new server, choose"
                  + " another --id. If the server at %2$s is lost, replace it first.")
              .formatted(self.node(), namesake.address(), address));
    }
    for (PeerState other : others) {
      if (contradicts(map, other.peer())) {
        return new Wait(
            "--peers has "
                + other.peer()
                + ", but the cluster has no such server. List only the founders and this node.");
      }
    }
    return new Join(through);
  }

  /** A founder may have moved or left. Any other peer must be as in the map. */
  private static boolean contradicts(ClusterMap map, Member peer) {
    ServerRow row = map.server(peer.node());
    return row == null
        ? peer.node() > map.highestServer()
        : !isFounder(row) && !row.address().equals(peer.address());
  }

  private static boolean isFounder(ServerRow row) {
    return row.token() == 0;
  }
}
