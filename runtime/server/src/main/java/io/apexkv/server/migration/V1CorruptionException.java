package io.apexkv.server.migration;

import io.apexkv.kernel.FileId;
import io.apexkv.server.disk.FileNames;

/** Corruption in a format 1 directory that no crash explains. It may hide an acknowledged write. */
final class V1CorruptionException extends Exception {

  /**
   * @param what a sentence without its full stop
   */
  V1CorruptionException(String what) {
    super(what);
  }

  V1CorruptionException(FileId file, long offset, String found) {
    this(FileNames.of(file) + " has " + found + " at offset " + offset);
  }
}
