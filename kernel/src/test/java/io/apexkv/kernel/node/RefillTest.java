package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.kernel.map.Holding;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A server whose local group has lost writes becomes a new copy. */
@Tag("full")
final class RefillTest {

  private final MiniCluster cluster = new MiniCluster(3, 1, LostStateTest.LIMITS);
  private final MiniOperator operator = new MiniOperator(cluster);
  private final MiniServer damaged = cluster.server(1);

  private MiniKeyspace filled(int read, int write) {
    MiniKeyspace carts =
        new MiniKeyspace(operator, new KeyspaceSettings("carts", 3, read, write, false, 100));
    for (int i = 0; i < 40; i++) {
      assertEquals("-", carts.put(1, "k" + i % 20, i + "v".repeat(4_000)));
    }
    cluster.run(50);
    LostStateTest.save(cluster, damaged, Config.LOCAL_GROUP);
    return carts;
  }

  private FileId damage() {
    damaged.files.remove(damaged.kernel.snapshots().files().next(Config.LOCAL_GROUP));
    FileId file = SnapshotHarm.FLIPPED.strike(damaged, Config.LOCAL_GROUP);
    cluster.restart(damaged);
    cluster.await(() -> !damaged.kernel.repairs().isHealthy(), "the damage is found");
    return file;
  }

  private void awaitRefilled(MiniKeyspace carts) {
    cluster.await(() -> damaged.kernel.repairs().isHealthy(), "the end of the refill");
    carts.awaitEqualCopies();
    cluster.assertNobodyHalted();
  }

  private void dropComparisons() {
    cluster.lose(PeerFrame.COMPARE);
  }

  private void awaitEmptied(int times) {
    String emptied = "SNAPSHOT_FETCHED " + Config.LOCAL_GROUP;
    cluster.await(() -> damaged.traced(emptied) == times, "an empty state");
    cluster.run(500);
  }

  @Test
  void itGetsAlsoTheValuesThatAreOlderThanForgottenTombstones() {
    MiniKeyspace carts = filled(2, 2);
    assertEquals("-", carts.delete(1, "k0"));
    cluster.await(() -> carts.row().horizons().forgotten() > 0, "the tombstone is forgotten");
    int epoch = carts.row().epoch();
    damage();
    awaitRefilled(carts);
    assertEquals(19, carts.holding(1).keys());
    assertEquals(0, damaged.checkpoints.size(), "the other copies have every write");
    assertEquals(epoch + 1, carts.row().epoch());
  }

  @Test
  void itAnswersNoReadAndNoTombstoneGoesUntilItIsRefilledAlsoAfterACrash() {
    MiniKeyspace carts = filled(2, 2);
    cluster.fate = (from, to, frame) -> to == 3 ? 0 : 1;
    assertEquals("-", carts.put(1, "only on 1 and 2", "v"));
    cluster.run(500);
    dropComparisons();
    damage();
    awaitEmptied(1);
    cluster.restart(damaged);
    awaitEmptied(2);
    assertEquals("-", carts.delete(2, "k0"));
    cluster.kill(cluster.server(2));
    MiniClient.assertBegins("NO_QUORUM", carts.get(1, "only on 1 and 2"));
    assertEquals(0, carts.row().horizons().sealed());

    cluster.healAll();
    cluster.restart(cluster.server(2));
    awaitRefilled(carts);
    assertEquals("v", carts.get(1, "only on 1 and 2"));
    cluster.await(() -> carts.sum(Holding::tombstones) == 0, "the tombstone is forgotten");
  }

  @Test
  void aLossWhileWritesWaitForTheDiskLeavesNothingPending() {
    MiniKeyspace carts = filled(2, 3);
    damaged.diskHeld = true;
    carts.send(operator.client(2), ClientCommand.PUT, "pending", "v");
    cluster.run(10);
    damaged.kernel.stateRepair().refill();
    damaged.diskHeld = false;
    awaitRefilled(carts);
    carts.awaitServed();
    assertEquals("-", carts.put(2, "needs all three", "v"));
  }

  @Test
  void withTwoDamagedCopiesOfThreeEveryDamageIsReportedAsStuck() {
    filled(2, 2);
    MiniServer second = cluster.server(2);
    LostStateTest.save(cluster, second, Config.LOCAL_GROUP);
    cluster.kill(second);
    second.files.remove(second.kernel.snapshots().files().next(Config.LOCAL_GROUP));
    SnapshotHarm.FLIPPED.strike(second, Config.LOCAL_GROUP);
    damage();
    cluster.restart(second);

    cluster.await(() -> damaged.traced("REPAIR_STUCK " + Config.LOCAL_GROUP) == 2, "both parts");

    assertTrue(damaged.kernel.repairs().open().stream().allMatch(RepairTracker.Open::isStuck));

    cluster.kill(second);
    cluster.run(400);
    assertEquals("OK", operator.ask(3, new MapChange.Replace(2)));
    awaitEmptied(1);
    assertEquals(1, damaged.checkpoints.size(), "the third copy may lack writes");
  }

  /** Server 1 has refilled "carts", and has lost its copies of the returned keyspace. */
  private MiniKeyspace waitsBesideCarts(int read, int write) {
    MiniKeyspace carts = filled(2, 2);
    MiniKeyspace seen =
        new MiniKeyspace(operator, new KeyspaceSettings("seen", 3, read, write, false, 100));
    assertEquals("-", seen.put(2, "k", "v"));
    seen.awaitEqualCopies();
    LostStateTest.save(cluster, damaged, Config.LOCAL_GROUP);
    FileId file = damage();
    byte[] corrupt = damaged.copyOfFiles().get(file);
    carts.awaitEqualCopies();
    assertArrayEquals(corrupt, damaged.checkpoints.getFirst().get(file));
    assertEquals(20, carts.holding(1).keys());
    assertEquals(1, damaged.traced("REPAIR_STUCK " + Config.LOCAL_GROUP));
    return seen;
  }

  @Test
  void onlyTheKeyspaceWithWOfOneWaitsAlsoAfterARestartUntilTheServerIsReplaced() {
    MiniKeyspace seen = waitsBesideCarts(3, 1);
    cluster.restart(damaged);
    cluster.await(() -> damaged.traced("REPAIR_STUCK " + Config.LOCAL_GROUP) == 2, "it says so");
    cluster.await(() -> !damaged.kernel.keyspaceReport().holdings().isEmpty(), "it serves");
    assertEquals(1, damaged.traced("SNAPSHOT_FETCHED " + Config.LOCAL_GROUP), "one refill");
    assertEquals(1, damaged.kernel.keyspaceReport().holdings().size());
    MiniClient.assertBegins("NO_QUORUM", seen.get(1, "k"));

    cluster.kill(damaged);
    cluster.run(400);
    assertEquals("OK", operator.ask(2, new MapChange.Replace(1)));
    operator.join(2);
    cluster.await(() -> seen.row().partitionsHeldBy(4) != 0, "the move ends");
    seen.awaitServed();
    assertEquals("v", seen.get(2, "k"));
  }

  @Test
  void theDamageEndsWhenTheKeyspaceWithROfOneIsDropped() {
    MiniKeyspace seen = waitsBesideCarts(1, 3);
    assertEquals("v", seen.get(1, "k"), "another copy answers");
    assertEquals("OK", operator.ask(1, new MapChange.DropKeyspace(seen.row().id())));
    cluster.await(() -> damaged.kernel.repairs().isHealthy(), "the end of the damage");
  }

  @Test
  void withOnlyWOfOneItKeepsItsFilesAndWaitsForAnOperator() {
    filled(3, 1);
    FileId file = damage();
    byte[] kept = damaged.copyOfFiles().get(file);
    cluster.await(() -> damaged.traced("REPAIR_STUCK " + Config.LOCAL_GROUP) > 0, "it says so");
    assertArrayEquals(kept, damaged.files.get(file));
    assertEquals(
        "OK",
        operator
            .client(1)
            .ask(ClientCommand.PUT, new MiniClient.Payload().string("k").string("v")));
  }

  @Test
  void withoutItsCheckpointItDeletesNothingAndServesNoRead() {
    filled(2, 2);
    MiniKeyspace seen =
        new MiniKeyspace(operator, new KeyspaceSettings("seen", 3, 3, 1, false, 100));
    assertEquals("-", seen.put(1, "k", "v"));
    damaged.refusesCheckpoints = true;
    FileId file = damage();
    byte[] corrupt = damaged.copyOfFiles().get(file);
    cluster.await(() -> damaged.traced("REPAIR_STUCK " + Config.LOCAL_GROUP) > 0, "it says so");
    MiniClient.assertBegins("NO_QUORUM", seen.get(1, "k"));
    assertArrayEquals(corrupt, damaged.files.get(file));

    damaged.refusesCheckpoints = false;
    awaitEmptied(1);
    assertArrayEquals(corrupt, damaged.checkpoints.getFirst().get(file));
    MiniClient.assertBegins("NO_QUORUM", seen.get(1, "k"));
  }

  /** Erases the batch of a write that other writes follow, and returns its file. */
  private FileId corruptLog(MiniKeyspace carts) {
    assertEquals("-", carts.put(1, "erased", "v"));
    for (int i = 0; i < 4; i++) {
      assertEquals("-", carts.put(1, "readable" + i, "v"));
    }
    cluster.run(10);
    cluster.kill(damaged);
    for (Map.Entry<FileId, byte[]> file : damaged.files.entrySet()) {
      int block =
          new String(file.getValue(), StandardCharsets.ISO_8859_1).indexOf("erased") & -4096;
      if (file.getKey().kind() == FileId.Kind.WAL && block >= 0) {
        Arrays.fill(file.getValue(), block, block + 2 * 4096, (byte) -1);
        return file.getKey();
      }
    }
    throw new AssertionError("the log lacks the write");
  }

  @Test
  void withWOfOneACorruptLogIsTruncatedOnlyAfterItsCheckpoint() {
    FileId file = corruptLog(filled(3, 1));
    byte[] corrupt = damaged.copyOfFiles().get(file);
    damaged.refusesCheckpoints = true;
    cluster.restart(damaged);
    cluster.await(() -> damaged.traced("REPAIR_STUCK 0") > 0, "it says so");
    assertArrayEquals(corrupt, damaged.files.get(file));
    damaged.refusesCheckpoints = false;
    cluster.await(() -> damaged.traced("DAMAGE_REPAIRED 0") > 0, "the truncation");
    assertArrayEquals(corrupt, damaged.checkpoints.getFirst().get(file));
  }

  @Test
  void withWOfTwoACorruptLogNeedsNoCheckpoint() {
    MiniKeyspace carts = filled(2, 2);
    corruptLog(carts);
    cluster.restart(damaged);
    awaitEmptied(1);
    awaitRefilled(carts);
    assertEquals(0, damaged.checkpoints.size());
  }
}
