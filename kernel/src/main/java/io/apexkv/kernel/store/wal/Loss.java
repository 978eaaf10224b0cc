package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.FileId;

/**
 * The first sign that the log may lack batches that were durable.
 *
 * @param what for a person: what was expected there, and what was found
 */
public record Loss(FileId file, int offset, String what) {

  /** The place and the words, in one line. */
  public String sentence() {
    return "log file " + file.id() + ", offset " + offset + ": " + what;
  }
}
