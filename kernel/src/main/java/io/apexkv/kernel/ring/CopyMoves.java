package io.apexkv.kernel.ring;

import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Holding;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.map.Liveness;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.map.Zones;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.function.Predicate;

/**
 * Moves the copies of a quorum keyspace, on the leader of group 0. All partitions move together:
 *
 * <pre>
 *   copies = next    the servers have changed       -> a new epoch, with another next
 *   copies != next   the servers have changed again -> a new epoch, with another next
 *                    each newcomer is filled        -> a new epoch, with copies = next
 *                    a newcomer lacks memory        -> a new epoch, with next = copies; a pause
 * </pre>
 *
 * <p>Until the last step the old copies have every acknowledged write. So a move can be given up.
 */
public final class CopyMoves {
  /** Where {@link CopyPlacement} puts a keyspace among some servers. */
  private record Wanted(List<ServerRow> servers, List<List<Integer>> table) {}

  /** By keyspace: the last one, since it takes milliseconds among many servers. */
  private final LongMap<Wanted> placements = new LongMap<>();

  /**
   * By keyspace: before this time no move begins. It is as long as the policy's dead-after time.
   */
  private final LongLongMap pausedUntilNanos = new LongLongMap(Long.MIN_VALUE);

  private long nowNanos;

  public CopyMoves() {}

  /** Sets the time of what follows. */
  public void time(long now) {
    nowNanos = now;
  }

  /**
   * The keyspace's next row; the same object if nothing is to do now.
   *
   * @param reports by server: what it has said lately, or null
   */
  public Keyspace next(
      ClusterMap map,
      Keyspace keyspace,
      Liveness.Seen seen,
      IntFunction<@Nullable KeyspaceReport> reports) {
    Set<Integer> newcomers = newcomers(keyspace);
    if (keyspace.isMoving()
        && count(newcomers, keyspace, reports, Holding.Steps::isFilled) == newcomers.size()) {
      return keyspace.placed(keyspace.next(), keyspace.next());
    }
    if (count(newcomers, keyspace, reports, Holding.Steps::lacksMemory) > 0) {
      pausedUntilNanos.put(keyspace.id(), nowNanos + map.policy().deadAfterMillis() * 1_000_000);
      return keyspace.placed(keyspace.copies(), keyspace.copies()); // a move holds up forgetting
    }
    List<ServerRow> servers = new ArrayList<>(Zones.servers(map));
    servers.removeIf(server -> !mayHold(keyspace, server, seen.of(server.id())));
    boolean areEnough = servers.size() >= keyspace.settings().copies();
    if (!keyspace.isPlaced()) {
      return placeFirst(map, keyspace, servers);
    }
    if (nowNanos < pausedUntilNanos.get(keyspace.id())) {
      return keyspace;
    }
    boolean isPaused = Rebalancer.isPaused(map, seen);
    newcomers.removeIf(server -> seen.of(server).answers());
    if (isPaused && newcomers.isEmpty()) {
      return keyspace;
    }
    // Requests need a quorum of the new copies too. So no move waits for a silent one in a pause.
    List<List<Integer>> wanted =
        areEnough && !isPaused ? wanted(map, keyspace, servers) : keyspace.copies();
    return wanted.equals(keyspace.next()) ? keyspace : keyspace.placed(keyspace.copies(), wanted);
  }

  /** If too few servers are alive, dead members get copies too: a quorum may do without them. */
  private Keyspace placeFirst(ClusterMap map, Keyspace keyspace, List<ServerRow> alive) {
    int missing = keyspace.settings().copies() - alive.size();
    List<ServerRow> servers = new ArrayList<>();
    for (ServerRow server : Zones.servers(map)) {
      if (alive.contains(server)) {
        servers.add(server);
      } else if (server.isMember() && missing > 0) {
        servers.add(server);
        missing--;
      }
    }
    if (missing > 0) {
      return keyspace;
    }
    List<List<Integer>> first = wanted(map, keyspace, servers);
    return keyspace.placed(first, first);
  }

  private List<List<Integer>> wanted(ClusterMap map, Keyspace keyspace, List<ServerRow> servers) {
    Wanted known = placements.get(keyspace.id());
    if (known == null || !known.servers().equals(servers)) {
      if (placements.size() > map.keyspaces().rows().size()) {
        placements.clear(); // some were dropped
      }
      known = new Wanted(servers, CopyPlacement.of(keyspace, servers));
      placements.put(keyspace.id(), known);
    }
    return known.table();
  }

  /** A silent or full server stays among the holders, but does not become one later. */
  private static boolean mayHold(Keyspace keyspace, ServerRow server, Liveness liveness) {
    long held = keyspace.partitionsHeldBy(server.id());
    return server.isMember()
        && (liveness == Liveness.READY
            || (liveness != Liveness.DEAD && (held != 0 || !keyspace.isPlaced())));
  }

  /** How many of some servers report something in the keyspace's present epoch. */
  private static int count(
      Set<Integer> servers,
      Keyspace keyspace,
      IntFunction<@Nullable KeyspaceReport> reports,
      Predicate<Holding.Steps> test) {
    int count = 0;
    for (int server : servers) {
      KeyspaceReport report = reports.apply(server);
      Holding holding = report == null ? null : report.holding(keyspace.id());
      count +=
          holding != null && holding.epoch() == keyspace.epoch() && test.test(holding.steps())
              ? 1
              : 0;
    }
    return count;
  }

  private static Set<Integer> newcomers(Keyspace keyspace) {
    Set<Integer> servers = new TreeSet<>();
    keyspace.next().forEach(servers::addAll);
    servers.removeIf(server -> keyspace.partitionsComingTo(server) == 0);
    return servers;
  }
}
