package io.apexkv.sim.feature.healing;

import io.apexkv.kernel.FileId;
import io.apexkv.sim.disk.LsmImage;
import io.apexkv.sim.plan.CorruptionKind;
import io.apexkv.sim.world.SimNode;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Tracks the corruption injected into each node since its last complete repair. Only this record
 * can justify unavailability, whatever a kernel reports.
 */
final class CorruptionTracker {

  /** Stands for the log that all groups share. */
  private static final long LOG = -1;

  /** By node: the groups whose own files were corrupted, and {@link #LOG} for the WAL. */
  private final List<SortedSet<Long>> hit = new ArrayList<>();

  /** The nodes that have ever had corruption that justifies a rebuild of all quorum copies. */
  private final BitSet mayRebuild = new BitSet();

  CorruptionTracker(int nodes) {
    for (int node = 0; node <= nodes; node++) {
      hit.add(new TreeSet<>());
    }
  }

  /** Records an injection. */
  void add(SimNode node, FileId file, CorruptionKind kind) {
    add(node, file);
    boolean isInTableBlocks =
        file.kind() == FileId.Kind.TABLE
            && kind != CorruptionKind.TRUNCATED
            && kind != CorruptionKind.MISSING;
    if (!isInTableBlocks) {
      mayRebuild.set(node.id());
    }
  }

  boolean mayRebuild(SimNode node) {
    return mayRebuild.get(node.id());
  }

  private void add(SimNode node, FileId file) {
    switch (file.kind()) {
      case WAL -> hit.get(node.id()).add(LOG);
      case SNAPSHOT -> hit.get(node.id()).add(file.id() >>> 8);
      case TABLE -> hit.get(node.id()).add(LsmImage.group(file));
      case PARKED -> hit.get(node.id()).add(file.id() >>> 32);
      case SUPERBLOCK, BALLAST -> {}
    }
  }

  /** Records that a node reports no open repair. Only corruption still on its disk counts then. */
  void healed(SimNode node) {
    hit.get(node.id()).clear();
    node.disk().damage().files().forEach(file -> add(node, file));
  }

  boolean hasHitLog(SimNode node) {
    return hit.get(node.id()).contains(LOG);
  }

  /** Whether a node may have lost entries or the state of a group. */
  boolean hasHit(SimNode node, long group) {
    return hasHitLog(node) || hit.get(node.id()).contains(group);
  }
}
