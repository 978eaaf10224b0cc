package io.apexkv.kernel.ring;

import io.apexkv.kernel.base.Mix;
import io.apexkv.kernel.map.ServerRow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * A ring of 2^63 positions. Each partition has one, and each server has one <em>point</em> for each
 * of its virtual nodes (Dynamo, section 4.2). Positions depend on ids alone.
 *
 * <p>The ring only gives an order. A ring alone would leave the fullest server a quarter above its
 * share, so {@link Shares} say how many replicas a server gets, and the ring says which.
 */
public final class Ring {

  private final List<ServerRow> servers;

  /** By place, ascending. They are computed when they are first needed. */
  private final long[][] points;

  public Ring(List<ServerRow> servers) {
    this.servers = List.copyOf(servers);
    this.points = new long[servers.size()][0];
  }

  /** Where a partition is on the ring: from 0 to {@link Long#MAX_VALUE}. */
  public static long position(long group) {
    return Mix.mix64(~group) >>> 1;
  }

  /** The positions of a server's points, ascending. A higher weight only adds points. */
  public static long[] points(ServerRow server) {
    long[] points = new long[server.virtualNodes()];
    for (int i = 0; i < points.length; i++) {
      points[i] = Mix.mix64((long) server.id() << 32 | i) >>> 1;
    }
    Arrays.sort(points);
    return points;
  }

  /**
   * A partition's order of preference: the servers as they come clockwise from its position, but
   * those of new zones first. So the second server of a zone comes after the first of each zone.
   */
  public List<ServerRow> order(long group) {
    List<ServerRow> clockwise = new ArrayList<>(servers);
    clockwise.sort(
        Comparator.comparingLong(row -> distance(group, ServerSets.of(servers, row.id()))));
    List<ServerRow> order = new ArrayList<>(clockwise);
    order.sort(Comparator.comparingInt(row -> earlierInZone(clockwise, row)));
    return order;
  }

  /** How far it is clockwise from a partition to the next point of the server at a place. */
  long distance(long group, int place) {
    if (points[place].length == 0) {
      points[place] = points(servers.get(place));
    }
    long[] sorted = points[place];
    long position = position(group);
    int found = Arrays.binarySearch(sorted, position);
    int next = found >= 0 ? found : -found - 1;
    return (sorted[next % sorted.length] - position) & Long.MAX_VALUE;
  }

  private static int earlierInZone(List<ServerRow> clockwise, ServerRow server) {
    int count = 0;
    for (ServerRow earlier : clockwise.subList(0, clockwise.indexOf(server))) {
      count += earlier.isInZoneOf(server) ? 1 : 0;
    }
    return count;
  }
}
