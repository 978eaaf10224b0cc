package io.apexkv.server.net;

import io.apexkv.kernel.Member;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.ServerRow;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Pins the clients in a node's process to that node and its peers. Clients can't distinguish a
 * copied server from its original, which may answer at any former address. So each known address of
 * a server leads to its current address, and only after the server has passed a peer handshake.
 * Thread-safe.
 */
public final class ClientRoutes {
  private final int self;
  private final Map<Integer, String> configured = new HashMap<>();
  private final Map<Integer, String> current = new HashMap<>();

  /** The last server that had each address. */
  private final Map<String, Integer> owners = new HashMap<>();

  private final Set<Integer> accepted = new HashSet<>();

  ClientRoutes(int self, List<Member> members) {
    this.self = self;
    members.stream()
        .filter(Member::hasAddress)
        .forEach(
            member -> {
              configured.put(member.node(), member.address());
              assign(member.node(), member.address());
            });
  }

  synchronized void mapChanged(ClusterMap map) {
    current.keySet().removeIf(map::isGone);
    map.servers().forEach(row -> owners.putIfAbsent(row.address(), row.id()));
    for (ServerRow row : map.servers()) {
      if (row.state() == ServerRow.State.LOST) {
        current.remove(row.id());
      } else {
        assign(
            row.id(),
            row.hasMoved() ? row.address() : configured.getOrDefault(row.id(), row.address()));
      }
    }
  }

  private void assign(int server, String address) {
    current.put(server, address);
    owners.put(address, server);
  }

  synchronized void peerAccepted(int server) {
    accepted.add(server);
  }

  /** Whether any peer has passed the handshake since the node started. */
  public synchronized boolean hasAcceptedPeer() {
    return !accepted.isEmpty();
  }

  /**
   * Where to connect for an address; empty if nowhere.
   *
   * @param local where this process reaches its node
   */
  public synchronized Optional<String> translate(String address, String local) {
    Integer server = owners.get(address);
    if (server == null || address.equals(local)) {
      return Optional.of(address);
    }
    return server == self
        ? Optional.of(local)
        : Optional.ofNullable(current.get(server)).filter(_ -> accepted.contains(server));
  }
}
