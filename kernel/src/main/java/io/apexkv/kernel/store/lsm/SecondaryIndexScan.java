package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.lsm.sstable.SecondaryIndex;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import io.apexkv.kernel.store.lsm.version.LsmVersion;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.function.Predicate;

/** Scans one range in the secondary indexes of all tables of a version, a few tables at a time. */
final class SecondaryIndexScan {

  private final Knobs knobs;
  private final ReadScheduler scheduler;
  private final BlockReader reads;
  private final LsmVersion runs;
  private final Predicate<SecondaryIndex> isWanted;
  private final boolean isBackwards;
  private final Engine.IndexVisitor reader;
  private final ValueRef entry = new ValueRef();

  /** The searches that are not waiting for the disk. */
  private final ArrayDeque<Search> ready = new ArrayDeque<>();

  private int nextTable;
  private int inFlight;
  private boolean hasFailed;
  private boolean isWoken;

  SecondaryIndexScan(
      ReadScheduler scheduler,
      LsmVersion runs,
      Predicate<SecondaryIndex> isWanted,
      boolean isBackwards,
      Engine.IndexVisitor reader) {
    knobs = scheduler.reads().knobs();
    this.scheduler = scheduler;
    this.runs = runs;
    this.isWanted = isWanted;
    this.isBackwards = isBackwards;
    this.reader = reader;
    reads = scheduler.reads();
    runs.retain();
  }

  void resume() {
    isWoken = false;
    for (int i = 0; hasReady() && knobs.allows(Knob.INDEX_SEARCH_BLOCKS, i); i++) {
      ready.removeFirst().ask();
    }
    if (hasReady()) {
      wake();
    } else if (inFlight == 0 && !isWoken) {
      runs.release();
      reader.end(!hasFailed);
    }
  }

  private boolean hasReady() {
    while (nextTable < runs.tables().size() && knobs.allows(Knob.INDEX_SEARCH_TABLES, inFlight)) {
      SsTable table = runs.tables().get(nextTable++);
      if (table.secondaryIndex().end() > 0 && isWanted.test(table.secondaryIndex())) {
        inFlight++;
        ready.addLast(new Search(table));
      }
    }
    return !ready.isEmpty();
  }

  private void wake() {
    if (!isWoken) {
      isWoken = true;
      scheduler.later(this::resume);
    }
  }

  /** Finds the first block of the range by binary search, and scans from there. */
  private final class Search implements BlockReader.Waiter {
    private final SsTable table;

    /**
     * The search interval {@code [low, high)}. During the scan, {@code low} is the current block.
     */
    private int low;

    private int high;
    private int probed;

    Search(SsTable table) {
      this.table = table;
      high = table.secondaryIndex().blocks();
    }

    void ask() {
      probed = (low + high) >>> 1;
      long address = reads.findSecondaryBlock(table, probed);
      if (address == BlockCache.NONE) {
        reads.secondaryBlock(table, probed, this);
      } else {
        take(reads.cache().buffer(address), BlockCache.offset(address));
      }
    }

    @Override
    public void arrived(ByteBuffer buffer, int at) {
      take(buffer, at);
      wake();
    }

    @Override
    public void failed() {
      hasFailed = true;
      inFlight--;
      wake();
    }

    private void take(ByteBuffer buffer, int block) {
      boolean goesOn = true;
      if (probed > low) {
        entry.set(buffer, block + Items.HEADER_BYTES);
        boolean beginsEarlier = reader.position(entry) < (isBackwards ? 1 : 0);
        low = beginsEarlier ? probed : low;
        high = beginsEarlier ? high : probed;
      } else {
        goesOn = takeEntries(buffer, block);
        low += isBackwards ? -1 : 1;
        high = low + 1;
      }
      if (goesOn && low >= 0 && low < table.secondaryIndex().blocks()) {
        ready.addLast(this);
      } else {
        inFlight--;
      }
    }

    /** False if the range ends in this block. */
    private boolean takeEntries(ByteBuffer buffer, int block) {
      boolean goesOn = true;
      int end = block + table.secondaryIndex().blockBytes(probed);
      for (int at = block + Items.HEADER_BYTES; SecondaryIndex.hasEntry(buffer, at, end); ) {
        entry.set(buffer, at);
        at += entry.itemBytes();
        int position = reader.position(entry);
        if (position == 0) {
          reader.take(entry);
        }
        goesOn &= isBackwards ? position >= 0 : position <= 0;
      }
      return goesOn;
    }
  }
}
