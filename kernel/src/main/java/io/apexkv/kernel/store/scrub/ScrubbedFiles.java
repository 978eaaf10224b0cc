package io.apexkv.kernel.store.scrub;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;
import java.util.List;

/** The files of one kind, as a scrub sees them. All sectors of all files are valid or zero. */
interface ScrubbedFiles {

  /** Where a file is damaged. */
  record Finding(FileId file, long offset) {}

  /** The files that there may be now. */
  List<FileId> files();

  /** The size that a file must have now; 0 if it is gone, or needs no scrub. */
  long bytes(FileId file);

  /** Where the part of a file begins that is read. */
  default long from(FileId file) {
    return 0;
  }

  /** Where it ends. */
  default long to(FileId file) {
    return bytes(file);
  }

  /** A read of a file begins. */
  default void asking(FileId file) {}

  /** What is wrong with a window in which no sector is invalid; null if nothing is. */
  @Nullable
  Finding judge(FileId file, long offset, ByteBuffer window, int length);

  /** The scrub has done with the window that was judged last. */
  default void goOn() {}

  /** Begins the repair of damage that two reads have shown. */
  void damaged(Finding finding);

  /** The same for a file that is missing, or has another size. */
  default void lost(FileId file) {
    damaged(new Finding(file, 0));
  }
}
