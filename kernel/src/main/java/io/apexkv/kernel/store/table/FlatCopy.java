package io.apexkv.kernel.store.table;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.store.wal.Sectors;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * The keys of a group as a snapshot without tables, for the backup of a client that knows none. It
 * has no sessions and no hidden keys. It takes no room of its own, because it is made as it is
 * read:
 *
 * <pre>
 *   THINS    a spill takes most keys out of the memtable
 *   FREEZES  entries wait while another one copies all the rest. So the runs hold one state
 *   SUMS     it reads these runs once, because the client wants the checksum first
 *   SERVES   it reads them again for the client
 * </pre>
 */
public final class FlatCopy {

  /** Gets a piece, which is empty if the copy is gone. */
  public interface Receiver {
    void take(ByteBuffer buffer, int offset, int bytes);
  }

  private enum Step {
    THINS,
    FREEZES,
    SUMS,
    SERVES,
    ENDED
  }

  /** Above the sequences of snapshots, and below those of tables. */
  private static final long SEQUENCE_BIT = 1L << 61;

  private static final int MOST_PIECE_BYTES = Sectors.payloadCapacity(256 << 10);

  private final Knobs knobs;
  private final TieredEngine engine;
  private final BlockReads reads;
  private final int chunkBytes;
  private final long sequence;
  private final long generation;
  private final Supplier<@Nullable SnapshotHeader> present;
  private final ValueRef item = new ValueRef();
  private final Crc crc = new Crc().begin();

  /** The payload from {@link #madeOffset} on, as far as it is made. */
  private final GrowingBuffer made = new GrowingBuffer();

  private Step step = Step.THINS;
  private @Nullable SnapshotHeader header;
  private @Nullable Runs runs;
  private @Nullable MergedRuns items;
  private long count;
  private long digest;
  private long madeOffset;
  private @Nullable Receiver receiver;
  private long wantedOffset;
  private int wantedBytes;
  private boolean isDelivered;
  private boolean hasFailed;
  private long untilNanos;

  /**
   * @param present gives an empty header for the group's state; null inside an entry
   */
  FlatCopy(
      TieredEngine engine,
      BlockReads reads,
      int chunkBytes,
      long random,
      Supplier<@Nullable SnapshotHeader> present) {
    knobs = reads.knobs();
    this.engine = engine;
    this.reads = reads;
    this.chunkBytes = chunkBytes;
    this.present = present;
    sequence = SEQUENCE_BIT | random >>> 3;
    generation = engine.tables().generation();
  }

  public static boolean isSequence(long sequence) {
    return Long.highestOneBit(sequence) == SEQUENCE_BIT;
  }

  public long sequence() {
    return sequence;
  }

  /** Null until it can be fetched. */
  public @Nullable SnapshotHeader header() {
    return step == Step.SERVES ? header : null;
  }

  /** Whether its last piece was given. */
  public boolean isDelivered() {
    return isDelivered;
  }

  public boolean hasEnded() {
    return step == Step.ENDED;
  }

  /** Whether it has ended because of a full disk, or a damaged table. */
  public boolean hasFailed() {
    return hasFailed;
  }

  void keepUntil(long nanos) {
    untilNanos = nanos;
  }

  // Spills.

  boolean wantsSpill() {
    return step == Step.THINS || (step == Step.FREEZES && present.get() != null);
  }

  /** That spill begins. */
  Spill.Renewables beginSpill() {
    if (step == Step.THINS) {
      return Spill.Renewables.LEFT_OUT;
    }
    header = present.get();
    engine.setFrozen(true);
    return Spill.Renewables.COPIED;
  }

  void endSpill(boolean isWhole) {
    engine.setFrozen(false);
    if (!isWhole) {
      hasFailed = true;
      end();
    } else if (step == Step.THINS) {
      step = Step.FREEZES;
    } else if (step == Step.FREEZES) {
      step = Step.SUMS;
      runs = engine.tables().runs();
      runs.beginRead();
      rewind();
    }
  }

  // Reading.

  /**
   * A later flush gives the piece, once there is a {@link #header}. It replaces an earlier wish.
   */
  public void fetch(long offset, int bytes, Receiver newReceiver) {
    long leftBytes = Math.max(0, Objects.requireNonNull(header()).itemBytes() - offset);
    answer(0);
    receiver = newReceiver;
    wantedOffset = offset;
    isDelivered = false;
    wantedBytes = (int) Math.min(leftBytes, Math.min(bytes, MOST_PIECE_BYTES));

    if (wantedBytes == 0) {
      answer(0);
    } else if (offset < madeOffset) {
      rewind();
    }
  }

  private void rewind() {
    items = new MergedRuns(Objects.requireNonNull(runs).list(), reads, chunkBytes);
    made.clear();
    madeOffset = 0;
  }

  /** Returns whether it has more to do at once. */
  boolean flush(long nowNanos) {
    boolean isVoid = generation != engine.tables().generation();
    hasFailed |= items != null && items.hasFailed();
    if (nowNanos >= untilNanos || isVoid || hasFailed) {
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
        endSums();
        return false;
      }
      if (!item.isTombstone()) {
        add();
      }
      items.take();
    }
    if (receiver != null) {
      isDelivered = wantedOffset + wantedBytes == Objects.requireNonNull(header).itemBytes();
      answer(wantedBytes);
    }
    return false;
  }

  private boolean isWanted() {
    return step == Step.SUMS
        || (receiver != null && madeOffset + made.length() < wantedOffset + wantedBytes);
  }

  private void add() {
    if (step == Step.SUMS) {
      count++;
      digest += Items.digest(item.buffer(), item.item());
      crc.add(item.buffer(), item.item(), item.itemBytes());
      madeOffset += item.itemBytes();
      return;
    }
    made.add(item);
    int passed = Math.clamp(wantedOffset - madeOffset, 0, made.length());
    if (passed > 0) {
      made.removeFirst(passed);
      madeOffset += passed;
    }
  }

  private void endSums() {
    Check.that(step == Step.SUMS, "runs give the same items twice");
    header = Objects.requireNonNull(header).withItems(count, madeOffset, digest, crc.value());
    step = Step.SERVES;
    isDelivered = count == 0;
    rewind();
  }

  private void answer(int bytes) {
    Receiver waiting = receiver;
    receiver = null;
    if (waiting != null) {
      waiting.take(made.buffer(), bytes == 0 ? 0 : (int) (wantedOffset - madeOffset), bytes);
    }
  }

  /** Lets the tables go. */
  void end() {
    answer(0);
    if (runs != null) {
      runs.endRead();
    }
    engine.setFrozen(false);
    step = Step.ENDED;
    runs = null;
    items = null;
    made.clear();
  }
}
