package io.apexkv.sim.oracle;

import io.apexkv.kernel.Config;
import io.apexkv.sim.disk.DiskDamage;
import io.apexkv.sim.disk.SiteLocator;
import io.apexkv.sim.disk.SiteLocator.Entry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The log entries that a process must know to be corrupt: their batches were corrupt at startup,
 * which reads the whole log. It may be unaware of later corruption.
 */
final class KnownCorruptEntries {

  private static final Comparator<Entry> ORDER =
      Comparator.comparingInt(Entry::group)
          .thenComparingLong(Entry::index)
          .thenComparingLong(Entry::term);

  private final SiteLocator sites;

  /** The sequences of the damaged batches. */
  private final NavigableSet<Long> batches = new TreeSet<>();

  /** The entries of those batches for which no intact copy has been seen yet. */
  private final NavigableSet<Entry> entries = new TreeSet<>(ORDER);

  KnownCorruptEntries(SiteLocator sites) {
    this.sites = sites;
  }

  /** Recomputes the entries when a process starts on this disk. */
  void boots(DiskDamage damage, DiskLog disk) {
    batches.clear();
    batches.addAll(sites.batchesWith(damage));
    entries.clear();
    entries.addAll(sites.entriesIn(batches::contains));
    entries.removeIf(entry -> entry.group() == Config.LOCAL_GROUP);
    forgetReplaced(disk);
  }

  /** Ascending, the indexes up to this one for which the disk has only a damaged copy. */
  List<Long> upTo(int group, long index, DiskLog disk) {
    NavigableSet<Entry> asked =
        entries.subSet(new Entry(group, 0, 0), true, new Entry(group, index + 1, 0), false);
    if (asked.isEmpty()) {
      return List.of();
    }
    forgetReplaced(disk);
    List<Long> indexes = new ArrayList<>();
    asked.forEach(entry -> indexes.add(entry.index()));
    return indexes;
  }

  private void forgetReplaced(DiskLog disk) {
    if (!entries.isEmpty()) {
      sites.entriesIn(sequence -> !batches.contains(sequence)).forEach(entries::remove);
      entries.removeIf(entry -> !disk.hasOnlyInLog(entry.group(), entry.index(), entry.term()));
    }
  }
}
