package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.InvariantViolation;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.io.DamagedRange;
import io.apexkv.kernel.store.io.Sectors;
import java.util.ArrayList;
import java.util.List;

/**
 * The {@linkplain ParkedFiles parked log files} of one group. The live files hold all entries from
 * the group's snapshot up to {@link #lastIndex}, and the shared log holds the rest.
 *
 * <p>Recovery {@linkplain #join links} them backwards. The shared log names the index and term
 * before its first entry. A file with that entry has the same earlier entries (Raft's Log
 * Matching), and names its own predecessor. So a file that a truncation invalidated is never used
 * again, even if a crash prevented its deletion.
 */
final class ParkedChain {

  /** The live files, ascending. */
  private final List<ParkedFileIndex> runs = new ArrayList<>();

  /** What recovery has found intact, the newest last, until {@link #join}. */
  private final List<ParkedFileIndex> found = new ArrayList<>();

  /** The files to delete. */
  private final List<FileId> unused = new ArrayList<>();

  /** The last file that recovery has found not intact, if there is any. */
  private @Nullable DamagedRange broken;

  /** Recovery has found a file that is damaged at an offset, or was never finished. */
  void broken(FileId file, long offset) {
    broken = new DamagedRange(file, offset, Sectors.SECTOR_BYTES, DamagedRange.DAMAGED);
    unused(file);
  }

  @Nullable
  DamagedRange broken() {
    return broken;
  }

  /** Recovery has found an intact file, which is newer than those before. */
  void found(ParkedFileIndex run) {
    found.add(run);
  }

  /** Queues a file for deletion. */
  void unused(FileId file) {
    unused.add(file);
  }

  /**
   * Puts what recovery has found in front of the group's log, until its snapshot covers the rest.
   */
  void join(GroupLog log, RecoverySink sink) {
    while (log.hasGap()) {
      long index = log.index.firstIndex() - 1;
      ParkedFileIndex run = takeFound(log.life, index, log.index.termBefore(index + 1));
      if (run == null) {
        break;
      }
      run.truncate(index + 1);
      runs.addFirst(run);
      run.backwards(log.index::prepend);
      sink.parked(log.group, run);
      log.index.holes().openUnfilled(run.placeholders(), hole -> sink.parkedHole(log.group, hole));
    }
    found.forEach(run -> unused(run.header().file()));
    found.clear();
  }

  private @Nullable ParkedFileIndex takeFound(long life, long index, long term) {
    for (int place = found.size() - 1; place >= 0; place--) {
      ParkedFileIndex run = found.get(place);
      if (run.header().life() == life && run.has(index, term)) {
        return found.remove(place);
      }
    }
    return null;
  }

  boolean isEmpty() {
    return runs.isEmpty();
  }

  /** The last parked entry; 0 if there is none. */
  long lastIndex() {
    return isEmpty() ? 0 : runs.getLast().lastIndex();
  }

  /** The live files, ascending. */
  List<ParkedFileIndex> runs() {
    return runs;
  }

  /** The file with an entry that is parked. */
  ParkedFileIndex runWith(long index) {
    for (int place = runs.size() - 1; place >= 0; place--) {
      if (runs.get(place).firstIndex() <= index) {
        return runs.get(place);
      }
    }
    throw new InvariantViolation("an entry that has left the shared log is parked: " + index);
  }

  /** The run in a file; null if that is obsolete. */
  @Nullable
  ParkedFileIndex runIn(FileId file) {
    for (ParkedFileIndex run : runs) {
      if (run.header().file().equals(file)) {
        return run;
      }
    }
    return null;
  }

  /** A new file counts. It takes the place of the entries that it repeats. */
  void add(ParkedFileIndex run) {
    truncate(run.firstIndex());
    runs.add(run);
  }

  /** A new file counts in place of an older one, or of its end. */
  void replace(ParkedFileIndex older, ParkedFileIndex run) {
    int place = runs.indexOf(older);
    if (run.firstIndex() == older.firstIndex()) {
      unused(runs.set(place, run).header().file());
    } else {
      older.truncate(run.firstIndex());
      runs.add(place + 1, run);
    }
  }

  /** Entries from this index on are obsolete. */
  void truncate(long fromIndex) {
    while (!isEmpty() && runs.getLast().firstIndex() >= fromIndex) {
      unused(runs.removeLast().header().file());
    }
    if (!isEmpty()) {
      runs.getLast().truncate(fromIndex);
    }
  }

  /**
   * Entries from this index on are needed again. If one is not parked, the shared log still has it
   * and all later ones, so the files after it go.
   */
  void needFrom(long index) {
    long next = index;
    for (ParkedFileIndex run : runs) {
      next = run.firstIndex() <= next ? Math.max(next, run.lastIndex() + 1) : next;
    }
    truncate(next);
  }

  /** A snapshot covers the entries up to this one. */
  void forgetTo(long index) {
    while (!isEmpty() && runs.getFirst().lastIndex() <= index) {
      unused(runs.removeFirst().header().file());
    }
  }

  /** The next file to delete, or null. */
  @Nullable
  FileId takeUnused() {
    return unused.isEmpty() ? null : unused.removeLast();
  }
}
