package io.apexkv.kernel.state;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.mvcc.MvccStore;
import io.apexkv.kernel.session.SessionTable;
import io.apexkv.kernel.store.Ahead;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.SalvagePolicy;
import io.apexkv.kernel.store.WriteBackpressure;
import java.nio.ByteBuffer;

/**
 * The state machine of a Raft group. Each entry takes two calls: {@link #prepare} does everything
 * that may have to wait, and can be repeated. {@link #apply} follows as soon as it is ready.
 */
public interface EntryMachine {

  /** The result of an entry. From {@link #NONE} on, it was applied. */
  enum Outcome {
    /** The entry is prepared. */
    READY,
    /** The entry waits for a key, a snapshot, a memtable flush, or the next kernel flush. */
    WAITS,
    /** No result: a NOOP or a configuration. */
    NONE,
    /** Versions have jumped, or keys were given up. No client waits for this entry. */
    JUMPED,
    OK,
    NOT_FOUND,
    CAS_FAILED,
    /** A transaction ran; see {@link StateMachine#results}. */
    RESULTS,
    /** A transaction had run before; its session has the results. */
    KEPT_RESULTS,
    /** The entry has changed nothing; see {@link StateMachine#refusal}. */
    REFUSED,
    /** A transaction did not run, because it would exceed the bounds of its entry. */
    OUTGROWN,
    /** A session was opened. */
    OPENED,
    /** No session was opened: the group is at its limit, and none is idle. */
    TOO_MANY_SESSIONS,
    SESSION_EXPIRED,
    ALREADY_ANSWERED,
    BEYOND_WINDOW
  }

  Engine engine();

  /** The client sessions. Their table also keeps the log time. */
  SessionTable sessions();

  Versions versions();

  /** The MVCC keyspaces; null unless this group stores them. */
  default @Nullable MvccStore revisions() {
    return null;
  }

  /** Whether the engine has any MVCC item. */
  default boolean hasRevisions() {
    MvccStore revisions = revisions();
    return revisions != null && revisions.hasAny();
  }

  /** The state of cross-partition transactions; null in the local group. */
  default @Nullable TxnRecords txnRecords() {
    return null;
  }

  /** A snapshot has replaced the engine's contents. */
  default void loaded() {}

  /** Adds an upcoming entry's key, if any, to a prefetch batch. */
  void addKey(Ahead ahead, ByteBuffer buffer, int entry);

  /**
   * Fetches the entry's keys, and gives a snapshot what the entry changes.
   *
   * @param budgetBytes the work after which a long transaction pauses
   * @return {@link Outcome#READY} or {@link Outcome#WAITS}
   */
  Outcome prepare(
      long index, ByteBuffer buffer, int entry, int budgetBytes, WriteBackpressure snapshot);

  /** Applies a prepared entry. */
  Outcome apply(long index, ByteBuffer buffer, int entry);

  /** The work of {@link #prepare} and {@link #apply}, in equivalent entry bytes. */
  int workBytes();

  /** What {@link #prepare} waits for in the engine, or {@link Engine#READY}. */
  default long ticket() {
    return Engine.READY;
  }

  /** A copy of the entry that has begun and takes several flushes; null if there is none. */
  default @Nullable ByteBuffer begun() {
    return null;
  }

  /** Whether an entry is partially applied. This state must not be visible. */
  default boolean isChanging() {
    return false;
  }

  /** Checks the caches and indexes against the engine. The state must be loaded. */
  default void audit() {}

  /** Forgets the entry in progress, because the state is discarded. */
  default void forgetBegun() {}

  /** After a snapshot salvage: deletes outdated items before and after the replay. */
  default void purgeStaleValues(SnapshotRecovery recovery, SalvagePolicy.Loss loss) {}
}
