package io.apexkv.kernel.store.snapshot;

/** What the LSM tree needs from {@link Snapshots}, which persist its manifest. */
public interface SnapshotScheduler {

  /** Whether a snapshot in progress has the buffer space for one more change to the group. */
  boolean mayChange(long group);

  /** Whether an entry is partly applied, so that no snapshot of the group can begin. */
  boolean isChanging(long group);

  /** Whether a peer's snapshot occupies the group's next file, so that none can begin either. */
  boolean isFetching(long group);

  /** Requests a snapshot, even if no entry was applied since the last one. */
  void wantAgain(long group);

  /** Requests a snapshot that frees disk space, even while a peer fetches the last one. */
  void wantSmaller(long group);
}
