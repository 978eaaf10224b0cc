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
 * a server leads to its current address, but only while that peer is connected, and the node itself
 * may dial the address. Thread-safe.
 */
public final class ClientRoutes {
  private final int self;
  private final PeerLocations locations;
  private final Map<Integer, String> configured = new HashMap<>();
  private final Map<Integer, String> current = new HashMap<>();

  /** The last server that had each address. */
  private final Map<String, Integer> owners = new HashMap<>();

  /** The address at which each connected peer was dialled; empty if it has dialled this node. */
  private final Map<Integer, String> connected = new HashMap<>();

  /** Addresses that were not listed during this node's move. Their servers may be moving too. */
  private final Set<String> unlisted = new HashSet<>();

  private boolean hasAcceptedPeer;

  ClientRoutes(int self, List<Member> members, PeerLocations locations) {
    this.locations = locations;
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
    if (!locations.allows(address)) {
      unlisted.add(address);
    }
  }

  synchronized void peerUp(int server, String dialled) {
    hasAcceptedPeer = true;
    connected.put(server, dialled);
  }

  synchronized void peerDown(int server) {
    connected.remove(server);
  }

  /** The peers' current addresses that this node's move has closed, by server. */
  public synchronized Map<Integer, String> closedAddresses() {
    Map<Integer, String> closed = new HashMap<>(current);
    closed.remove(self);
    closed.values().retainAll(unlisted);
    return closed;
  }

  /** Opens an address whose server has proved to be this node's peer. */
  public synchronized void reopen(String address) {
    unlisted.remove(address);
  }

  /** Whether a peer has passed the handshake, and is still connected. */
  public synchronized boolean isConnected(int server) {
    return connected.containsKey(server);
  }

  /** Whether any peer has passed the handshake since the node started. */
  public synchronized boolean hasAcceptedPeer() {
    return hasAcceptedPeer;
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
    if (server == self) {
      return Optional.of(local);
    }
    String dialled = connected.get(server);
    return dialled == null
        ? Optional.empty()
        : Optional.ofNullable(current.get(server))
            .filter(mapped -> !dialled.isEmpty() || !unlisted.contains(mapped))
            .map(mapped -> dialled.isEmpty() ? mapped : dialled)
            .filter(locations::allows);
  }
}
