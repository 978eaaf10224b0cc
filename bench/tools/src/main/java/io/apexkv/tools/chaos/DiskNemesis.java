package io.apexkv.tools.chaos;

import io.apexkv.admin.MapClient;
import io.apexkv.client.ApexException;
import io.apexkv.console.text.Amounts;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.store.io.DamagedRange;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.server.disk.FileNames;
import io.apexkv.server.node.StartRefused;
import io.apexkv.server.offline.DirectoryCheck;
import io.apexkv.server.offline.StoppedFiles;
import io.apexkv.tools.chaos.WrittenSectors.Stamped;
import io.apexkv.tools.trial.TrialCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/**
 * The nemesis of {@code --disks}: damages one file of one node, waits for the repair, and repeats.
 * An intact majority always has all data, so every damage must heal. {@link TableFaults} follow. At
 * the end all nodes are killed, so that the final reads come from the repaired files.
 */
final class DiskNemesis implements Nemesis {

  static final int GROUPS = 4;
  static final Map<String, String> NODE_OPTIONS = ChaosPlan.withMemory(TableFaults.MEMORY_BYTES);

  /** The file kinds to corrupt, weighted by repetition. */
  private static final List<FileId.Kind> KINDS =
      List.of(
          FileId.Kind.WAL,
          FileId.Kind.WAL,
          FileId.Kind.SNAPSHOT,
          FileId.Kind.SNAPSHOT,
          FileId.Kind.SUPERBLOCK);

  private static final int FIRST_COLD_KEYS = 100;
  private static final int COLD_KEYS_PER_DAMAGE = 8;
  private static final int MIN_DAMAGES_PER_MINUTE = 10;
  private static final long PAUSE_MILLIS = 300;

  private final ChaosRun run;
  private final TrialCluster cluster;
  private final ClientPool pool;
  private final RepairWaiter healing;
  private final ColdKeys cold;
  private final TableFaults tables;
  private final RandomGenerator random;
  private final List<Damage> healed = new CopyOnWriteArrayList<>();
  private final List<String> problems = new ArrayList<>();

  DiskNemesis(ChaosRun run, TrialCluster cluster) throws IOException, InterruptedException {
    this.run = run;
    this.cluster = cluster;
    pool = run.connect(cluster.addresses());
    healing = new RepairWaiter(cluster, ManagedCluster.HEALTH_TIMEOUT);
    random = RandomGeneratorFactory.of("L64X128MixRandom").create(run.plan.seed());
    cold =
        new ColdKeys(
            new MapClient(cluster.addresses(), ChaosRun.LONG_TIMEOUT), pool.withDefaults());
    cold.write(FIRST_COLD_KEYS);
    tables = new TableFaults(run, cluster, pool.withTimeout(ManagedCluster.HEALTH_TIMEOUT), random);
  }

  /** The clients continue until the last damage has healed. */
  @Override
  public List<ChaosClient> clients() {
    return new ChaosClients(run.plan, run.plan.keyNames(), pool).all(run, run::isStopped);
  }

  @Override
  public void inject() throws IOException, InterruptedException {
    while (problems.isEmpty() && !run.isTimeUp()) {
      cold.write(COLD_KEYS_PER_DAMAGE);
      damageAndHeal(1 + random.nextInt(cluster.nodes()), random.nextBoolean());
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    }
    try {
      if (problems.isEmpty()) {
        tables.inject();
      }
    } catch (RepairWaiter.NotHealed | CompletionException failed) {
      problems.add("after " + tables.progress() + ", " + failed.getMessage());
    }
  }

  /** A running node is paused meanwhile, or the page cache could undo one of its writes. */
  private void damageAndHeal(int node, boolean kills) throws IOException, InterruptedException {
    long before = kills ? 0 : healing.foundBy(node);
    if (kills) {
      cluster.kill(node);
    } else {
      cluster.pause(node);
    }
    Optional<Damage> damage = damage(node, kills);
    String what = damage.map(Damage::describe).orElse("a stop of node " + node);
    run.recorder.nemesis("damage", what);
    long beganNanos = System.nanoTime();
    try {
      long found = healing.await(node) - before;
      damage.ifPresent(made -> healed.add(made.healed(found, System.nanoTime() - beganNanos)));
    } catch (RepairWaiter.NotHealed failed) {
      problems.add("after " + what + ", " + failed.getMessage());
    }
  }

  /** Corrupts a random file; empty if the node has no file of the chosen kind yet. */
  private Optional<Damage> damage(int node, boolean wasKilled) throws IOException {
    Path directory = cluster.data(node);
    FileCorruption corruption =
        FileCorruption.values()[random.nextInt(FileCorruption.values().length)];
    WrittenSectors sectors = WrittenSectors.read(directory, kind(directory));
    Stamped sector = sectors.choose(random).orElse(null);
    Stamped other = sector == null ? null : sectors.besides(sector, random).orElse(null);
    if (sector == null || other == null) {
      return Optional.empty();
    }
    Path file = directory.resolve(FileNames.of(sector.file()));
    int bit = random.nextInt(Sectors.SECTOR_BYTES * Byte.SIZE);
    corruption.apply(file, sector.offset(), other.offset(), bit);
    return Optional.of(
        new Damage(node, wasKilled, corruption, sector.file(), sector.offset(), 0, 0));
  }

  /** On a node with SSTables, half of the faults hit an SSTable. */
  private FileId.Kind kind(Path directory) throws IOException {
    boolean hasTables =
        FileNames.sizes(directory).keySet().stream()
            .anyMatch(file -> file.kind() == FileId.Kind.TABLE);
    return hasTables && random.nextBoolean()
        ? FileId.Kind.TABLE
        : KINDS.get(random.nextInt(KINDS.size()));
  }

  @Override
  public void showProgress() {
    run.showProgress(
        run.isTimeUp() ? tables.progress() : Amounts.count(healed.size(), "damage") + " healed");
  }

  @Override
  public int recoverAndRead() throws IOException, InterruptedException {
    if (!problems.isEmpty()) {
      return 0;
    }
    run.progress.show("all nodes are killed and verified, and every key is read");
    for (int node = 1; node <= cluster.nodes(); node++) {
      cluster.kill(node);
    }
    for (int node = 1; node <= cluster.nodes(); node++) {
      verify(node);
    }
    if (!cluster.heal(ManagedCluster.HEALTH_TIMEOUT)) {
      problems.add("the cluster did not come back after its last restart");
      return 0;
    }
    checkColdKeys();
    return run.read(run.plan.keyNames(), new SafeInvoker(pool.withSessions(ChaosRun.LONG_TIMEOUT)));
  }

  /** Checks a node's files offline, as {@code apex verify} does, rather than trust its reports. */
  private void verify(int node) throws IOException {
    try (StoppedFiles files = StoppedFiles.open(cluster.data(node))) {
      List<DamagedRange> left = DirectoryCheck.of(files).damages();
      if (!left.isEmpty()) {
        DamagedRange first = left.getFirst();
        problems.add(
            "node %d still has damage in %s at %d"
                .formatted(node, FileNames.of(first.file()), first.offset()));
      }
    } catch (StartRefused refused) {
      problems.add("node " + node + " can't be verified: " + refused.problem());
    }
  }

  private void checkColdKeys() {
    try {
      List<String> lost = cold.lost();
      lost.addAll(tables.lost());
      if (!lost.isEmpty()) {
        problems.add("it lost " + Amounts.count(lost.size(), "key") + ", first " + lost.getFirst());
      }
    } catch (ApexException | CompletionException unreadable) {
      problems.add("a key that was written once can't be read: " + unreadable.getMessage());
    }
  }

  @Override
  public void report(ChaosReport report) {
    problems.forEach(report::fail);
    long repaired = Damage.repaired(healed);
    int floor = MIN_DAMAGES_PER_MINUTE * run.plan.seconds() / 60;
    report.require("files damaged", healed.size(), floor, "files were damaged");
    // A run that damages only unused bytes proves nothing.
    report.require("  found and repaired", repaired, floor / 3, "damages were repaired");
    report.count("  not needed, or overwritten", healed.size() - repaired);
    tables.report(report);
    report.requireWorkload();
    report.count("further keys, written once", cold.count());
    report.table(Damage.table(healed));
    report.note(run.plan.summary() + "; " + GROUPS + " groups and a quorum keyspace");
    report.fields.add("coldKeys", cold.count()).add("repaired", repaired);
    report.fields.add("damages", healed.stream().map(Damage::facts).toList());
  }
}
