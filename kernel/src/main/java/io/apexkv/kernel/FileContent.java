package io.apexkv.kernel;

import io.apexkv.kernel.base.Bytes;
import java.nio.ByteBuffer;

/** What a new file holds. The host may ask for it on any thread, but on one at a time. */
@FunctionalInterface
public interface FileContent {

  FileContent ZEROS = (fileOffset, buffer, length) -> Bytes.zero(buffer, 0, length);

  /** Zeros that the host need not write. So a later write into the file may find no room. */
  FileContent UNWRITTEN = (fileOffset, buffer, length) -> Bytes.zero(buffer, 0, length);

  /**
   * Puts a part of the file at the beginning of a buffer. Offset and length are multiples of {@link
   * Memory#ALIGNMENT_BYTES}.
   */
  void put(long fileOffset, ByteBuffer buffer, int length);
}
