package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.InvariantViolation;
import io.apexkv.kernel.base.Nullable;
import java.util.ArrayList;
import java.util.List;

/**
 * The parked files of one group. Those that count have all entries from behind the group's snapshot
 * up to {@link #lastIndex}, and the shared log has the rest.
 *
 * <p>A boot {@linkplain #join finds} them from back to front. The shared log names the index and
 * the term of the entry before its first. A file with that entry has the same entries before it
 * (Raft, Log Matching), and names the entry before its own first. So a file that a truncation has
 * made void never counts again, even if a crash came before its deletion.
 */
final class ParkedChain {

  /** Those that count, ascending. */
  private final List<ParkedRun> runs = new ArrayList<>();

  /** What a boot has found intact, the newest last, until {@link #join}. */
  private final List<ParkedRun> found = new ArrayList<>();

  /** Those that are to be deleted. */
  private final List<FileId> unused = new ArrayList<>();

  /** The last file that a boot has found not intact, if there is any. */
  private @Nullable DamagedRange broken;

  /** A boot has found a file that is damaged at an offset, or was never finished. */
  void broken(FileId file, long offset) {
    broken = new DamagedRange(file, offset, Sectors.SECTOR_BYTES, DamagedRange.DAMAGED);
    unused(file);
  }

  @Nullable
  DamagedRange broken() {
    return broken;
  }

  /** A boot has found an intact file, which is newer than those before. */
  void found(ParkedRun run) {
    found.add(run);
  }

  /** A file does not count. */
  void unused(FileId file) {
    unused.add(file);
  }

  /** Puts what a boot has found in front of the group's log, until its snapshot covers the rest. */
  void join(GroupLog log, RecoverySink sink) {
    while (log.hasGap()) {
      long index = log.index.firstIndex() - 1;
      ParkedRun run = takeFound(log.life, index, log.index.termBefore(index + 1));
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

  private @Nullable ParkedRun takeFound(long life, long index, long term) {
    for (int place = found.size() - 1; place >= 0; place--) {
      ParkedRun run = found.get(place);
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

  /** The files that count, ascending. */
  List<ParkedRun> runs() {
    return runs;
  }

  /** The file with an entry that is parked. */
  ParkedRun runWith(long index) {
    for (int place = runs.size() - 1; place >= 0; place--) {
      if (runs.get(place).firstIndex() <= index) {
        return runs.get(place);
      }
    }
    throw new InvariantViolation("an entry that has left the shared log is parked: " + index);
  }

  /** The run in a file; null if that counts no more. */
  @Nullable
  ParkedRun runIn(FileId file) {
    for (ParkedRun run : runs) {
      if (run.header().file().equals(file)) {
        return run;
      }
    }
    return null;
  }

  /** A new file counts. It takes the place of the entries that it repeats. */
  void add(ParkedRun run) {
    truncate(run.firstIndex());
    runs.add(run);
  }

  /** A new file counts in place of an older one, or of its end. */
  void replace(ParkedRun older, ParkedRun run) {
    int place = runs.indexOf(older);
    if (run.firstIndex() == older.firstIndex()) {
      unused(runs.set(place, run).header().file());
    } else {
      older.truncate(run.firstIndex());
      runs.add(place + 1, run);
    }
  }

  /** Entries from this index on count no more. */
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
   * and all later ones, so the files behind it go.
   */
  void needFrom(long index) {
    long next = index;
    for (ParkedRun run : runs) {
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
