package io.apexkv.kernel.ring;

import io.apexkv.kernel.map.ServerRow;
import java.util.List;

/** Sets of servers, with a bit for each place in the map's list. */
final class ServerSets {

  /** The place of no server. */
  static final int NONE = -1;

  private ServerSets() {}

  /** The set of one place; empty for {@link #NONE}. */
  static long only(int place) {
    return place == NONE ? 0 : 1L << place;
  }

  static boolean has(long set, int place) {
    return (set & only(place)) != 0;
  }

  /** The lowest place of a set that is not empty. */
  static int first(long set) {
    return Long.numberOfTrailingZeros(set);
  }

  /** A set without its lowest place. */
  static long rest(long set) {
    return set & (set - 1);
  }

  /** The place of a server, or {@link #NONE} if it has no row. */
  static int of(List<ServerRow> servers, int id) {
    for (int place = 0; place < servers.size(); place++) {
      if (servers.get(place).id() == id) {
        return place;
      }
    }
    return NONE;
  }

  /** For each place, the servers of its zone. */
  static long[] zones(List<ServerRow> servers) {
    long[] zones = new long[servers.size()];
    for (int place = 0; place < zones.length; place++) {
      for (int other = 0; other < zones.length; other++) {
        zones[place] |= servers.get(place).isInZoneOf(servers.get(other)) ? only(other) : 0;
      }
    }
    return zones;
  }
}
