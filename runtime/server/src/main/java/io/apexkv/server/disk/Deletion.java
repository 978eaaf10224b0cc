package io.apexkv.server.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;

/**
 * Gives back the space of a deleted file, slice by slice. To free 1.5 GB at once took a second on
 * ext4, and stopped durable writes of other threads for up to 500 ms. A slice took 6 ms.
 *
 * <p>The file has lost its name already, so no crash leaves a part of it.
 */
final class Deletion implements SlicedWork {

  static final int SLICE_BYTES = 4 << 20;

  private final FileChannel nameless;

  /** Takes over the last open channel of a file, which must be writable. */
  Deletion(FileChannel nameless) {
    this.nameless = nameless;
  }

  @Override
  public boolean step() throws IOException {
    long leftBytes = 0;
    try {
      long bytes = Math.max(0, nameless.size() - SLICE_BYTES);
      nameless.truncate(bytes).force(true); // or the file system frees many slices together
      leftBytes = bytes;
    } finally {
      if (leftBytes == 0) {
        nameless.close();
      }
    }
    return leftBytes == 0;
  }
}
