package io.apexkv.cli.backup;

import io.apexkv.admin.health.ClusterView;
import io.apexkv.admin.health.KeyspaceState;
import io.apexkv.cli.status.Reachable;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.ProgressLine;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Holding;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.ServerRow;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Waits until a keyspace scan will see all sloppy-quorum writes acknowledged so far. A scan does
 * not see hints, so each server must be observed without hints once.
 *
 * <p>Some servers may be unreachable, if they are fewer than W and at most R. Then a reachable
 * server has each write, and it is enough to observe the reachable copies equal once.
 */
public final class HintedHandoffBarrier {

  private static final Duration POLL_PAUSE = Duration.ofMillis(100);

  private final KeyspaceSettings settings;

  /** The servers that may have hints from before, and were not seen without any. */
  private final Set<Integer> pending = new TreeSet<>();

  /** The partitions whose copies were not seen equal since only unreachable servers are pending. */
  private final Set<Integer> unequal = new TreeSet<>();

  HintedHandoffBarrier(ClusterMap map, Keyspace keyspace) {
    settings = keyspace.settings();
    // If every server that ever existed holds a copy, there can be no hints.
    if (settings.isSloppy() && map.highestServer() > settings.copies()) {
      map.servers().stream()
          .filter(server -> server.state() != ServerRow.State.LOST)
          .forEach(server -> pending.add(server.id()));
    }
    allMayDiffer();
  }

  /**
   * Waits until a scan will see all acknowledged sloppy writes.
   *
   * @param map a cluster map that contains the keyspace
   * @return null, or else why the scan may miss writes: a clause without capital and full stop
   */
  public static @Nullable String await(
      Reachable nodes, ClusterMap map, Keyspace keyspace, Duration timeout, ProgressLine progress)
      throws IOException {
    HintedHandoffBarrier writes = new HintedHandoffBarrier(map, keyspace);
    long beganNanos = System.nanoTime();
    while (!writes.pending.isEmpty()) {
      String doubt = writes.doubt(stateOf(nodes.view(), keyspace));
      if (doubt == null || System.nanoTime() - beganNanos > timeout.toNanos()) {
        return doubt;
      }
      progress.showTimed("keyspace " + keyspace.name() + ": " + doubt);
      LockSupport.parkNanos(POLL_PAUSE.toNanos());
    }
    return null;
  }

  /** The keyspace's state, as reported by the nodes of a view. */
  static KeyspaceState stateOf(@Nullable ClusterView view, Keyspace keyspace) {
    List<KeyspaceState> states =
        view == null ? List.of() : view.surveyKeyspaces(ClusterView::client).states();
    return states.stream()
        .filter(state -> state.keyspace().id() == keyspace.id())
        .findFirst()
        .orElse(new KeyspaceState(keyspace, Map.of()));
  }

  /** Processes the servers' current reports. Returns why writes may still be missed, or null. */
  @Nullable
  String doubt(KeyspaceState now) {
    long hints = 0;
    for (int server : List.copyOf(pending)) {
      KeyspaceReport report = now.reports().get(server);
      Holding holding = report == null ? null : report.holding(now.keyspace().id());
      if (holding != null && holding.hints() == 0) {
        pending.remove(server);
        allMayDiffer(); // it may have been unreachable, and so not compared
      }
      hints += holding == null ? 0 : holding.hints();
    }
    if (hints > 0) {
      return Amounts.count(hints, "hint") + " could not be delivered yet";
    }
    if (pending.size() < settings.write() && pending.size() <= settings.read()) {
      unequal.removeIf(partition -> areEqual(now, partition));
    }
    return pending.isEmpty() || unequal.isEmpty()
        ? null
        : Amounts.numbered("server", List.copyOf(pending)) + " did not answer, and may have hints";
  }

  private void allMayDiffer() {
    IntStream.range(0, Keyspace.PARTITIONS).forEach(unequal::add);
  }

  /** Whether all reachable copies of a partition are equal. */
  private boolean areEqual(KeyspaceState now, int partition) {
    return now.keyspace().isPlaced()
        && !now.keyspace().isMoving()
        && now.keyspace().copies().get(partition).stream()
            .allMatch(server -> pending.contains(server) || now.isServedBy(server))
        && !now.unequalPartitions().contains(partition);
  }
}
