package io.apexkv.kernel.store.snapshot;

/** Grants disk space to new snapshot files, and reclaims space for them. */
public interface SnapshotSpaceBudget {
  /** Nothing is known of the disk: every file is simply tried. */
  SnapshotSpaceBudget UNKNOWN =
      new SnapshotSpaceBudget() {
        @Override
        public long maxBytes(long group, long payloadBytes) {
          return Long.MAX_VALUE;
        }

        @Override
        public boolean admits(long group, long payloadBytes) {
          return true;
        }

        @Override
        public void reclaim(long bytes, Runnable then) {
          then.run();
        }

        @Override
        public boolean isLow() {
          return false;
        }
      };

  /** The largest size for a group's next file, in place of the current one; maybe too small. */
  long maxBytes(long group, long payloadBytes);

  /** Whether a peer's snapshot may be fetched now. If not, space is being reclaimed. */
  boolean admits(long group, long payloadBytes);

  /** Deletes files that the node can do without, until a new one of this size fits. */
  void reclaim(long bytes, Runnable then);

  /** Whether disk space is low, so that files get no headroom. */
  boolean isLow();
}
