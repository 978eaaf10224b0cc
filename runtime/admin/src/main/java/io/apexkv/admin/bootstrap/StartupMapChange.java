package io.apexkv.admin.bootstrap;

import io.apexkv.admin.NodeConnection;
import io.apexkv.admin.NodeDialer;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.MapCodec;
import io.apexkv.kernel.map.MapReport;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.server.log.NodeLogger;
import io.apexkv.server.node.NodeSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.slf4j.Logger;

/**
 * Writes an option of a starting node into the cluster map. It acts as a client of its own node,
 * and retries in the background until the change is committed.
 */
public final class StartupMapChange {

  private static final Logger LOG = NodeLogger.of(StartupMapChange.class);
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration INITIAL_BACKOFF = Duration.ofMillis(100);
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(1);

  /** Failures are normal while a cluster starts. After this many, the node warns once. */
  private static final int QUIET_ATTEMPTS = 100;

  private final NodeSettings settings;
  private final NodeDialer dialer;
  private final String option;

  /** The change that a map still needs. */
  private final Function<ClusterMap, Optional<MapChange>> neededChange;

  private StartupMapChange(
      NodeSettings settings,
      String option,
      Function<ClusterMap, Optional<MapChange>> neededChange) {
    this.settings = settings;
    this.dialer = NodeDialer.of(settings.tls());
    this.option = option;
    this.neededChange = neededChange;
  }

  /** Sets this server's zone, and keeps its weight. */
  public static StartupMapChange ofZone(NodeSettings settings, String zone) {
    return new StartupMapChange(
        settings,
        "--zone " + zone,
        map -> {
          ServerRow row = map.server(settings.node());
          return row == null || row.zone().equals(zone)
              ? Optional.empty()
              : Optional.of(new MapChange.Relabel(row.id(), zone, row.virtualNodes()));
        });
  }

  /** Enables cross-partition transactions. */
  public static StartupMapChange ofTransactions(NodeSettings settings) {
    return new StartupMapChange(
        settings,
        "--cross-partition-transactions",
        map ->
            map.policy().crossPartitionTransactions()
                ? Optional.empty()
                : Optional.of(new MapChange.EnableCrossPartitionTransactions()));
  }

  public void start() {
    Thread.ofPlatform().daemon().name("map-change").start(this::applyWithRetries);
  }

  private void applyWithRetries() {
    for (long attempt = 1; ; attempt++) {
      try {
        apply();
        return;
      } catch (IOException notYet) {
        if (attempt == QUIET_ATTEMPTS) {
          LOG.warn("{} is not applied yet, and is retried: {}", option, notYet.getMessage());
        }
      }
      LockSupport.parkNanos((attempt < QUIET_ATTEMPTS ? INITIAL_BACKOFF : MAX_BACKOFF).toNanos());
    }
  }

  /** Whether this node's own map has the change. */
  public boolean isAppliedLocally() throws IOException {
    try (NodeConnection node = dialer.connection(settings.localAddress(), RESPONSE_TIMEOUT)) {
      return neededChange.apply(node.map().map()).isEmpty();
    }
  }

  /** Makes one attempt, on the caller's thread. */
  public void apply() throws IOException {
    try (NodeConnection node = dialer.connection(settings.localAddress(), RESPONSE_TIMEOUT)) {
      Optional<MapChange> change = neededChange.apply(leaderMap(node));
      if (change.isPresent()) {
        var answer = node.ask(ClientCommand.CHANGE_MAP, MapCodec.encode(change.get()));
        if (answer.code() != ClientAnswer.OK) {
          throw new IOException(answer.message());
        }
        LOG.info("applied {} to the cluster map", option);
      }
    }
  }

  /** The map of group 0's leader. This node's own map may lack the changes of its downtime. */
  private ClusterMap leaderMap(NodeConnection node) throws IOException {
    MapReport own = node.map();
    if (own.mapLeader() == settings.node()) {
      return own.map();
    }
    for (var member : node.describe().members()) {
      if (member.node() == own.mapLeader()) {
        try (NodeConnection leader = dialer.connection(member.address(), RESPONSE_TIMEOUT)) {
          ClusterMap map = leader.map().map();
          if (map.incarnation() == own.map().incarnation()) {
            return map;
          }
        }
      }
    }
    throw new IOException("the cluster map has no leader; start the other servers");
  }
}
