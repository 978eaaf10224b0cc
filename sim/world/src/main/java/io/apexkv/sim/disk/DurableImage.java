package io.apexkv.sim.disk;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Memory;
import java.util.List;

/** What would be left on a node's disk if it lost power now and lost everything in flight. */
public interface DurableImage {

  /** Files consist of whole pages. */
  int PAGE_BYTES = Memory.ALIGNMENT_BYTES;

  /** The files that exist for certain, ascending. */
  List<FileId> files();

  /** The {@link #files}, and those that damage has removed since the node last booted. */
  default List<FileId> expectedFiles() {
    return files();
  }

  /** Size of a file in bytes, or -1 if it does not exist. */
  long sizeBytes(FileId file);

  /**
   * The durable page that begins at an offset of a file that exists. Nobody changes its bytes: a
   * write puts another array in its place.
   */
  byte[] page(FileId file, long offset);
}
