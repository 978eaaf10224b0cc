package io.apexkv.kernel.raft;

/** What the disk under the log still takes, and whether it works. */
public interface DiskRoom {

  /** A disk that is never full. */
  DiskRoom ENDLESS =
      new DiskRoom() {
        @Override
        public int level() {
          return RoomLevel.ENOUGH;
        }

        @Override
        public boolean takes(int entryBytes) {
          return true;
        }

        @Override
        public boolean hangs() {
          return false;
        }
      };

  /** What a leader may take from clients: a {@link RoomLevel}. */
  int level();

  /**
   * Whether an entry of this size fits that another leader took from a client, and leaves alone
   * what is kept for elections.
   */
  boolean takes(int entryBytes);

  /** Whether the log has used up its budget, though the disk may have room. */
  default boolean isOverBudget() {
    return false;
  }

  /** Whether a log that is over its budget still takes entries that can't commit without it. */
  default boolean takesOverdue() {
    return true;
  }

  /** Whether a replica here may take new entries, or must first apply those that it has. */
  default boolean takesMoreOf(long group) {
    return true;
  }

  /** Whether the log has waited for the disk for so long that another node should lead. */
  boolean hangs();
}
