package io.apexkv.etcd.member;

import io.apexkv.kernel.map.ServerRow;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A member as etcd's clients see it.
 *
 * @param server its id in the cluster map; 0 until it joins
 * @param name empty until it has started, as in etcd
 */
public record ClusterMember(
    long id, int server, State state, String name, String peerUrl, List<String> clientUrls) {
  /** What etcd's API was last told about a member. The names are stored. */
  public enum State {
    VOTER,
    LEARNER,
    /** Removed. It runs until the Raft groups have dropped it. */
    LEAVING,
    /** Removed. It stops at once, and its vote stays vacant until a successor joins. */
    STOPPING
  }

  /** The "host:port" of its node. */
  public String address() {
    return peerUrl.substring(scheme().length());
  }

  /** The beginning of its peer URL, such as "https://". */
  String scheme() {
    return peerUrl.substring(0, peerUrl.indexOf("//") + 2);
  }

  /** The client URLs with port 0. Without any URL, a health check would skip the member. */
  List<String> unreachableClientUrls() {
    return clientUrls.stream().map(url -> url.replaceFirst("(:\\d+)?/?$", ":0")).toList();
  }

  boolean isRemoved() {
    return state == State.LEAVING || state == State.STOPPING;
  }

  ClusterMember with(State next) {
    return new ClusterMember(id, server, next, name, peerUrl, clientUrls);
  }

  ClusterMember at(String url) {
    return new ClusterMember(id, server, state, name, url, clientUrls);
  }

  ClusterMember on(ServerRow row) {
    return new ClusterMember(id, row.id(), state, name, scheme() + row.address(), clientUrls);
  }

  String encode() {
    return String.join(
        " ",
        Long.toString(id),
        Integer.toString(server),
        state.name(),
        URLEncoder.encode(name, StandardCharsets.UTF_8),
        peerUrl,
        String.join(",", clientUrls));
  }

  /** Ignores fields that a later version appends. */
  static ClusterMember decode(String line) {
    String[] fields = line.split(" ", -1);
    return new ClusterMember(
        Long.parseLong(fields[0]),
        Integer.parseInt(fields[1]),
        State.valueOf(fields[2]),
        URLDecoder.decode(fields[3], StandardCharsets.UTF_8),
        fields[4],
        fields[5].isEmpty() ? List.of() : List.of(fields[5].split(",")));
  }
}
