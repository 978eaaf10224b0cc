package io.apexkv.cli.node;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.client.core.Address;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ToldIdentity;
import io.apexkv.kernel.Claim;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.MapCodec;
import io.apexkv.kernel.map.MapReport;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClusterLevel;
import io.apexkv.server.disk.CheckedText;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.node.SmallFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the cluster when this server has a new address. It does so as a client, because the servers
 * that dial this one can't reach it before they know.
 *
 * <p>The map may rightly have another address than the server calls its own: that of a proxy, or
 * another name. So the file {@code address} keeps what the server called its own when it last
 * agreed with the map. While that stays, nothing has moved. It has no address during a move.
 */
final class OwnAddress {

  private static final Logger LOG = LoggerFactory.getLogger("io.apexkv.cli.OwnAddress");
  private static final Duration ANSWER_TIME = Duration.ofSeconds(3);
  private static final Duration FIRST_PAUSE = Duration.ofMillis(50);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(2);

  /** Who answers as this server at the map's address. */
  private enum Occupant {
    NOBODY,
    THIS_PROCESS,
    A_COPY
  }

  private final NodeSettings settings;
  private final Path file;

  /** Where this process reaches its node. */
  private final String local;

  private final String own;

  /** Whether {@link #own} is only where the node listens: a forwarded port may lead there. */
  private final boolean isInferred;

  /** What the file had at the start; null if there was none, or it was damaged. */
  private final @Nullable String before;

  private String lastWarning = "";

  /**
   * @param hasJoined whether its own address in the settings is still the one that it joined with
   */
  OwnAddress(NodeSettings settings, boolean hasJoined) {
    this.settings = settings;
    file = settings.dataDirectory().resolve(SmallFiles.ADDRESS);
    String bind = settings.bind();
    boolean bindsAll = bind.equals("0.0.0.0") || bind.equals("::");
    String host = bind.contains(":") && !bind.startsWith("[") ? "[" + bind + "]" : bind;
    local = (bindsAll ? "127.0.0.1" : host) + ":" + settings.port();
    isInferred = hasJoined && !bindsAll && !local.equals(listed(settings));
    own = isInferred ? local : listed(settings);
    before = CheckedText.read(file).map(String::strip).orElse(null);
  }

  /** The address that a node's settings list for it. */
  static String listed(NodeSettings settings) {
    return settings.members().stream()
        .filter(member -> member.node() == settings.node())
        .map(Member::address)
        .findAny()
        .orElseThrow();
  }

  /** Works in the background until the map is right, unless nothing has changed. */
  void announce() {
    if (CheckedText.isDamaged(file)) {
      LOG.warn("'{}' is damaged, and is written again when the cluster has this address", file);
    }
    if (!own.equals(before)) {
      Thread.ofPlatform().daemon().name("address").start(this::insist);
    }
  }

  private void insist() {
    for (long pauseNanos = FIRST_PAUSE.toNanos(); !isSettled(); ) {
      LockSupport.parkNanos(pauseNanos);
      pauseNanos = Math.min(pauseNanos * 5 / 4, LONGEST_PAUSE.toNanos());
    }
  }

  /** One attempt. */
  boolean isSettled() {
    try (NodeConnection node = AdminClient.of(local, ANSWER_TIME).connect()) {
      Claim claim = node.claim(); // it fails until the node has recovered, and knows its boot
      ClusterDescription self = node.describe();
      ClusterMap map = risenMap(self, claim, node.map());
      ServerRow row = map.server(settings.node());
      if (row == null) {
        return false;
      }
      if (!row.address().equals(own) && mayHaveMoved(self, map, row)) {
        Occupant occupant = occupantOf(row.address(), self, map, node);
        if (occupant == Occupant.A_COPY) {
          warn("another process answers as this server at " + row.address() + "; stop one of them");
          return false;
        }
        if ((occupant == Occupant.NOBODY || (before != null && !isInferred))
            && !move(self, claim, map)) {
          return false;
        }
      }
      write(own);
      return true;
    } catch (IOException notYet) {
      return false;
    }
  }

  /**
   * The cluster's map, or an unknown one below level 2. A node that has missed the rise can't learn
   * of it from those that dial its old address, so this asks them.
   */
  private ClusterMap risenMap(ClusterDescription self, Claim claim, MapReport report) {
    if (report.map().level() >= ClusterLevel.TWO) {
      boolean isCurrent = self.incarnation() != ClusterDescription.NOT_KNOWN_YET;
      return isCurrent ? report.map() : ClusterMap.UNKNOWN;
    }
    for (Member other : settings.members()) {
      if (other.node() != settings.node() && !report.connected().contains(other.node())) {
        try (NodeConnection node = AdminClient.of(other.address(), ANSWER_TIME).connect()) {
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

  /** Whether a node is of this server's cluster: not a stranger, and not of a copy of it. */
  private static boolean wouldConnect(ClusterDescription self, Claim claim, NodeConnection node)
      throws IOException {
    return hasSameId(self, node.describe()) && claim.objection(node.claim()).isEmpty();
  }

  private static boolean hasSameId(ClusterDescription one, ClusterDescription other) {
    return one.clusterHigh() == other.clusterHigh() && one.clusterLow() == other.clusterLow();
  }

  private boolean mayHaveMoved(ClusterDescription self, ClusterMap map, ServerRow row) {
    if (isLoopback(own)
        && map.servers().stream()
            .anyMatch(one -> one.id() != row.id() && !isLoopback(one.address()))) {
      return false; // the others would connect to themselves
    }
    if (before != null) {
      return true;
    }
    boolean isFoundersFirstStart = row.token() == 0 && self.bootCounter() <= 1;
    return isInferred ? hostOf(own).equals(hostOf(row.address())) : !isFoundersFirstStart;
  }

  private static boolean isLoopback(String address) {
    String host = hostOf(address);
    return host.startsWith("127.") || host.equals("localhost") || host.matches("\\[?::1]?");
  }

  private static String hostOf(String address) {
    return Address.parse(address).host();
  }

  /** A copy of the data directory has the same boot counter perhaps, but has not run as long. */
  private static Occupant occupantOf(
      String address, ClusterDescription self, ClusterMap map, NodeConnection node)
      throws IOException {
    ClusterDescription told;
    try (NodeConnection other = AdminClient.of(address, ANSWER_TIME).connect()) {
      told = other.describe();
    } catch (IOException silent) {
      return Occupant.NOBODY;
    }
    ToldIdentity ours =
        new ToldIdentity(self.clusterHigh(), self.clusterLow(), map.incarnation(), true);
    ToldIdentity theirs = ToldIdentity.of(told);
    if (told.node() != self.node()
        || !(theirs.admits(ours) || theirs.equals(ToldIdentity.of(self)))) {
      return Occupant.NOBODY;
    }
    boolean isSelf =
        self.upNanos() <= told.upNanos() && told.upNanos() <= node.describe().upNanos();
    return isSelf ? Occupant.THIS_PROCESS : Occupant.A_COPY;
  }

  /** Asks each server of this cluster that it can reach, until one has committed the change. */
  private boolean move(ClusterDescription self, Claim claim, ClusterMap map) {
    write("");
    Set<String> addresses = new LinkedHashSet<>(Set.of(local));
    self.members().forEach(member -> addresses.add(member.address()));
    settings.members().forEach(member -> addresses.add(member.address()));
    MapChange change = new MapChange.Move(settings.node(), own);
    String trouble = "no server with a leader answers";
    for (String address : addresses) {
      try (NodeConnection node = AdminClient.of(address, ANSWER_TIME).connect()) {
        if (node.map().map().identity().lineage() == map.identity().lineage()
            && wouldConnect(self, claim, node)) {
          NodeConnection.AnswerFrame answer =
              node.ask(ClientCommand.CHANGE_MAP, MapCodec.encode(change));
          if (answer.code() == ClientAnswer.OK) {
            LOG.info("the cluster knows this server's new address, {}", own);
            return true;
          }
          trouble = answer.message();
        }
      } catch (IOException ignored) {
        // The next server may answer.
      }
    }
    warn("the cluster does not know this server's new address " + own + " yet: " + trouble);
    return false;
  }

  private void warn(String warning) {
    if (!warning.equals(lastWarning)) {
      LOG.warn(warning);
    }
    lastWarning = warning;
  }

  /** If this fails, as on a full disk, the next start only asks again. */
  private void write(String address) {
    try {
      CheckedText.write(file, address + "\n");
    } catch (IOException failed) {
      LOG.debug("'{}' can't be written: {}", file, failed.toString());
    }
  }
}
