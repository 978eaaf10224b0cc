package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.CopiedPage;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.lsm.version.LsmVersion;
import io.apexkv.kernel.store.lsm.version.ScanStatistics;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Orders and admits the lookups, scans and pins of all groups. Its limits bound the heap. */
final class ReadScheduler {

  private static final int KEPT_LOOKUPS = 1024;

  private final Knobs knobs;
  private final BlockReader reads;
  private final ArrayDeque<PointLookup> unused = new ArrayDeque<>();

  /** By key hash: the tail of the queue of lookups for that key. */
  private final LongMap<PointLookup> lastOfKey = new LongMap<>();

  /** Lookups whose turn has come. */
  private final ArrayDeque<PointLookup> due = new ArrayDeque<>();

  private final ArrayDeque<Runnable> unfinished = new ArrayDeque<>();

  /** Callers that wait for a scan slot, or for permission to exceed the pin limit. */
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();

  private int pages;
  private long pinnedBytes;
  private boolean hasFreedCapacity;

  /** The one group whose entry may pin any number of bytes. */
  private @Nullable PinnedItems unlimited;

  ReadScheduler(BlockReader reads) {
    knobs = reads.knobs();
    this.reads = reads;
  }

  BlockReader reads() {
    return reads;
  }

  PointLookup lookup(ByteBuffer key, int keyOffset, int keyLength) {
    PointLookup lookup = unused.isEmpty() ? new PointLookup(reads, this) : unused.removeLast();
    return lookup.of(key, keyOffset, keyLength);
  }

  /** Lookups of one key complete in order, because the responses to a client must. */
  boolean mayBegin(PointLookup lookup) {
    PointLookup last = lastOfKey.get(lookup.hash());
    if (last != null) {
      last.comesBefore(lookup);
      lastOfKey.put(lookup.hash(), lookup);
    }
    return last == null;
  }

  /** A lookup that has begun waits for the disk. */
  void waits(PointLookup lookup) {
    if (lastOfKey.get(lookup.hash()) == null) {
      lastOfKey.put(lookup.hash(), lookup);
    }
  }

  void ended(PointLookup lookup, @Nullable PointLookup later) {
    if (later != null) {
      due.addLast(later);
    } else if (lookup.equals(lastOfKey.get(lookup.hash()))) {
      lastOfKey.remove(lookup.hash());
    }
    if (unused.size() < KEPT_LOOKUPS) {
      unused.addLast(lookup);
    }
  }

  int pages() {
    return pages;
  }

  boolean admitsScan() {
    return knobs.allows(Knob.CONCURRENT_RANGE_READS, pages);
  }

  void read(
      LsmVersion runs,
      ScanStatistics statistics,
      KeySpan span,
      PageBuilder newest,
      Consumer<@Nullable CopiedPage> reader) {
    pages++;
    Consumer<@Nullable CopiedPage> counted =
        page -> {
          Check.that(pages > 0, "each range read completes once");
          pages--;
          hasFreedCapacity = true;
          reader.accept(page);
        };
    new RangeScan(reads, runs, statistics, span, newest, counted, this::later).start();
  }

  /** Runs a task in the next {@link #poll}. */
  void later(Runnable then) {
    unfinished.addLast(then);
  }

  /** Whether a group may pin more bytes. Only one group at a time may exceed the limit. */
  boolean mayPin(PinnedItems pins, long bytes) {
    if (pinnedBytes + bytes <= knobs.get(Knob.PINNED_BYTES)) {
      return true;
    }
    knobs.reached(Knob.PINNED_BYTES);
    unlimited = unlimited == null ? pins : unlimited;
    return pins.equals(unlimited);
  }

  void pinned(long moreBytes) {
    pinnedBytes += moreBytes;
    Check.that(pinnedBytes >= 0, "each pin is released once", pinnedBytes);
  }

  void releaseUnlimited(PinnedItems pins) {
    if (pins.equals(unlimited)) {
      unlimited = null;
      hasFreedCapacity = true;
    }
  }

  /** Runs a task once a scan slot or that permission is released. */
  void await(Runnable then) {
    waiting.addLast(then);
  }

  void poll() {
    for (int left = unfinished.size(); left > 0; left--) {
      unfinished.removeFirst().run();
    }
    reads.poll();
    for (int left = knobs.get(Knob.LOOKUP_BYTES);
        !due.isEmpty() && knobs.hasLeft(Knob.LOOKUP_BYTES, left); ) {
      left -= Engine.LOOKUP_WORK_BYTES + due.removeFirst().search();
    }
    for (int left = hasFreedCapacity ? waiting.size() : 0; left > 0; left--) {
      waiting.removeFirst().run();
    }
    hasFreedCapacity = false;
  }

  /** Whether {@link #poll} has something to do. */
  boolean hasMore() {
    return reads.hasMore()
        || !due.isEmpty()
        || !unfinished.isEmpty()
        || (hasFreedCapacity && !waiting.isEmpty());
  }

  void forEachHeldResource(BiConsumer<String, Long> visitor) {
    visitor.accept("pinned bytes", pinnedBytes);
    visitor.accept("range reads", (long) pages);
    visitor.accept("point lookups", (long) lastOfKey.size());
  }

  void audit(long recountedBytes) {
    Check.that(pinnedBytes == recountedBytes, "the pins of all groups add up", pinnedBytes);
  }
}
