package io.apexkv.kernel.store.snapshot;

import io.apexkv.kernel.session.SessionTable;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.wire.Configuration;

/**
 * The state of a group, which its applied entries have made: what a snapshot saves and restores.
 */
public interface GroupState {

  /** The group's number. */
  long group();

  Engine engine();

  SessionTable sessions();

  /** By how much deletions, which a full disk still takes, may let the items grow. */
  default long promisedBytes() {
    return 0;
  }

  /** The last entry applied. */
  long appliedIndex();

  long appliedTerm();

  /** The configuration that holds at that entry. */
  Configuration appliedConfiguration();

  /** The state that was loaded has this configuration, whose entry the log may have forgotten. */
  default void setConfiguration(Configuration configuration) {}

  /** See {@link SnapshotHeader#versionOffset}. */
  default long versionOffset() {
    return 0;
  }

  /** The state that was loaded has this offset. {@link #loaded} follows. */
  default void setVersionOffset(long offset) {}

  /** Whether the entry behind the last applied one has made a part of its changes. */
  default boolean isChanging() {
    return false;
  }

  /** Whether the log may lack entries that this replica had acknowledged. */
  default boolean isInDoubt() {
    return false;
  }

  /** The last entry that this node's disk has. */
  long durableIndex();

  /** Whether the log leads on from the state after this entry, and nothing later was applied. */
  boolean mayBeginAt(long index, long term);

  /** The state of an entry was loaded; the entries behind it are applied from now on. */
  void loaded(long index);
}
