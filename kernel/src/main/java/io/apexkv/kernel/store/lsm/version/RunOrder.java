package io.apexkv.kernel.store.lsm.version;

import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Arranges SSTables into sorted runs when the manifest no longer has their order. Of two
 * overlapping tables, the table with the higher maximum version counts as newer. Tombstones have no
 * version, so this is an estimate.
 */
public final class RunOrder {

  /** Tables that stay in one run, and their inclusive key range. */
  private record Part(List<SsTable> tables, ByteBuffer lastKey, long maxVersion) {
    ByteBuffer firstKey() {
      return tables.getFirst().firstKey();
    }

    boolean isWholeRun() {
      return lastKey.capacity() == 0;
    }
  }

  private final List<Part> parts = new ArrayList<>();
  private long lastRunVersion;

  /** Adds a run whose order is known. It stays newer than the runs that were added before. */
  public void addRun(List<SsTable> tables, long maxVersion) {
    lastRunVersion = Math.max(lastRunVersion, maxVersion);
    parts.add(new Part(tables, KeySpan.OPEN, lastRunVersion));
  }

  public void addTable(SsTable table, ByteBuffer lastKey, long maxVersion) {
    parts.add(new Part(List.of(table), lastKey, maxVersion));
  }

  /** Puts each part directly above the newest run that it overlaps. */
  public LsmVersion build() {
    parts.sort(Comparator.comparingLong(Part::maxVersion));
    List<TreeMap<ByteBuffer, Part>> oldestFirst = new ArrayList<>();
    for (Part part : parts) {
      int position = oldestFirst.size();
      while (position > 0 && !overlaps(oldestFirst.get(position - 1), part)) {
        position--;
      }
      if (position == oldestFirst.size()) {
        oldestFirst.add(new TreeMap<>(KeySpan::compare));
      }
      oldestFirst.get(position).put(part.firstKey(), part);
    }
    List<SortedRun> runs = new ArrayList<>();
    for (TreeMap<ByteBuffer, Part> run : oldestFirst.reversed()) {
      List<SsTable> tables = new ArrayList<>();
      run.values().forEach(part -> tables.addAll(part.tables));
      runs.add(SortedRun.of(runs.size(), tables));
    }
    return new LsmVersion(runs);
  }

  private static boolean overlaps(TreeMap<ByteBuffer, Part> run, Part part) {
    Map.Entry<ByteBuffer, Part> before = run.floorEntry(part.lastKey);
    return part.isWholeRun()
        || (before != null
            && (before.getValue().isWholeRun()
                || KeySpan.compare(before.getValue().lastKey, part.firstKey()) >= 0));
  }
}
