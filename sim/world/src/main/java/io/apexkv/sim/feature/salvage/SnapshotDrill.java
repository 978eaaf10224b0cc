package io.apexkv.sim.feature.salvage;

import static io.apexkv.kernel.store.io.Sectors.BLOCK_BYTES;
import static io.apexkv.kernel.store.io.Sectors.SECTOR_BYTES;
import static io.apexkv.sim.feature.salvage.DrillCluster.ELECTION_NANOS;
import static io.apexkv.sim.feature.salvage.DrillKeyspace.ABSENT;

import io.apexkv.client.core.Transaction;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.store.snapshot.SnapshotFiles;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.store.snapshot.SnapshotWriter;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.GroupReport;
import io.apexkv.sim.disk.SectorRange;
import io.apexkv.sim.plan.CorruptionKind;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.world.AdministratorLink;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.SubjectFactory;
import io.apexkv.sim.world.Violation;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Erases a block and the parity of all snapshots of a partition, and refounds it. Only the keys of
 * that block may be lost. They get older values from the tables only if the operator allows it. No
 * ended lock may return, and the encoded items inside the values must not become keys. The block
 * may hold the manifest. Otherwise the log ends with writes that leases in the tables guard.
 */
final class SnapshotDrill {
  private static final List<FileId> FILES =
      List.of(SnapshotFiles.file(1, 0), SnapshotFiles.file(1, 1));
  private static final int KEYS = 60;
  private static final int MAX_MANIFEST_BYTES = 2_048;

  /** Each value has over 1,000 bytes. */
  private static final int MAX_KEYS_IN_BLOCK = 5;

  private static final int GUARDED_KEYS = 2 * MAX_KEYS_IN_BLOCK;

  private static final String FORGED_ITEM =
      "\0\6\0\0\0\1" + "\0\0\0\0\0\0\0\1".repeat(2) + "forgedv";

  private final Prng prng;
  private final boolean keepsOlderValues;
  private final boolean losesManifest;
  private final DrillCluster cluster;
  private final DrillKeyspace keyspace;
  private final Map<String, String> model = new TreeMap<>();

  /** The pairs of key and value that may return. */
  private final List<Map.Entry<String, String>> olderValues = new ArrayList<>();

  SnapshotDrill(Plan parent, SubjectFactory factory, Prng prng) {
    this.prng = prng;
    cluster = new DrillCluster(parent, factory, prng, /* losesSnapshots= */ true);
    keyspace = new DrillKeyspace(cluster, DrillKeyspace.Kind.PLAIN);
    keepsOlderValues = prng.chance(1, 2);
    losesManifest = keepsOlderValues && prng.chance(1, 3);
    model.put("forged", ABSENT);
  }

  /** Returns whether a key was lost. */
  boolean run() {
    fill();
    restart(this::corrupt);
    refound();
    cluster.await("the salvage of a snapshot", cluster::isHealthy);
    int lostKeys = readAll(MAX_KEYS_IN_BLOCK);
    restart(_ -> {});
    readAll(0);
    cluster.await("the convergence", cluster::isHealthy);
    return lostKeys > 0;
  }

  private void fill() {
    if (cluster.world.size() > 1 && prng.chance(1, 2)) {
      cluster.world.node(1).crash(); // it will salvage a fetched snapshot
    }
    flushLocks();
    for (int i = 0; i < 2 * KEYS; i++) {
      write("k" + i % KEYS, i + FORGED_ITEM.repeat(35 + (int) prng.below(150)));
    }
    for (int i = 0; i < KEYS; i++) {
      write("lock" + i, ABSENT);
    }
    do {
      turnLogOver();
    } while (!hasBlockOfOnlyKeys());
  }

  /** Right after a flush, the survivor's snapshot may end with its manifest. */
  private boolean hasBlockOfOnlyKeys() {
    SnapshotHeader newest =
        FILES.stream()
            .flatMap(file -> Stream.ofNullable(header(cluster.world.node(1), file)))
            .max(Comparator.comparingLong(SnapshotHeader::index))
            .orElseThrow();
    return SnapshotWriter.fileBytes(newest.payloadBytes()) > keysOffset(newest);
  }

  private static long keysOffset(SnapshotHeader header) {
    return SnapshotWriter.fileBytes(header.sessionBytes() + MAX_MANIFEST_BYTES);
  }

  private static @Nullable SnapshotHeader header(SimNode node, FileId file) {
    return node.disk().sizeBytes(file) <= 0
        ? null
        : SnapshotHeader.decode(ByteBuffer.wrap(node.disk().page(file, 0)), 0);
  }

  private void turnLogOver() {
    for (int i = 0; i < 2 * KEYS; i++) {
      write("hot", i + "v".repeat(8_000)); // the log drops its first entries
    }
    cluster.startAll();
    cluster.pause(10 * ELECTION_NANOS);
    if (!losesManifest) { // that block also has the client's session
      writeGuarded();
    }
  }

  private void writeGuarded() {
    String value = "v".repeat(1_000);
    for (int i = 0; i < GUARDED_KEYS; i++) {
      keyspace.transact(new Transaction().inLease("guard" + i, 0).put("guarded" + i, value));
      model.put("guarded" + i, value);
    }
    cluster.pause(2 * ELECTION_NANOS);
  }

  /** Locks reach the tables only if they and the leased keys fill the memtable. */
  private void flushLocks() {
    Duration timeToLive = Duration.ofHours(1);
    for (int i = 0; i < GUARDED_KEYS; i++) {
      keyspace.transact(new Transaction().grant("guard" + i, timeToLive));
    }
    keyspace.transact(new Transaction().grant("ballast", timeToLive));
    for (int i = 0; i < KEYS; i++) {
      keyspace.transact(
          new Transaction()
              .inLease("ballast", 0)
              .takeTicket("lock" + i, timeToLive)
              .putLeased(new byte[] {'b', (byte) i}, new byte[6_000]));
    }
    keyspace.transact(new Transaction().revoke("ballast"));
  }

  private void write(String key, String value) {
    cluster.await("a write of " + key, () -> keyspace.write(key, value));
    String older = model.put(key, value);
    if (keepsOlderValues && older != null) {
      olderValues.add(Map.entry(key, older));
    }
  }

  private void restart(Consumer<SimNode> whileDown) {
    for (SimNode node : cluster.running()) {
      node.crash();
      whileDown.accept(node);
    }
    cluster.startAll();
  }

  private void corrupt(SimNode node) {
    for (FileId file : FILES) {
      long size = node.disk().sizeBytes(file);
      SnapshotHeader header = header(node, file);
      if (header != null) {
        long end = SnapshotWriter.fileBytes(header.payloadBytes());
        long start = Math.min(end - BLOCK_BYTES, keysOffset(header));
        long block = losesManifest ? BLOCK_BYTES : (start + prng.below(end - start)) & -BLOCK_BYTES;
        erase(node, new SectorRange(file, block, BLOCK_BYTES));
        erase(node, new SectorRange(file, end, size - end));
        if (keepsOlderValues && prng.chance(1, 2)) {
          erase(node, new SectorRange(file, SECTOR_BYTES, SECTOR_BYTES)); // the key filter
        }
      }
    }
  }

  private void erase(SimNode node, SectorRange range) {
    if (range.bytes() > 0) {
      node.disk().damage().inject(CorruptionKind.ERASED, range, prng);
    }
  }

  /** As {@code apex refound} does. The cluster was idle, so all logs are equal. */
  private void refound() {
    List<MapChange.Stateless> dropped = new ArrayList<>();
    for (SimNode node : cluster.running()) {
      cluster.await("the loss of a state", () -> report(node).has(GroupReport.SALVAGEABLE));
      if (node.id() != 1) {
        dropped.add(new MapChange.Stateless(1, report(node).replica()));
      }
    }
    long mode =
        GroupReport.SALVAGE_SNAPSHOT | (keepsOlderValues ? GroupReport.KEEP_OLDER_VALUES : 0);
    SimNode survivor = cluster.world.node(1);
    long term = report(survivor).term() + 1;
    new AdministratorLink(cluster.world)
        .change(new MapChange.GiveUp(List.of(), List.of(1), dropped), _ -> {});
    cluster.await(
        "the refounding",
        () ->
            cluster
                .ask(survivor, ClientCommand.REFOUND, fields(1, term, mode), ClientAnswer.OK)
                .isPresent());
  }

  private GroupReport report(SimNode node) {
    ByteBuffer answer =
        cluster.ask(node, ClientCommand.GET_GROUP, fields(1), ClientAnswer.GROUP).orElseThrow();
    return Objects.requireNonNull(
        GroupReport.decode(answer, answer.position(), answer.remaining()));
  }

  private static ByteBuffer fields(long... values) {
    ByteBuffer payload = ByteBuffer.allocate(values.length * Long.BYTES);
    payload.asLongBuffer().put(values);
    return payload;
  }

  /** Returns how many keys have newly lost their last write. */
  private int readAll(int maxLostKeys) {
    int lostKeys = 0;
    for (Map.Entry<String, String> entry : model.entrySet()) {
      String key = entry.getKey();
      String expected = entry.getValue();
      cluster.await("a read of " + key, () -> keyspace.read(key).map(entry::setValue).isPresent());
      boolean isLoss = entry.getValue().equals(ABSENT) || olderValues.contains(entry);
      if (!entry.getValue().equals(expected) && (!isLoss || ++lostKeys > maxLostKeys)) {
        throw new Violation(
            SalvageFeature.NAME,
            key + " is wrong after a snapshot salvage, which lost " + lostKeys + " keys");
      }
    }
    return lostKeys;
  }
}
