package io.apexkv.kernel.quorum;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.map.Holding;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.quorum.storage.LocalLog;
import io.apexkv.kernel.quorum.storage.Note;
import io.apexkv.kernel.quorum.storage.Registers;
import io.apexkv.kernel.quorum.storage.Shelf;
import io.apexkv.kernel.quorum.storage.Stamp;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps this server's {@link Note}s in step with the map, and tells what it has done about them.
 */
final class Inventory {
  private final Config config;
  private final KernelClock clock;
  private final StampClock stamps;
  private final PlacementView copyMap;
  private final LocalLog log;
  private final Registers registers;
  private final ByteBuffer scratch;
  private final AntiEntropy antiEntropy;

  /** By keyspace: the last sealed time at which this server was found without hints. */
  private final LongLongMap drained = new LongLongMap(0);

  /** The last note in the log. */
  private long lastIndex;

  /** During a refill: this server has lost what it had of the keyspaces up to this id. */
  private int lostUpTo;

  Inventory(
      Config config,
      KernelClock clock,
      StampClock stamps,
      PlacementView copyMap,
      LocalLog log,
      Registers registers,
      ByteBuffer scratch,
      AntiEntropy antiEntropy) {
    this.config = config;
    this.clock = clock;
    this.stamps = stamps;
    this.copyMap = copyMap;
    this.log = log;
    this.registers = registers;
    this.scratch = scratch;
    this.antiEntropy = antiEntropy;
  }

  /** Logs the notes that differ from a newer map. */
  void note(long mapVersion) {
    if (!log.isReady() || log.appliedIndex() < lastIndex) {
      return;
    }
    ServerRow self = copyMap.map().server(config.node());
    for (Keyspace keyspace : copyMap.map().keyspaces().rows()) {
      boolean isLeaving = self == null || !self.isMember();
      Note note =
          new Note(
              keyspace.epoch(),
              keyspace.horizons(),
              isLeaving,
              isLost(keyspace.id()),
              hasAllValues(keyspace));
      Shelf shelf = registers.shelf(keyspace.id());
      long maxOldVersion = note.hasAllValues() ? mapVersion : mapVersion - 1;
      boolean isNews =
          shelf == null || (shelf.noteVersion() <= maxOldVersion && !shelf.note().equals(note));
      if (keyspace.isPlaced() && isNews) {
        note.putOp(scratch, keyspace.id(), mapVersion);
        lastIndex = Math.max(lastIndex, log.append(scratch, 0));
      }
    }
  }

  /** Once noted, it holds for the whole epoch and closed time, in which a report may rely on it. */
  private boolean hasAllValues(Keyspace keyspace) {
    Note note = registers.note(keyspace.id());
    PreferenceLists lists = copyMap.placed().get(keyspace.id());
    long closed = keyspace.horizons().closed();
    return note.epoch() == keyspace.epoch()
        && note.horizons().closed() == closed
        && (note.hasAllValues()
            || (lists != null
                && !registers.isDamaged(keyspace.id())
                && antiEntropy.lacksOnlyTombstones(lists, closed)));
  }

  private boolean isLost(int keyspace) {
    PreferenceLists lists = copyMap.placed().get(keyspace);
    return registers.note(keyspace).isLost()
        || (keyspace <= lostUpTo && lists != null && lists.isBeyondRefill());
  }

  void setLostUpTo(int keyspace) {
    lostUpTo = keyspace;
  }

  /** The highest {@link Shelf#newestTime} of the keyspaces that this server serves. */
  long newestTime() {
    long newest = 0;
    for (int i = copyMap.placed().first(); i >= 0; i = copyMap.placed().next(i)) {
      Shelf shelf = registers.shelf((int) copyMap.placed().keyAt(i));
      newest = shelf == null ? newest : Math.max(newest, shelf.newestTime());
    }
    return newest;
  }

  /** How this server's stamps stand to its clock. */
  KeyspaceReport.Lead lead() {
    long newest = newestTime();
    long stampMillis = stamps.millis();
    return new KeyspaceReport.Lead(
        stampMillis - clock.wallMillis(), Stamp.isAhead(newest, stampMillis) ? newest : 0);
  }

  /** What this server has of each keyspace that it serves. */
  List<Holding> holdings(boolean withDigests) {
    List<Holding> holdings = new ArrayList<>();
    for (Keyspace keyspace : copyMap.map().keyspaces().rows()) {
      PreferenceLists lists = copyMap.placed().get(keyspace.id());
      Shelf shelf = registers.shelf(keyspace.id());
      if (lists != null && shelf != null && registers.counts(keyspace.id())) {
        holdings.add(holding(lists, shelf, withDigests));
      }
    }
    return holdings;
  }

  private Holding holding(PreferenceLists lists, Shelf shelf, boolean withDigests) {
    List<Long> digests = new ArrayList<>();
    for (int partition = 0; withDigests && partition < Keyspace.PARTITIONS; partition++) {
      digests.add(shelf.digest(partition));
    }
    return new Holding(
        lists.keyspace.id(),
        shelf.note().epoch(),
        steps(lists, shelf),
        shelf.keys(),
        shelf.tombstones(),
        shelf.tombstones() == 0 ? 0 : shelf.oldestTombstone(),
        shelf.hints(),
        antiEntropy.differing(lists),
        digests);
  }

  private Holding.Steps steps(PreferenceLists lists, Shelf shelf) {
    Note note = shelf.note();
    int keyspace = lists.keyspace.id();
    if (shelf.hints() == 0 && note.horizons().sealed() > 0) {
      drained.put(keyspace, note.horizons().sealed());
    }
    boolean isCurrent = note.epoch() == lists.keyspace.epoch() && shelf.damaged.isEmpty();
    // What is left of a partition that has moved away must not outlive the tombstones.
    boolean isSettled = isCurrent && (shelf.copiedPartitions() & ~lists.held) == 0;
    long closed = note.horizons().closed();
    long caughtUp = isSettled ? antiEntropy.caughtUp(lists, closed) : 0;
    boolean isProgress = caughtUp > note.horizons().forgotten();
    return new Holding.Steps(
        isCurrent && antiEntropy.isFilled(lists),
        note.isLeaving() && shelf.hints() == 0,
        antiEntropy.isFull(lists),
        drained.get(keyspace),
        caughtUp == closed || isProgress ? caughtUp : 0);
  }
}
