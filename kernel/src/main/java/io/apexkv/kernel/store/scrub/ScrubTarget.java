package io.apexkv.kernel.store.scrub;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * One kind of file for the scrubber: which files exist, how to verify them, and how to repair them.
 * In every kind, each sector must have a valid checksum or be zero.
 */
interface ScrubTarget {

  /** Where a file is damaged. */
  record Finding(FileId file, long offset) {}

  /** The files that may exist now. */
  List<FileId> files();

  /** The size that a file must have now; 0 if it is gone, or needs no scrub. */
  long bytes(FileId file);

  /** The offset at which verification starts. */
  default long from(FileId file) {
    return 0;
  }

  /** The offset at which verification ends. */
  default long to(FileId file) {
    return bytes(file);
  }

  /** A read of a file begins. */
  default void beginRead(FileId file) {}

  /** Verifies a window whose checksums are valid; null if it is intact. */
  @Nullable
  Finding verify(FileId file, long offset, ByteBuffer window, int length);

  /** Moves past the window that was verified last. */
  default void advance() {}

  /** Begins the repair of damage that two reads have shown. */
  void damaged(Finding finding);

  /** Begins the repair of a file that is missing, or has the wrong size. */
  default void lost(FileId file) {
    damaged(new Finding(file, 0));
  }
}
