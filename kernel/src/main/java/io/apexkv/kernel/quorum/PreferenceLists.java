package io.apexkv.kernel.quorum;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.ring.CopyPlacement;
import io.apexkv.kernel.ring.Ring;
import java.util.List;

/** A keyspace's row of the map as sets of servers: whom to ask for each partition. */
final class PreferenceLists {
  /** Its horizons may be old: the {@code Note} has those that count. */
  final Keyspace keyspace;

  /** This server, as a set. */
  final long self;

  /** The partitions that this server holds or gets, and those that it gets. */
  final long held;

  final long coming;

  /** The servers that are connected, were heard lately, and serve this keyspace. */
  long reachable;

  /** When these last changed. */
  long reachableSinceNanos;

  private final List<ServerRow> servers;
  private final Ring ring;
  private final long[] old = new long[Keyspace.PARTITIONS];
  private final long[] next = new long[Keyspace.PARTITIONS];

  /** By partition: the places in the order of preference; empty until they are needed. */
  private final int[][] orders = new int[Keyspace.PARTITIONS][0];

  private long members;

  PreferenceLists(Keyspace keyspace, List<ServerRow> servers, int node) {
    this.keyspace = keyspace;
    this.servers = servers;
    ring = new Ring(servers);
    self = setOf(List.of(node));
    held = keyspace.partitionsOn(node);
    coming = keyspace.partitionsComingTo(node);
    for (int partition = 0; partition < Keyspace.PARTITIONS; partition++) {
      old[partition] = setOf(keyspace.copies().get(partition));
      next[partition] = setOf(keyspace.next().get(partition));
    }
    for (int place = 0; place < servers.size(); place++) {
      members |= servers.get(place).isMember() ? 1L << place : 0;
    }
  }

  /** Whether these lists follow from a later map as well. */
  boolean areOf(Keyspace later, List<ServerRow> laterServers) {
    return later.epoch() == keyspace.epoch() && laterServers.equals(servers);
  }

  /** Whether this server holds copies that the others could never give back: R or W is 1. */
  boolean isBeyondRefill() {
    return (held & ~coming) != 0
        && QuorumRule.sourcesOfRefill(keyspace.settings()) >= keyspace.settings().copies();
  }

  private long setOf(List<Integer> ids) {
    long set = 0;
    for (int id : ids) {
      set |= setOf(id);
    }
    return set;
  }

  /** The set of one server; empty if it is not in the map. */
  long setOf(int server) {
    for (int place = 0; place < servers.size(); place++) {
      if (servers.get(place).id() == server) {
        return 1L << place;
      }
    }
    return 0;
  }

  List<ServerRow> servers() {
    return servers;
  }

  /** The copies that have all acknowledged writes between them. */
  long old(int partition) {
    return old[partition];
  }

  /** These, and the new ones of a move. */
  long copies(int partition) {
    return old[partition] | next[partition];
  }

  /** See {@link QuorumRule#isMet}. */
  boolean isMet(int partition, long answered, long standIns, int needed) {
    return QuorumRule.isMet(old[partition], next[partition], answered, standIns, needed);
  }

  /**
   * The fewest reachable copies that meet the rule: this server, and those behind it in the map. So
   * the reads of one batch go to few servers, in few frames.
   */
  long nearest(int partition, int needed) {
    return nearest(nearest(0, old[partition], needed), next[partition], needed);
  }

  private long nearest(long some, long side, int needed) {
    int place = Long.numberOfTrailingZeros(self);
    long offered = Long.rotateRight(side & reachable & ~some, place);
    long chosen = some;
    for (; offered != 0 && Long.bitCount(chosen & side) < needed; offered &= offered - 1) {
      chosen |= Long.rotateLeft(Long.lowestOneBit(offered), place);
    }
    return chosen;
  }

  /** The first stand-ins with which some copies meet the rule, as far as there are any. */
  long standIns(int partition, long copies, int needed) {
    long offered = reachable & members;
    long ofOld = copies & old[partition];
    long ofNext = copies & next[partition];
    long standIns =
        (topUp(partition, ofOld, offered & ~old[partition], needed) & ~ofOld)
            | (topUp(partition, ofNext, offered & ~next[partition], needed) & ~ofNext);
    Check.that((standIns & old[partition] & next[partition]) == 0, "no copy stands in for another");
    return standIns;
  }

  /** Adds the first of the offered servers to some, until there are so many. */
  private long topUp(int partition, long some, long offered, int needed) {
    long chosen = some;
    int[] order = order(partition);
    for (int i = 0; i < order.length && Long.bitCount(chosen) < needed; i++) {
      chosen |= offered & 1L << order[i];
    }
    return chosen;
  }

  private int[] order(int partition) {
    if (orders[partition].length == 0) {
      List<ServerRow> rows = CopyPlacement.order(ring, keyspace.id(), partition);
      orders[partition] = new int[rows.size()];
      for (int i = 0; i < rows.size(); i++) {
        orders[partition][i] = servers.indexOf(rows.get(i));
      }
    }
    return orders[partition];
  }

  /** Checks the sets against the keyspace's row in the present map. */
  void audit(Keyspace row) {
    for (int partition = 0; partition < Keyspace.PARTITIONS; partition++) {
      Check.that(
          old[partition] == setOf(row.copies().get(partition))
              && next[partition] == setOf(row.next().get(partition)),
          "copies move only with the epoch");
    }
  }
}
