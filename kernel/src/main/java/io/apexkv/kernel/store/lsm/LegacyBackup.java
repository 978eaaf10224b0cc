package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.lsm.version.LsmVersion;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * Streams a group's keys as a snapshot without tables, for backup clients that predate SSTables. It
 * omits sessions and hidden keys. It is generated on the fly, so it needs no file:
 *
 * <pre>
 *   FLUSHING      a first flush empties most of the memtable
 *   FROZEN        entries wait during a second flush, so the runs hold one consistent state
 *   CHECKSUMMING  the runs are read once, because the client needs the checksum first
 *   SERVING       they are read again for the client
 * </pre>
 */
public final class LegacyBackup {

  /** Receives fetched bytes; none if the backup is gone. */
  public interface Receiver {
    void take(ByteBuffer buffer, int offset, int bytes);
  }

  private enum Step {
    FLUSHING,
    FROZEN,
    CHECKSUMMING,
    SERVING,
    ENDED
  }

  /** Above the sequences of snapshots, and below those of tables. */
  private static final long SEQUENCE_BIT = 1L << 61;

  private static final int MAX_FETCH_BYTES = Sectors.payloadCapacity(256 << 10);

  private final Knobs knobs;
  private final LsmEngine engine;
  private final BlockReader reads;
  private final int chunkBytes;
  private final long sequence;
  private final long generation;
  private final Supplier<@Nullable SnapshotHeader> present;
  private final ValueRef item = new ValueRef();
  private final Crc crc = new Crc().begin();

  /** The generated payload from {@link #outputOffset} on. */
  private final GrowingBuffer output = new GrowingBuffer();

  private Step step = Step.FLUSHING;
  private @Nullable SnapshotHeader header;
  private @Nullable LsmVersion runs;
  private @Nullable MergingIterator items;
  private long count;
  private long digest;
  private long outputOffset;
  private @Nullable Receiver receiver;
  private long wantedOffset;
  private int wantedBytes;
  private boolean isDelivered;
  private boolean hasFailed;
  private long untilNanos;

  /**
   * @param present gives an empty header for the group's state; null inside an entry
   */
  LegacyBackup(
      LsmEngine engine,
      BlockReader reads,
      int chunkBytes,
      long random,
      Supplier<@Nullable SnapshotHeader> present) {
    knobs = reads.knobs();
    this.engine = engine;
    this.reads = reads;
    this.chunkBytes = chunkBytes;
    this.present = present;
    sequence = SEQUENCE_BIT | random >>> 3;
    generation = engine.versions().generation();
  }

  public static boolean isSequence(long sequence) {
    return Long.highestOneBit(sequence) == SEQUENCE_BIT;
  }

  public long sequence() {
    return sequence;
  }

  /** Null until it can be fetched. */
  public @Nullable SnapshotHeader header() {
    return step == Step.SERVING ? header : null;
  }

  /** Whether the last bytes were sent. */
  public boolean isDelivered() {
    return isDelivered;
  }

  public boolean hasEnded() {
    return step == Step.ENDED;
  }

  /** Returns true when done because of a full disk, or a corrupt table. */
  public boolean hasFailed() {
    return hasFailed;
  }

  void keepUntil(long nanos) {
    untilNanos = nanos;
  }

  // Flushes.

  boolean wantsFlush() {
    return step == Step.FLUSHING || (step == Step.FROZEN && present.get() != null);
  }

  /** Called when the requested flush starts. */
  MemtableFlush.Renewables beginFlush() {
    if (step == Step.FLUSHING) {
      return MemtableFlush.Renewables.SKIPPED;
    }
    header = present.get();
    engine.setFrozen(true);
    return MemtableFlush.Renewables.COPIED;
  }

  void endFlush(boolean isComplete) {
    engine.setFrozen(false);
    if (!isComplete) {
      hasFailed = true;
      end();
    } else if (step == Step.FLUSHING) {
      step = Step.FROZEN;
    } else if (step == Step.FROZEN) {
      step = Step.CHECKSUMMING;
      runs = engine.versions().current();
      runs.retain();
      rewind();
    }
  }

  // Reading.

  /**
   * Requests bytes, which a later {@link #poll} delivers. Needs a {@link #header}, and replaces an
   * earlier request.
   */
  public void fetch(long offset, int bytes, Receiver newReceiver) {
    long leftBytes = Math.max(0, Objects.requireNonNull(header()).itemBytes() - offset);
    answer(0);
    receiver = newReceiver;
    wantedOffset = offset;
    isDelivered = false;
    wantedBytes = (int) Math.min(leftBytes, Math.min(bytes, MAX_FETCH_BYTES));

    if (wantedBytes == 0) {
      answer(0);
    } else if (offset < outputOffset) {
      rewind();
    }
  }

  private void rewind() {
    items = new MergingIterator(Objects.requireNonNull(runs).runs(), reads, chunkBytes);
    output.clear();
    outputOffset = 0;
  }

  /** Returns whether it has more to do at once. */
  boolean poll(long nowNanos) {
    boolean isInvalid = generation != engine.versions().generation();
    hasFailed |= items != null && items.hasFailed();
    if (nowNanos >= untilNanos || isInvalid || hasFailed) {
      end();
    }
    for (int left = knobs.get(Knob.BACKUP_BYTES);
        items != null && isWanted();
        left -= item.itemBytes()) {
      TableSource.Next next = items.peek(item);
      if (next == TableSource.Next.WAIT || left <= 0) {
        return !knobs.hasLeft(Knob.BACKUP_BYTES, left);
      }
      if (next == TableSource.Next.END) {
        endChecksum();
        return false;
      }
      if (!item.isTombstone()) {
        add();
      }
      items.advance();
    }
    if (receiver != null) {
      isDelivered = wantedOffset + wantedBytes == Objects.requireNonNull(header).itemBytes();
      answer(wantedBytes);
    }
    return false;
  }

  private boolean isWanted() {
    return step == Step.CHECKSUMMING
        || (receiver != null && outputOffset + output.length() < wantedOffset + wantedBytes);
  }

  private void add() {
    if (step == Step.CHECKSUMMING) {
      count++;
      digest += Items.digest(item.buffer(), item.item());
      crc.add(item.buffer(), item.item(), item.itemBytes());
      outputOffset += item.itemBytes();
      return;
    }
    output.add(item);
    int passed = Math.clamp(wantedOffset - outputOffset, 0, output.length());
    if (passed > 0) {
      output.removeFirst(passed);
      outputOffset += passed;
    }
  }

  private void endChecksum() {
    Check.that(step == Step.CHECKSUMMING, "runs give the same items twice");
    header = Objects.requireNonNull(header).withItems(count, outputOffset, digest, crc.value());
    step = Step.SERVING;
    isDelivered = count == 0;
    rewind();
  }

  private void answer(int bytes) {
    Receiver waiting = receiver;
    receiver = null;
    if (waiting != null) {
      waiting.take(output.buffer(), bytes == 0 ? 0 : (int) (wantedOffset - outputOffset), bytes);
    }
  }

  /** Releases the tables. */
  void end() {
    answer(0);
    if (runs != null) {
      runs.release();
    }
    engine.setFrozen(false);
    step = Step.ENDED;
    runs = null;
    items = null;
    output.clear();
  }
}
