package io.apexkv.kernel.store.snapshot;

import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.Host;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.wal.Disk;
import io.apexkv.kernel.store.wal.Halt;
import io.apexkv.kernel.store.wal.Sectors;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The snapshot files of a node: two a group, used in turn. The newest one with a header counts; the
 * other one is written next. So a whole snapshot stays whatever a crash does to the next one.
 */
public final class SnapshotFiles {

  /** The smallest file. */
  private static final long LEAST_BYTES = 64 << 10;

  /** A file is made anew if it is so many times too large. */
  private static final int MOST_TIMES = 4;

  /** There is no file. */
  private static final long ABSENT = 0;

  /** There is a file that was never written to its end; who knows how much of it exists. */
  private static final long UNKNOWN = -1;

  /** The two files of a group. */
  private static final class Pair {
    /** By place: bytes of the file, {@link #ABSENT} or {@link #UNKNOWN}. */
    final long[] bytes = new long[2];

    /** The newest snapshot, the place of its file and the sequence of its sectors. */
    @Nullable SnapshotHeader newest;

    int newestPlace = 1;
    long newestSequence;

    /** Whether the next file was made, and has not got a snapshot since. */
    boolean isNextUnused;

    SpareRoom spare = new SpareRoom();

    /** Whether a part of the newest snapshot did not verify. */
    boolean isDamaged;

    int next() {
      return 1 - newestPlace;
    }
  }

  private final Disk disk;
  private final Sectors sectors;
  private final ByteBuffer buffer;
  private final TraceQueue traces;
  private final Halt halt;
  private final LongMap<Pair> pairs = new LongMap<>();
  private final List<SnapshotHeader> found = new ArrayList<>();
  private int damagedGroups;
  private boolean isDeleting;

  /**
   * Files that are not read yet.
   *
   * @param buffer memory for {@link #find}, used by nobody else meanwhile
   */
  public SnapshotFiles(
      Disk disk, Sectors sectors, ByteBuffer buffer, TraceQueue traces, Halt halt) {
    this.traces = traces;
    this.disk = disk;
    this.sectors = sectors;
    this.buffer = buffer;
    this.halt = halt;
  }

  /** One of a group's two files; its place is 0 or 1. */
  public static FileId file(long group, int place) {
    return new FileId(FileId.Kind.SNAPSHOT, group << 8 | place);
  }

  private Pair pair(long group) {
    Pair known = pairs.get(group);
    if (known != null) {
      return known;
    }
    Pair made = new Pair();
    pairs.put(group, made);
    return made;
  }

  /** The newest snapshot of a group, or null if there is none. */
  public @Nullable SnapshotHeader newest(long group) {
    return pair(group).newest;
  }

  /** The file of the newest snapshot, which exists. */
  public FileId newestFile(long group) {
    return file(group, pair(group).newestPlace);
  }

  /** What the sectors of the newest snapshot are stamped with. */
  public long newestSequence(long group) {
    return pair(group).newestSequence;
  }

  /** Bytes of a group's two files. */
  public long bytes(long group) {
    long[] bytes = pair(group).bytes;
    return Math.max(0, bytes[0]) + Math.max(0, bytes[1]);
  }

  /** The newest snapshot of a group does not verify at this offset of its file. */
  public void damaged(long group, long fileOffset) {
    if (!isDamaged(group)) {
      pair(group).isDamaged = true;
      damagedGroups++;
      traces.add(Trace.SNAPSHOT_DAMAGED, group, newestFile(group).id(), fileOffset);
    }
  }

  /** Whether the newest snapshot of a group must be saved again, from the state in memory. */
  public boolean isDamaged(long group) {
    return pair(group).isDamaged;
  }

  boolean isAnyDamaged() {
    return damagedGroups > 0;
  }

  // At boot.

  /** The newest snapshot of each group that had one at boot. */
  public List<SnapshotHeader> found() {
    return found;
  }

  /**
   * Finds the newest snapshot of each group, and makes it durable: what can be read need not be, if
   * the last process was killed while it wrote a header.
   *
   * @param rows as {@link Host#diskList} describes them, used during the call alone
   */
  public void find(ByteBuffer rows, int length, Runnable then) {
    List<FileId> files = new ArrayList<>();
    for (int row = 0; row < length; row += Host.LIST_ROW_BYTES) {
      if (rows.get(row) == FileId.Kind.SNAPSHOT.code()) {
        FileId file = new FileId(FileId.Kind.SNAPSHOT, rows.getLong(row + 8));
        pair(group(file)).bytes[place(file)] = rows.getLong(row + 16);
        files.add(file);
      }
    }
    readHeaders(files, 0, then);
  }

  private static long group(FileId file) {
    return file.id() >>> 8;
  }

  private static int place(FileId file) {
    return (int) file.id() & 1;
  }

  private void readHeaders(List<FileId> files, int from, Runnable then) {
    if (from == files.size()) {
      sync(0, then);
      return;
    }
    FileId file = files.get(from);
    if (pair(group(file)).bytes[place(file)] < LEAST_BYTES) {
      pair(group(file)).bytes[place(file)] = UNKNOWN;
      readHeaders(files, from + 1, then);
      return;
    }
    disk.read(
        file,
        0,
        buffer,
        0,
        Sectors.BLOCK_BYTES,
        (status, ignored, length) -> {
          if (status == DiskStatus.OK) {
            header(file);
            readHeaders(files, from + 1, then);
          } else {
            failed("reading", file, status);
          }
        });
  }

  /** A header that does not verify is what a crash left of a creation, or damage. */
  private void header(FileId file) {
    Pair pair = pair(group(file));
    boolean verifies =
        sectors.classify(file, 0, buffer, 0) == Sectors.Kind.VALID
            && Sectors.number(buffer, 0) == 0;
    SnapshotHeader header = verifies ? SnapshotHeader.decodeSector(buffer, 0) : null;
    long sequence = Sectors.sequence(buffer, 0);
    if (header == null || header.group() != group(file)) {
      pair.bytes[place(file)] = UNKNOWN;
    } else if (sequence > pair.newestSequence) {
      found.remove(pair.newest);
      found.add(header);
      pair.newest = header;
      pair.newestPlace = place(file);
      pair.newestSequence = sequence;
    }
  }

  private void sync(int from, Runnable then) {
    if (from == found.size()) {
      then.run();
      return;
    }
    FileId file = newestFile(found.get(from).group());
    disk.sync(
        file,
        (status, ignored, length) -> {
          if (status == DiskStatus.OK) {
            sync(from + 1, then);
          } else {
            failed("syncing", file, status);
          }
        });
  }

  // Writing.

  /** Hears whether a file could be made. */
  public interface Made {
    /** The file exists, or the disk has no room for it. */
    void made(boolean exists);
  }

  /** The file that a group writes next: all its bytes may be written over. */
  public FileId next(long group) {
    return file(group, pair(group).next());
  }

  /** Whether that file holds so much payload, and is not far too large. */
  public boolean fits(long group, long payloadBytes) {
    long has = pair(group).bytes[pair(group).next()];
    long needs = SnapshotWriter.fileBytes(payloadBytes);
    return has >= needs && has <= Math.max(LEAST_BYTES, MOST_TIMES * needs);
  }

  /**
   * Makes that file anew.
   *
   * @param payloadBytes what it has to hold
   */
  public void make(long group, long payloadBytes, Made then) {
    FileId file = next(group);
    Pair pair = pair(group);
    if (pair.isNextUnused && pair.bytes[place(file)] < SnapshotWriter.fileBytes(payloadBytes)) {
      pair.spare.outgrown();
    }
    long bytes = fileBytes(pair.spare, payloadBytes);
    if (pair.bytes[place(file)] == ABSENT) {
      create(file, bytes, then);
    } else {
      delete(file, () -> create(file, bytes, then));
    }
  }

  private static long fileBytes(SpareRoom spare, long payloadBytes) {
    return Math.max(LEAST_BYTES, SnapshotWriter.fileBytes(spare.with(payloadBytes)));
  }

  /** The usual size of a new file: it has room for a quarter more than this payload. */
  public static long newFileBytes(long payloadBytes) {
    return fileBytes(new SpareRoom(), payloadBytes);
  }

  private void create(FileId file, long bytes, Made then) {
    disk.create(
        file,
        bytes,
        (status, ignored, length) -> {
          if (status == DiskStatus.OK || status == DiskStatus.NO_SPACE) {
            boolean exists = status == DiskStatus.OK;
            Pair pair = pair(group(file));
            if (!exists) {
              refused(file, bytes);
            }
            pair.bytes[place(file)] = exists ? bytes : UNKNOWN;
            pair.isNextUnused = exists;

            then.made(exists);
          } else {
            failed("creating", file, status);
          }
        });
  }

  private void refused(FileId file, long bytes) {
    SpareRoom spare = pair(group(file)).spare;
    if (!spare.wasRefused()) {
      traces.add(Trace.SNAPSHOT_WITHOUT_ROOM, group(file), file.id(), bytes);
    }
    spare.refused();
  }

  /** The snapshot in the {@link #next} file is whole and durable. */
  public void written(SnapshotHeader header, long sequence) {
    Pair pair = pair(header.group());
    Check.that(sequence > pair.newestSequence, "a snapshot is newer than the last", sequence);
    pair.newestPlace = pair.next();
    pair.isNextUnused = false;
    pair.spare = new SpareRoom();
    damagedGroups -= pair.isDamaged ? 1 : 0;
    pair.isDamaged = false;
    pair.newest = header;
    pair.newestSequence = sequence;
  }

  // Dropping.

  /** The node has no replica of a group: its snapshots count no more. */
  void forget(long group) {
    Pair pair = pair(group);
    found.remove(pair.newest);
    damagedGroups -= pair.isDamaged ? 1 : 0;
    pair.isDamaged = false;
    pair.isNextUnused = false;
    pair.newest = null;
  }

  /** Whether a group has any file. */
  public boolean hasAny(long group) {
    long[] bytes = pair(group).bytes;
    return bytes[0] != ABSENT || bytes[1] != ABSENT;
  }

  /** Deletes one file of a group that was {@linkplain #forget forgotten} and has any. */
  void deleteOne(long group) {
    if (isDeleting) {
      return;
    }
    isDeleting = true;
    FileId file = file(group, pair(group).bytes[0] == ABSENT ? 1 : 0);
    delete(file, () -> isDeleting = false);
  }

  private void delete(FileId file, Runnable then) {
    disk.delete(
        file,
        (status, ignored, length) -> {
          if (status == DiskStatus.OK || status == DiskStatus.NO_SUCH_FILE) {
            pair(group(file)).bytes[place(file)] = ABSENT;
            then.run();
          } else {
            failed("deleting", file, status);
          }
        });
  }

  private void failed(String what, FileId file, DiskStatus status) {
    String name = Long.toHexString(file.id());
    halt.halt(
        HaltReason.DISK_FAILURE,
        what + " snapshot file " + name + " failed with " + status + "; see the device");
  }
}
