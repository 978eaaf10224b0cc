package io.apexkv.server.node;

import io.apexkv.kernel.store.wal.Damage;
import io.apexkv.kernel.store.wal.OwnRow;
import io.apexkv.kernel.store.wal.Superblock;
import io.apexkv.kernel.store.wal.SuperblockFile;
import io.apexkv.server.disk.FileNames;
import io.apexkv.server.disk.FileWrites;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/** Lifts the mark of a data directory that was refused as an older copy. */
public final class Readmission {

  private Readmission() {}

  /**
   * Writes one more copy of the superblock, as a node would. So a crash leaves the mark or lifts
   * it.
   *
   * @return that copy; empty if the directory had no mark
   * @throws StartRefused if it is no data directory, is in use, or has a damaged superblock
   */
  public static Optional<Superblock> of(Path directory) throws IOException, StartRefused {
    Path file = directory.resolve(FileNames.of(Superblock.FILE));
    if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
      throw new StartRefused(
          "'"
              + directory
              + "' is no data directory: it has no readable '"
              + file.getFileName()
              + "'.",
          "Give the directory that the node has as --data-dir, and run as the node's user.");
    }
    Superblock unlocked = DataDirectory.read(file).newest();
    int node = unlocked == null ? 0 : (int) unlocked.node();
    try (DataDirectory open = DataDirectory.open(directory, node, null)) {
      if (!open.superblock().has(Superblock.REFUSED)) {
        return Optional.empty();
      }
      SuperblockFile found = DataDirectory.read(file);
      if (found.even().damagedAt() >= 0 || found.odd().damagedAt() >= 0) {
        throw new StartRefused("'" + file + "' is damaged.", Damage.ADVICE);
      }
      Superblock next = OwnRow.readmitted(open.superblock()).withSequence(found.nextSequence());
      write(file, next);
      return Optional.of(next);
    }
  }

  private static void write(Path file, Superblock copy) throws IOException {
    ByteBuffer slot = ByteBuffer.allocate(Superblock.SLOT_BYTES);
    slot.limit(copy.encode(slot, 0));
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.force(true); // the other slot must be durable before this one is overwritten
      FileWrites.write(channel.position(Superblock.slotOffset(copy.sequence())), slot);
      channel.force(true);
    }
  }
}
