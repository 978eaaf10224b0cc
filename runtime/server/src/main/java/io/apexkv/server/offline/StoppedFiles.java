package io.apexkv.server.offline;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Memory;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.io.FileImage;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.store.superblock.SuperblockFiles;
import io.apexkv.server.disk.DirectoryLock;
import io.apexkv.server.disk.FileNames;
import io.apexkv.server.node.JoinFiles;
import io.apexkv.server.node.StartRefused;
import io.apexkv.server.node.SuperblockPaths;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.LongConsumer;

/**
 * The files of a data directory whose node does not run. They are only read, and no node can start
 * there meanwhile.
 */
public final class StoppedFiles implements FileImage, Closeable {

  /** Opens a file for reading. */
  interface Opener {
    FileChannel open(Path path) throws IOException;
  }

  /** What stands where the device gives nothing: bytes that do not verify. */
  private static final byte UNREADABLE = -1;

  private final Path directory;
  private final Map<FileId, Long> sizes;
  private final Opener opener;
  private final @Nullable DirectoryLock lock;
  private LongConsumer progress = readBytes -> {};
  private long readBytes;

  private @Nullable FileId openFile;
  private @Nullable FileChannel channel;

  private StoppedFiles(Path directory, Opener opener, @Nullable DirectoryLock lock)
      throws IOException {
    this.directory = directory;
    this.sizes = FileNames.sizes(directory);
    this.opener = opener;
    this.lock = lock;
  }

  /**
   * Opens a data directory.
   *
   * @throws StartRefused if it is none, or a node uses it
   * @throws IOException if it can't be read
   */
  public static StoppedFiles open(Path directory) throws StartRefused, IOException {
    return open(directory, FileChannel::open);
  }

  /** The same with an opener: a test plays a device that can't read everything. */
  static StoppedFiles open(Path directory, Opener opener) throws StartRefused, IOException {
    JoinFiles.refuseIfInterrupted(directory);
    SuperblockPaths.refuseIfLost(directory);
    if (!SuperblockPaths.existIn(directory)) {
      throw new StartRefused(
          "'"
              + directory
              + "' is not a data directory: it has no file '"
              + FileNames.of(Superblock.FILE)
              + "'.",
          "Give what the node has as its --data-dir, for instance .apex/node-1/data.");
    }
    try {
      DirectoryLock lock = DirectoryLock.share(directory);
      return new StoppedFiles(directory, opener, lock);
    } catch (DirectoryLock.HeldException held) {
      throw new StartRefused(
          "'" + directory + "' is in use by " + held.getMessage() + ".", "Stop that node first.");
    }
  }

  /** From now on somebody hears how many bytes were read in all. */
  public void watch(LongConsumer newProgress) {
    progress = newProgress;
  }

  /** The directory, as it was named. */
  public Path directory() {
    return directory;
  }

  /** Every data file with its size in bytes, ascending. */
  public Map<FileId, Long> sizes() {
    return sizes;
  }

  /** What the superblock says, as far as it is intact. */
  public SuperblockFiles superblock() {
    return SuperblockFiles.read(this);
  }

  @Override
  public long bytes(FileId file) {
    return sizes.getOrDefault(file, -1L);
  }

  @Override
  public boolean read(FileId file, long offset, ByteBuffer buffer, int at, int length) {
    readBytes += length;
    progress.accept(readBytes);
    if (reads(file, offset, buffer, at, length)) {
      return true;
    }
    for (int done = 0; done < length; done += Memory.ALIGNMENT_BYTES) {
      int piece = Math.min(length - done, Memory.ALIGNMENT_BYTES);
      if (!reads(file, offset + done, buffer, at + done, piece)) {
        for (int i = 0; i < piece; i++) {
          buffer.put(at + done + i, UNREADABLE);
        }
      }
    }
    return false;
  }

  private boolean reads(FileId file, long offset, ByteBuffer buffer, int at, int length) {
    try {
      FileChannel from = channel(file);
      ByteBuffer view = buffer.duplicate().limit(at + length).position(at);
      while (view.hasRemaining()) {
        if (from.read(view, offset + view.position() - at) < 0) {
          return false;
        }
      }
      return true;
    } catch (IOException unreadable) {
      return false;
    }
  }

  /** The file that was used last stays open. */
  private FileChannel channel(FileId file) throws IOException {
    FileChannel open = channel;
    if (open == null || !file.equals(openFile)) {
      closeChannel();
      open = opener.open(directory.resolve(FileNames.of(file)));
      channel = open;
      openFile = file;
    }
    return open;
  }

  private void closeChannel() throws IOException {
    if (channel != null) {
      channel.close();
      channel = null;
    }
  }

  @Override
  public void close() throws IOException {
    closeChannel();
    if (lock != null) {
      lock.close();
    }
  }
}
