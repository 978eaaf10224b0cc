package io.apexkv.sim.oracle;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.disk.DiskFiles;
import io.apexkv.sim.disk.DiskSectors;
import io.apexkv.sim.disk.DurableImage;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.zip.CRC32C;

/**
 * The logs of all groups, read from the bytes of one node's durable image. It follows {@code
 * docs/reference/disk-format.md} and uses no code of the kernel's recovery.
 *
 * <p>Where the log of a group begins behind an entry, that entry and those before it are held if
 * the group's newest snapshot on this disk covers them. What they were is known from other logs
 * that have the same entry (Raft, Log Matching). They are also held if they are parked.
 *
 * <p>It reads either batch by batch, as writes become durable ({@link #becameDurable}), or from
 * scratch, as after a crash ({@link #readAll}). It only finds what is there. The kernel must judge
 * whether the rest of the disk may be cut or is damaged.
 */
final class DiskLog {

  private static final int MAGIC = 0x41505842; // "APXB"
  private static final int BATCH_HEADER_BYTES = 64;
  private static final int DIRECTORY_ROW_BYTES = 32;
  private static final int RECORD_HEADER_BYTES = 16;
  private static final int ENTRY_HEADER_BYTES = 24;

  /** The local group has no replicas to compare with. Its keyspaces have their own checks. */
  private static final int IGNORED = 0;

  private static final int ENTRIES = 1;
  private static final int HARD_STATE = 2;
  private static final int TRUNCATE = 3;
  private static final int GROUP_HEAD = 4;
  private static final int LOG_START = 5;

  /** Hears of truncations before they are made. */
  interface TruncationListener {
    /** In a term, which the log itself names before what was taken in it. */
    void truncates(int group, long from, long term);
  }

  /** Knows what came before entries. */
  interface Histories {
    /** A log that has an entry of this term at this index, or null. */
    @Nullable
    LogChain with(int group, long index, long term);
  }

  private final DiskSectors sectors;
  private final DurableImage image;
  private final DiskFiles files;
  private final Histories histories;

  /** What the node had in files of a group that the simulator has damaged. */
  private final Histories damagedBases;

  private final LogChain[] logs;
  private final long[] terms;

  /** By group: twice the id of the node's last replica, plus 1 if that was dropped; 0 at first. */
  private final long[] lives;

  private final int node;
  private final boolean isFounder;

  /**
   * By group: entries up to this index mean nothing, since a snapshot of another server covers
   * them. The log may still get such entries, until it begins behind the snapshot.
   */
  private final long[] voidTo;

  private TruncationListener listener = (group, from, term) -> {};

  /** Batches that became durable before one that precedes them. */
  private final ArrayDeque<long[]> early = new ArrayDeque<>();

  private final CRC32C crc = new CRC32C();
  private ByteBuffer payload = ByteBuffer.allocate(0);
  private long lastSequence;

  DiskLog(
      DiskSectors sectors,
      int node,
      boolean isFounder,
      DurableImage image,
      int groups,
      Histories histories,
      Histories damagedBases) {
    this.node = node;
    this.isFounder = isFounder;
    this.lives = new long[groups + 1];
    this.sectors = sectors;
    this.image = image;
    this.files = new DiskFiles(sectors, image);
    this.histories = histories;
    this.damagedBases = damagedBases;
    this.terms = new long[groups + 1];
    this.voidTo = new long[groups + 1];
    this.logs = new LogChain[groups + 1];
    for (int group = 0; group <= groups; group++) {
      logs[group] = new LogChain();
    }
  }

  /** From now on somebody hears of truncations; those that are read as history are no news. */
  void watch(TruncationListener newListener) {
    listener = newListener;
  }

  LogChain of(int group) {
    return logs[group];
  }

  /** The replica whose log this disk has; 0 for none. */
  long replica(int group) {
    if (lives[group] == 0) {
      return isFounder || group == 0 ? node : 0;
    }
    return (lives[group] & 1) == 0 ? lives[group] >>> 1 : 0;
  }

  /** No replica with this id or a lower one may live here again. */
  long ended(int group) {
    return Math.max(0, (lives[group] - 1) >> 1);
  }

  /** A higher life voids the entries before it. */
  private void lives(int group, long life) {
    if (life > lives[group]) {
      lives[group] = life;
      voidTo[group] = 0;
      logs[group].truncate(1);
    }
  }

  /** A write to a log segment became durable. Returns whether it is the next batch. */
  boolean becameDurable(FileId file, long offset) {
    if (take(file, offset, false) == 0) {
      early.addLast(new long[] {file.id(), offset});
      return false;
    }
    boolean progress = true;
    while (progress && !early.isEmpty()) {
      progress = false;
      for (int left = early.size(); left > 0; left--) {
        long[] place = early.removeFirst();
        if (take(new FileId(FileId.Kind.WAL, place[0]), place[1], false) > 0) {
          progress = true;
        } else {
          early.addLast(place);
        }
      }
    }
    return true;
  }

  /** Follows the chain of intact batches from the first segment to where it ends. */
  void readAll() {
    files.readSuperblock();
    boolean isTrimmed = files.firstSegment() > 1;
    for (FileId file : files.segments()) {
      long offset = 0;
      int bytes = take(file, offset, isTrimmed);
      while (bytes > 0) {
        offset += bytes;
        bytes = take(file, offset, false);
      }
      isTrimmed = false;
    }
    for (int group = 0; group < logs.length; group++) {
      lives(group, files.life(group));
      covered(group);
    }
  }

  /** Whether a group's log has this entry, and neither a snapshot nor a parked file stands in. */
  boolean hasOnlyInLog(int group, long index, long term) {
    files.readSnapshot(group);
    return logs[group].has(index, term)
        && index > files.snapshotIndex()
        && ParkedFileImage.find(sectors, image, group, lives[group], index, term) == null;
  }

  /** Number of the first segment that the superblock names. */
  long firstSegment() {
    files.readSuperblock();
    return files.firstSegment();
  }

  /** The newest snapshot of a group counts, also if the log does not reach it. */
  void covered(int group) {
    files.readSnapshot(group);
    if (replica(group) != 0 && !logs[group].has(files.snapshotIndex(), files.snapshotTerm())) {
      begin(group, files.snapshotIndex(), files.snapshotTerm());
      voidTo[group] = files.snapshotIndex();
    }
  }

  /**
   * Takes the batch at a place if it is intact and follows the last one.
   *
   * @param isFirst whether what came before it is gone
   * @return its bytes on disk, or 0 if it was not taken
   */
  private int take(FileId file, long offset, boolean isFirst) {
    DiskSectors.Batch batch = sectors.readBatch(image, file, offset);
    if (batch == null) {
      return 0;
    }
    payload = batch.payload();
    boolean follows =
        payload.getInt(0) == MAGIC
            && (isFirst || payload.getLong(24) == lastSequence)
            && payload.getLong(16) > lastSequence;
    if (!follows) {
      return 0;
    }
    lastSequence = payload.getLong(16);
    int end = payload.getInt(8);
    int at = BATCH_HEADER_BYTES + payload.getInt(56) * DIRECTORY_ROW_BYTES;
    while (at < end) {
      int body = at + RECORD_HEADER_BYTES;
      int group = (int) payload.getLong(at + 8);
      switch (group == Config.LOCAL_GROUP ? IGNORED : payload.get(at)) {
        case ENTRIES -> entries(group, body);
        case TRUNCATE -> cut(group, payload.getLong(body), payload.getLong(body + 8));
        case LOG_START -> begin(group, payload.getLong(body) - 1, payload.getLong(body + 8));
        case HARD_STATE, GROUP_HEAD -> {
          terms[group] = Math.max(terms[group], payload.getLong(body));
          lives(group, payload.getLong(body + (payload.get(at) == GROUP_HEAD ? 32 : 16)));
          if (isFirst && payload.get(at) == GROUP_HEAD) {
            begin(group, payload.getLong(body + 16), payload.getLong(body + 24));
          }
        }
        default -> {}
      }
      at = body + payload.getInt(at + 4);
    }
    return batch.bytes();
  }

  /**
   * The term of the first copy of an entry in a segment, from an offset on; 0 if the intact batches
   * end before one.
   */
  long firstTermFrom(FileId file, long offset, int group, long index) {
    DiskSectors.Batch batch = sectors.readBatch(image, file, offset);
    for (long next = offset; batch != null; batch = sectors.readBatch(image, file, next)) {
      ByteBuffer in = batch.payload();
      int at = BATCH_HEADER_BYTES + in.getInt(56) * DIRECTORY_ROW_BYTES;
      for (; at < in.getInt(8); at += RECORD_HEADER_BYTES + in.getInt(at + 4)) {
        int body = at + RECORD_HEADER_BYTES;
        boolean hasEntries = in.get(at) == ENTRIES && in.getLong(at + 8) == group;
        long skipped = hasEntries ? index - in.getLong(body) : -1;
        if (skipped >= 0 && skipped < in.getInt(body + 8)) {
          int entry = body + 16;
          for (; skipped > 0; skipped--) {
            entry += ENTRY_HEADER_BYTES + in.getInt(entry);
          }
          return in.getLong(entry + 8);
        }
      }
      next += batch.bytes();
    }
    return 0;
  }

  /** The log of a group begins behind an entry. */
  private void begin(int group, long index, long term) {
    voidTo[group] = 0;
    files.readSnapshot(group);
    LogChain history =
        (index <= files.snapshotIndex() ? histories : damagedBases).with(group, index, term);
    if (history != null) {
      logs[group].copy(history, index);
    } else {
      logs[group].truncate(1);
      beginWithParked(group, index, term);
    }
  }

  /** No snapshot covers the entry behind which a log begins, but it may be parked. */
  private void beginWithParked(int group, long index, long term) {
    ParkedFileImage parked = ParkedFileImage.find(sectors, image, group, lives[group], index, term);
    if (parked != null) {
      begin(group, parked.firstIndex - 1, parked.termBefore);
      if (logs[group].last() == parked.firstIndex - 1) {
        parked.appendTo(logs[group], index, group, histories);
      }
    }
  }

  private void entries(int group, int body) {
    LogChain log = logs[group];
    long index = payload.getLong(body);
    if (index > log.last() + 1) {
      return; // nobody has what comes before
    }
    if (index <= log.last()) {
      truncate(group, Math.max(index, voidTo[group] + 1));
    }
    int at = body + 16;
    for (int left = payload.getInt(body + 8); left > 0; left--) {
      int bytes = ENTRY_HEADER_BYTES + payload.getInt(at);
      if (index > voidTo[group]) {
        log.append(payload.getLong(at + 8), checksum(at));
      }
      index++;
      at += bytes;
    }
  }

  private long checksum(int entry) {
    crc.reset();
    crc.update(payload.array(), entry, ENTRY_HEADER_BYTES + payload.getInt(entry));
    return crc.getValue();
  }

  private void cut(int group, long from, long termBefore) {
    if (from > logs[group].last() + 1) {
      begin(group, from - 1, termBefore); // it goes back behind the first segment
    } else {
      truncate(group, Math.max(from, voidTo[group] + 1));
    }
  }

  private void truncate(int group, long from) {
    listener.truncates(group, from, terms[group]);
    logs[group].truncate(from);
  }
}
