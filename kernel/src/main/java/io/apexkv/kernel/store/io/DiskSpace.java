package io.apexkv.kernel.store.io;

import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Host;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Tracks the sizes of the node's files, and their <em>capacity</em>: their total size plus the free
 * space. The capacity changes only when another process uses or frees space.
 *
 * <p>The host samples the free space while files are being created and deleted. So a sample gives
 * only a range, and the capacity moves just enough to lie in that range.
 */
public final class DiskSpace {
  private static final long UNKNOWN = -1;

  /** A file counts from the beginning of its creation to the end of its deletion. */
  private final TreeMap<FileId, Long> sizes = new TreeMap<>();

  /** Ballast files that the last list lacked, or showed with another size. */
  private final TreeSet<FileId> lostBallast = new TreeSet<>();

  private final long[] kindBytes = new long[FileId.Kind.values().length];
  private long ownBytes;
  private long capacityBytes = UNKNOWN;
  private long reportedFreeBytes = UNKNOWN;
  private boolean isListed;

  /** The size of the files that are being created or deleted. */
  private long changingBytes;

  /** The size of the files that were created since the last sample. */
  private long createdBytes;

  private long deletedBytes;

  DiskSpace() {}

  /** The host has read how much of the disk is free. */
  public void read(long freeBytes) {
    reportedFreeBytes = freeBytes;
    if (isListed) {
      long min = Math.max(0, freeBytes + ownBytes - changingBytes - createdBytes);
      capacityBytes = Math.clamp(capacityBytes, min, freeBytes + ownBytes + deletedBytes);
      createdBytes = 0;
      deletedBytes = 0;
    }
  }

  /** Whether the capacity is known. A host need not report the free space. */
  public boolean isKnown() {
    return capacityBytes != UNKNOWN;
  }

  /** What all files may take together, if that {@link #isKnown}. */
  public long capacityBytes() {
    return capacityBytes;
  }

  /** What further files may take, if that {@link #isKnown}. */
  public long freeBytes() {
    return Math.max(0, capacityBytes - ownBytes);
  }

  /** Whether a file is being created or deleted. */
  public boolean isChanging() {
    return changingBytes > 0;
  }

  /** Bytes of all files. */
  public long bytes() {
    return ownBytes;
  }

  /** Bytes of all files of a kind. */
  public long bytes(FileId.Kind kind) {
    return kindBytes[kind.ordinal()];
  }

  /** Bytes of a file; 0 if there is none. */
  public long bytes(FileId file) {
    return sizes.getOrDefault(file, 0L);
  }

  /** The files of a kind, in ascending order. */
  public List<FileId> files(FileId.Kind kind) {
    List<FileId> files = new ArrayList<>(sizes.keySet());
    files.removeIf(file -> file.kind() != kind);
    return files;
  }

  /**
   * A ballast file that somebody else has deleted or cut short, or null. It counts until it is
   * deleted here too. Rarely it is a whole one, which was being created during the list.
   */
  public @Nullable FileId lostBallast() {
    return lostBallast.isEmpty() ? null : lostBallast.first();
  }

  /**
   * The first list, which comes before any file is created or deleted, shows the existing files.
   */
  void listed(ByteBuffer rows, int offset, int length) {
    if (isListed) {
      findLostBallast(rows, offset, length);
      return;
    }
    isListed = true;
    for (int row = offset; row < offset + length; row += Host.LIST_ROW_BYTES) {
      for (FileId.Kind kind : FileId.Kind.values()) {
        if (kind.code() == rows.get(row)) {
          add(new FileId(kind, rows.getLong(row + 8)), rows.getLong(row + 16));
        }
      }
    }
    if (reportedFreeBytes != UNKNOWN) {
      read(reportedFreeBytes);
    }
  }

  /** Nobody reads ballast, so only a list shows its loss. */
  private void findLostBallast(ByteBuffer rows, int offset, int length) {
    lostBallast.addAll(files(FileId.Kind.BALLAST));
    for (int row = offset; row < offset + length; row += Host.LIST_ROW_BYTES) {
      if (rows.get(row) == FileId.Kind.BALLAST.code()) {
        FileId file = new FileId(FileId.Kind.BALLAST, rows.getLong(row + 8));
        if (rows.getLong(row + 16) == bytes(file)) {
          lostBallast.remove(file);
        }
      }
    }
  }

  void creating(FileId file, long bytes) {
    remove(file);
    add(file, bytes);
    changingBytes += bytes;
  }

  void created(FileId file, long bytes, DiskStatus status) {
    changingBytes -= bytes;
    lostBallast.remove(file);
    if (status == DiskStatus.OK) {
      createdBytes += bytes;
      return;
    }
    if (status == DiskStatus.NO_SPACE && isKnown()) {
      capacityBytes = Math.min(capacityBytes, ownBytes - 1);
    }
    deletedBytes += remove(file);
  }

  /** A write has ended here, which extends a file that was cut short. */
  public void reaches(FileId file, long end) {
    if (end > bytes(file)) {
      createdBytes += end - remove(file);
      add(file, end);
    }
  }

  /** Returns the bytes of the file, for {@link #deleted}. */
  long deleting(FileId file) {
    long bytes = bytes(file);
    changingBytes += bytes;
    return bytes;
  }

  void deleted(FileId file, long bytes) {
    changingBytes -= bytes;
    deletedBytes += remove(file);
  }

  private void add(FileId file, long bytes) {
    sizes.put(file, bytes);
    kindBytes[file.kind().ordinal()] += bytes;
    ownBytes += bytes;
  }

  private long remove(FileId file) {
    lostBallast.remove(file);
    Long known = sizes.remove(file);
    long bytes = known == null ? 0 : known;
    kindBytes[file.kind().ordinal()] -= bytes;
    ownBytes -= bytes;
    return bytes;
  }

  /** Checks the totals against the sizes of the files. */
  void audit(long inFlightBytes) {
    Check.that(changingBytes == inFlightBytes, "creations and deletions add up", changingBytes);
    long[] recounted = new long[kindBytes.length];
    long bytes = 0;
    for (FileId file : sizes.keySet()) {
      recounted[file.kind().ordinal()] += bytes(file);
      bytes += bytes(file);
    }
    Check.that(bytes == ownBytes && Arrays.equals(recounted, kindBytes), "file sizes add up");
  }
}
