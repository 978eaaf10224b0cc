package io.apexkv.kernel.store.table;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.CopiedPage;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.KeySpan;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/** The lookups, pages and pins of all groups of a node. Their bounds keep the heap small. */
final class Readers {

  private static final int KEPT_LOOKUPS = 1024;

  private final Knobs knobs;
  private final BlockReads reads;
  private final ArrayDeque<Lookup> unused = new ArrayDeque<>();

  /**
   * By the hash of their key: the last of the lookups that wait, for the disk or for each other.
   */
  private final LongMap<Lookup> lastOfKey = new LongMap<>();

  /** Lookups whose turn has come. */
  private final ArrayDeque<Lookup> due = new ArrayDeque<>();

  private final ArrayDeque<Runnable> unfinished = new ArrayDeque<>();

  /** Those who wait for a page, or for their turn to pin much. */
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();

  private int pages;
  private long pinnedBytes;
  private boolean hasRoomAgain;

  /** The one group whose entry may pin any number of bytes. */
  private @Nullable Pins heavy;

  Readers(BlockReads reads) {
    knobs = reads.knobs();
    this.reads = reads;
  }

  BlockReads reads() {
    return reads;
  }

  Lookup lookup(ByteBuffer key, int keyOffset, int keyLength) {
    Lookup lookup = unused.isEmpty() ? new Lookup(reads, this) : unused.removeLast();
    return lookup.of(key, keyOffset, keyLength);
  }

  /** Lookups of one key end in their order, because the answers to a client have to. */
  boolean mayBegin(Lookup lookup) {
    Lookup last = lastOfKey.get(lookup.hash());
    if (last != null) {
      last.comesBefore(lookup);
      lastOfKey.put(lookup.hash(), lookup);
    }
    return last == null;
  }

  /** A lookup that has begun waits for the disk. */
  void waits(Lookup lookup) {
    if (lastOfKey.get(lookup.hash()) == null) {
      lastOfKey.put(lookup.hash(), lookup);
    }
  }

  void ended(Lookup lookup, @Nullable Lookup later) {
    if (later != null) {
      due.addLast(later);
    } else if (lookup.equals(lastOfKey.get(lookup.hash()))) {
      lastOfKey.remove(lookup.hash());
    }
    if (unused.size() < KEPT_LOOKUPS) {
      unused.addLast(lookup);
    }
  }

  boolean takesPage() {
    return knobs.allows(Knob.CONCURRENT_RANGE_READS, pages);
  }

  void read(
      GroupTables tables,
      KeySpan span,
      PageList newest,
      int mostKeys,
      int mostBytes,
      Consumer<@Nullable CopiedPage> reader) {
    pages++;
    Consumer<@Nullable CopiedPage> counted =
        page -> {
          Check.that(pages > 0, "each range read completes once");
          pages--;
          hasRoomAgain = true;
          reader.accept(page);
        };
    new PageRead(reads, tables, span, newest, mostKeys, mostBytes, counted, this::later).pass();
  }

  /** Runs something in the next flush. */
  void later(Runnable then) {
    unfinished.addLast(then);
  }

  /** Whether a group may pin so many bytes more. If not, another one has the turn to pin much. */
  boolean mayPin(Pins pins, long bytes) {
    if (pinnedBytes + bytes <= knobs.get(Knob.PINNED_BYTES)) {
      return true;
    }
    knobs.reached(Knob.PINNED_BYTES);
    heavy = heavy == null ? pins : heavy;
    return pins.equals(heavy);
  }

  void pinned(long moreBytes) {
    pinnedBytes += moreBytes;
    Check.that(pinnedBytes >= 0, "each pin is released once", pinnedBytes);
  }

  void endHeavy(Pins pins) {
    if (pins.equals(heavy)) {
      heavy = null;
      hasRoomAgain = true;
    }
  }

  /** Runs something in the first flush after a page or such a turn has ended. */
  void await(Runnable then) {
    waiting.addLast(then);
  }

  void flush() {
    for (int left = unfinished.size(); left > 0; left--) {
      unfinished.removeFirst().run();
    }
    reads.flush();
    for (int left = knobs.get(Knob.LOOKUP_BYTES);
        !due.isEmpty() && knobs.hasLeft(Knob.LOOKUP_BYTES, left); ) {
      left -= Engine.LOOKUP_WORK_BYTES + due.removeFirst().look();
    }
    for (int left = hasRoomAgain ? waiting.size() : 0; left > 0; left--) {
      waiting.removeFirst().run();
    }
    hasRoomAgain = false;
  }

  /** Whether {@link #flush} has something to do. */
  boolean hasMore() {
    return reads.hasMore()
        || !due.isEmpty()
        || !unfinished.isEmpty()
        || (hasRoomAgain && !waiting.isEmpty());
  }
}
