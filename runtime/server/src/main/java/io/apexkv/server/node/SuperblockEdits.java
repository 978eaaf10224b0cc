package io.apexkv.server.node;

import io.apexkv.kernel.store.io.Damage;
import io.apexkv.kernel.store.superblock.BootRecord;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.store.superblock.SuperblockFiles;
import io.apexkv.server.disk.FileNames;
import io.apexkv.server.disk.FileWrites;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Changes the superblock of a data directory on which no node runs. */
public final class SuperblockEdits {

  private SuperblockEdits() {}

  /**
   * Clears the flag of a directory that was refused as an older copy.
   *
   * @return the new superblock; empty if the flag was not set
   */
  public static Optional<Superblock> readmit(Path directory) throws IOException, StartRefused {
    return edit(directory, stored -> stored.has(Superblock.REFUSED), BootRecord::readmitted);
  }

  /** Makes a formatted or restored directory wait for users, if its cluster is new and has none. */
  public static void awaitUsers(Path directory) throws IOException, StartRefused {
    Predicate<Superblock> isNew =
        stored ->
            stored.bootCounter() == 0
                && !stored.has(Superblock.JOINED)
                && !stored.has(Superblock.HAS_USERS);
    if (SuperblockPaths.peek(directory).filter(isNew).isPresent()) {
      var _ = edit(directory, isNew, stored -> stored.with(Superblock.HAS_USERS));
    }
  }

  /**
   * Writes a new superblock copy beside the newest, so the change is crash-atomic. The node's next
   * start propagates it to the other file.
   *
   * @throws StartRefused if the path is not a data directory, is in use, or has a corrupt
   *     superblock
   */
  private static Optional<Superblock> edit(
      Path directory, Predicate<Superblock> isNeeded, UnaryOperator<Superblock> change)
      throws IOException, StartRefused {
    Path file = directory.resolve(FileNames.of(Superblock.FILE));
    if (!SuperblockPaths.existIn(directory) || (Files.exists(file) && !Files.isReadable(file))) {
      throw new StartRefused(
          "'"
              + directory
              + "' is no data directory: it has no readable '"
              + file.getFileName()
              + "'.",
          "Give the directory that the node has as --data-dir, and run as the node's user.");
    }
    Superblock unlocked = SuperblockPaths.read(directory).newest();
    int node = unlocked == null ? 0 : (int) unlocked.node();
    try (DataDirectory open = DataDirectory.open(directory, node, null)) {
      if (!isNeeded.test(open.superblock())) {
        return Optional.empty();
      }
      SuperblockFiles found = SuperblockPaths.read(directory);
      if (found.problem() != null) {
        throw new StartRefused("'" + file + "' is damaged.", Damage.ADVICE);
      }
      Superblock next = change.apply(open.superblock()).withSequence(found.nextSequence());
      boolean isInFirst = found.first().sequence() == open.superblock().sequence();
      write(isInFirst ? file : directory.resolve(FileNames.of(Superblock.SECOND_FILE)), next);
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
