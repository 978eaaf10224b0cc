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

  /**
   * How long the log may become for the sake of a replica that catches up: three quarters of its
   * budget, or of what the disk has room for. The rest is needed while the next snapshot is saved.
   */
  long mostKeptBytes();

  /** Whether a batch is on its way to the disk. */
  boolean isWriting();
}
