package io.apexkv.kernel.store.snapshot;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.session.SessionSweep;
import io.apexkv.kernel.store.DiskTier;
import io.apexkv.kernel.store.ItemSink;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.HiddenKeys;
import java.nio.ByteBuffer;

/**
 * Takes a snapshot of a group while entries go on changing it: the state is that of the moment at
 * which it begins.
 *
 * <p>First come the sessions. Entries wait until all are in memory, which is at once unless there
 * are very many answers. Then a sweep of the engine gives each item once, as it was at the
 * beginning; an item that is about to change comes first. So half of the memory is kept for those.
 */
final class SnapshotSave implements ItemSink, SessionSweep.Output {

  private final Knobs knobs;
  private final GroupState state;
  private final SnapshotWriter writer;
  private final int longestItemBytes;
  private final SnapshotWriter.Ended whenDurable;
  private final SessionSweep sessions;

  /** Of the moment at which it began; the bytes of the sessions are counted. */
  private final SnapshotHeader begun;

  private long sessionBytes;
  private long digest;
  private long items;
  private long itemBytes;
  private boolean hasSessions;
  private boolean isSwept;
  private boolean isEnded;

  /** The items that may come before the next {@link #mayChange}. */
  private int reservedItems;

  /** The space also suffices for one WATCH mark, which changes with its key. */
  private boolean hasSpaceForMark;

  private boolean isOverdrawn;

  /**
   * Begins.
   *
   * @param writer has begun with a file that has room for the state
   * @param whenDurable called when the snapshot counts
   */
  SnapshotSave(
      GroupState state,
      SnapshotWriter writer,
      int longestItemBytes,
      SnapshotWriter.Ended whenDurable,
      Knobs knobs) {
    this.knobs = knobs;
    this.state = state;
    this.writer = writer;
    this.longestItemBytes = longestItemBytes;
    this.whenDurable = whenDurable;
    sessions = new SessionSweep(state.sessions());
    begun =
        new SnapshotHeader(
                state.group(),
                state.appliedIndex(),
                state.appliedTerm(),
                state.sessions().logTimeMillis(),
                state.sessions().digest(),
                items(state),
                itemBytes(state),
                state.sessions().size(),
                0,
                0,
                false,
                Configuration.FIRST,
                state.versionOffset())
            .with(state.appliedConfiguration());
  }

  private static long items(GroupState state) {
    DiskTier cold = state.engine().diskTier();
    return cold == null ? state.engine().size() : cold.savedItems();
  }

  /** Bytes of the items that a group's snapshot would have. */
  static long itemBytes(GroupState state) {
    DiskTier cold = state.engine().diskTier();
    return cold != null
        ? cold.savedBytes()
        : state.engine().bytes() + state.engine().size() * Items.HEADER_BYTES;
  }

  long group() {
    return begun.group();
  }

  /** The snapshot as it is when all is written, but for the checksum. */
  private SnapshotHeader header() {
    return new SnapshotHeader(
            begun.group(),
            begun.index(),
            begun.term(),
            begun.logTimeMillis(),
            SnapshotHeader.digest(digest, begun.digest()),
            items,
            itemBytes,
            begun.sessions(),
            sessionBytes,
            0,
            false,
            Configuration.FIRST,
            begun.versionOffset())
        .with(begun.configuration());
  }

  /** Payload that is still to be written. */
  long leftBytes() {
    return begun.itemBytes() - itemBytes + writer.waitingBytes();
  }

  /** Whether an entry may be applied: there is room for the longest item, which it may change. */
  boolean mayChange() {
    boolean hasRoom = hasSessions && writer.roomBytes() >= longestItemBytes && !owesRows();
    reservedItems = hasRoom ? itemsPerChange() : 0;
    hasSpaceForMark = hasRoom;
    return isSwept || hasRoom;
  }

  /** A quorum copy changes together with its mark. */
  private int itemsPerChange() {
    return begun.group() == Config.LOCAL_GROUP ? 2 : 1;
  }

  /**
   * Whether an item has changed without a {@link #mayChange} of its own. That overflows the writer
   * only if the items are long and the disk is slow.
   */
  boolean isOverdrawn() {
    return isOverdrawn;
  }

  private boolean owesRows() {
    DiskTier cold = state.engine().diskTier();
    return cold != null && cold.isWritingManifest();
  }

  /** Whether {@link #walk} goes on though nothing happens until then. */
  boolean hasMore() {
    return hasSessions && !isSwept && sweepBytes() > 0;
  }

  /** Bytes that the sweep may fill now. */
  private int sweepBytes() {
    return Math.min(
        knobs.get(Knob.SNAPSHOT_SAVE_BYTES), writer.capacityBytes() / 2 - writer.waitingBytes());
  }

  /**
   * Goes on as far as memory has room, a step at most.
   *
   * @param isLogStuck whether the log can write nothing until snapshots give it room
   */
  void walk(boolean isLogStuck, int maxBytes) {
    if (!hasSessions) {
      hasSessions = sessions.sweep(this);
      if (hasSessions) {
        writer.setSessionBytes(sessionBytes);
        state.engine().beginSweep(this);
      }
    } else if (hasMore()) {
      int stepBytes = Math.min(maxBytes, sweepBytes());
      reservedItems = Integer.MAX_VALUE;
      isSwept = state.engine().sweep(stepBytes);
      reservedItems = 0;
      if (!isSwept && stepBytes == Math.min(maxBytes, knobs.get(Knob.SNAPSHOT_SAVE_BYTES))) {
        knobs.reached(Knob.SNAPSHOT_SAVE_BYTES);
      }
    }
    if (isSwept && !isEnded && (isLogDurable() || isLogStuck)) {
      Check.that(items == begun.items(), "a sweep gives each item once", items);
      Check.that(itemBytes == begun.itemBytes(), "a sweep gives items as they were", itemBytes);
      isEnded = true;
      writer.end(isLogDurable() ? header() : header().fetched(), whenDurable);
    }
  }

  /**
   * An entry may be applied before this node's disk has it. The header waits for that, unless the
   * log waits for the header. Then it says, as a fetched one does, that the log may end earlier.
   */
  private boolean isLogDurable() {
    return state.durableIndex() >= begun.index();
  }

  @Override
  public void item(ByteBuffer buffer, int offset, int length) {
    if (hasSpaceForMark && isMark(buffer, offset)) {
      hasSpaceForMark = false;
    } else {
      isOverdrawn |= reservedItems-- <= 0;
    }
    digest += Items.digest(buffer, offset);
    items++;
    itemBytes += length;
    writer.add(buffer, offset, length);
  }

  private static boolean isMark(ByteBuffer buffer, int item) {
    return Items.valueLength(buffer, item) == 0
        && HiddenKeys.isHidden(buffer, item + Items.HEADER_BYTES, Items.keyLength(buffer, item));
  }

  @Override
  public int roomBytes() {
    return writer.roomBytes();
  }

  @Override
  public void bytes(ByteBuffer buffer, int offset, int length) {
    sessionBytes += length;
    writer.add(buffer, offset, length);
  }
}
