package io.apexkv.kernel.store.lsm;

/** Grants disk space to new SSTables, and reclaims space for them. */
public interface TableSpaceBudget {
  /** Whether another file may take so much. */
  boolean canSpare(long bytes);

  /** Whether files of this size fit at all, after a {@link #reclaim}. */
  boolean canReclaim(long bytes);

  /** Whether the tables of a group may grow by so much permanently. */
  boolean mayGrow(long bytes);

  /** Deletes files that the node can do without, until a new one of this size fits. */
  void reclaim(long bytes, Runnable then);

  /** Whether the disk is nearly full. */
  boolean isLow();

  /** See {@link io.apexkv.kernel.LsmStats#writableBytes}. */
  long writableBytes();
}
