package io.apexkv.kernel.ring;

import static io.apexkv.kernel.ring.ServerSets.first;
import static io.apexkv.kernel.ring.ServerSets.rest;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Liveness;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.map.Zones;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;

/**
 * How many replicas each server should have. Shares follow the servers' virtual nodes, as far as
 * two limits allow:
 *
 * <ul>
 *   <li>a server has at most one replica of each partition;
 *   <li>the replicas of a partition are spread over the zones as evenly as possible.
 * </ul>
 *
 * <p>So with three copies and three zones each zone has a third, however many servers it has. A
 * share is a fraction. Some placement always gives each server its share, rounded up or down.
 *
 * <p>Only members have a share. A dead one has none, nor has a silent one without replicas.
 */
public final class Shares {

  /** One replica, in the unit of shares. */
  public static final long ONE = 1000;

  /** Shares are computed this much finer, and then rounded. */
  private static final long FINE = 1 << 24;

  private final List<ServerRow> servers;

  /** One replica of every partition, in the fine unit. */
  private final long whole;

  private final long[] byPlace;

  /**
   * Computes the shares.
   *
   * @param sharing the servers that have a share
   */
  Shares(ClusterMap map, long sharing) {
    servers = Zones.servers(map);
    whole = map.partitions().size() * ONE * FINE;
    byPlace = new long[servers.size()];
    List<Long> zones = new ArrayList<>();
    for (long zone : ServerSets.zones(servers)) {
      if ((zone & sharing) != 0 && !zones.contains(zone & sharing)) {
        zones.add(zone & sharing);
      }
    }
    int copies = Math.min(map.policy().copies(), Long.bitCount(sharing));
    int depth = depth(zones, copies);
    long level = levelFor(copies * whole, tried -> ofZones(zones, depth, tried));
    long unshared = copies * whole / FINE;
    for (long zone : zones) {
      long levelInZone = levelFor(ofZone(zone, depth, level), tried -> ofServers(zone, tried));
      for (long set = zone; set != 0; set = rest(set)) {
        byPlace[first(set)] = (ofServer(first(set), levelInZone) + FINE / 2) / FINE;
        unshared -= byPlace[first(set)];
      }
    }
    Check.that(Math.abs(unshared) < ONE / 2, "the shares add up to all replicas", unshared);
  }

  public static Shares of(ClusterMap map, Liveness.Seen seen) {
    return new Survey(map, seen).shares;
  }

  /** The share of a server, in thousandths of a replica; 0 if it has none. */
  public long ofServer(int id) {
    int place = ServerSets.of(servers, id);
    return place == ServerSets.NONE ? 0 : byPlace[place];
  }

  long at(int place) {
    return byPlace[place];
  }

  /** The most replicas of one partition that a zone must take. */
  private static int depth(List<Long> zones, int copies) {
    int depth = 0;
    for (int placed = 0; placed < copies; depth++) {
      for (long zone : zones) {
        placed += Long.bitCount(zone) > depth ? 1 : 0;
      }
    }
    return depth;
  }

  // A level is what one virtual node gets. It rises like water, until all replicas are given out.

  /** The lowest level at which an amount, which rises with the level, reaches a total. */
  private long levelFor(long total, LongUnaryOperator amount) {
    long low = 0;
    long high = whole;
    while (low < high) {
      long middle = (low + high) >>> 1;
      if (amount.applyAsLong(middle) >= total) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  private long ofZones(List<Long> zones, int depth, long level) {
    long sum = 0;
    for (long zone : zones) {
      sum += ofZone(zone, depth, level);
    }
    return sum;
  }

  private long ofZone(long zone, int depth, long level) {
    long least = Math.min(depth - 1, Long.bitCount(zone)) * whole;
    return Math.clamp(ofServers(zone, level), least, depth * whole);
  }

  private long ofServers(long zone, long level) {
    long sum = 0;
    for (long set = zone; set != 0; set = rest(set)) {
      sum += ofServer(first(set), level);
    }
    return sum;
  }

  private long ofServer(int place, long level) {
    return Math.min(whole, level * servers.get(place).virtualNodes());
  }
}
