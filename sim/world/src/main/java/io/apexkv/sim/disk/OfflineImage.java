package io.apexkv.sim.disk;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.store.io.FileImage;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.SortedMap;

/** The files of a simulated disk as an offline tool would read them, with their corruption. */
record OfflineImage(SortedMap<FileId, SimFile> files) implements FileImage {
  @Override
  public long bytes(FileId id) {
    SimFile file = files.get(id);
    return file == null || file.damage.isMissing() ? -1 : file.damage.sizeBytes();
  }

  @Override
  public boolean read(FileId id, long offset, ByteBuffer buffer, int at, int length) {
    SimFile file = Objects.requireNonNull(files.get(id));
    file.read(offset, buffer, at, length);
    boolean isReadable = true;
    for (int done = 0; done < length; done += SimFile.SECTOR_BYTES) {
      if (!file.damage.corruptRead(offset + done, buffer, at + done, SimFile.SECTOR_BYTES)) {
        buffer.put(at + done, (byte) ~buffer.get(at + done));
        isReadable = false;
      }
    }
    return isReadable;
  }
}
