package io.apexkv.kernel.store.snapshot;

/** Decides how much of the disk a new snapshot file gets, and clears that room. */
public interface FileRoom {
  /** Nothing is known of the disk: every file is simply tried. */
  FileRoom UNKNOWN =
      new FileRoom() {
        @Override
        public long mostBytes(long group, long payloadBytes) {
          return Long.MAX_VALUE;
        }

        @Override
        public boolean admits(long group, long payloadBytes) {
          return true;
        }

        @Override
        public void clear(long bytes, Runnable then) {
          then.run();
        }

        @Override
        public boolean isScarce() {
          return false;
        }
      };

  /** The largest size for a group's next file, in place of the present one; maybe too small. */
  long mostBytes(long group, long payloadBytes);

  /** Whether a peer's snapshot may be fetched now. If not, room is being made for it. */
  boolean admits(long group, long payloadBytes);

  /** Deletes files that the node can do without, until a new one of this size fits. */
  void clear(long bytes, Runnable then);

  /** Whether no file should be larger than its data needs. */
  boolean isScarce();
}
