package io.apexkv.kernel.store.io;

import io.apexkv.kernel.FileId;
import java.nio.ByteBuffer;

/** The files of a data directory that no node uses: for tools and tests. */
public interface FileImage {

  /** Size of a file in bytes, -1 if it does not exist. */
  long bytes(FileId file);

  /**
   * Reads a range of a file into a buffer, from {@code at} on.
   *
   * @return false if some of it can't be read: then other bytes stand there, which do not verify
   */
  boolean read(FileId file, long offset, ByteBuffer buffer, int at, int length);
}
