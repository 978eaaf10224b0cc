package io.apexkv.kernel;

import io.apexkv.kernel.base.Bytes;
import java.nio.ByteBuffer;

/**
 * Supplies a new file's initial content. The host may call it on any thread, but not concurrently.
 */
@FunctionalInterface
public interface FileContent {

  FileContent ZEROS = (fileOffset, buffer, length) -> Bytes.zero(buffer, 0, length);

  /** Zeros that the host need not write, so a later write to the file may find the disk full. */
  FileContent UNWRITTEN = (fileOffset, buffer, length) -> Bytes.zero(buffer, 0, length);

  /**
   * Puts a part of the file at the beginning of a buffer. Offset and length are multiples of {@link
   * Memory#ALIGNMENT_BYTES}.
   */
  void put(long fileOffset, ByteBuffer buffer, int length);
}
