package io.apexkv.sim.disk;

import io.apexkv.kernel.FileId;

/** A sector-aligned byte range of a file. */
public record SectorRange(FileId file, long offset, long bytes) {

  /** The exclusive end offset. */
  public long end() {
    return offset + bytes;
  }

  @Override
  public String toString() {
    return file.kind().label() + " " + file.id() + ", " + bytes + " bytes at " + offset;
  }
}
