package io.apexkv.kernel.store.snapshot;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.session.PendingTtlReset;
import io.apexkv.kernel.session.SavedSession;
import io.apexkv.kernel.store.DiskTier;
import io.apexkv.kernel.store.Items;

/** Makes a group's state what a snapshot holds, while the node runs. */
final class SnapshotLoad {

  /** How far it is. */
  enum Progress {
    LOADING,
    LOADED,
    /** The file is not what was written: the state is empty again. */
    DAMAGED
  }

  private final Knobs knobs;
  private final GroupState state;
  private final SnapshotHeader header;
  private final SnapshotReader reader;
  private final SnapshotListener tables;
  private final @Nullable SnapshotSalvage salvage;
  private long sessionBytesLeft;
  private long itemBytesLeft;
  private long digest;
  private long items;

  /** Whether the next session or item waits for memory that is being freed. */
  private boolean awaitsMemory;

  /** Whether nothing is left of the state before. */
  private boolean isEmpty;

  /** There is damage: what was loaded is removed again. */
  private boolean isGivenUp;

  /** Whether all was read, and is not what the header says. */
  private boolean isWrong;

  private boolean lacksTable;

  /**
   * Begins.
   *
   * @param state what it is now is removed
   * @param reader has begun with the snapshot of this header
   * @param salvage null if corruption must fail the load
   */
  SnapshotLoad(
      GroupState state,
      SnapshotHeader header,
      SnapshotReader reader,
      SnapshotListener tables,
      @Nullable SnapshotSalvage salvage,
      Knobs knobs) {
    this.salvage = salvage;
    this.knobs = knobs;
    this.tables = tables;
    this.state = state;
    this.header = header;
    this.reader = reader;
    sessionBytesLeft = header.sessionBytes();
    itemBytesLeft = header.itemBytes();
  }

  SnapshotHeader header() {
    return header;
  }

  GroupState state() {
    return state;
  }

  /** Goes on with what was read, a step at most. */
  Progress load(int maxBytes) {
    isEmpty = isEmpty || isCleared();
    if (!isEmpty) {
      return Progress.LOADING;
    }
    DiskTier cold = state.engine().diskTier();
    lacksTable |= cold != null && !cold.problem().isEmpty();
    isWrong |= lacksTable;
    isGivenUp |= (reader.isDamaged() && salvage == null) || isWrong;
    awaitsMemory = false;
    for (int left = Math.min(maxBytes, knobs.get(Knob.SNAPSHOT_LOAD_BYTES));
        knobs.hasLeft(Knob.SNAPSHOT_LOAD_BYTES, left) && !isGivenUp && hasNext(); ) {
      awaitsMemory = tables.awaitsMemory();
      if (awaitsMemory) {
        break;
      }
      int bytes =
          salvage != null ? salvage.next() : sessionBytesLeft > 0 ? loadSession() : loadItem();
      reader.take(bytes);
      left -= bytes;
    }
    if (isGivenUp) {
      return isCleared() ? Progress.DAMAGED : Progress.LOADING;
    }
    reader.readOn();
    if (reader.isReading()
        || (salvage != null ? !salvage.finish() : sessionBytesLeft + itemBytesLeft > 0)) {
      return Progress.LOADING;
    }
    state.sessions().expire(header.logTimeMillis());
    if (salvage == null && !isWhole()) {
      isWrong = true;
      isGivenUp = true;
      return Progress.LOADING;
    }
    state.setConfiguration(header.configuration());
    state.setVersionOffset(header.versionOffset());
    return Progress.LOADED;
  }

  /** Called once the loaded state is in use. */
  void reportLoss() {
    if (salvage != null) {
      salvage.reportLoss();
    }
  }

  /** Whether the load has failed on a table that the snapshot names. */
  boolean lacksTable() {
    return lacksTable;
  }

  private boolean isCleared() {
    state.sessions().clear();
    state.sessions().setPendingTtlReset(PendingTtlReset.NONE);
    Check.that(state.sessions().digest() == 0, "a load keeps nothing of the old session table");
    return state.engine().clear();
  }

  /** Whether {@link #load} goes on though nothing happens until then. */
  boolean hasMore() {
    return !isEmpty || isGivenUp || (hasNext() && !awaitsMemory);
  }

  private boolean hasNext() {
    if (salvage != null) {
      return salvage.hasNext();
    }
    return sessionBytesLeft > 0 ? reader.hasSession() : itemBytesLeft > 0 && reader.hasItem();
  }

  /** Returns the bytes of the session. */
  private int loadSession() {
    state.sessions().load(reader.buffer(), reader.offset());
    int bytes = (int) SavedSession.bytes(reader.buffer(), reader.offset());
    sessionBytesLeft -= bytes;
    return bytes;
  }

  /** Returns the bytes of the item. */
  private int loadItem() {
    int item = reader.offset();
    int bytes = Items.bytes(reader.buffer(), item);
    state.engine().load(reader.buffer(), item, bytes);
    digest += Items.digest(reader.buffer(), item);
    itemBytesLeft -= bytes;
    items++;
    return bytes;
  }

  private boolean isWhole() {
    DiskTier cold = state.engine().diskTier();
    lacksTable = cold != null && !cold.problem().isEmpty();
    return !lacksTable
        && reader.crc() == header.crc()
        && SnapshotHeader.digest(digest, state.sessions().digest()) == header.digest()
        && items == header.items()
        && state.sessions().size() == header.sessions();
  }
}
