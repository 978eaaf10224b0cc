package io.apexkv.server.disk;

import io.apexkv.kernel.FileContent;
import io.apexkv.kernel.Memory;
import io.apexkv.kernel.base.Check;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Creates one file slice by slice, so that the log's own writes can run in between: creating a
 * segment of 64 MiB takes as long as hundreds of them.
 *
 * <p>The file is really filled, not only reserved. A later write to a block that was written before
 * needs no change of the file system's metadata. A write to a block that was only reserved does,
 * and costs as much as growing the file. Only a file that is {@link FileContent#UNWRITTEN} gets
 * nothing but its last block.
 */
final class Creation implements SlicedWork {

  /** Written in a fraction of a millisecond. */
  static final int SLICE_BYTES = 256 << 10;

  private static final ByteBuffer ZEROS = DirectMemory.allocate(SLICE_BYTES);

  /** For any other content. */
  private static final ThreadLocal<ByteBuffer> SLICES =
      ThreadLocal.withInitial(() -> DirectMemory.allocate(SLICE_BYTES));

  private final Path directory;
  private final Path path;
  private final long sizeBytes;
  private final FileContent content;
  private final DiskMode.Opener opener;
  private final DiskCounters counters;
  private final FileChannel channel;
  private long filledBytes;

  /**
   * @throws java.nio.file.FileAlreadyExistsException if there is such a file
   * @throws IOException also if there is too little room for all of it: what is left is not taken
   *     from others first
   */
  Creation(
      Path directory,
      String name,
      long sizeBytes,
      FileContent content,
      DiskMode mode,
      DiskMode.Opener opener,
      DiskCounters counters)
      throws IOException {
    Check.that(
        sizeBytes > 0 && sizeBytes % Memory.ALIGNMENT_BYTES == 0,
        "a file's size is a positive multiple of 4096 bytes",
        sizeBytes);
    if (FreeSpace.isLessThan(sizeBytes, directory)) {
      throw new FileSystemException(name, null, "No space left for " + sizeBytes + " bytes");
    }
    this.directory = directory;
    this.path = directory.resolve(name);
    this.sizeBytes = sizeBytes;
    this.content = content;
    this.opener = opener;
    this.counters = counters;
    filledBytes = content.equals(FileContent.UNWRITTEN) ? sizeBytes - Memory.ALIGNMENT_BYTES : 0;
    this.channel =
        opener.open(path, mode.options(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE));
  }

  /**
   * Fills the next slice; after the last one file and directory entry are durable.
   *
   * @return true if that was the last one
   */
  @Override
  public boolean step() throws IOException {
    try {
      int slice = (int) Math.min(SLICE_BYTES, sizeBytes - filledBytes);
      OpenFile.writeFully(channel, nextSlice(slice), filledBytes);
      filledBytes += slice;
      if (filledBytes < sizeBytes) {
        return false;
      }
      channel.force(true);
      counters.synced();
      channel.close();
      DataFiles.syncDirectory(directory, opener, counters);
      return true;
    } catch (IOException failed) {
      abandon(failed);
      throw failed;
    }
  }

  private ByteBuffer nextSlice(int bytes) {
    if (content.equals(FileContent.ZEROS)) {
      return ZEROS.duplicate().limit(bytes);
    }
    ByteBuffer slice = SLICES.get().clear();
    content.put(filledBytes, slice, bytes);
    return slice.limit(bytes);
  }

  /** Leaves no half-made file behind, if the disk still allows that. */
  private void abandon(IOException cause) {
    try {
      channel.close();
      Files.deleteIfExists(path);
    } catch (IOException alsoFailed) {
      cause.addSuppressed(alsoFailed);
    }
  }
}
