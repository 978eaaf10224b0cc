package io.apexkv.sim.disk;

import io.apexkv.kernel.FileId;

/** Some whole sectors of a file. */
public record Spot(FileId file, long offset, long bytes) {

  /** The offset behind it. */
  public long end() {
    return offset + bytes;
  }

  @Override
  public String toString() {
    return file.kind().label() + " " + file.id() + ", " + bytes + " bytes at " + offset;
  }
}
