package io.apexkv.admin.bootstrap;

import io.apexkv.admin.NodeConnection;
import io.apexkv.admin.NodeDialer;
import io.apexkv.admin.WithheldServers;
import io.apexkv.client.core.Address;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ToldIdentity;
import io.apexkv.kernel.BootId;
import io.apexkv.kernel.HandshakeClaim;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.RecentBoots;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.MapCodec;
import io.apexkv.kernel.map.MapReport;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.store.superblock.DirectoryLineage;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.server.disk.ChecksummedTextFile;
import io.apexkv.server.log.NodeLogger;
import io.apexkv.server.node.MetadataFiles;
import io.apexkv.server.node.Node;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.node.SuperblockPaths;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Updates the cluster map when this server's advertised address changes. It acts as a client,
 * because peers that dial this server can't reach it until they know the new address.
 *
 * <p>The map may legitimately differ from the advertised address, as with a proxy or an alias. So
 * the file {@code address} stores the address that was last reconciled with the map, and only a
 * change from that address counts as a move. The file holds no address during a move.
 *
 * <p>If the seeds have its new address, a moving node contacts only the seeds, unless they are
 * otherwise those of its first start. So a copy never enters a cluster that its configuration does
 * not name.
 */
public final class AddressAnnouncer {

  private static final Logger LOG = NodeLogger.of("io.apexkv.cli.OwnAddress");
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration INITIAL_BACKOFF = Duration.ofMillis(50);
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(2);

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

  /** Whether this node contacts only the seeds until it has moved. */
  private final boolean isConfined;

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
    isConfined = !seeds.isEmpty() && !resolved.mayFollowMap();
    isMoving = hasMap && !advertised.equals(formerAddress);
  }

  /** An announcer for a node that no {@link NodeLauncher} runs. */
  public AddressAnnouncer(NodeSettings settings, boolean mayInferAddress) {
    this(
        settings,
        MemberConfig.ofIds(settings.node(), settings.members()),
        new MemberConfig.Resolved(settings.node(), settings.members(), "", mayInferAddress, false),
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
   * threads are interrupted. Stops the node if it is a copy of a running server.
   */
  List<Thread> start(Node node) {
    if (ChecksummedTextFile.isDamaged(file)) {
      LOG.warn("'{}' is damaged, and is written again when the cluster has this address", file);
    }
    node.locations().restrictTo(isMoving && isConfined ? seeds : List.of());
    PeerLocator locator = new PeerLocator(dialer, local, peers());
    return List.of(
        retry("address", () -> announce(node)),
        retry("peer-locator", () -> seeds.size() < 2 || locator.locate(node.locations(), isMoving)),
        retry(
            "client-routes",
            () -> !isMoving && locator.reopenRoutes(node.routes(), settings.node(), advertised)),
        retry("copy-check", () -> checkForOriginal(node)));
  }

  /** Repeats an attempt on a new thread until it returns true. */
  private static Thread retry(String name, BooleanSupplier attempt) {
    return Thread.ofPlatform()
        .daemon()
        .name(name)
        .start(
            () -> {
              long pauseNanos = INITIAL_BACKOFF.toNanos();
              while (!Thread.currentThread().isInterrupted() && !attempt.getAsBoolean()) {
                LockSupport.parkNanos(pauseNanos);
                pauseNanos = Math.min(pauseNanos * 5 / 4, MAX_BACKOFF.toNanos());
              }
            });
  }

  private boolean announce(Node node) {
    if (advertised.equals(savedAddress) || tryAnnounce()) {
      node.locations().restrictTo(List.of());
      isMoving = false;
      return true;
    }
    if (original != null) {
      node.stop();
    }
    return original != null;
  }

  /**
   * Stops a copy that has kept its advertised address, if its original returns there before any
   * peer has accepted the copy. Returns true once that can't happen.
   */
  private boolean checkForOriginal(Node node) {
    if (local.equals(advertised) || node.routes().hasAcceptedPeer()) {
      return true;
    }
    try (NodeConnection own = dialer.connection(local, RESPONSE_TIMEOUT)) {
      ClusterDescription self = own.describe();
      if (self.incarnation() == ClusterDescription.NOT_KNOWN_YET) {
        return false;
      }
      ClusterMap map = own.map().map();
      if (map.servers().size() == 1) {
        return true; // without peers, a copy changes only itself
      }
      Occupant occupant = occupantOf(advertised, self, map, own);
      if (occupant == Occupant.A_COPY && !node.routes().hasAcceptedPeer()) {
        original = advertised;
        node.stop();
      }
      return occupant != Occupant.NOBODY;
    } catch (IOException recovering) {
      return false;
    }
  }

  /** Makes one attempt. Returns true once the address is reconciled with the map. */
  public boolean tryAnnounce() {
    try (NodeConnection node = dialer.connection(local, RESPONSE_TIMEOUT)) {
      ClusterDescription self = node.describe();
      if (self.bootCounter() == 0) {
        return false; // it still reads its log
      }
      boolean awaitsMap = PeerLocator.awaitsMap(self);
      HandshakeClaim claim = awaitsMap ? storedClaim(self) : node.claim();
      ClusterMap map =
          awaitsMap ? mapOfPeers(self, claim, peers()) : currentMap(self, claim, node.map());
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
        boolean moves = occupant == Occupant.NOBODY || (savedAddress != null && !isInferred);
        if (moves && !move(self, claim, map)) {
          return false;
        }
      }
      write(advertised);
      return true;
    } catch (IOException notYet) {
      return false;
    }
  }

  /**
   * The cluster map, or an unknown map until the cluster has an identity. A node that missed the
   * first map can't get it from peers that dial its old address, so this method queries those
   * peers.
   */
  private ClusterMap currentMap(ClusterDescription self, HandshakeClaim claim, MapReport report) {
    if (report.map().incarnation() != 0) {
      boolean isCurrent = self.incarnation() != ClusterDescription.NOT_KNOWN_YET;
      return isCurrent ? report.map() : ClusterMap.UNKNOWN;
    }
    Stream<String> unconnected =
        settings.members().stream()
            .filter(other -> other.node() != settings.node() && other.hasAddress())
            .filter(other -> !report.connected().contains(other.node()))
            .map(Member::address);
    // Without any map, a moved node may not know which member has which seed address.
    Stream<String> listed = isMoving && !seeds.isEmpty() ? peers().stream() : Stream.empty();
    return mapOfPeers(self, claim, Stream.concat(unconnected, listed).distinct().toList());
  }

  private ClusterMap mapOfPeers(
      ClusterDescription self, HandshakeClaim claim, List<String> addresses) {
    for (String address : addresses) {
      try (NodeConnection node = dialer.connection(address, RESPONSE_TIMEOUT)) {
        ClusterMap map = node.map().map();
        if (map.incarnation() != 0 && PeerLocator.wouldConnect(self, claim, node)) {
          return map;
        }
      } catch (IOException ignored) {
        // The next server may answer.
      }
    }
    return ClusterMap.UNKNOWN;
  }

  /** A server that awaits its first map reports no claim, but has stored its identity and boots. */
  private HandshakeClaim storedClaim(ClusterDescription self) {
    DirectoryLineage stored =
        SuperblockPaths.peek(settings.dataDirectory())
            .map(Superblock::descent)
            .orElse(DirectoryLineage.NONE);
    long bootId =
        stored.boots().boots().stream()
            .map(RecentBoots.Boot::bootId)
            .filter(id -> BootId.counter(id) == self.bootCounter())
            .findAny()
            .orElse(BootId.withoutBits(self.bootCounter()));
    long sinceBoot = self.bootCounter() + 1; // the directory bits may be unknown
    return new HandshakeClaim(
        self.node(), bootId, sinceBoot, stored.identity(), 0, List.of(), false, stored.boots());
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
    return NodeSettings.isLoopback(hostOf(address));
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
    if (!isConfined) {
      self.members().forEach(member -> addresses.add(member.address()));
      WithheldServers.of(self, map).forEach(member -> addresses.add(member.address()));
    }
    addresses.addAll(peers());
    MapChange change = new MapChange.Move(settings.node(), advertised);
    String error = "no server with a leader answers";
    for (String address : addresses) {
      try (NodeConnection node = dialer.connection(address, RESPONSE_TIMEOUT)) {
        if (node.map().map().identity().lineage() == map.identity().lineage()
            && PeerLocator.wouldConnect(self, claim, node)) {
          if (node.claim().knowsMoreOf(claim)) {
            warn(
                "this data directory can't move to "
                    + advertised
                    + ": it is an older copy, and "
                    + address
                    + " has heard a newer one. Start the newer directory, or replace this server");
            return false;
          }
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
            + (isConfined
                ? ". It contacts only the listed members " + seeds + "; list the current addresses"
                : ""));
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
