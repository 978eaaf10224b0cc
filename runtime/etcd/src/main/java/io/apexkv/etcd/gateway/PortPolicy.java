package io.apexkv.etcd.gateway;

import java.util.List;

/**
 * What a port serves besides probes and metrics, and to whom.
 *
 * @param hosts the names that plain HTTP requests may have in the header Host; "*" for all
 * @param origins the web pages that may send requests (CORS); "*" for all
 * @param maxStreams of one HTTP/2 connection
 */
public record PortPolicy(
    boolean hasGrpc, boolean hasJson, List<String> hosts, List<String> origins, int maxStreams) {

  public static final PortPolicy API =
      new PortPolicy(true, true, List.of("*"), List.of(), Integer.MAX_VALUE);

  public static final PortPolicy METRICS =
      new PortPolicy(false, false, List.of("*"), List.of(), Integer.MAX_VALUE);

  /** The header may have a port. */
  boolean allowsHost(String header) {
    return hosts.contains("*")
        || hosts.contains(header.replaceFirst(":\\d+$", "").replaceAll("^\\[|]$", ""));
  }

  boolean allowsOrigin(String origin) {
    return origins.contains("*") || origins.contains(origin);
  }
}
