package io.apexkv.kernel.state;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.mvcc.MvccStore;
import io.apexkv.kernel.session.SessionTable;
import io.apexkv.kernel.store.Ahead;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.WriteBackpressure;
import java.nio.ByteBuffer;

/**
 * What the entries of one group change. An entry takes two calls. {@link #prepare} does all that
 * may have to wait, and can be repeated. {@link #apply} follows at once when that is done.
 */
public interface EntryMachine {

  /** What became of an entry. From {@link #NONE} on, it was applied. */
  enum Outcome {
    /** It is prepared. */
    READY,
    /** It waits for a key, a snapshot, a spill, or the next flush. */
    WAITS,
    /** Nothing to say: a NOOP or a configuration. */
    NONE,
    /** Versions have jumped. Nobody waits for that. */
    JUMPED,
    OK,
    NOT_FOUND,
    CAS_FAILED,
    /** A transaction ran; see {@link StateMachine#results}. */
    RESULTS,
    /** A transaction had run before; its session has the results. */
    KEPT_RESULTS,
    /** A {@link LongTransaction} has changed nothing; see {@link StateMachine#refusal}. */
    REFUSED,
    /** A transaction did not run, because it would exceed the bounds of its entry. */
    OUTGROWN,
    /** A session was opened. */
    OPENED,
    /** None was opened: the group has all that it may have, and none is idle. */
    TOO_MANY_SESSIONS,
    SESSION_EXPIRED,
    ALREADY_ANSWERED,
    BEYOND_WINDOW
  }

  Engine engine();

  /** They also keep the log time. */
  SessionTable sessions();

  Versions versions();

  /** The keyspaces with history; null unless this is their group. */
  default @Nullable MvccStore revisions() {
    return null;
  }

  /** Whether the engine has any item of theirs. */
  default boolean hasRevisions() {
    MvccStore revisions = revisions();
    return revisions != null && revisions.hasAny();
  }

  /** Adds the key of an entry that is applied soon, if it has one. */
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

  /** The work of those two calls, in bytes of entries that would take as long. */
  int workBytes();

  /** What {@link #prepare} waits for in the engine, or {@link Engine#READY}. */
  default long ticket() {
    return Engine.READY;
  }

  /** A copy of the entry that has begun and takes several flushes; null if there is none. */
  default @Nullable ByteBuffer begun() {
    return null;
  }

  /** Whether that entry has made only a part of its changes. Nobody may see this state. */
  default boolean isChanging() {
    return false;
  }

  /** Forgets that entry: it is done, or the state is given up. */
  default void forgetBegun() {}
}
