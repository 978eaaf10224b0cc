package io.apexkv.kernel;

import java.nio.ByteBuffer;

/**
 * Observes the disk sectors whose payload the kernel is about to use. The simulator knows which
 * sectors it corrupted, so it detects a missing checksum test before any client is affected.
 */
@FunctionalInterface
public interface SectorListener {

  SectorListener NONE = (_, _, _, _, _) -> {};

  /** The buffer range holds whole sectors, exactly as they were read from this file offset. */
  void accepted(FileId file, long fileOffset, ByteBuffer buffer, int offset, int length);
}
