package io.apexkv.server.node;

import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.server.disk.DirectoryLock;
import io.apexkv.server.disk.FileNames;
import io.apexkv.server.disk.FileWrites;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Set;

/**
 * The file {@code founding}, in which a node keeps its state while it waits for the other founders.
 * No node runs in a directory that has this file, and it is deleted last. So the file proves that
 * the directory was never used, and an interrupted format can be repeated.
 */
public final class FoundingFile implements Closeable {
  private static final String FOUNDING = "founding";
  private static final String NEXT = "founding.new";
  private static final String SUPERBLOCK = FileNames.of(Superblock.FILE);

  private final Path directory;
  private final DirectoryLock lock;

  private FoundingFile(Path directory, DirectoryLock lock) {
    this.directory = directory;
    this.lock = lock;
  }

  /** Whether a directory is missing or empty, or has only what an unfinished founding leaves. */
  public static boolean isUnused(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return Files.notExists(directory);
    }
    return DataDirectory.otherEntry(directory, allowed(directory)).isEmpty();
  }

  private static Set<String> allowed(Path directory) {
    return Files.exists(directory.resolve(FOUNDING))
        ? Set.of(DirectoryLock.FILE_NAME, NEXT, FOUNDING, SUPERBLOCK)
        : Set.of(DirectoryLock.FILE_NAME, NEXT);
  }

  /**
   * Begins a founding, or goes on with an interrupted one. Keeps other processes out until closed.
   *
   * @throws StartRefused if the directory holds anything else, or is in use
   */
  public static FoundingFile open(Path directory) throws StartRefused, IOException {
    DataDirectory.makeDirectory(directory);
    DirectoryLock lock = DataDirectory.lockToFormat(directory);
    try {
      DataDirectory.claimEmpty(directory, allowed(directory));
      return new FoundingFile(directory, lock);
    } catch (StartRefused | IOException failed) {
      lock.close();
      throw failed;
    }
  }

  static void refuseIfUnfinished(Path directory) throws StartRefused {
    if (Files.exists(directory.resolve(FOUNDING))) {
      throw new StartRefused(
          "the first start in '" + directory + "' was interrupted.",
          "Start the node with --bootstrap again, and without --cluster.");
    }
  }

  /** The line that was saved last; empty if there is none. */
  public String saved() throws IOException {
    Path file = directory.resolve(FOUNDING);
    return Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
  }

  /** Replaces the line, atomically and durably. */
  public void save(String line) throws IOException {
    Path next = directory.resolve(NEXT);
    Files.deleteIfExists(next);
    Files.writeString(next, line + "\n", StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
    Files.move(next, directory.resolve(FOUNDING), StandardCopyOption.ATOMIC_MOVE);
    DataDirectory.syncWithParent(directory);
  }

  /** Makes the directory complete and durable. A line must have been saved. */
  public void finish(Superblock first) throws IOException {
    Files.deleteIfExists(directory.resolve(SUPERBLOCK));
    DataDirectory.writeSuperblock(directory.resolve(SUPERBLOCK), first);
    end();
  }

  /** Leaves the directory empty. A line must have been saved. */
  public void discard() throws IOException {
    Files.deleteIfExists(directory.resolve(SUPERBLOCK));
    end();
  }

  private void end() throws IOException {
    FileWrites.syncDirectory(directory);
    Files.delete(directory.resolve(FOUNDING));
    FileWrites.syncDirectory(directory);
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
