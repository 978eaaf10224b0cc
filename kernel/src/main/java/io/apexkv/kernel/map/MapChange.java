package io.apexkv.kernel.map;

import java.util.List;

/**
 * What a client can ask of the cluster's map. Each change can be repeated without harm, so none
 * needs a session.
 */
public sealed interface MapChange {

  /**
   * Adds a server. It gets the next id.
   *
   * @param token random, and not 0; the new row has it, so the client can find that row
   */
  record Join(String address, String zone, int virtualNodes, long token) implements MapChange {}

  /** Moves all replicas away from a server, and then removes it. */
  record Leave(int server) implements MapChange {}

  /** Calls off a {@link Leave} that has not ended yet. */
  record Stay(int server) implements MapChange {}

  /** Declares that a dead server will not come back. A new server may take its address. */
  record Replace(int server) implements MapChange {}

  /**
   * Removes dead servers at once, though groups lose their majority by it. Such groups may be
   * refounded afterwards: see {@link LostMajority}.
   *
   * @param stuck groups whose logs show that they need the lost servers. The map may not know
   * @param stateless replicas of these groups that end, because they could never lead
   */
  record GiveUp(List<Integer> servers, List<Integer> stuck, List<Stateless> stateless)
      implements MapChange {

    public GiveUp {
      servers = List.copyOf(servers);
      stuck = List.copyOf(stuck);
      stateless = List.copyOf(stateless);
    }

    /** All replicas of the other servers stay. */
    public GiveUp(List<Integer> servers, List<Integer> stuck) {
      this(servers, stuck, List.of());
    }
  }

  /** A replica that has lost its state, which no other one can give back. */
  record Stateless(long group, long replica) {}

  /** Gives a server another zone or weight. */
  record Relabel(int server, String zone, int virtualNodes) implements MapChange {}

  /** Gives a server another address. It asks for that itself. */
  record Move(int server, String address) implements MapChange {}

  /** Sets what the cluster does by itself. */
  record SetPolicy(ClusterMap.Policy policy) implements MapChange {}

  /** Lets transactions span partitions. It cannot be undone. */
  record EnableCrossPartitionTransactions() implements MapChange {}

  /** Adds a quorum keyspace. It gets the next id, and its copies a moment later. */
  record CreateKeyspace(KeyspaceSettings settings) implements MapChange {}

  /** Removes a quorum keyspace. All servers delete its keys. */
  record DropKeyspace(int id) implements MapChange {}
}
