package io.apexkv.http;

import java.util.List;

/**
 * What the user chose for HTTP.
 *
 * @param hosts more names by which clients may call this node
 * @param admin whether the dashboard may write
 */
public record HttpSettings(HttpPort port, List<String> hosts, boolean admin) {

  public HttpSettings {
    hosts = List.copyOf(hosts);
  }
}
