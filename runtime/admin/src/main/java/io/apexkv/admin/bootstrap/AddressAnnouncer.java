package io.apexkv.admin.bootstrap;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.admin.NodeDialer;
import io.apexkv.client.core.Address;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ToldIdentity;
import io.apexkv.console.shell.Deadline;
import io.apexkv.kernel.HandshakeClaim;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.MapCodec;
import io.apexkv.kernel.map.MapReport;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.FeatureGate;
import io.apexkv.server.disk.ChecksummedTextFile;
import io.apexkv.server.net.PeerLocations;
import io.apexkv.server.node.MetadataFiles;
import io.apexkv.server.node.Node;
import io.apexkv.server.node.NodeSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Updates the cluster map when this server's advertised address changes. It acts as a client,
 * because peers that dial this server can't reach it until they know the new address.
 *
 * <p>The map may legitimately differ from the advertised address, as with a proxy or an alias. So
 * the file {@code address} stores the address that was last reconciled with the map, and only a
 * change from that address counts as a move. The file holds no address during a move.
 *
 * <p>If the seeds have its new address, a moving node contacts only the seeds. So a copy never
 * enters a cluster that its configuration does not name.
 */
public final class AddressAnnouncer {

  private static final Logger LOG = LoggerFactory.getLogger("io.apexkv.cli.OwnAddress");
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration INITIAL_BACKOFF = Duration.ofMillis(50);
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(2);

  /** How long a node that has moved waits for peers that move at the same time. */
  private static final Duration PEER_MOVE_TIMEOUT = Duration.ofSeconds(5);

  /** Who answers as this server at the map's address. */
  private enum Occupant {
    NOBODY,
    THIS_PROCESS,
    A_COPY
  }

  private final NodeSettings settings;
  private final NodeDialer dialer;
  private final Path file;

  /** Where this process reaches its node. */
  private final String local;

  private final String advertised;

  /** Whether {@link #advertised} is only the bind address, to which a forwarded port may lead. */
  private final boolean isInferred;

  /** The file's address at startup; null if the file was missing or corrupt. */
  private final @Nullable String savedAddress;

  private final String formerAddress;
  private final List<String> seeds;
  private volatile boolean isMoving;

  /** Where another process runs this server; null if none was found. */
  private volatile @Nullable String original;

  private String lastWarning = "";

  AddressAnnouncer(
      NodeSettings settings, MemberConfig config, MemberConfig.Resolved resolved, boolean hasMap) {
    this.settings = settings;

    dialer = NodeDialer.of(settings.tls());
    file = settings.dataDirectory().resolve(MetadataFiles.ADDRESS);
    String bind = settings.bind();
    boolean bindsAll = bind.equals("0.0.0.0") || bind.equals("::");
    local = settings.localAddress();
    boolean lacksAddress =
        config.source() == MemberConfig.Source.FIRST_START && config.address().isEmpty();
    // Another host may be that of a NAT or a proxy, so a founder infers only a new port.
    boolean isSameHost =
        hostOf(local).equals(hostOf(listed(settings)))
            || (isLoopback(local) && isLoopback(listed(settings)));
    isInferred =
        (resolved.mayInferAddress() || (lacksAddress && isSameHost))
            && !bindsAll
            && !local.equals(listed(settings));

    savedAddress = ChecksummedTextFile.read(file).map(String::strip).orElse(null);
    formerAddress = Objects.requireNonNullElse(savedAddress, resolved.formerAddress());
    // Without any address in the configuration, the stored one may predate a move.
    boolean keepsAddress =
        lacksAddress && !local.equals(listed(settings)) && !formerAddress.isEmpty();
    advertised = isInferred ? local : keepsAddress ? formerAddress : listed(settings);
    seeds = config.seeds().contains(advertised) ? config.seeds() : List.of();
    isMoving = hasMap && !advertised.equals(formerAddress);
  }

  /** An announcer for a node that no {@link NodeLauncher} runs. */
  public AddressAnnouncer(NodeSettings settings, boolean mayInferAddress) {
    this(
        settings,
        MemberConfig.ofIds(settings.node(), settings.members()),
        new MemberConfig.Resolved(settings.node(), settings.members(), "", mayInferAddress),
        false);
  }

  boolean isMoving() {
    return isMoving;
  }

  @Nullable
  String original() {
    return original;
  }

  /** Where the original would answer, if the directory is a copy. */
  List<String> ownAddresses() {
    return List.of(formerAddress, advertised);
  }

  /** The other servers' addresses in the configuration. */
  List<String> peers() {
    return (seeds.isEmpty() ? settings.members().stream().map(Member::address) : seeds.stream())
        .filter(address -> !address.isEmpty() && !address.equals(listed(settings)))
        .toList();
  }

  /** The address that a node's settings list for it. */
  public static String listed(NodeSettings settings) {
    return settings.members().stream()
        .filter(member -> member.node() == settings.node())
        .map(Member::address)
        .findAny()
        .orElse(settings.localAddress());
  }

  /**
   * If the address has changed, retries in the background until the map is correct, or the returned
   * thread is interrupted. Stops the node if it is a copy of a running server.
   */
  Thread start(Node node) {
    if (ChecksummedTextFile.isDamaged(file)) {
      LOG.warn("'{}' is damaged, and is written again when the cluster has this address", file);
    }
    node.locations().restrictTo(isMoving ? seeds : List.of());
    return Thread.ofPlatform().daemon().name("address").start(() -> announceWithRetries(node));
  }

  private void announceWithRetries(Node node) {
    long pauseNanos = INITIAL_BACKOFF.toNanos();
    boolean isAnnounced = advertised.equals(savedAddress);
    boolean hasPeers = seeds.isEmpty() || peers().isEmpty();
    while (!(isAnnounced && hasPeers) && !Thread.currentThread().isInterrupted()) {
      hasPeers = hasPeers || locatePeers(node.locations());
      if (!isAnnounced && tryAnnounce()) {
        isAnnounced = true;
        isMoving = false;
        node.locations().restrictTo(List.of());
      } else if (original != null) {
        node.stop();
        return;
      }
      LockSupport.parkNanos(pauseNanos);
      pauseNanos = Math.min(pauseNanos * 5 / 4, MAX_BACKOFF.toNanos());
    }
  }

  /**
   * Asks the seeds for their ids, because without a quorum no server can announce a new address.
   * Returns true once this node is announced, knows a leader, and lacks no address.
   */
  private boolean locatePeers(PeerLocations locations) {
    try (NodeConnection node = dialer.connection(local, RESPONSE_TIMEOUT)) {
      ClusterDescription self = node.describe();
      if (!isMoving && !awaitsMap(self) && knowsLeaderAndPeers(self, node.map())) {
        locations.forgetFound();
        return true;
      }
      HandshakeClaim claim = awaitsMap(self) ? null : node.claim();
      Map<Integer, String> found = new HashMap<>();
      for (String seed : peers()) {
        new AdminClient(dialer, seed, RESPONSE_TIMEOUT)
            .tryCall(other -> peerIdOf(self, claim, other))
            .ifPresent(server -> found.put(server, seed));
      }
      locations.forgetFound();
      found.forEach(locations::found);
      return false;
    } catch (IOException recovering) {
      return false;
    }
  }

  private boolean knowsLeaderAndPeers(ClusterDescription self, MapReport report) {
    return report.mapLeader() != 0
        && self.members().stream()
            .allMatch(
                one -> seeds.contains(one.address()) || report.connected().contains(one.node()));
  }

  /**
   * The id of a seed; 0 if it is in another cluster. If either side awaits its map, only the peer
   * handshake can compare the claims.
   */
  private static int peerIdOf(
      ClusterDescription self, @Nullable HandshakeClaim claim, NodeConnection seed)
      throws IOException {
    ClusterDescription other = seed.describe();
    boolean isPeer =
        (claim == null || awaitsMap(other))
            ? hasSameId(self, other)
            : wouldConnect(self, claim, seed);
    return isPeer ? other.node() : 0;
  }

  /**
   * Whether a joined server has read its log, but has no committed map that includes it. It refuses
   * GET_MAP and GET_CLAIM until the leader reaches it.
   */
  private static boolean awaitsMap(ClusterDescription node) {
    return node.state() == ClusterDescription.State.RECOVERING && node.bootCounter() > 0;
  }

  /** Makes one attempt. Returns true once the address is reconciled with the map. */
  public boolean tryAnnounce() {
    try (NodeConnection node = dialer.connection(local, RESPONSE_TIMEOUT)) {
      HandshakeClaim claim =
          node.claim(); // it fails until the node has recovered, and knows its boot
      ClusterDescription self = node.describe();
      ClusterMap map = levelTwoMap(self, claim, node.map());
      ServerRow row = map.server(settings.node());
      if (row == null) {
        return false;
      }
      if (!row.address().equals(advertised) && isUnreachable(map)) {
        if (isMoving && !seeds.isEmpty()) {
          warn("the other servers can't reach " + advertised + "; advertise a routable address");
          return false;
        }
      } else if (!row.address().equals(advertised) && mayHaveMoved(self, row)) {
        Occupant occupant = occupantOf(row.address(), self, map, node);
        if (occupant == Occupant.A_COPY) {
          original = row.address();
          return false;
        }
        if (occupant == Occupant.NOBODY || (savedAddress != null && !isInferred)) {
          if (!move(self, claim, map)) {
            return false;
          }
          awaitPeerMoves(node);
        }
      }
      write(advertised);
      return true;
    } catch (IOException notYet) {
      return false;
    }
  }

  private void awaitPeerMoves(NodeConnection node) throws IOException {
    Deadline deadline = Deadline.after(PEER_MOVE_TIMEOUT);
    boolean isWaiting = !seeds.isEmpty();
    while (isWaiting) {
      isWaiting =
          node.describe().members().stream()
                  .map(ClusterDescription.Member::address)
                  .anyMatch(address -> !address.equals(advertised) && !seeds.contains(address))
              && deadline.pause(INITIAL_BACKOFF);
    }
  }

  /**
   * The cluster map, or an unknown map below level 2. A node that missed the level upgrade can't
   * learn of it from peers that dial its old address, so this method queries those peers.
   */
  private ClusterMap levelTwoMap(ClusterDescription self, HandshakeClaim claim, MapReport report) {
    if (report.map().allows(FeatureGate.ADDRESS_CHANGES)) {
      boolean isCurrent = self.incarnation() != ClusterDescription.NOT_KNOWN_YET;
      return isCurrent ? report.map() : ClusterMap.UNKNOWN;
    }
    for (Member other : settings.members()) {
      if (other.node() != settings.node()
          && other.hasAddress()
          && !report.connected().contains(other.node())) {
        try (NodeConnection node = dialer.connection(other.address(), RESPONSE_TIMEOUT)) {
          ClusterMap map = node.map().map();
          if (map.incarnation() != 0 && wouldConnect(self, claim, node)) {
            return map;
          }
        } catch (IOException ignored) {
          // The next server may answer.
        }
      }
    }
    return ClusterMap.UNKNOWN;
  }

  /** Whether a node is in this server's cluster, and not in another cluster or a clone. */
  private static boolean wouldConnect(
      ClusterDescription self, HandshakeClaim claim, NodeConnection node) throws IOException {
    return hasSameId(self, node.describe()) && claim.rejectionReason(node.claim()).isEmpty();
  }

  private static boolean hasSameId(ClusterDescription one, ClusterDescription other) {
    return one.clusterHigh() == other.clusterHigh() && one.clusterLow() == other.clusterLow();
  }

  /** Whether the other servers would connect to themselves at the advertised address. */
  private boolean isUnreachable(ClusterMap map) {
    return isLoopback(advertised)
        && map.servers().stream()
            .anyMatch(one -> one.id() != settings.node() && !isLoopback(one.address()));
  }

  private boolean mayHaveMoved(ClusterDescription self, ServerRow row) {
    if (savedAddress != null) {
      return true;
    }
    boolean isFoundersFirstStart = row.token() == 0 && self.bootCounter() <= 1;
    return isInferred ? hostOf(advertised).equals(hostOf(row.address())) : !isFoundersFirstStart;
  }

  private static boolean isLoopback(String address) {
    String host = hostOf(address);
    return host.startsWith("127.") || host.equals("localhost") || host.matches("\\[?::1]?");
  }

  private static String hostOf(String address) {
    return Address.parse(address).host();
  }

  /**
   * Identifies the process by uptime, since a cloned data directory may have the same boot counter.
   */
  private Occupant occupantOf(
      String address, ClusterDescription self, ClusterMap map, NodeConnection node)
      throws IOException {
    ClusterDescription description;
    try (NodeConnection other = dialer.connection(address, RESPONSE_TIMEOUT)) {
      description = other.describe();
    } catch (IOException silent) {
      return Occupant.NOBODY;
    }
    ToldIdentity ours =
        new ToldIdentity(self.clusterHigh(), self.clusterLow(), map.incarnation(), true);
    ToldIdentity theirs = ToldIdentity.of(description);
    if (description.node() != self.node()
        || !(theirs.admits(ours) || theirs.equals(ToldIdentity.of(self)))) {
      return Occupant.NOBODY;
    }
    boolean isSelf =
        self.upNanos() <= description.upNanos()
            && description.upNanos() <= node.describe().upNanos();
    return isSelf ? Occupant.THIS_PROCESS : Occupant.A_COPY;
  }

  /** Asks each server of this cluster that it can reach, until one has committed the change. */
  private boolean move(ClusterDescription self, HandshakeClaim claim, ClusterMap map) {
    write("");
    Set<String> addresses = new LinkedHashSet<>(Set.of(local));
    if (seeds.isEmpty()) {
      self.members().forEach(member -> addresses.add(member.address()));
    }
    addresses.addAll(peers());
    MapChange change = new MapChange.Move(settings.node(), advertised);
    String error = "no server with a leader answers";
    for (String address : addresses) {
      try (NodeConnection node = dialer.connection(address, RESPONSE_TIMEOUT)) {
        if (node.map().map().identity().lineage() == map.identity().lineage()
            && wouldConnect(self, claim, node)) {
          NodeConnection.AnswerFrame answer =
              node.ask(ClientCommand.CHANGE_MAP, MapCodec.encode(change));
          if (answer.code() == ClientAnswer.OK) {
            LOG.info("the cluster knows this server's new address, {}", advertised);
            return true;
          }
          error = answer.message();
        }
      } catch (IOException ignored) {
        // The next server may answer.
      }
    }
    warn(
        "the cluster does not know this server's new address "
            + advertised
            + " yet: "
            + error
            + (seeds.isEmpty() ? "" : ". It contacts only the listed members " + seeds));
    return false;
  }

  private void warn(String warning) {
    if (!warning.equals(lastWarning)) {
      LOG.warn(warning);
    }
    lastWarning = warning;
  }

  /** Saves the address. If that fails, as on a full disk, the next start just checks again. */
  private void write(String address) {
    if (Thread.currentThread().isInterrupted()) {
      return; // the node has released its directory
    }
    try {
      ChecksummedTextFile.write(file, address + "\n");
    } catch (IOException failed) {
      LOG.debug("'{}' can't be written: {}", file, failed.toString());
    }
  }
}
