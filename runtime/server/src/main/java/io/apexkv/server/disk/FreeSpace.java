package io.apexkv.server.disk;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/** What a file system says of its free space. */
final class FreeSpace {

  private FreeSpace() {}

  /** Whether a write of so many bytes has failed for lack of space, or of quota. */
  static boolean explains(Exception failed, long bytes, Path path) {
    String words = String.valueOf(failed.getMessage());
    return words.contains("No space left")
        || words.contains("quota exceeded")
        || isLessThan(bytes, path);
  }

  /** Whether fewer bytes are free where a file or directory is; false if that is not known. */
  static boolean isLessThan(long bytes, Path path) {
    try {
      FileStore store = Files.getFileStore(path);
      return store.getTotalSpace() > 0 && store.getUsableSpace() < bytes;
    } catch (IOException unknown) {
      return false;
    }
  }
}
