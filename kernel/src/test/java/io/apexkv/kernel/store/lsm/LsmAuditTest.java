package io.apexkv.kernel.store.lsm;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.InvariantViolation;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.lsm.sstable.BloomFilter;
import io.apexkv.kernel.store.lsm.sstable.SecondaryIndex;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import io.apexkv.kernel.store.lsm.version.ApplyPosition;
import io.apexkv.kernel.store.lsm.version.LsmVersion;
import io.apexkv.kernel.store.lsm.version.RunHistory;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** The audits of structures that refer to a version's runs and tables. */
final class LsmAuditTest {
  private static final long RUN = 1;
  private static final long SEQUENCE = 7;
  private static final int ITEM_BYTES = Items.bytes(1, 0);
  private static final ByteBuffer KEYS = ByteBuffer.wrap(new byte[] {'a', 'b'});

  private final LsmVersion version = LsmVersion.none().plus(RUN, 0, table());

  private static SsTable table() {
    FileId file = new FileId(FileId.Kind.TABLE, 1);
    return new SsTable(file, SEQUENCE, KEYS.slice(0, 1), 0, 100, 0, 100, 0, 0, SecondaryIndex.NONE);
  }

  private static void assertViolates(String invariant, Executable audit) {
    String message = "" + assertThrows(InvariantViolation.class, audit).getMessage();
    assertTrue(message.startsWith(invariant), message);
  }

  @Test
  void aRunNeedsAPositionThatTheLogHasReached() {
    RunHistory history = new RunHistory(Knobs.DEFAULT);
    assertViolates("each run has a position", () -> history.audit(version, 10));
    history.flushed(RUN, new ApplyPosition(9, 1));
    history.audit(version, 10);
    assertViolates("the history of runs is not ahead", () -> history.audit(version, 9));
  }

  @Test
  void theRunsOfASnapshotWithoutHistoryNeedNoPosition() {
    RunHistory history = new RunHistory(Knobs.DEFAULT);
    history.loaded(9);
    history.audit(version, 10);
  }

  @Test
  void aPrefetchedLocationMustLeadToItsKeyInALiveTable() {
    ByteBuffer block = ByteBuffer.allocate(2 * ITEM_BYTES);
    Items.begin(block, 0, KEYS, 0, 1, 0);
    Items.begin(block, ITEM_BYTES, KEYS, 1, 1, 0);
    BlockCache cache = new BlockCache(() -> ByteBuffer.allocate(1024));
    cache.add(SEQUENCE, 0, block, 0, block.capacity());
    long hash = BloomFilter.hash(KEYS, 1, 1);
    PrefetchedItems items = new PrefetchedItems();

    items.add(hash, version, SEQUENCE, 0, ITEM_BYTES);
    items.audit(version, cache);
    items.add(hash, version, SEQUENCE, 0, 0);
    assertViolates("a prefetched location leads", () -> items.audit(version, cache));
    items.add(hash, version, SEQUENCE + 1, 0, ITEM_BYTES);
    assertViolates("a prefetched item's table", () -> items.audit(version, cache));
  }
}
