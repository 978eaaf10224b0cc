package io.apexkv.sim.feature.tables;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Trace;
import io.apexkv.sim.disk.LsmImage;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.WorldObserver;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks that healed nodes delete the SSTables that nothing names. Compactions and transfers have
 * such tables for a while, so each table has its own timeout. An endless series hits the event
 * limit.
 */
final class TableLeakCheck implements WorldObserver {
  private static final long STEP_NANOS = 50_000_000;

  /** In election timeouts. A snapshot transfer pins its SSTables for 32. */
  private static final int CLEANUP_TIMEOUTS = 80;

  private final RunContext context;

  /** By node and table: since when nothing has named or transferred it. */
  private final Map<Integer, Map<FileId, Long>> unusedSinceNanos = new TreeMap<>();

  TableLeakCheck(RunContext context) {
    this.context = context;
  }

  /** A full follower may fetch late, which pins the group's tables at its source again. */
  @Override
  public void traced(SimNode node, Trace event, long group, long first, long second) {
    if (event == Trace.SNAPSHOT_FETCHED) {
      unusedOf((int) second).keySet().removeIf(table -> LsmImage.group(table) == group);
    }
  }

  void run() {
    while (context.isOn(LsmFeature.NAME)
        && context.coreNodes().stream().mapToInt(this::checkUnused).sum() > 0) {
      context.world().runUntil(context.world().nowNanos() + STEP_NANOS);
    }
  }

  /** Returns the number of a node's unused tables, and fails if one has timed out. */
  private int checkUnused(SimNode node) {
    long nowNanos = context.world().nowNanos();
    long maxNanos = CLEANUP_TIMEOUTS * context.plan().cluster().timing().electionTimeoutNanos();
    Set<FileId> unused = tablesOnDisk(node);
    Objects.requireNonNull(node.subject()).neededTables().forEach(unused::remove);
    Map<FileId, Long> sinceNanos = unusedOf(node.id());
    sinceNanos.keySet().retainAll(unused);
    for (FileId table : unused) {
      if (nowNanos - sinceNanos.computeIfAbsent(table, _ -> nowNanos) >= maxNanos) {
        throw new Violation(
            LsmFeature.NAME, "node " + node.id() + " keeps a table that nothing names: " + table);
      }
    }
    return unused.size();
  }

  private Map<FileId, Long> unusedOf(int node) {
    return unusedSinceNanos.computeIfAbsent(node, _ -> new TreeMap<>());
  }

  static Set<FileId> tablesOnDisk(SimNode node) {
    Set<FileId> files = new TreeSet<>(node.disk().files());
    files.removeIf(file -> file.kind() != FileId.Kind.TABLE);
    return files;
  }
}
