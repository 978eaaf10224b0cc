package io.apexkv.tools.chaos;

import io.apexkv.client.ApexClient;
import io.apexkv.console.text.Amounts;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import io.apexkv.server.disk.FileNames;
import io.apexkv.tools.trial.TrialCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * The second phase of {@code --disks}. With four times more data than memory, each fault corrupts a
 * sector in the SSTables of one group on every node at once. Clients then use the affected keys.
 * The sectors are random among about 250,000, so every key keeps an intact copy.
 */
final class TableFaults {
  static final long MEMORY_BYTES = 128 << 20;
  static final long DATA_BYTES = 4 * MEMORY_BYTES;

  /** With the first phase's small log, snapshots would rewrite each memtable many times. */
  static final long LOG_BYTES = 2 * MEMORY_BYTES;

  private static final int FAULTS = 50;
  private static final Duration SCRUB_TIMEOUT = Duration.ofMinutes(5);
  private static final int FAULTS_PER_KILL = 12;
  private static final List<FileCorruption> CORRUPTIONS =
      List.of(FileCorruption.FLIP, FileCorruption.ZERO, FileCorruption.SWAP);

  private final ChaosRun run;
  private final TrialCluster cluster;
  private final RepairWaiter healing;
  private final BulkKeys keys;
  private final RandomGenerator random;
  private final AtomicInteger faults = new AtomicInteger();

  /** The corruptions that the nodes have detected in this phase. */
  private long found;

  TableFaults(ChaosRun run, TrialCluster cluster, ApexClient client, RandomGenerator random) {
    this.run = run;
    this.cluster = cluster;
    this.random = random;
    healing = new RepairWaiter(cluster, SCRUB_TIMEOUT);
    keys = new BulkKeys(client, DATA_BYTES);
  }

  /** Loads the data, and injects all faults, however long that takes. */
  void inject() throws IOException, InterruptedException, RepairWaiter.NotHealed {
    cluster.setNodeOptions(Map.of("log-budget", (LOG_BYTES >> 20) + "m"));
    IntStream.rangeClosed(1, cluster.nodes()).forEach(cluster::kill);
    healing.awaitLeaders();
    keys.load();
    found = -foundSinceStart();
    while (faults.get() < FAULTS && !run.isStopped()) {
      int fault = faults.get() + 1;
      List<Integer> affected = corruptAllNodes(fault % FAULTS_PER_KILL == 0);
      healing.awaitLeaders();
      for (int key : affected) {
        use(key);
      }
      faults.incrementAndGet();
    }
    healing.scrubAll();
    healing.scrubAll(); // the first scrub skips the tables that were being fetched
    found += foundSinceStart();
  }

  /** Leaves the nodes killed or paused, and returns the keys in the corrupt sectors. */
  private List<Integer> corruptAllNodes(boolean kills) throws IOException {
    found += kills ? foundSinceStart() : 0;
    for (int node = 1; node <= cluster.nodes(); node++) {
      if (kills) {
        cluster.kill(node);
      } else {
        cluster.pause(node);
      }
    }
    int group = 1 + random.nextInt(DiskNemesis.GROUPS);
    List<Integer> affected = new ArrayList<>();
    for (int node = 1; node <= cluster.nodes(); node++) {
      corrupt(node, group, kills).ifPresent(affected::add);
    }
    return affected;
  }

  private OptionalInt corrupt(int node, int group, boolean wasKilled) throws IOException {
    Path directory = cluster.data(node);
    List<FileId> tables = new ArrayList<>(FileNames.sizes(directory).keySet());
    tables.removeIf(file -> file.kind() != FileId.Kind.TABLE || SsTable.group(file) != group);
    Collections.shuffle(tables, random);
    for (FileId table : tables) {
      List<WrittenSectors.Stamped> sectors = WrittenSectors.read(directory, table::equals).all();
      if (sectors.size() > 1) { // else the table is just being created
        int index = random.nextInt(sectors.size() - 1);
        long offset = sectors.get(index).offset();
        Path file = directory.resolve(FileNames.of(table));
        OptionalInt key = BulkKeys.keyIn(FileCorruption.read(file, offset));
        FileCorruption harm = CORRUPTIONS.get(random.nextInt(CORRUPTIONS.size()));
        int bit = random.nextInt(Sectors.SECTOR_BYTES * Byte.SIZE);
        harm.apply(file, offset, sectors.get(index + 1).offset(), bit);
        Damage damage = new Damage(node, wasKilled, harm, table, offset, 0, 0);
        run.recorder.nemesis("damage", damage.describe());
        return key;
      }
    }
    throw new IOException("node " + node + " has no SSTable of group " + group);
  }

  /** Lets a read, a log entry, or only a compaction or the final scrub meet the corruption. */
  private void use(int key) throws RepairWaiter.NotHealed {
    int choice = random.nextInt(3);
    if (choice == 0) {
      keys.change(key).join();
    }
    if (choice < 2 && !keys.verify(key).join()) {
      throw new RepairWaiter.NotHealed(BulkKeys.name(key) + " has lost its last write");
    }
  }

  private long foundSinceStart() {
    return IntStream.rangeClosed(1, cluster.nodes()).mapToLong(healing::foundBy).sum();
  }

  /** Reads all keys, and returns those that differ from their last write. */
  List<String> lost() {
    return keys.lost();
  }

  String progress() {
    return faults + " of " + FAULTS + " faults on all nodes";
  }

  void report(ChaosReport report) {
    report.require("SSTables damaged on all nodes", faults.get(), FAULTS, "faults hit all nodes");
    report.require("  damages found", Math.max(0, found), FAULTS, "damages were found in them");
    report.note(
        "%s of data; %s of memory on each node"
            .formatted(Amounts.bytes(DATA_BYTES), Amounts.bytes(MEMORY_BYTES)));
    report.fields.add("faultsOnAllNodes", faults.get()).add("bulkKeys", keys.count());
  }
}
