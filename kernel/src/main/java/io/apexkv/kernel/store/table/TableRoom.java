package io.apexkv.kernel.store.table;

/** Decides whether a new table gets a part of the disk, and clears that room. */
public interface TableRoom {
  /** Whether another file may take so much. */
  boolean canSpare(long bytes);

  /** Whether the tables of a group may grow by so much for good. */
  boolean mayGrow(long bytes);

  /** Deletes files that the node can do without, until a new one of this size fits. */
  void clear(long bytes, Runnable then);

  /** Whether the disk is nearly full. */
  boolean isScarce();
}
