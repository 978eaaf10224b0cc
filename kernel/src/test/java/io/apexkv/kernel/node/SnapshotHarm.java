package io.apexkv.kernel.node;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.store.snapshot.SnapshotWriter;
import java.util.Arrays;
import java.util.Objects;

/** What a disk may do to the newest snapshot of a group. */
enum SnapshotHarm {
  FLIPPED,
  ZEROED,
  MISDIRECTED,
  HEADER_FLIPPED,
  HEADER_ZEROED,
  TRUNCATED,
  MISSING;

  private static final int PAYLOAD = 4096;

  /** Does it, and erases the parity that would undo it. Returns the file. */
  FileId strike(MiniServer server, long group) {
    FileId file = server.kernel.snapshots().files().newestFile(group);
    byte[] bytes = Objects.requireNonNull(server.files.get(file));
    long payloadBytes =
        Objects.requireNonNull(server.kernel.snapshots().newest(group)).payloadBytes();
    int middle = PAYLOAD + (int) (payloadBytes / 2 & -512);
    Arrays.fill(bytes, (int) SnapshotWriter.fileBytes(payloadBytes), bytes.length, (byte) 0);
    switch (this) {
      case FLIPPED -> bytes[middle] ^= 1;
      case ZEROED -> Arrays.fill(bytes, middle, middle + 512, (byte) 0);
      case MISDIRECTED -> System.arraycopy(bytes, 0, bytes, middle, 512);
      case HEADER_FLIPPED -> bytes[20] ^= 1;
      case HEADER_ZEROED -> Arrays.fill(bytes, 0, PAYLOAD, (byte) 0);
      case TRUNCATED -> server.files.put(file, Arrays.copyOf(bytes, middle & -PAYLOAD));
      case MISSING -> server.files.remove(file);
    }
    return file;
  }
}
