package io.apexkv.server.net;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Overrides where a node dials its peers, while the cluster map is outdated. Thread-safe. */
public final class PeerLocations {

  private final Map<Integer, String> found = new ConcurrentHashMap<>();
  private volatile List<String> allowed = List.of();

  /** Records that a server has answered at this address. */
  public void found(int server, String address) {
    found.put(server, address);
  }

  /** Lets the cluster map's next addresses replace the addresses that were found. */
  public void forgetFound() {
    found.clear();
  }

  /** Dials only these addresses. An empty list allows all addresses. */
  public void restrictTo(List<String> addresses) {
    allowed = List.copyOf(addresses);
  }

  boolean allows(String address) {
    List<String> current = allowed;
    return current.isEmpty() || current.contains(address);
  }

  Optional<String> addressOf(int server) {
    return Optional.ofNullable(found.get(server));
  }
}
