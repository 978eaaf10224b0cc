package io.apexkv.server.migration;

import io.apexkv.kernel.FileId;
import io.apexkv.server.disk.FileNames;

/** An old directory has something that no crash leaves. It may hide an acknowledged write. */
final class OldDamage extends Exception {

  /**
   * @param what a sentence without its full stop
   */
  OldDamage(String what) {
    super(what);
  }

  OldDamage(FileId file, long offset, String found) {
    this(FileNames.of(file) + " has " + found + " at offset " + offset);
  }
}
