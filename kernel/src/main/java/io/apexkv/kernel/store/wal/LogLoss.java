package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.FileId;

/**
 * The first evidence that the write-ahead log may have lost durable batches.
 *
 * @param what for operators: what was expected there, and what was found
 */
public record LogLoss(FileId file, int offset, String what) {

  /** The location and the description, in one line. */
  public String message() {
    return "log file " + file.id() + ", offset " + offset + ": " + what;
  }
}
