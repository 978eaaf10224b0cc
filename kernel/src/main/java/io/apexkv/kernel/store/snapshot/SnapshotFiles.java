package io.apexkv.kernel.store.snapshot;

import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.Host;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.io.Halt;
import io.apexkv.kernel.store.io.Sectors;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongPredicate;

/**
 * The snapshot files of a node: two a group, used in turn. The newest one with a header counts; the
 * other one is written next. So a whole snapshot stays whatever a crash does to the next one.
 *
 * <p>A file with damage is <em>spoiled</em>. It is deleted when its group has a whole snapshot in
 * the other file, or needs none.
 */
public final class SnapshotFiles {

  /** The smallest file. */
  private static final long LEAST_BYTES = 64 << 10;

  /** A file is made anew if it is so many times too large. */
  private static final int MOST_TIMES = 4;

  /** More spare room than usual is given only while both files are within so many payloads. */
  private static final int PAIR_TIMES = 3;

  /** There is no file. */
  private static final long ABSENT = 0;

  /** There is a file that was never written to its end; who knows how much of it exists. */
  private static final long UNKNOWN = -1;

  /** A snapshot, the place of its file, and the sequence of its sectors. */
  private record Candidate(SnapshotHeader header, int place, long sequence) {}

  /** The two files of a group. */
  private static final class Pair {
    /** By place: bytes of the file, {@link #ABSENT} or {@link #UNKNOWN}. */
    final long[] bytes = new long[2];

    /** The newest snapshot, the place of its file and the sequence of its sectors. */
    @Nullable SnapshotHeader newest;

    int newestPlace = 1;
    long newestSequence;

    /** What the next file held at boot, until it is used or tried. A crash may have broken it. */
    @Nullable SnapshotHeader older;

    long olderSequence;

    /** The place of the header with the highest sequence, while an older snapshot is tried. */
    int abandonedPlace = -1;

    /** The latest snapshot, if it lacks a table, while complete alternatives are tried. */
    @Nullable Candidate lastResort;

    /** The snapshot with the highest sequence, even if it is corrupt. */
    @Nullable Candidate latest;

    /** Its header block, if the boot found it intact and with {@link ItemBoundaries}. */
    @Nullable ByteBuffer headerBlock;

    /** Whether the next file was made, and has not got a snapshot since. */
    boolean isNextUnused;

    SpareRoom spare = new SpareRoom();

    /** Whether the group's state is lost, so that only a peer's snapshot counts. */
    boolean isLost;

    void returnTo(Candidate candidate) {
      newest = candidate.header;
      newestPlace = candidate.place;
      newestSequence = candidate.sequence;
      abandonedPlace = candidate.place;
    }

    int next() {
      return 1 - newestPlace;
    }
  }

  private final Disk disk;
  private final Sectors sectors;
  private final ByteBuffer buffer;
  private final TraceQueue traces;
  private final RepairTracker repairs;
  private final Halt halt;
  private final Knobs knobs;
  private final LongMap<Pair> pairs = new LongMap<>();
  private final List<SnapshotHeader> found = new ArrayList<>();
  private final List<FileId> spoiled = new ArrayList<>();
  private final List<FileId> all = new ArrayList<>();
  private boolean isDeleting;
  private SnapshotSpaceBudget room = SnapshotSpaceBudget.UNKNOWN;

  /**
   * Files that are not read yet.
   *
   * @param buffer memory for {@link #find}, used by nobody else meanwhile
   */
  public SnapshotFiles(
      Disk disk,
      Sectors sectors,
      ByteBuffer buffer,
      TraceQueue traces,
      RepairTracker repairs,
      Halt halt,
      Knobs knobs) {
    this.knobs = knobs;
    this.repairs = repairs;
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
    all.add(file(group, 0));
    all.add(file(group, 1));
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

  /** Bytes of the file of the newest snapshot. */
  long newestBytes(long group) {
    return Math.max(0, pair(group).bytes[pair(group).newestPlace]);
  }

  /** Bytes of a group's two files. */
  public long bytes(long group) {
    long[] bytes = pair(group).bytes;
    return Math.max(0, bytes[0]) + Math.max(0, bytes[1]);
  }

  // For a scrub.

  /** The files that there may be. */
  public List<FileId> all() {
    return List.copyOf(all);
  }

  /** The size of a file; 0 if nothing in it will be read, or if its damage is known. */
  public long unspoiledBytes(FileId file) {
    return spoiled.contains(file) ? 0 : Math.max(0, pair(group(file)).bytes[place(file)]);
  }

  /** The sequence of the snapshot in a file if that is the newest; else 0. */
  public long sequenceIn(FileId file) {
    Pair pair = pair(group(file));
    return pair.newest != null && pair.newestPlace == place(file) ? pair.newestSequence : 0;
  }

  /** Where in its file the newest snapshot of the file's group ends. */
  public long usedBytes(FileId file) {
    SnapshotHeader newest = newest(group(file));
    long sectorCount =
        newest == null ? 0 : Math.ceilDiv(newest.payloadBytes(), Sectors.PAYLOAD_BYTES);
    return SnapshotWriter.PAYLOAD_AT + sectorCount * Sectors.SECTOR_BYTES;
  }

  // Damage.

  /**
   * A file does not verify at this offset. If it has the newest snapshot, the group is saved again
   * from the state in memory.
   */
  public void damaged(FileId file, long fileOffset) {
    repairs.found(DamagedPart.SNAPSHOT, group(file), file, fileOffset);
    if (spoil(file)) {
      traces.add(Trace.SNAPSHOT_DAMAGED, group(file), file.id(), fileOffset);
    }
  }

  /** A boot has found that a group's snapshot is missing, and has {@linkplain #lose lost} it. */
  public void lostNewest(long group) {
    damaged(newestFile(group), 0);
  }

  /** Returns whether that is news. */
  private boolean spoil(FileId file) {
    return !spoiled.contains(file) && spoiled.add(file);
  }

  /** Whether nobody may get the newest snapshot of a group. */
  public boolean isDamaged(long group) {
    Pair pair = pair(group);
    return pair.isLost
        || (!spoiled.isEmpty() && pair.newest != null && spoiled.contains(newestFile(group)));
  }

  boolean isAnySpoiled() {
    return !spoiled.isEmpty();
  }

  /** Whether the newest snapshot is tried in place of a later one, which was damaged. */
  boolean hasFallenBack(long group) {
    return pair(group).abandonedPlace >= 0;
  }

  /**
   * The newest snapshot cannot be loaded. From now on the older one counts, or else none, if the
   * log leads on from there.
   *
   * @return false if it does not
   */
  boolean fallBack(GroupState state) {
    Pair pair = pair(state.group());
    spoil(newestFile(state.group()));
    SnapshotHeader older = pair.older;
    pair.older = null;
    boolean olderSuffices = older != null && state.mayBeginAt(older.index(), older.term());
    if (!olderSuffices && !state.mayBeginAt(0, 0)) {
      return false;
    }
    pair.abandonedPlace = pair.abandonedPlace < 0 ? pair.newestPlace : pair.abandonedPlace;
    pair.newest = olderSuffices ? older : null;
    if (olderSuffices) {
      pair.newestPlace = pair.next();
      pair.newestSequence = pair.olderSequence;
    }
    return true;
  }

  /**
   * Notes that the newest snapshot is intact, but lacks a table. If the other file has no header, a
   * later snapshot may be lost, and loading this snapshot must not delete its tables.
   */
  void keepAsLastResort(SnapshotHeader header, boolean hasUnnamedTables) {
    Pair pair = pair(header.group());
    if (pair.older != null || !hasUnnamedTables) {
      pair.lastResort = new Candidate(header, pair.newestPlace, pair.newestSequence);
    }
  }

  /** Returns to that snapshot, once; false if there is none. */
  boolean useLastResort(long group) {
    Pair pair = pair(group);
    Candidate candidate = pair.lastResort;
    pair.lastResort = null;
    if (candidate != null) {
      pair.returnTo(candidate);
    }
    return candidate != null;
  }

  /** The latest snapshot that has a header, even if it is corrupt; null if there is none. */
  public @Nullable SnapshotHeader latest(long group) {
    Candidate latest = pair(group).latest;
    return latest == null ? null : latest.header;
  }

  /** The payload of the {@link #latest} snapshot, up to the end of its file. */
  public long latestPayloadBytes(long group) {
    Candidate latest = Objects.requireNonNull(pair(group).latest);
    long blocks =
        (pair(group).bytes[latest.place] - SnapshotWriter.PAYLOAD_AT) / Sectors.BLOCK_BYTES;
    return Math.clamp(
        blocks * Sectors.payloadCapacity(Sectors.BLOCK_BYTES), 0, latest.header.payloadBytes());
  }

  /** Whether the {@link #latest} snapshot is known to have item boundaries and a key filter. */
  public boolean hasSalvageMetadata(long group) {
    return pair(group).headerBlock != null;
  }

  /** A copy of that filter; empty if there is none. */
  CountingKeyFilter keyFilter(long group) {
    ByteBuffer block = pair(group).headerBlock;
    return block == null ? new CountingKeyFilter() : CountingKeyFilter.decode(block);
  }

  /** A lost state returns to the {@link #latest} snapshot, which no peer may fetch. */
  void salvage(long group) {
    pair(group).returnTo(Objects.requireNonNull(pair(group).latest));
    spoil(newestFile(group));
    regain(group);
  }

  /** The group has its state, from the snapshot that counts now. */
  void loaded(long group) {
    pair(group).abandonedPlace = -1;
  }

  /**
   * The state of a group is lost. The peer's snapshot will go into the file that is worth less.
   *
   * @param firstIndex where the group's log begins
   * @param isInUse whether the next file may be written at this moment
   */
  void lose(long group, long firstIndex, boolean isInUse) {
    Pair pair = pair(group);
    // A gap behind an intact snapshot may also be that of a parked file.
    boolean isOvertaken =
        pair.newest != null
            && pair.newest.index() < firstIndex - 1
            && spoiled.contains(next(group));
    boolean isWorthLess =
        pair.newest == null
            ? pair.bytes[pair.newestPlace] == ABSENT
            : isOvertaken || pair.abandonedPlace == pair.next();
    if (pair.newest != null) {
      spoil(newestFile(group)); // no later boot may fall back on it
    }
    if (isWorthLess && !isInUse) {
      pair.newestPlace = pair.next();
      pair.newest = null;
    }
    pair.abandonedPlace = -1;
    pair.older = null;
    pair.isLost = true;
  }

  /** The snapshot of a peer is {@linkplain #written written}, and ends that loss. */
  void regain(long group) {
    pair(group).isLost = false;
    reportIfRepaired(group);
  }

  boolean isLost(long group) {
    return pair(group).isLost;
  }

  /**
   * Deletes a spoiled file that is needed no more. All groups are loaded, or lost.
   *
   * @param keepsFiles whether a group does, though they are spoiled
   * @return false if there is none
   */
  boolean deleteSpoiled(LongPredicate keepsFiles, Runnable then) {
    for (int i = 0; i < spoiled.size() && !isDeleting; i++) {
      FileId file = spoiled.get(i);
      Pair pair = pair(group(file));
      boolean counts = pair.newest != null && pair.newestPlace == place(file);
      if (!counts && !pair.isLost && !keepsFiles.test(group(file))) {
        delete(file, then);
        return true;
      }
    }
    return false;
  }

  private void reportIfRepaired(long group) {
    if (!isLost(group) && !spoiled.contains(file(group, 0)) && !spoiled.contains(file(group, 1))) {
      repairs.repaired(DamagedPart.SNAPSHOT, group);
    }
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
    if (pair(group(file)).bytes[place(file)] < Sectors.BLOCK_BYTES) {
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
          } else {
            pair(group(file)).bytes[place(file)] = UNKNOWN;
            damaged(file, 0);
          }
          readHeaders(files, from + 1, then);
        });
  }

  /** A header that does not verify is what a crash left of a creation, or damage. */
  private void header(FileId file) {
    Pair pair = pair(group(file));
    boolean verifies =
        sectors.classify(file, 0, buffer, 0) == Sectors.Kind.VALID
            && Sectors.number(buffer, 0) == 0;
    if (verifies) {
      disk.accept(file, 0, buffer, 0, Sectors.SECTOR_BYTES);
    }
    SnapshotHeader header = verifies ? SnapshotHeader.decodeSector(buffer, 0) : null;
    long sequence = Sectors.sequence(buffer, 0);
    if (header == null || header.group() != group(file)) {
      pair.bytes[place(file)] = UNKNOWN;
      judgeHeaderless(file);
    } else if (sequence <= pair.newestSequence) {
      pair.older = header;
      pair.olderSequence = sequence;
    } else {
      pair.older = pair.newest;
      pair.olderSequence = pair.newestSequence;
      found.remove(pair.newest);
      found.add(header);
      pair.newest = header;
      pair.newestPlace = place(file);
      pair.newestSequence = sequence;
      pair.latest = new Candidate(header, place(file), sequence);
      pair.headerBlock =
          buffer.get(ItemBoundaries.FLAG_AT) == 0 ? null : copyIfIntact(file, sequence);
    }
  }

  /** A crash may have torn the header block. */
  private @Nullable ByteBuffer copyIfIntact(FileId file, long sequence) {
    for (int at = 0; at < Sectors.BLOCK_BYTES; at += Sectors.SECTOR_BYTES) {
      if (sectors.classify(file, at, buffer, at) != Sectors.Kind.VALID
          || Sectors.sequence(buffer, at) != sequence) {
        return null;
      }
    }
    return KeySpan.copyOf(buffer, 0, Sectors.BLOCK_BYTES);
  }

  /** A broken creation leaves no sector that verifies. */
  private void judgeHeaderless(FileId file) {
    int second = Sectors.SECTOR_BYTES;
    if (sectors.classify(file, 0, buffer, 0) != Sectors.Kind.INVALID) {
      return;
    }
    if (sectors.classify(file, second, buffer, second) == Sectors.Kind.VALID) {
      damaged(file, 0);
    } else {
      spoil(file);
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

  /** The sizes at which a file is reused. */
  private record SizeRange(long minBytes, long maxBytes) {
    boolean contains(long bytes) {
      return bytes >= minBytes && bytes <= maxBytes;
    }

    /** The limit for a new file, so that it stays in range if its payload shrinks a little. */
    long middleBytes() {
      return ((minBytes + maxBytes) / 2) & -Sectors.BLOCK_BYTES;
    }
  }

  /**
   * A file holds payload and parity, and little headroom once the data has stopped growing. A new
   * file is exempt from both rules, or it could be recreated forever.
   */
  private SizeRange sizeRange(long group, long payloadBytes) {
    long bytes = SnapshotWriter.fileBytes(payloadBytes);
    boolean isNew = pair(group).isNextUnused;
    long minBytes = isNew || room.isLow() ? bytes : bytes + SnapshotParity.bytes(bytes);
    if (!isNew && isSteady(group, payloadBytes)) {
      return new SizeRange(minBytes, exactFileBytes(payloadBytes + payloadBytes / 12));
    }
    return new SizeRange(
        minBytes,
        room.isLow() ? maxBytesOnLowDisk(payloadBytes) : Math.max(LEAST_BYTES, MOST_TIMES * bytes));
  }

  /** Whether the {@link #next} file holds so much payload, and is not far too large. */
  public boolean fits(long group, long payloadBytes) {
    Pair pair = pair(group);
    return !spoiled.contains(next(group))
        && sizeRange(group, payloadBytes).contains(pair.bytes[pair.next()]);
  }

  /** Whether a large payload has nearly the size of the newest snapshot. */
  private boolean isSteady(long group, long payloadBytes) {
    SnapshotHeader newest = newest(group);
    return newest != null
        && Math.abs(payloadBytes - newest.payloadBytes()) <= payloadBytes / 64
        && !knobs.allows(Knob.SNAPSHOT_TRIM_BYTES, payloadBytes);
  }

  /**
   * Makes that file anew.
   *
   * @param payloadBytes what it has to hold
   */
  public void make(long group, long payloadBytes, Made then) {
    FileId file = next(group);
    Pair pair = pair(group);
    long exactBytes = exactFileBytes(payloadBytes);
    long mostBytes = room.maxBytes(group, payloadBytes) & -Sectors.BLOCK_BYTES;
    if (mostBytes < exactBytes) {
      refused(file, exactBytes);
      then.made(false);
      return;
    }
    pair.older = null;
    if (pair.isNextUnused && pair.bytes[place(file)] < exactBytes) {
      pair.spare.outgrown();
    }
    long pairBytes =
        Math.max(newFileBytes(payloadBytes), PAIR_TIMES * exactBytes - newestBytes(group));
    long limitBytes =
        Math.clamp(sizeRange(group, payloadBytes).middleBytes(), exactBytes, mostBytes);
    long bytes = Math.min(fileBytes(pair.spare, payloadBytes), Math.min(pairBytes, limitBytes));
    Runnable create = () -> room.reclaim(bytes, () -> create(file, bytes, then));
    if (pair.bytes[place(file)] == ABSENT && !spoiled.contains(file)) {
      create.run();
    } else {
      delete(file, create);
    }
  }

  /** See {@link SnapshotSpaceBudget#admits}. */
  public boolean admits(SnapshotHeader offered) {
    return room.admits(offered.group(), offered.payloadBytes());
  }

  /** From now on new files get their room from there. */
  public void getRoomFrom(SnapshotSpaceBudget newRoom) {
    room = newRoom;
  }

  boolean isRoomScarce() {
    return room.isLow();
  }

  /**
   * Whether a new snapshot with this payload finds room, and takes clearly less than the newest.
   */
  boolean wouldShrink(long group, long payloadBytes) {
    return newest(group) != null // the files of a dropped replica are only deleted
        && !isLost(group)
        && newestBytes(group) > maxBytesOnLowDisk(payloadBytes)
        && room.maxBytes(group, payloadBytes) >= leastFileBytes(payloadBytes);
  }

  private static long maxBytesOnLowDisk(long payloadBytes) {
    return newFileBytes(payloadBytes + payloadBytes / 8);
  }

  /** Bytes of the {@link #next} file. */
  long nextBytes(long group) {
    return disk.space().bytes(next(group));
  }

  /** Whether a repair may still need that file, so that it gives way only to its own group. */
  boolean keepsNext(long group) {
    return pair(group).isLost || hasFallenBack(group);
  }

  /** Begins to delete that file, which nobody writes; false if there is none to delete. */
  boolean deleteNext(long group, Runnable then) {
    Pair pair = pair(group);
    if (pair.bytes[pair.next()] == ABSENT || keepsNext(group)) {
      return false;
    }
    pair.bytes[pair.next()] = UNKNOWN;
    pair.older = null;
    pair.isNextUnused = false;
    delete(next(group), then);
    return true;
  }

  private static long exactFileBytes(long payloadBytes) {
    return Math.max(LEAST_BYTES, SnapshotWriter.fileBytes(payloadBytes));
  }

  /** The size of a new file on a full disk: the payload can hardly grow while it is made. */
  public static long leastFileBytes(long payloadBytes) {
    return exactFileBytes(payloadBytes + payloadBytes / 32);
  }

  private static long fileBytes(SpareRoom spare, long payloadBytes) {
    return exactFileBytes(spare.with(payloadBytes));
  }

  /** The usual size of a new file: it has room for a quarter more than this payload. */
  public static long newFileBytes(long payloadBytes) {
    return exactFileBytes(SpareRoom.usuallyWith(payloadBytes));
  }

  private void create(FileId file, long bytes, Made then) {
    disk.create(
        file,
        bytes,
        (status, ignored, length) -> {
          Pair pair = pair(group(file));
          pair.isNextUnused = status == DiskStatus.OK;
          pair.bytes[place(file)] = pair.isNextUnused ? bytes : UNKNOWN;
          if (status == DiskStatus.OK) {
            then.made(true);
          } else if (status == DiskStatus.NO_SPACE) {
            refused(file, bytes);
            delete(file, () -> then.made(false)); // a part of it may exist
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
    pair.older = null;
    pair.abandonedPlace = -1;
    pair.lastResort = null;
    pair.newest = header;
    pair.newestSequence = sequence;
    pair.latest = new Candidate(header, pair.newestPlace, sequence);
    pair.headerBlock = null;
  }

  // Dropping.

  /** The node has no replica of a group: its snapshots count no more. */
  void forget(long group) {
    Pair pair = pair(group);
    found.remove(pair.newest);
    pair.isLost = false;
    pair.isNextUnused = false;
    pair.latest = null;
    pair.newest = null;
    pair.older = null;
    pair.abandonedPlace = -1;
    spoiled.removeIf(file -> group(file) == group);
    reportIfRepaired(group);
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
    Pair pair = pair(group(file));
    if (pair.latest != null && pair.latest.place == place(file)) {
      pair.latest = null;
    }
    disk.delete(
        file,
        (status, ignored, length) -> {
          if (status == DiskStatus.OK || status == DiskStatus.NO_SUCH_FILE) {
            pair(group(file)).bytes[place(file)] = ABSENT;
            if (spoiled.remove(file)) {
              reportIfRepaired(group(file));
            }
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
