package io.apexkv.kernel.map;

/**
 * A server in the cluster's map. When a server has left and no group needs it, its row is removed:
 * then it is <em>gone</em>, and all others refuse it.
 *
 * @param id never given to another server
 * @param address "host:port"
 * @param zone servers of one zone may fail together; empty if none was named
 * @param virtualNodes its points on the ring, and so its weight
 * @param token chosen by whoever made it join, so that a repeated request adds no second server; 0
 *     for a founder
 * @param hasMoved whether it has told a new address. That one counts more than what others were
 *     given
 */
public record ServerRow(
    int id,
    String address,
    String zone,
    int virtualNodes,
    State state,
    long token,
    boolean hasMoved) {

  /** A server that has not moved. */
  public ServerRow(int id, String address, String zone, int virtualNodes, State state, long token) {
    this(id, address, zone, virtualNodes, state, token, false);
  }

  /** What a server is to the cluster. */
  public enum State {
    /** It gets its share of the replicas. */
    MEMBER,
    /** Its replicas move to the others. */
    LEAVING,
    /** It will not come back. Its replicas are rebuilt as soon as there is a server for them. */
    LOST
  }

  public static final int DEFAULT_VIRTUAL_NODES = 150;
  public static final int MAX_VIRTUAL_NODES = 1500;

  /** Most characters of an address. */
  public static final int MAX_ADDRESS_LENGTH = 255;

  /** Most characters of a zone. */
  public static final int MAX_ZONE_LENGTH = 32;

  public boolean isMember() {
    return state == State.MEMBER;
  }

  /** The host of its address. Names are not resolved, except that of the loopback interface. */
  public String host() {
    String host = address.substring(0, Math.max(0, address.lastIndexOf(':')));
    return host.equals("localhost") || host.equals("[::1]") ? "127.0.0.1" : host;
  }

  ServerRow inZone(String newZone) {
    return new ServerRow(id, address, newZone, virtualNodes, state, token, hasMoved);
  }

  /** Whether two servers are in one zone. Hosts count only in the rows of {@link Zones#servers}. */
  public boolean isInZoneOf(ServerRow other) {
    return id == other.id || (!zone.isEmpty() && zone.equals(other.zone));
  }

  public ServerRow with(State newState) {
    return new ServerRow(id, address, zone, virtualNodes, newState, token, hasMoved);
  }

  ServerRow at(String newAddress, boolean isMove) {
    return new ServerRow(id, newAddress, zone, virtualNodes, state, token, isMove);
  }

  /** Whether the cluster's level rises only once this server's program allows it. */
  public boolean isAwaitedByUpgrade() {
    return state != State.LOST;
  }
}
