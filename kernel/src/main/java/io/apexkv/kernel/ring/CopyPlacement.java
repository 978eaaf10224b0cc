package io.apexkv.kernel.ring;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.ServerRow;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * Which servers shall hold the partitions of a quorum keyspace. It is consistent hashing with
 * bounded loads (Mirrokni, Thorup and Zadimoghaddam, SODA 2018): each partition takes the first
 * servers clockwise, but passes those that have their share. Zones count more than shares.
 *
 * <p>The result depends only on the keyspace's id and the servers. So moves come to an end.
 */
public final class CopyPlacement {
  private CopyPlacement() {}

  /**
   * The servers of each partition, ascending.
   *
   * @param servers at least as many as the keyspace has copies
   */
  public static List<List<Integer>> of(Keyspace keyspace, List<ServerRow> servers) {
    int copies = keyspace.settings().copies();
    int[] left = shares(servers, copies);
    Ring ring = new Ring(servers);
    List<List<Integer>> table = new ArrayList<>();
    for (int partition = 0; partition < Keyspace.PARTITIONS; partition++) {
      int partitionsLeft = Keyspace.PARTITIONS - partition;
      List<ServerRow> candidates = order(ring, keyspace.id(), partition);
      List<ServerRow> chosen = new ArrayList<>();
      while (chosen.size() < copies) {
        ServerRow best =
            Collections.min(
                candidates,
                Comparator.comparingInt((ServerRow server) -> crowd(chosen, server))
                    .thenComparingInt(
                        server -> urgency(left[servers.indexOf(server)], partitionsLeft)));
        candidates.remove(best);
        chosen.add(best);
        left[servers.indexOf(best)]--;
      }
      List<Integer> ids = new ArrayList<>();
      chosen.forEach(server -> ids.add(server.id()));
      Collections.sort(ids);
      table.add(ids);
    }
    return table;
  }

  /** A partition's order of preference. Servers that hold no copy stand in, in this order. */
  public static List<ServerRow> order(Ring ring, int keyspace, int partition) {
    return ring.order((long) keyspace << 32 | partition);
  }

  /** By place: the copies that a server's weight gives it, rounded up. */
  private static int[] shares(List<ServerRow> servers, int copies) {
    int weight = 0;
    for (ServerRow server : servers) {
      weight += server.virtualNodes();
    }
    int[] shares = new int[servers.size()];
    int unshared = Keyspace.PARTITIONS * copies;
    for (int place = 0; place < shares.length; place++) {
      int all = Keyspace.PARTITIONS * copies;
      shares[place] = Math.ceilDiv(all * servers.get(place).virtualNodes(), weight);
      unshared -= shares[place];
    }
    Check.that(unshared <= 0, "the shares have room for all copies", unshared);
    return shares;
  }

  /** Lowest for a server that needs every further partition, highest for one that is overfull. */
  private static int urgency(int copiesLeft, int partitionsLeft) {
    if (copiesLeft <= 0) {
      return 1 - copiesLeft;
    }
    return copiesLeft > partitionsLeft ? -1 : 0;
  }

  private static int crowd(List<ServerRow> chosen, ServerRow server) {
    int count = 0;
    for (ServerRow other : chosen) {
      count += other.isInZoneOf(server) ? 1 : 0;
    }
    return count;
  }
}
