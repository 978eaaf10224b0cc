package io.apexkv.kernel.quorum;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.quorum.storage.KeyCursor;
import io.apexkv.kernel.quorum.storage.LocalLog;
import io.apexkv.kernel.quorum.storage.Note;
import io.apexkv.kernel.quorum.storage.RegisterOp;
import io.apexkv.kernel.quorum.storage.Registers;
import io.apexkv.kernel.quorum.storage.Shelf;
import io.apexkv.kernel.quorum.storage.Stamp;
import io.apexkv.kernel.quorum.storage.StoredKey;
import io.apexkv.kernel.quorum.storage.StoredKeyIterator;
import io.apexkv.kernel.store.Cursor.State;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;

/**
 * Removes what a server needs no more: forgotten tombstones, partitions that have moved away, and
 * dropped keyspaces. It walks through one keyspace at a time, in small steps.
 *
 * <p>Each removal is an entry of the log. So a restart frees memory in the same order, and finds
 * room for every write.
 */
final class Cleaner {

  private static final long PAUSE_NANOS = 1_000_000;

  private final Knobs knobs;
  private final Timing timing;
  private final KernelClock clock;
  private final TraceQueue traces;
  private final PlacementView copyMap;
  private final LocalLog log;
  private final Registers registers;
  private final ByteBuffer scratch;
  private final StoredKeyIterator walk;
  private final ValueRef item = new ValueRef();

  /** That of the present walk; 0 if there is none. */
  private int keyspace;

  // What the walk goes by, as of its beginning.
  private Note note = Note.NONE;
  private long keptPartitions;
  private boolean isDropped;

  /** So far. Each search begins at another keyspace, so that all get their turn. */
  private long walks;

  private boolean isAtEnd;
  private long forgotten;
  private long lastIndex;
  private long stepAtNanos = TimerQueue.NONE;

  Cleaner(
      Config config,
      KernelClock clock,
      TraceQueue traces,
      PlacementView copyMap,
      LocalLog log,
      Registers registers,
      ByteBuffer scratch) {
    knobs = config.knobs();
    timing = config.timing();
    this.clock = clock;
    this.traces = traces;
    this.copyMap = copyMap;
    this.log = log;
    this.registers = registers;
    this.scratch = scratch;
    walk = new StoredKeyIterator(registers.engine());
  }

  /** Begins a walk, if there is none and a keyspace needs one. */
  void tick() {
    if (keyspace != 0 || !log.isReady()) {
      return;
    }
    long[] all = registers.keyspaces();
    for (int i = 0; i < all.length; i++) {
      long id = all[(int) ((walks + i) % all.length)];
      PreferenceLists lists = copyMap.placed().get(id);
      Shelf shelf = registers.shelf((int) id);
      isDropped = copyMap.map().keyspaces().isDropped((int) id);
      if (shelf != null && (isDropped || (lists != null && hasGarbage(lists)))) {
        keyspace = (int) id;
        note = shelf.note();
        keptPartitions = lists == null ? 0 : lists.held;
        isAtEnd = false;
        stepAtNanos = clock.nowNanos();
        walk.begin();
        walk.cursor.moveTo(keyspace, StoredKey.COPY, 0);
        shelf.beginWalk();
        walks++;
        return;
      }
    }
  }

  private boolean hasGarbage(PreferenceLists lists) {
    Shelf shelf = registers.served(lists.keyspace);
    return shelf != null
        && ((shelf.copiedPartitions() & ~lists.held) != 0
            || shelf.oldestTombstone() <= shelf.note().horizons().forgotten());
  }

  long nextDeadlineNanos() {
    return stepAtNanos;
  }

  /** Does the next step, if the last one is applied. */
  void flush() {
    if (clock.nowNanos() < stepAtNanos) {
      return;
    }
    stepAtNanos = clock.nowNanos() + PAUSE_NANOS;
    Shelf shelf = registers.shelf(keyspace);
    if (shelf == null || shelf.note().epoch() != note.epoch() || !log.isReady()) {
      end();
    } else if (log.appliedIndex() < lastIndex) {
      stepAtNanos = clock.nowNanos() + timing.heartbeatNanos() / 8;
    } else if (isAtEnd) {
      shelf.endWalk();
      registers.removeIfEmpty(keyspace); // a repair may have outlasted its last item
      end();
    } else {
      step(shelf);
    }
  }

  private void step(Shelf shelf) {
    State next = walk.first(item);
    for (int i = 0;
        knobs.allows(Knob.QUORUM_GC_ITEMS, i) && next == State.ITEM && isOfWalk();
        i++) {
      boolean isTombstone = Stamp.isTombstone(RegisterOp.origin(item));
      boolean isForgotten = isTombstone && item.changed() <= note.horizons().forgotten();
      long partition = 1L << StoredKey.partition(item.buffer(), item.keyOffset());
      if (isForgotten || (keptPartitions & partition) == 0) {
        if (!remove()) {
          if (lastIndex <= log.appliedIndex()) { // else its own entries may fill the window
            stepAtNanos = clock.nowNanos() + timing.electionTimeoutNanos();
          }
          return;
        }
        forgotten += isForgotten ? 1 : 0;
      } else if (isTombstone) {
        shelf.sawTombstone(item.changed());
      }
      next = walk.step(item);
    }
    isAtEnd = next == State.END || (next == State.ITEM && !isOfWalk());
    if (next == State.FAILED) {
      end();
    }
  }

  private boolean isOfWalk() {
    return isDropped
        ? StoredKey.keyspace(item.buffer(), item.keyOffset()) == keyspace
        : KeyCursor.isIn(item, keyspace, StoredKey.COPY);
  }

  private boolean remove() {
    RegisterOp.putItem(scratch, 0, RegisterOp.Kind.REMOVE, note.epoch(), item, false);
    long index = log.append(scratch, 0);
    lastIndex = Math.max(lastIndex, index);
    return index != LocalLog.NO_ROOM;
  }

  private void end() {
    if (forgotten > 0) {
      traces.add(Trace.TOMBSTONES_FORGOTTEN, 0, keyspace, forgotten);
    }
    forgotten = 0;
    keyspace = 0;
    stepAtNanos = TimerQueue.NONE;
  }
}
