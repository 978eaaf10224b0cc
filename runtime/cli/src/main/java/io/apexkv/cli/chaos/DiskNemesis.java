package io.apexkv.cli.chaos;

import io.apexkv.cli.chaos.WrittenSectors.Stamped;
import io.apexkv.cli.trial.TrialCluster;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.store.wal.Sectors;
import io.apexkv.server.disk.FileNames;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/**
 * Damages one file of one node, waits until the cluster has healed, and goes on. So an intact
 * majority has all data at any time, and every damage must heal. Other threads may read what has
 * happened.
 */
final class DiskNemesis implements Callable<Void> {

  /**
   * A damage that was made.
   *
   * @param wasKilled whether the node was down meanwhile
   * @param found how many damages the node reported; none if it did not need those bytes
   * @param tookNanos until the cluster was whole again
   */
  record Strike(
      int node,
      boolean wasKilled,
      FileHarm harm,
      FileId file,
      long offset,
      long found,
      long tookNanos) {

    String words() {
      return "%s of %s at %d on %s node %d"
          .formatted(
              harm.word(), FileNames.of(file), offset, wasKilled ? "killed" : "running", node);
    }

    private Strike healed(long damages, long nanos) {
      return new Strike(node, wasKilled, harm, file, offset, damages, nanos);
    }
  }

  /** Each as often as it is listed. */
  private static final List<FileId.Kind> KINDS =
      List.of(
          FileId.Kind.WAL,
          FileId.Kind.WAL,
          FileId.Kind.SNAPSHOT,
          FileId.Kind.SNAPSHOT,
          FileId.Kind.SUPERBLOCK);

  private static final int COLD_KEYS_A_STRIKE = 8;
  private static final long PAUSE_MILLIS = 300;

  private final TrialCluster cluster;
  private final HealingWait healing;
  private final ColdKeys cold;
  private final HistoryRecorder recorder;
  private final Deadline deadline;
  private final RandomGenerator random;
  private final List<Strike> healed = new CopyOnWriteArrayList<>();

  private volatile String problem = "";
  private volatile boolean ended;

  DiskNemesis(
      TrialCluster cluster, ColdKeys cold, HistoryRecorder recorder, Deadline deadline, long seed) {
    this.cluster = cluster;
    this.healing = new HealingWait(cluster);
    this.cold = cold;
    this.recorder = recorder;
    this.deadline = deadline;
    this.random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
  }

  @Override
  public Void call() throws IOException, InterruptedException {
    try {
      while (problem.isEmpty() && !deadline.isOver()) {
        cold.write(COLD_KEYS_A_STRIKE);
        strike(1 + random.nextInt(cluster.nodes()), random.nextBoolean());
        TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
      }
    } finally {
      ended = true;
    }
    return null;
  }

  /** A running node stands still meanwhile, or the page cache could undo one of its writes. */
  private void strike(int node, boolean kills) throws IOException, InterruptedException {
    long before = kills ? 0 : healing.foundBy(node);
    if (kills) {
      cluster.kill(node);
    } else {
      cluster.pause(node);
    }
    Optional<Strike> strike = damage(node, kills);
    String what = strike.map(Strike::words).orElse("a stop of node " + node);
    recorder.nemesis("damage", what);
    long beganNanos = System.nanoTime();
    try {
      long found = healing.await(node) - before;
      strike.ifPresent(made -> healed.add(made.healed(found, System.nanoTime() - beganNanos)));
    } catch (HealingWait.NotHealed failed) {
      problem = "after " + what + ", " + failed.getMessage();
    }
  }

  /** Empty if the node has no such file yet. */
  private Optional<Strike> damage(int node, boolean wasKilled) throws IOException {
    Path directory = cluster.data(node);
    FileHarm harm = FileHarm.values()[random.nextInt(FileHarm.values().length)];
    WrittenSectors sectors = WrittenSectors.read(directory, kind(directory));
    Stamped sector = sectors.choose(random).orElse(null);
    Stamped other = sector == null ? null : sectors.besides(sector, random).orElse(null);
    if (sector == null || other == null) {
      return Optional.empty();
    }
    Path file = directory.resolve(FileNames.of(sector.file()));
    int bit = random.nextInt(Sectors.SECTOR_BYTES * Byte.SIZE);
    harm.apply(file, sector.offset(), other.offset(), bit);
    return Optional.of(new Strike(node, wasKilled, harm, sector.file(), sector.offset(), 0, 0));
  }

  /** A node that has tables gets half of its damage there. */
  private FileId.Kind kind(Path directory) throws IOException {
    boolean hasTables =
        FileNames.sizes(directory).keySet().stream()
            .anyMatch(file -> file.kind() == FileId.Kind.TABLE);
    return hasTables && random.nextBoolean()
        ? FileId.Kind.TABLE
        : KINDS.get(random.nextInt(KINDS.size()));
  }

  /** The damages that have healed. */
  List<Strike> healed() {
    return List.copyOf(healed);
  }

  /** Which damage has not healed, and how that shows; empty if all have. */
  String problem() {
    return problem;
  }

  boolean hasEnded() {
    return ended;
  }
}
