package io.apexkv.kernel.store.wal;

/** How long the log is and may become, for those who share the disk with it. */
public interface LogGauge {

  /**
   * Bytes of segments that the log needs, up to the end of the last durable batch. Not counted: the
   * segment ahead, and the files of segments that it needs no more, which get the next ones.
   */
  long usedBytes();

  /** The same with all segments that there ever were: only grows. */
  long writtenBytes();

  /** How long the log may become: its budget, or what the disk has room for. */
  long budgetBytes();

  /** How long it may become for a replica that catches up. The rest is for the next snapshot. */
  long mostKeptBytes();

  /** Whether a batch is on its way to the disk. */
  boolean isWriting();
}
