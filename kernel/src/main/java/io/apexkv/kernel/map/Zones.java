package io.apexkv.kernel.map;

import java.util.ArrayList;
import java.util.List;

/**
 * The failure domains that placement uses. Servers without a named zone count by their host, unless
 * the cluster has only one host.
 */
public final class Zones {

  /** No named zone contains this character. */
  private static final String HOST_PREFIX = "@";

  private Zones() {}

  /** The map's servers, each with the zone that placement uses. Do not store these rows. */
  public static List<ServerRow> servers(ClusterMap map) {
    List<ServerRow> servers = map.servers();
    List<ServerRow> zoned = new ArrayList<>();
    for (ServerRow server : servers) {
      int onHost = server.zone().isEmpty() ? countOn(server.host(), servers) : 0;
      boolean hostMatters = onHost > 1 && onHost < servers.size();
      zoned.add(hostMatters ? server.inZone(HOST_PREFIX + server.host()) : server);
    }
    return zoned;
  }

  private static int countOn(String host, List<ServerRow> servers) {
    int count = 0;
    for (ServerRow server : servers) {
      count += server.host().equals(host) ? 1 : 0;
    }
    return count;
  }
}
