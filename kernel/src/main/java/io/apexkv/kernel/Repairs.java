package io.apexkv.kernel;

import io.apexkv.kernel.RepairReport.OpenDamage;
import io.apexkv.kernel.RepairReport.Scrubs;
import io.apexkv.kernel.base.Nullable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The ledger of a node's damage, repairs and scrubs since its process began. The parts that find
 * and repair damage report here, and the ledger makes the traces and counts. It decides nothing.
 *
 * <p>A damage is <em>open</em> from {@link #found} until {@link #repaired}. Every report may be
 * repeated: only a change is traced. Group 0 is the whole node for the superblock and the log.
 */
public final class Repairs {

  /**
   * A damage that is not repaired yet.
   *
   * @param offset of the first damaged byte that was found in the file
   * @param isStuck whether the repair waits for an operator, or for a peer that is away
   */
  public record Open(
      DamagePlace place, long group, long offset, long sinceNanos, boolean isStuck) {}

  /** The row of one damage. */
  public final class Row {
    private final boolean isOwned;
    private Open damage;

    private Row(DamagePlace place, long group, long offset, boolean isOwned) {
      this.isOwned = isOwned;
      damage = new Open(place, group, offset, clock.nowNanos(), false);
    }

    private boolean isOf(DamagedPart part, long group) {
      return !isOwned && damage.place().part() == part && damage.group() == group;
    }

    /** See {@link Repairs#stuck}. */
    public void stuck() {
      if (!damage.isStuck()) {
        damage =
            new Open(damage.place(), damage.group(), damage.offset(), damage.sinceNanos(), true);
        traces.add(Trace.REPAIR_STUCK, damage.group(), damage.place().code(), damage.offset());
      }
    }

    /** Closes it. */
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

  /** The oldest first; one for each part, group and file, besides those that are owned. */
  private final List<Row> open = new ArrayList<>();

  private long repairedCount;

  private long scrubs;
  private boolean isScrubbing;
  private long scrubBeganNanos;
  private long scrubReadBytes;
  private long scrubTotalBytes;
  private long lastScrubWallMillis;

  public Repairs(KernelClock clock, TraceQueue traces) {
    this.clock = clock;
    this.traces = traces;
  }

  /** A ledger without a kernel, for tools and tests. Its clock stands still. */
  public static Repairs detached() {
    return new Repairs(new KernelClock.Setter().clock(), new TraceQueue());
  }

  /**
   * Opens a damage. More of it in the same file is not news.
   *
   * @param file null if no single file has it
   */
  public void found(DamagedPart part, long group, @Nullable FileId file, long offset) {
    DamagePlace place = new DamagePlace(part, file);
    for (Row row : open) {
      if (row.isOf(part, group) && row.damage.place().equals(place)) {
        return;
      }
    }
    add(new Row(place, group, offset, false));
  }

  /** Opens a damage that only its row can change. Reports by part and group do not see it. */
  public Row own(DamagedPart part, long group, @Nullable FileId file, long offset) {
    Row row = new Row(new DamagePlace(part, file), group, offset, true);
    add(row);
    return row;
  }

  private void add(Row row) {
    open.add(row);
    Open damage = row.damage;
    traces.add(Trace.DAMAGE_FOUND, damage.group(), damage.place().code(), damage.offset());
  }

  /** Closes the damages of this part and group, if there are any. */
  public void repaired(DamagedPart part, long group) {
    close(row -> row.isOf(part, group));
  }

  /** The same for one file alone. */
  public void repaired(DamagedPart part, long group, FileId file) {
    close(row -> row.isOf(part, group) && file.equals(row.damage.place().file()));
  }

  /** The same for all but these files. */
  public void repairedBut(DamagedPart part, long group, List<FileId> files) {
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
   * The repair needs an operator, or a peer that is away. It stays stuck until it is {@link
   * #repaired}. This opens a damage without a file if the part and group have none.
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

  /** The same for all open damages of a group, which one repair would end together. */
  public void stuck(long group) {
    for (int i = 0; i < open.size(); i++) {
      if (open.get(i).damage.group() == group) {
        open.get(i).stuck();
      }
    }
  }

  /** A scrub is under way, and has read so many bytes. Fewer than before begin a new one. */
  public void scrubbing(long readBytes, long totalBytes) {
    if (!isScrubbing || readBytes < scrubReadBytes) {
      isScrubbing = true;
      scrubBeganNanos = clock.nowNanos();
    }
    scrubReadBytes = readBytes;
    scrubTotalBytes = Math.max(readBytes, totalBytes);
  }

  /** A scrub has read all files, which have so many bytes. */
  public void scrubbed(long bytes) {
    scrubBeganNanos = isScrubbing ? scrubBeganNanos : clock.nowNanos();
    scrubReadBytes = bytes;
    scrubTotalBytes = bytes;
    isScrubbing = false;
    scrubs++;
    lastScrubWallMillis = clock.wallMillis();
    traces.add(Trace.SCRUBBED, 0, bytes, millisSince(scrubBeganNanos));
  }

  /** An earlier process ended a scrub at this time. */
  public void scrubbedBefore(long wallMillis) {
    lastScrubWallMillis = wallMillis;
  }

  private long millisSince(long nanos) {
    return (clock.nowNanos() - nanos) / 1_000_000;
  }

  /** Whether no damage is open. */
  public boolean isWhole() {
    return open.isEmpty();
  }

  /** Whether this part of this group has an open damage. */
  public boolean isOpen(DamagedPart part, long group) {
    for (int i = 0; i < open.size(); i++) {
      if (open.get(i).isOf(part, group)) {
        return true;
      }
    }
    return false;
  }

  /** The open damages, the oldest first. */
  public List<Open> open() {
    List<Open> damages = new ArrayList<>();
    open.forEach(row -> damages.add(row.damage));
    return List.copyOf(damages);
  }

  /** What clients are told. */
  public RepairReport report(List<Integer> laggingPeers, boolean diskHangs) {
    List<OpenDamage> damages = new ArrayList<>();
    for (Open one : open().subList(0, Math.min(open.size(), RepairReport.MOST_DAMAGES))) {
      long ageMillis = millisSince(one.sinceNanos());
      damages.add(new OpenDamage(one.place(), one.group(), one.offset(), ageMillis, one.isStuck()));
    }
    long scrubAgeMillis =
        lastScrubWallMillis == 0
            ? Scrubs.NEVER
            : Math.max(0, clock.wallMillis() - lastScrubWallMillis);
    Scrubs told = new Scrubs(scrubs, isScrubbing, scrubReadBytes, scrubTotalBytes, scrubAgeMillis);
    return new RepairReport(foundCount(), repairedCount, damages, told, laggingPeers, diskHangs);
  }

  /** Damages that were found, whether they are open or repaired. */
  public long foundCount() {
    return repairedCount + open.size();
  }

  public long repairedCount() {
    return repairedCount;
  }

  /** Scrubs that have ended. */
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
