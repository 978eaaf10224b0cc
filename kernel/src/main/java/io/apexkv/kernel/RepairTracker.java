package io.apexkv.kernel;

import io.apexkv.kernel.RepairReport.OpenDamage;
import io.apexkv.kernel.RepairReport.Scrubs;
import io.apexkv.kernel.base.Nullable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Tracks a node's corruption, repairs and scrubs since process start. Components that find or
 * repair corruption report here. The tracker only traces and counts.
 *
 * <p>A corruption record is <em>open</em> from {@link #found} until {@link #repaired}. Reports are
 * idempotent: only changes are traced. For the superblock and the log, group 0 means the whole
 * node.
 */
public final class RepairTracker {

  /**
   * Corruption that is not repaired yet.
   *
   * @param offset the file offset of the first corrupt byte that was found
   * @param isStuck whether the repair waits for an operator or an unreachable peer
   */
  public record Open(
      DamageLocation place, long group, long offset, long sinceNanos, boolean isStuck) {}

  /** A handle to one corruption record. */
  public final class Row {
    private final boolean isOwned;
    private Open damage;

    private Row(DamageLocation place, long group, long offset, boolean isOwned) {
      this.isOwned = isOwned;
      damage = new Open(place, group, offset, clock.nowNanos(), false);
    }

    private boolean isOf(DamagedPart part, long group) {
      return !isOwned && damage.place().part() == part && damage.group() == group;
    }

    /** See {@link RepairTracker#stuck}. */
    public void stuck() {
      if (!damage.isStuck()) {
        damage =
            new Open(damage.place(), damage.group(), damage.offset(), damage.sinceNanos(), true);
        traces.add(Trace.REPAIR_STUCK, damage.group(), damage.place().code(), damage.offset());
      }
    }

    /** Closes the record. */
    public void repaired() {
      if (open.remove(this)) {
        repairedCount++;
        long millis = millisSince(damage.sinceNanos());
        traces.add(Trace.DAMAGE_REPAIRED, damage.group(), damage.place().code(), millis);
      }
    }
  }

  private final KernelClock clock;
  private final TraceQueue traces;

  /** Open records, oldest first: one per part, group and file, plus those from {@link #own}. */
  private final List<Row> open = new ArrayList<>();

  private long repairedCount;

  private long scrubs;
  private boolean isScrubbing;
  private long scrubBeganNanos;
  private long scrubReadBytes;
  private long scrubTotalBytes;
  private long lastScrubWallMillis;

  public RepairTracker(KernelClock clock, TraceQueue traces) {
    this.clock = clock;
    this.traces = traces;
  }

  /** A tracker without a kernel, for tools and tests. Its clock does not advance. */
  public static RepairTracker detached() {
    return new RepairTracker(new KernelClock.Setter().clock(), new TraceQueue());
  }

  /**
   * Opens a record, unless this file already has one.
   *
   * @param file null if the corruption is not in a single file
   */
  public void found(DamagedPart part, long group, @Nullable FileId file, long offset) {
    DamageLocation place = new DamageLocation(part, file);
    for (Row row : open) {
      if (row.isOf(part, group) && row.damage.place().equals(place)) {
        return;
      }
    }
    add(new Row(place, group, offset, false));
  }

  /** Opens a record that only the returned handle can change. Reports by part and group skip it. */
  public Row own(DamagedPart part, long group, @Nullable FileId file, long offset) {
    Row row = new Row(new DamageLocation(part, file), group, offset, true);
    add(row);
    return row;
  }

  private void add(Row row) {
    open.add(row);
    Open damage = row.damage;
    traces.add(Trace.DAMAGE_FOUND, damage.group(), damage.place().code(), damage.offset());
  }

  /** Closes all records of this part and group. */
  public void repaired(DamagedPart part, long group) {
    close(row -> row.isOf(part, group));
  }

  /** Closes the record of one file. */
  public void repaired(DamagedPart part, long group, FileId file) {
    close(row -> row.isOf(part, group) && file.equals(row.damage.place().file()));
  }

  /** Closes the records of this part and group, except those of {@code files}. */
  public void repairedExcept(DamagedPart part, long group, List<FileId> files) {
    close(row -> row.isOf(part, group) && !files.contains(row.damage.place().file()));
  }

  private void close(Predicate<Row> isRepaired) {
    for (int i = 0; i < open.size(); ) {
      if (isRepaired.test(open.get(i))) {
        open.get(i).repaired();
      } else {
        i++;
      }
    }
  }

  /**
   * Marks a repair as waiting for an operator or an unreachable peer, until it is {@link
   * #repaired}. Opens a record without a file if the part and group have none.
   */
  public void stuck(DamagedPart part, long group) {
    if (!isOpen(part, group)) {
      found(part, group, null, 0);
    }
    for (int i = 0; i < open.size(); i++) {
      if (open.get(i).isOf(part, group)) {
        open.get(i).stuck();
      }
    }
  }

  /** Marks all open records of a group as stuck, since one repair would close them together. */
  public void stuck(long group) {
    for (int i = 0; i < open.size(); i++) {
      if (open.get(i).damage.group() == group) {
        open.get(i).stuck();
      }
    }
  }

  /** Reverts {@link #stuck(long)}, because the repair makes progress again. */
  public void resumed(long group) {
    for (Row row : open) {
      Open was = row.damage;
      if (was.group() == group) {
        row.damage = new Open(was.place(), group, was.offset(), was.sinceNanos(), false);
      }
    }
  }

  /** Records a scrub's progress. A lower byte count than before starts a new scrub. */
  public void scrubbing(long readBytes, long totalBytes) {
    if (!isScrubbing || readBytes < scrubReadBytes) {
      isScrubbing = true;
      scrubBeganNanos = clock.nowNanos();
    }
    scrubReadBytes = readBytes;
    scrubTotalBytes = Math.max(readBytes, totalBytes);
  }

  /** Records that a scrub has read all files, {@code bytes} in total. */
  public void scrubbed(long bytes) {
    scrubBeganNanos = isScrubbing ? scrubBeganNanos : clock.nowNanos();
    scrubReadBytes = bytes;
    scrubTotalBytes = bytes;
    isScrubbing = false;
    scrubs++;
    lastScrubWallMillis = clock.wallMillis();
    traces.add(Trace.SCRUBBED, 0, bytes, millisSince(scrubBeganNanos));
  }

  private long millisSince(long nanos) {
    return (clock.nowNanos() - nanos) / 1_000_000;
  }

  /** Whether no record is open. */
  public boolean isHealthy() {
    return open.isEmpty();
  }

  /** Whether this part of this group has an open record. */
  public boolean isOpen(DamagedPart part, long group) {
    for (int i = 0; i < open.size(); i++) {
      if (open.get(i).isOf(part, group)) {
        return true;
      }
    }
    return false;
  }

  /** The open records, oldest first. */
  public List<Open> open() {
    List<Open> damages = new ArrayList<>();
    open.forEach(row -> damages.add(row.damage));
    return List.copyOf(damages);
  }

  /**
   * Builds the report for clients.
   *
   * @param countsRunningScrub for a client that will wait for the scrub after the running one
   */
  public RepairReport report(
      List<Integer> laggingPeers, boolean diskHangs, boolean countsRunningScrub) {
    List<OpenDamage> damages = new ArrayList<>();
    for (Open one : open().subList(0, Math.min(open.size(), RepairReport.MAX_DAMAGES))) {
      long ageMillis = millisSince(one.sinceNanos());
      damages.add(new OpenDamage(one.place(), one.group(), one.offset(), ageMillis, one.isStuck()));
    }
    long scrubAgeMillis =
        lastScrubWallMillis == 0
            ? Scrubs.NEVER
            : Math.max(0, clock.wallMillis() - lastScrubWallMillis);
    long ended = countsRunningScrub ? scrubs + 1 : scrubs;
    Scrubs scrubStatus =
        new Scrubs(ended, isScrubbing, scrubReadBytes, scrubTotalBytes, scrubAgeMillis);
    return new RepairReport(
        foundCount(), repairedCount, damages, scrubStatus, laggingPeers, diskHangs);
  }

  /** The number of corruptions found, including repaired ones. */
  public long foundCount() {
    return repairedCount + open.size();
  }

  public long repairedCount() {
    return repairedCount;
  }

  /** The number of completed scrubs. */
  public long scrubs() {
    return scrubs;
  }

  public boolean isScrubbing() {
    return isScrubbing;
  }

  /** When the last scrub ended, in Unix time; 0 if none is known. */
  public long lastScrubWallMillis() {
    return lastScrubWallMillis;
  }
}
