package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.io.DamagedRange;
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.io.Halt;
import io.apexkv.kernel.store.io.Sectors;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Moves a group's log entries out of the shared write-ahead log into <em>parked</em> files, so that
 * the log can be trimmed although no snapshot covers them. It writes one file at a time:
 *
 * <pre>
 * gather   the first entries that are not parked yet, at most a chunk (ParkedFileBuilder)
 * create   a file of their size; on a full disk that is all
 * write    the entries, durably
 * write    the header, durably: a file without one does not count
 * add      it to the group's ParkedChain, if the log still has the entries
 * </pre>
 *
 * <p>A file is deleted once the change that made it obsolete is durable.
 */
public final class ParkedFiles {

  /** Is told how an attempt to park ends, unless the entries were cut or covered meanwhile. */
  public interface Listener {
    void parked(long group, long firstIndex, int count);

    /** The disk has no space for a file of this size. */
    void refused(long group, long fileBytes);

    /** Whether a file of this size may be created. If not, it is {@link #refused}. */
    default boolean allows(long group, long fileBytes) {
      return true;
    }

    /** Deletes what is in the way of a file that it allows, as far as it can. */
    default void clear(long fileBytes, Runnable then) {
      then.run();
    }
  }

  private final Disk disk;
  private final Sectors sectors;
  private final LogReader reader;
  private final GroupLog[] groups;
  private final Runnable changed;
  private final WalListener news;
  private final Halt halt;

  /** The files that are known to be corrupt, until they are deleted. */
  private final List<FileId> damaged = new ArrayList<>();

  private long lastNumber;
  private long nextSequence;
  private boolean isWriting;
  private long bytes;

  /**
   * @param lastNumber the highest one of the files that exist
   * @param changed called when the log may need less, or a file is to be deleted
   */
  ParkedFiles(
      Disk disk,
      Sectors sectors,
      LogReader reader,
      GroupLog[] groups,
      long bootCounter,
      long lastNumber,
      Runnable changed,
      WalListener news,
      Halt halt) {
    this.disk = disk;
    this.sectors = sectors;
    this.reader = reader;
    this.groups = groups;
    this.lastNumber = lastNumber;
    this.changed = changed;
    this.news = news;
    this.halt = halt;
    reader.onParkedDamage(this::damaged);
    nextSequence = BatchRef.firstOf(bootCounter);
  }

  /** Bytes of the files that are live. */
  public long bytes() {
    return bytes;
  }

  /** The last entry of a group that is parked, and that no snapshot covers; 0 if there is none. */
  public long lastIndex(long group) {
    GroupLog log = GroupLog.of(groups, group);
    return log.covers(log.parked.lastIndex()) ? 0 : log.parked.lastIndex();
  }

  /** Whether an entry of a group is parked, and no snapshot covers it. */
  public boolean holds(long group, long index) {
    return index <= lastIndex(group) && !GroupLog.of(groups, group).covers(index);
  }

  /** The files that are live now. */
  public List<ParkedHeader> files() {
    List<ParkedHeader> files = new ArrayList<>();
    for (GroupLog log : groups) {
      log.parked.runs().forEach(run -> files.add(run.header()));
    }
    return files;
  }

  /** Verifies a whole file, unless it is obsolete. The {@link WalListener} hears of damage. */
  public void scrub(ParkedHeader file, Runnable then) {
    reader.borrow(
        () -> {
          ParkedFileIndex run = log(file.file()).parked.runIn(file.file());
          if (run == null) {
            reader.end();
            then.run();
            return;
          }
          new ParkedScrub(disk, sectors, reader.window(), file)
              .read(
                  damagedAt -> {
                    if (damagedAt >= 0) {
                      damaged(run, damagedAt);
                    }
                    reader.end();
                    then.run();
                  });
        });
  }

  private void damaged(ParkedFileIndex run, long offset) {
    FileId file = run.header().file();
    GroupLog log = log(file);
    if (log.parked.runIn(file) == null) {
      return; // it is about to be deleted
    }
    if (!run.isDamaged()) {
      run.damagedAt = offset;
      damaged.add(file);
    }
    boolean isLogged = log.index.isLogged(Math.max(run.firstIndex(), log.index.firstIndex()));
    news.parkedDamaged(file, offset, isLogged ? 0 : run.lastIndex());
    if (isLogged) {
      log.parked.truncate(run.firstIndex());
    }
    changed.run();
  }

  /** A file of a group that this boot has found not intact; null if there is none. */
  public @Nullable DamagedRange brokenAtBoot(long group) {
    return GroupLog.of(groups, group).parked.broken();
  }

  private GroupLog log(FileId file) {
    return GroupLog.of(groups, ParkedHeader.group(file));
  }

  /** Whether a file is being created. */
  public boolean isWriting() {
    return isWriting;
  }

  /** Makes the next file of a group, which has {@linkplain Wal#pinnedBytes pinned} entries. */
  public void park(long group, Listener listener) {
    Check.that(!isWriting, "one parked file is made at a time", group);
    isWriting = true;
    int maxBytes = Sectors.payloadCapacity(reader.window().capacity());
    ParkedFileBuilder draft = new ParkedFileBuilder(GroupLog.of(groups, group), maxBytes);
    draft.gather(reader, () -> findSpace(draft, listener));
  }

  private void findSpace(ParkedFileBuilder draft, Listener listener) {
    if (!draft.isOfLog()) {
      isWriting = false;
      return;
    }
    FileId file = ParkedHeader.file(draft.log().group, ++lastNumber);
    ParkedHeader header = draft.header(file, nextSequence++);
    if (!listener.allows(draft.log().group, header.fileBytes())) {
      isWriting = false;
      listener.refused(draft.log().group, header.fileBytes());
      return;
    }
    listener.clear(header.fileBytes(), () -> create(file, draft, header, listener));
  }

  private void create(
      FileId file, ParkedFileBuilder draft, ParkedHeader header, Listener listener) {
    disk.create(
        file,
        header.fileBytes(),
        (status, buffer, length) -> {
          if (status == DiskStatus.NO_SPACE) {
            isWriting = false;
            delete(file); // a part of it may exist
            listener.refused(draft.log().group, header.fileBytes());
          } else if (succeeded(status, "creating", file, halt)) {
            reader.borrow(() -> writeEntries(draft, header, listener));
          }
        });
  }

  private void writeEntries(ParkedFileBuilder draft, ParkedHeader header, Listener listener) {
    ByteBuffer window = reader.window();
    int length = header.sectoredBytes();
    int at = ParkedHeader.ENTRIES_AT;
    Sectors.spread(draft.entries(), 0, header.bytes(), window, 0, 0);
    Sectors.pad(window, 0, length, header.bytes());
    int firstNumber = at / Sectors.SECTOR_BYTES;
    sectors.stamp(header.file(), at, window, 0, length, header.sequence(), firstNumber);
    write(header.file(), at, length, () -> writeHeader(draft, header, listener));
  }

  private void writeHeader(ParkedFileBuilder draft, ParkedHeader header, Listener listener) {
    header.encode(sectors, reader.window());
    write(header.file(), 0, ParkedHeader.ENTRIES_AT, () -> add(draft, header, listener));
  }

  private void write(FileId file, long fileOffset, int length, Runnable then) {
    disk.write(
        file,
        fileOffset,
        reader.window(),
        0,
        length,
        true,
        (status, buffer, written) -> {
          if (succeeded(status, "writing", file, halt)) {
            then.run();
          }
        });
  }

  private void add(ParkedFileBuilder draft, ParkedHeader header, Listener listener) {
    isWriting = false;
    GroupLog log = draft.log();
    if (draft.isOfLog()) {
      draft.addToChain(header);
      listener.parked(log.group, header.firstIndex(), header.count());
    } else {
      log.parked.unused(header.file());
    }
    changed.run();
    reader.end();
  }

  /**
   * Deletes the files that are obsolete; no batch is in flight. A group whose log has a gap keeps
   * all, because one of them may be damaged and still tell an operator something.
   */
  void sweep() {
    bytes = 0;
    for (GroupLog log : groups) {
      for (int place = 0; place < log.parked.runs().size(); place++) {
        bytes += log.parked.runs().get(place).header().fileBytes();
      }
      for (FileId file = takeUnused(log); file != null; file = takeUnused(log)) {
        deleteBehindReads(file);
      }
    }
  }

  private static @Nullable FileId takeUnused(GroupLog log) {
    return log.hasGap() ? null : log.parked.takeUnused();
  }

  private void deleteBehindReads(FileId file) {
    reader.behindReads(() -> delete(file));
  }

  private void delete(FileId file) {
    disk.delete(
        file,
        (status, buffer, length) -> {
          if (status == DiskStatus.NO_SUCH_FILE || succeeded(status, "deleting", file, halt)) {
            deleted(file);
          }
        });
  }

  private void deleted(FileId file) {
    long group = ParkedHeader.group(file);
    if (damaged.remove(file) && !hasDamaged(group)) {
      news.parkedRepaired(group);
    }
  }

  private boolean hasDamaged(long group) {
    for (FileId file : damaged) {
      if (ParkedHeader.group(file) == group) {
        return true;
      }
    }
    return false;
  }

  /** After a failure nobody knows what the device has, so the node stops, as for its log. */
  static boolean succeeded(DiskStatus status, String what, FileId file, Halt halt) {
    if (status != DiskStatus.OK) {
      halt.halt(
          HaltReason.DISK_FAILURE,
          what + " " + name(file) + " failed with " + status + "; see the device");
    }
    return status == DiskStatus.OK;
  }

  static String name(FileId file) {
    return "parked file " + Long.toHexString(file.id());
  }
}
