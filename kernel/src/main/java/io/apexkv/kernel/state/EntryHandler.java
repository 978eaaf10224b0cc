package io.apexkv.kernel.state;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.state.EntryMachine.Outcome;
import java.nio.ByteBuffer;

/**
 * Applies one kind of log entry for a {@link StateMachine}. A handler owns the progress of its
 * entry, and has none between two entries.
 */
interface EntryHandler {

  /** Does all that may have to wait. It is called until it returns true. */
  default boolean prepare(CurrentEntry entry) {
    return true;
  }

  /**
   * Applies a prepared entry. It returns WAITS if it has {@linkplain CurrentEntry#run left} keys.
   */
  Outcome apply(CurrentEntry entry);

  /** Ends an entry after the keys that it had left. */
  default Outcome finish(CurrentEntry entry) {
    return Outcome.NONE;
  }

  /**
   * Whether {@link #prepare} advances log time and counts all work, because it makes the changes.
   */
  default boolean appliesInPrepare() {
    return false;
  }

  /** Whether {@link #prepare} has changed keys, so that the state must not be visible. */
  default boolean isChanging() {
    return false;
  }

  /** See {@link EntryMachine#begun}. */
  default @Nullable ByteBuffer copyOfEntry() {
    return null;
  }

  /** Drops the entry's progress, because the state is discarded. */
  default void abandon() {}
}
