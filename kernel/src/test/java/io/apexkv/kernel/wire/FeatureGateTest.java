package io.apexkv.kernel.wire;

import static java.util.stream.Collectors.toCollection;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Compatibility;
import io.apexkv.kernel.wire.FeatureGate.Source;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Released binaries announce these levels, so a level can neither gain nor lose a feature. */
@Tag("check")
class FeatureGateTest {

  @Test
  void releasedLevelsAreFrozen() {
    assertGates(addedBy(1), "QUORUM_SCANS");
    assertGates(
        addedBy(2),
        """
        DISK_FORMAT_5 IDENTITY ADDRESS_CHANGES USERS HISTORY_KEYSPACES LONG_TRANSACTIONS
        VERSION_BUMPS CONSISTENCY_CHECKS NUMBERED_QUORUM_FRAMES QUORUM_CLOCK_RECOVERY
        DROPPED_NAMES REAL_TIME SELF_REPAIR PER_GROUP_RECOVERY SSTABLES BALLAST LOG_PARKING
        PLAIN_BATCHES
        """);
    assertGates(
        addedBy(3),
        """
        DISK_FORMAT_6 CROSS_PARTITION_TRANSACTIONS CONSISTENT_BACKUPS HOST_AWARE_PLACEMENT
        MIN_VOTERS LENGTH_READS RANGE_TALLIES SALVAGE REFOUND_DROPS_IMPORTS TOMBSTONE_ADMISSION
        BOUNDED_EXPIRY RANGE_REPAIR SNAPSHOT_PARITY TABLE_EXTENSIONS LOG_FILE_GAPS
        """);
  }

  @Test
  void releasedFileFormatsWaitForTheDurableSuperblock() {
    assertGates(
        gate -> gate.isOpenAt(3) && gate.source() == Source.DURABLE_SUPERBLOCK,
        "SSTABLES BALLAST LOG_PARKING PLAIN_BATCHES TABLE_EXTENSIONS LOG_FILE_GAPS");
  }

  @Test
  void everyGateOpensBetweenLevel0AndThisProgram() {
    for (FeatureGate gate : FeatureGate.values()) {
      assertTrue(!gate.isOpenAt(0) && gate.isOpenAt(Compatibility.PROGRAM_LEVEL), gate.name());
    }
  }

  private static Predicate<FeatureGate> addedBy(int level) {
    return gate -> gate.isOpenAt(level) && !gate.isOpenAt(level - 1);
  }

  private static void assertGates(Predicate<FeatureGate> selected, String names) {
    assertEquals(
        new TreeSet<>(List.of(names.split("\\s+", 0))),
        Stream.of(FeatureGate.values())
            .filter(selected)
            .map(FeatureGate::name)
            .collect(toCollection(TreeSet::new)),
        "a new feature needs a level that no release has");
  }
}
