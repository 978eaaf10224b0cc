package io.apexkv.cli.backup;

import io.apexkv.cli.status.ClusterView;
import io.apexkv.cli.status.KeyspaceState;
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
 * Finds out when a scan of a keyspace will see all sloppy writes that were acknowledged until now.
 * A scan does not see hints. So each server must once be without any.
 *
 * <p>Some servers may stay silent, if they are fewer than W and at most R. Then a server that
 * answers has each write, and it is enough that the copies which answer are once equal.
 */
public final class SloppyWrites {

  private static final Duration POLL_PAUSE = Duration.ofMillis(100);

  private final KeyspaceSettings settings;

  /** The servers that may have hints from before, and were not seen without any. */
  private final Set<Integer> open = new TreeSet<>();

  /** The partitions whose copies were not seen equal, since only silent servers are open. */
  private final Set<Integer> unequal = new TreeSet<>();

  SloppyWrites(ClusterMap map, Keyspace keyspace) {
    settings = keyspace.settings();
    // If every server there ever was is a copy, nobody has stood in.
    if (settings.isSloppy() && map.highestServer() > settings.copies()) {
      map.servers().stream()
          .filter(server -> server.state() != ServerRow.State.LOST)
          .forEach(server -> open.add(server.id()));
    }
    allMayDiffer();
  }

  /**
   * Waits until a scan will see them.
   *
   * @param map that has the keyspace
   * @return null, or else why the scan may miss some: a clause without capital and full stop
   */
  public static @Nullable String await(
      Reachable nodes, ClusterMap map, Keyspace keyspace, Duration timeout, ProgressLine progress)
      throws IOException {
    SloppyWrites writes = new SloppyWrites(map, keyspace);
    long beganNanos = System.nanoTime();
    while (!writes.open.isEmpty()) {
      String doubt = writes.doubt(stateOf(nodes.view(), keyspace));
      if (doubt == null || System.nanoTime() - beganNanos > timeout.toNanos()) {
        return doubt;
      }
      progress.showTimed("keyspace " + keyspace.name() + ": " + doubt);
      LockSupport.parkNanos(POLL_PAUSE.toNanos());
    }
    return null;
  }

  /** What the nodes of a view say of a keyspace. */
  static KeyspaceState stateOf(@Nullable ClusterView view, Keyspace keyspace) {
    List<KeyspaceState> states = view == null ? List.of() : view.surveyKeyspaces().states();
    return states.stream()
        .filter(state -> state.keyspace().id() == keyspace.id())
        .findFirst()
        .orElse(new KeyspaceState(keyspace, Map.of()));
  }

  /** Takes what the servers say now, and tells what is still in doubt; null if nothing is. */
  @Nullable
  String doubt(KeyspaceState now) {
    long hints = 0;
    for (int server : List.copyOf(open)) {
      KeyspaceReport report = now.reports().get(server);
      Holding holding = report == null ? null : report.holding(now.keyspace().id());
      if (holding != null && holding.hints() == 0) {
        open.remove(server);
        allMayDiffer(); // it may have been silent, and so it was not compared
      }
      hints += holding == null ? 0 : holding.hints();
    }
    if (hints > 0) {
      return Amounts.count(hints, "hint") + " could not be delivered yet";
    }
    if (open.size() < settings.write() && open.size() <= settings.read()) {
      unequal.removeIf(partition -> areEqual(now, partition));
    }
    return open.isEmpty() || unequal.isEmpty()
        ? null
        : Amounts.numbered("server", List.copyOf(open)) + " did not answer, and may have hints";
  }

  private void allMayDiffer() {
    IntStream.range(0, Keyspace.PARTITIONS).forEach(unequal::add);
  }

  /** Whether all copies of a partition have answered alike, apart from the silent ones. */
  private boolean areEqual(KeyspaceState now, int partition) {
    return now.keyspace().isPlaced()
        && !now.keyspace().isMoving()
        && now.keyspace().copies().get(partition).stream()
            .allMatch(server -> open.contains(server) || now.isServedBy(server))
        && !now.unequalPartitions().contains(partition);
  }
}
