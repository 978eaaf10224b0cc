package io.apexkv.sim.feature.healing;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.store.io.DamagedRange;
import io.apexkv.kernel.store.io.FileImage;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.store.superblock.SuperblockFiles;
import io.apexkv.kernel.store.wal.LogCheck;
import io.apexkv.kernel.store.wal.LogVisitor;
import io.apexkv.kernel.store.wal.ParkedCheck;
import io.apexkv.sim.disk.SectorRange;
import io.apexkv.sim.plan.PlannedDamage;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.WorldObserver;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs the checks of {@code apex verify} for superblocks, the WAL and parked files on simulated
 * disks. They must not report what a crash leaves, and must report each corrupt sector of the WAL.
 */
final class OfflineVerification implements WorldObserver {
  /** Each verification reads a whole WAL, so a run has only a few of each kind. */
  private static final int MAX_VERIFICATIONS = 4;

  private int crashes;
  private int corruptions;

  @Override
  public void died(SimNode node) {
    if (!node.wasDamaged()
        && !node.isOutdated()
        && !node.isSpare()
        && crashes++ < MAX_VERIFICATIONS) {
      List<DamagedRange> found = verify(node);
      if (!found.isEmpty()) {
        throw violation(node, "reports " + found.getFirst() + " after a mere crash");
      }
    }
  }

  @Override
  public void damaged(SimNode node, PlannedDamage damage, SectorRange range) {
    FileId file = range.file();
    if (file.kind() == FileId.Kind.SNAPSHOT
        || file.kind() == FileId.Kind.TABLE
        || corruptions++ >= MAX_VERIFICATIONS) {
      return;
    }
    boolean isReported =
        verify(node).stream()
            .anyMatch(
                found ->
                    found.file().equals(file)
                        && found.offset() < range.end()
                        && range.offset() < found.end());
    FileImage image = node.disk().damage().offlineImage();
    Superblock newest = SuperblockFiles.read(image).newest();
    boolean isInLog =
        newest != null && newest.log().files().contains(file) && range.end() <= image.bytes(file);
    // Zeros and missing bytes may look like the end of the log, which only recovery can judge.
    boolean breaksChecksum =
        switch (damage.corruption()) {
          case FLIPPED, UNREADABLE, MISDIRECTED -> true;
          case ZEROED, ERASED, TRUNCATED, MISSING -> false;
        };
    if (isInLog && breaksChecksum && !isReported) {
      throw violation(node, "misses " + damage + " in " + range);
    }
  }

  private static List<DamagedRange> verify(SimNode node) {
    FileImage image = node.disk().damage().offlineImage();
    SuperblockFiles superblocks = SuperblockFiles.read(image);
    List<DamagedRange> found = new ArrayList<>(superblocks.damages());
    Superblock newest = superblocks.newest();
    if (newest == null) {
      return found;
    }
    LogCheck log = new LogCheck(newest, image, new LogVisitor() {});
    log.run();
    found.addAll(log.damages());
    for (FileId file : node.disk().files()) {
      if (file.kind() == FileId.Kind.PARKED) {
        ParkedCheck parked = ParkedCheck.of(newest, image, file);
        // A simulated crash leaves arbitrary bytes in a file that was being created.
        found.addAll(parked.header() == null ? List.of() : parked.damages());
      }
    }
    return found;
  }

  private static Violation violation(SimNode node, String what) {
    return new Violation(
        RepairOracle.NAME, "offline verification of node " + node.id() + " " + what);
  }
}
