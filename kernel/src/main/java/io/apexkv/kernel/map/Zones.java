package io.apexkv.kernel.map;

import io.apexkv.kernel.map.ClusterMap.Policy;
import io.apexkv.kernel.wire.FeatureGate;
import java.util.ArrayList;
import java.util.List;

/**
 * The failure domains that placement uses. Level 3 adds two rules:
 *
 * <ul>
 *   <li>Servers without a named zone count by their host, unless the cluster has only one host.
 *   <li>Group 0 has three voters instead of five, if one zone would have three of the five.
 * </ul>
 *
 * <p>An upgrade must move nothing. So an older cluster in which these rules could move a replica or
 * a vote keeps <em>legacy placement</em>, which has neither rule.
 */
public final class Zones {

  /** No named zone contains this character. */
  private static final String HOST_PREFIX = "@";

  private Zones() {}

  public static boolean hasLegacyPlacement(ClusterMap map) {
    return !map.allows(FeatureGate.HOST_AWARE_PLACEMENT)
        || (map.policy().flags() & Policy.LEGACY_PLACEMENT) != 0;
  }

  /** The map's servers, each with the zone that placement uses. Do not store these rows. */
  public static List<ServerRow> servers(ClusterMap map) {
    return hasLegacyPlacement(map) ? map.servers() : withHostZones(map.servers());
  }

  /** The map of an existing cluster at a higher level, with its placement unchanged. */
  public static ClusterMap upgraded(ClusterMap map, int level) {
    boolean getsNewRules =
        !map.allows(FeatureGate.HOST_AWARE_PLACEMENT)
            && FeatureGate.HOST_AWARE_PLACEMENT.isOpenAt(level);
    if (getsNewRules && !map.isAsFounded() && newRulesMayMove(map.servers())) {
      Policy policy = map.policy();
      return map.withLevel(level).with(policy.withFlags(policy.flags() | Policy.LEGACY_PLACEMENT));
    }
    return map.withLevel(level);
  }

  private static boolean newRulesMayMove(List<ServerRow> servers) {
    List<ServerRow> zoned = withHostZones(servers);
    for (ServerRow server : zoned) {
      int zoneSize = 0;
      for (ServerRow other : zoned) {
        zoneSize += server.isInZoneOf(other) ? 1 : 0;
      }
      if (zoneSize >= (server.zone().startsWith(HOST_PREFIX) ? 2 : 3)) {
        return true;
      }
    }
    return false;
  }

  private static List<ServerRow> withHostZones(List<ServerRow> servers) {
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
