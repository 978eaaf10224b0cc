package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.lsm.sstable.SecondaryIndex;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import io.apexkv.kernel.store.lsm.version.LsmVersion;
import io.apexkv.kernel.store.lsm.version.VersionSet;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.function.Consumer;

/**
 * Merges the expiry indexes of all tables of a group, through a min-heap of their iterators.
 *
 * <p>Writes do not update the indexes. So an entry is valid only if its key still has that version
 * and expiry time. A stale entry stays stale, because a changed key is flushed into a new table.
 */
final class MergedExpiryIndex {

  private final VersionSet versions;
  private final BlockReader reads;
  private final Runnable onRead;
  private final PriorityQueue<ExpiryIndexIterator> queue =
      new PriorityQueue<>(ExpiryIndexIterator::compare);
  private final ValueRef ahead = new ValueRef();

  /** By table sequence, as of {@link #runs} and {@link #generation}. */
  private LongMap<ExpiryIndexIterator> iterators = new LongMap<>();

  private LsmVersion runs;
  private long generation;

  /**
   * @param onRead runs when a block read completes or fails
   */
  MergedExpiryIndex(VersionSet versions, BlockReader reads, Runnable onRead) {
    this.versions = versions;
    this.reads = reads;
    this.onRead = onRead;
    runs = LsmVersion.none();
  }

  /** No key in the tables expires earlier. */
  long firstMillis() {
    refresh();
    return queue.isEmpty() ? Items.NEVER : queue.element().millis();
  }

  /** A table's index without the entries that were skipped. */
  SecondaryIndex rest(SsTable table) {
    refresh();
    return Objects.requireNonNull(iterators.get(table.sequence())).secondaryIndex();
  }

  private void refresh() {
    if (runs.equals(versions.current())) {
      return;
    }
    LongMap<ExpiryIndexIterator> known =
        generation == versions.generation() ? iterators : new LongMap<>();
    runs = versions.current();
    generation = versions.generation();
    iterators = new LongMap<>();
    queue.clear();
    for (SsTable table : runs.tables()) {
      if (table.secondaryIndex().end() > 0) {
        ExpiryIndexIterator iterator = known.get(table.sequence());
        iterator =
            iterator == null ? new ExpiryIndexIterator(table, table.secondaryIndex()) : iterator;
        iterators.put(table.sequence(), iterator);
        enqueue(iterator);
      }
    }
  }

  /** Validates all skipped entries again, because a repair relies on items that were shadowed. */
  void rewind() {
    refresh();
    queue.clear();
    for (SsTable table : runs.tables()) {
      SecondaryIndex index = table.secondaryIndex();
      if (index.end() > 0) {
        ExpiryIndexIterator iterator =
            new ExpiryIndexIterator(table, index.from(index.offset(), 0));
        iterators.put(table.sequence(), iterator);
        enqueue(iterator);
      }
    }
  }

  private void enqueue(ExpiryIndexIterator iterator) {
    if (iterator.millis() != Items.NEVER) {
      queue.add(iterator);
    }
  }

  /** The earliest iterator, if it may be due. It has no entry until its block is read. */
  @Nullable
  ExpiryIndexIterator first(long dueMillis) {
    while (firstMillis() <= dueMillis) {
      ExpiryIndexIterator iterator = queue.element();
      if (iterator.hasEntry() || !readEntry(iterator)) {
        return iterator;
      }
    }
    return null;
  }

  /** False if the cache lacks the block. */
  private boolean readEntry(ExpiryIndexIterator iterator) {
    long address = find(iterator);
    if (address != BlockCache.NONE) {
      boolean wasQueued = queue.remove(iterator);
      iterator.read(reads.cache().buffer(address), BlockCache.offset(address));
      requeue(iterator, wasQueued);
    } else if (!iterator.isReading) {
      iterator.isReading = true;
      reads.secondaryBlock(iterator.table(), iterator.block(), new Wait(iterator));
    }
    return address != BlockCache.NONE;
  }

  private long find(ExpiryIndexIterator iterator) {
    return reads.findSecondaryBlock(iterator.table(), iterator.block());
  }

  private void requeue(ExpiryIndexIterator iterator, boolean wasQueued) {
    if (wasQueued) {
      enqueue(iterator);
    }
  }

  /** Skips a stale entry. */
  void skip(ExpiryIndexIterator iterator) {
    boolean wasQueued = queue.remove(iterator);
    iterator.skip();
    requeue(iterator, wasQueued);
  }

  /** Prefetches the next due keys, so that their disk reads overlap. */
  void readAhead(long dueMillis, Consumer<ValueRef> entries) {
    List<ExpiryIndexIterator> due = new ArrayList<>();
    for (ExpiryIndexIterator iterator : queue) {
      if (iterator.millis() <= dueMillis) {
        due.add(iterator);
      }
    }
    for (int i = 0; i < due.size() && !reads.isSaturated(); i++) {
      ExpiryIndexIterator iterator = due.get(i);
      long address = find(iterator);
      if (address != BlockCache.NONE) {
        int keys = Math.max(1, reads.knobs().get(Knob.EXPIRY_AHEAD_KEYS) / due.size());
        readAhead(iterator, address, dueMillis, keys, entries);
      } else if (!iterator.hasEntry()) {
        readEntry(iterator);
      }
    }
  }

  private void readAhead(
      ExpiryIndexIterator iterator,
      long address,
      long dueMillis,
      int keys,
      Consumer<ValueRef> entries) {
    SecondaryIndex index = iterator.table().secondaryIndex();
    ByteBuffer buffer = reads.cache().buffer(address);
    int begin = index.blockOffset(iterator.block());
    int shift = BlockCache.offset(address) - begin;
    int end = begin + index.blockBytes(iterator.block());
    int at = Math.max(iterator.at(), begin + Items.HEADER_BYTES);
    for (int left = keys;
        SecondaryIndex.hasEntry(buffer, shift + at, shift + end)
            && reads.knobs().hasLeft(Knob.EXPIRY_AHEAD_KEYS, left);
        left--) {
      ahead.set(buffer, shift + at);
      if (ahead.expiresAtMillis() > dueMillis) {
        return;
      }
      at += ahead.itemBytes();
      if (at > iterator.aheadAt) {
        iterator.aheadAt = at;
        entries.accept(ahead);
      }
    }
  }

  /** Checks the heap against the iterators, which must not move while they are in it. */
  void audit() {
    int live = 0;
    for (int i = iterators.first(); i >= 0; i = iterators.next(i)) {
      ExpiryIndexIterator iterator = iterators.valueAt(i);
      if (iterator.millis() != Items.NEVER) {
        live++;
        Check.that(
            !queue.isEmpty() && queue.element().millis() <= iterator.millis(),
            "the heap has the first expiry on top");
      }
    }
    Check.that(live == queue.size(), "the heap has each unfinished expiry index", live);
  }

  /** Retains the version during a block read. */
  private final class Wait implements BlockReader.Waiter {
    private final ExpiryIndexIterator iterator;
    private final int block;
    private final LsmVersion held = runs;

    Wait(ExpiryIndexIterator iterator) {
      this.iterator = iterator;
      block = iterator.block();
      held.retain();
    }

    @Override
    public void arrived(ByteBuffer buffer, int at) {
      iterator.isReading = false;
      if (!iterator.hasEntry() && iterator.millis() != Items.NEVER && iterator.block() == block) {
        boolean wasQueued = queue.remove(iterator);
        iterator.read(buffer, at);
        requeue(iterator, wasQueued);
      }
      end();
    }

    @Override
    public void failed() {
      iterator.hasFailed = true;
      end();
    }

    private void end() {
      held.release();
      onRead.run();
    }
  }
}
