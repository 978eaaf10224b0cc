package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.HandshakeClaim;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.store.superblock.BootRecord;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.store.superblock.SuperblockFile;
import io.apexkv.kernel.store.superblock.SuperblockFiles;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two clusters with one id, and a server of one at an address of the other. */
class StrangerTest {

  /** New directories for three servers, of which the first few run. */
  private static MiniCluster formatted(long seed, int running) {
    MiniCluster cluster = new MiniCluster(3, 1);
    for (MiniServer server : cluster.servers) {
      cluster.kill(server);
      server.files.clear();
      server.files.put(Superblock.FILE, Configs.superblock(server.config));
      server.seed = 1000 * seed + 100L * server.node;
    }
    for (int node = 1; node <= running; node++) {
      cluster.restart(cluster.server(node));
    }
    return cluster;
  }

  private static MiniCluster founded(long seed, int running) {
    MiniCluster cluster = formatted(seed, running);
    cluster.run(1_000);
    return cluster;
  }

  /** Server 3 of another cluster, with more boots and a longer log than ours. */
  private static Map<FileId, byte[]> stranger() {
    MiniCluster other = founded(2, 3);
    for (int boot = 0; boot < 10; boot++) {
      start(other, 3, other.server(3).copyOfFiles());
    }
    return other.server(3).copyOfFiles();
  }

  private static void start(MiniCluster cluster, int node, Map<FileId, byte[]> files) {
    MiniServer server = cluster.server(node);
    server.files.clear();
    files.forEach((file, bytes) -> server.files.put(file, bytes.clone()));
    server.seed++;
    server.halted = "";
    cluster.restart(server);
    cluster.connectAll(); // nodes dial again after a refusal
    cluster.run(50);
  }

  private static SuperblockFiles file(MiniServer server) {
    Map<FileId, byte[]> files = server.copyOfFiles();
    byte[] second = files.getOrDefault(Superblock.SECOND_FILE, new byte[Superblock.FILE_BYTES]);
    return new SuperblockFiles(
        SuperblockFile.read(ByteBuffer.wrap(files.get(Superblock.FILE))),
        SuperblockFile.read(ByteBuffer.wrap(second)));
  }

  static Superblock superblock(MiniServer server) {
    return Objects.requireNonNull(file(server).newest());
  }

  private static void readmit(MiniCluster cluster, MiniServer server) {
    Superblock next =
        BootRecord.readmitted(superblock(server)).withSequence(file(server).nextSequence());
    next.encode(
        ByteBuffer.wrap(server.files.get(Superblock.FILE)),
        (int) Superblock.slotOffset(next.sequence()));
    server.halted = "";
    server.seed++;
    cluster.restart(server);
    cluster.run(50);
  }

  private static void assertServes(MiniCluster cluster) {
    cluster.run(1_000);
    for (int node = 1; node <= 2; node++) {
      assertEquals("", cluster.server(node).halted);
      MiniClient client = MiniClient.ordered(cluster, cluster.server(node), 1);
      client.write("k", "v");
    }
    for (MiniServer server : cluster.servers) {
      assertFalse(superblock(server).has(Superblock.REFUSED));
    }
  }

  @Test
  void aMajorityDrawsTheIncarnationAndTheLastFounderGetsIt() {
    MiniCluster cluster = founded(1, 2);
    long incarnation = cluster.server(1).kernel.map().incarnation();
    assertNotEquals(0, incarnation);
    assertNotEquals(incarnation, founded(2, 2).server(1).kernel.map().incarnation());

    cluster.restart(cluster.server(3));
    cluster.await(() -> superblock(cluster.server(3)).lineage() == incarnation, "it has saved it");
  }

  /** Three founders, of which the last dies after the others have heard it, before any election. */
  private static MiniCluster withEarlyCrash() {
    MiniCluster cluster = formatted(1, 2);
    cluster.lose(PeerFrame.PRE_VOTE);
    cluster.restart(cluster.server(3));
    cluster.run(50);
    cluster.kill(cluster.server(3));
    cluster.run(50);
    assertEquals(0, cluster.server(1).kernel.map().incarnation());
    return cluster;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFounderThatDiesEarlyCostsNoMoreThanALateOne(boolean othersRestart) {
    MiniCluster cluster = withEarlyCrash();
    if (othersRestart) {
      cluster.restart(cluster.server(1));
      cluster.restart(cluster.server(2));
    }
    cluster.healAll();
    cluster.run(2_000);
    assertNotEquals(0, cluster.server(1).kernel.map().incarnation());
    cluster.restart(cluster.server(3));
    cluster.await(() -> cluster.server(3).kernel.map().incarnation() != 0, "it has the map");
  }

  @Test
  void survivorsThatRestartWithDataDoNotWaitForAFounderThatDiedEarly() {
    MiniCluster cluster = withEarlyCrash();
    cluster.healAll();
    cluster.lose(PeerFrame.APPEND_ANSWER); // the logs get entries, but nothing commits
    cluster.run(2_000);
    assertEquals(0, cluster.server(1).kernel.map().incarnation());
    cluster.restart(cluster.server(1));
    cluster.restart(cluster.server(2));
    cluster.healAll();
    assertServes(cluster);
    assertNotEquals(0, cluster.server(1).kernel.map().incarnation());
  }

  @Test
  void aStrangerHaltsNobodyInAnyPhaseOfTheFounding() {
    Map<FileId, byte[]> stranger = stranger();
    for (MiniCluster cluster : List.of(formatted(1, 2), founded(1, 2), founded(1, 3))) {
      Map<FileId, byte[]> real = cluster.server(3).copyOfFiles();
      start(cluster, 3, stranger);
      assertFalse(cluster.connected(1, 3));
      assertServes(cluster);
      start(cluster, 3, real);
      cluster.assertEqualReplicas(1);
    }
  }

  @Test
  void aStrangerIsToldApartAlthoughBothSidesHaveMoreBootsThanTheOtherHasHeard() {
    MiniCluster cluster = founded(1, 3);
    start(cluster, 1, cluster.server(1).copyOfFiles());
    start(cluster, 3, stranger());
    assertFalse(cluster.connected(1, 3));
    assertServes(cluster);
  }

  @Test
  void onlyAccusersThatAreThereAtOneTimeHaltANode() {
    MiniCluster foreign = founded(2, 3);
    MiniCluster cluster = formatted(1, 0);
    MiniServer node = cluster.server(3);
    cluster.restart(node);
    for (int accuser : new int[] {1, 1, 2, 2}) {
      node.kernel.greeted(cluster.now, foreign.server(accuser).kernel.claim());
      cluster.run(50);
    }
    assertEquals("", node.halted);
    node.kernel.greeted(cluster.now, foreign.server(1).kernel.claim());
    cluster.run(50);
    assertTrue(node.halted.contains("Most servers refuse this node"), node.halted);
  }

  @Test
  void aFounderThatWasReplacedBeforeItsFirstStartHalts() {
    MiniCluster cluster = founded(1, 2);
    MiniOperator operator = new MiniOperator(cluster);
    assertEquals("OK", operator.ask(1, new MapChange.Replace(3)));
    join(cluster);
    operator.settle(1);
    cluster.restart(cluster.server(3));
    cluster.run(2_000);
    assertTrue(cluster.server(3).halted.startsWith("REMOVED"), cluster.server(3).halted);
  }

  @Test
  void aNewlyFormattedDirectoryNeverGetsIn() {
    MiniCluster cluster = founded(1, 3);
    MiniServer third = cluster.server(3);
    third.files.clear();
    third.files.put(Superblock.FILE, Configs.superblock(third.config));
    for (int boot = 0; boot < 3; boot++) {
      start(cluster, 3, third.copyOfFiles());
      assertTrue(third.halted.contains("with another data directory"), third.halted);
      assertFalse(cluster.connected(1, 3));
    }
    assertServes(cluster);
  }

  @Test
  void anOlderCopyFromBeforeTheIdentityIsStoppedAlsoAfterAReadmission() {
    MiniCluster cluster = withEarlyCrash();
    MiniServer third = cluster.server(3);
    Map<FileId, byte[]> old = third.copyOfFiles();
    cluster.healAll();
    cluster.restart(third);
    cluster.await(() -> superblock(cluster.server(1)).lineage() != 0, "it has an identity");
    cluster.run(1_000);
    start(cluster, 3, old);
    assertTrue(third.halted.contains("'apex readmit'"), third.halted);
    for (int attempt = 0; attempt < 2; attempt++) {
      readmit(cluster, third);
      assertTrue(third.halted.contains("which this copy never had"), third.halted);
      assertTrue(superblock(third).has(Superblock.REFUSED));
    }
  }

  private static MiniServer join(MiniCluster cluster) {
    MiniServer joiner = new MiniOperator(cluster).join(1);
    start(cluster, joiner.node, joiner.copyOfFiles());
    return joiner;
  }

  /** Server 4 joins while server 3 is down, and is the first to dial a stranger in its place. */
  private static void joinBeside(MiniCluster cluster, Map<FileId, byte[]> stranger) {
    MiniServer third = cluster.server(3);
    Map<FileId, byte[]> real = third.copyOfFiles();
    cluster.kill(third);
    cluster.run(1_000);
    join(cluster);
    third.files.clear();
    third.files.putAll(stranger);
    third.seed++;
    third.isDead = false;
    third.boot();
    cluster.await(() -> third.kernel.bootId() != 0, "the stranger has started");
    cluster.connect(3, 4);
    cluster.run(50);
    assertEquals(
        third.kernel.bootId(), superblock(cluster.server(4)).voters().get(2).heardBootId());
    start(cluster, 3, real);
  }

  private static void assertTheJoinerLetsTheFounderIn(MiniCluster cluster) {
    cluster.await(
        () -> lineage(cluster.server(3)) != 0 && lineage(cluster.server(4)) != 0,
        "both know the lineage");
    for (int dial = 0; dial < 2; dial++) {
      cluster.connectAll();
      cluster.run(50);
    }
    cluster.assertNobodyHalted();
    assertTrue(cluster.connected(3, 4));
    assertServes(cluster);

    Map<FileId, byte[]> old = cluster.server(3).copyOfFiles();
    start(cluster, 3, old);
    cluster.kill(cluster.server(1));
    cluster.kill(cluster.server(2));
    start(cluster, 3, old);
    assertTrue(cluster.server(3).halted.contains("node 4 has heard"), cluster.server(3).halted);
  }

  private static long lineage(MiniServer server) {
    return server.kernel.claim().lineage();
  }

  @Test
  void aStrangerWithoutAClusterThatAJoinerHeardFirstHaltsNoFounder() {
    MiniCluster cluster = founded(1, 3);
    MiniCluster unfounded = formatted(2, 0);
    for (int boot = 0; boot < 2; boot++) {
      start(unfounded, 3, unfounded.server(3).copyOfFiles());
    }
    joinBeside(cluster, unfounded.server(3).copyOfFiles());
    assertTheJoinerLetsTheFounderIn(cluster);
  }

  @Test
  void aJoinersDirectoryFromBeforeItsFirstStartIsStopped() {
    MiniCluster cluster = founded(1, 3);
    MiniServer joiner = join(cluster);
    Superblock unused =
        Superblock.joined(joiner.config.cluster(), joiner.node, 1)
            .with(cluster.server(1).kernel.claim().identity());
    ByteBuffer file = ByteBuffer.allocate(Superblock.FILE_BYTES);
    for (long sequence = 1; sequence <= 2; sequence++) {
      unused.withSequence(sequence).encode(file, (int) Superblock.slotOffset(sequence));
    }
    start(cluster, 4, Map.of(Superblock.FILE, file.array()));
    assertTrue(joiner.halted.contains("with another data directory"), joiner.halted);
    assertServes(cluster);
  }

  /** Copies all directories, and starts the copies elsewhere a few times. */
  private static MiniCluster twinOf(MiniCluster cluster, int boots) {
    MiniCluster twin = formatted(2, 0);
    for (int boot = 0; boot < boots; boot++) {
      for (int node = 1; node <= 3; node++) {
        start(twin, node, (boot == 0 ? cluster : twin).server(node).copyOfFiles());
      }
    }
    return twin;
  }

  private static void write(MiniCluster cluster, int count) {
    MiniClient client = new MiniClient(cluster, cluster.elect(1), 99);
    for (int i = 0; i < count; i++) {
      client.write("k", "v");
    }
    cluster.run(1_100);
  }

  @Test
  void aCopyOfTheClusterHaltsNobodyWhoHasWrittenSinceHoweverFarItHasCome() {
    MiniCluster cluster = founded(1, 3);
    MiniCluster twin = twinOf(cluster, 3);
    write(cluster, 1);
    write(twin, 30);
    Map<FileId, byte[]> real = cluster.server(3).copyOfFiles();
    start(cluster, 3, twin.server(3).copyOfFiles());
    assertServes(cluster);
    start(cluster, 3, real);
    cluster.assertEqualReplicas(1);
  }

  private static void assertKeptOut(MiniCluster cluster, MiniServer copy) {
    Map<FileId, byte[]> real = cluster.server(3).copyOfFiles();
    start(cluster, 3, copy.copyOfFiles());
    assertServes(cluster);
    assertFalse(cluster.connected(1, 3));
    assertEquals(1, cluster.server(1).traced("STRANGER 0 3"));
    start(cluster, 3, real);
    cluster.assertEqualReplicas(1);
  }

  @Test
  void aCopyOfTheClusterHaltsNoIdleServer() {
    MiniCluster cluster = founded(1, 3);
    assertKeptOut(cluster, twinOf(cluster, 2).server(3));
  }

  @Test
  @Tag("full")
  void aCopyOfTheClusterHaltsNobodyAfterMoreBootsThanItTells() {
    MiniCluster cluster = founded(1, 3);
    MiniCluster twin = twinOf(cluster, 1);
    write(cluster, 1);
    write(twin, 30);
    for (int boot = 0; boot < 17; boot++) {
      start(twin, 3, twin.server(3).copyOfFiles());
      start(twin, 1, twin.server(1).copyOfFiles()); // this news makes server 3 save its boot
    }
    assertFalse(cluster.server(1).kernel.claim().knowsMoreOf(twin.server(3).kernel.claim()));
    assertKeptOut(cluster, twin.server(3));
  }

  @Test
  void aServerThatHasJoinedACopyOfTheClusterHaltsNobody() {
    MiniCluster cluster = founded(1, 3);
    MiniCluster twin = twinOf(cluster, 1);
    twin.elect(1);
    MiniServer joined = new MiniOperator(twin).join(1);
    twin.run(10);
    HandshakeClaim own = cluster.server(1).kernel.claim();
    assertTrue(own.rejectionReason(joined.kernel.claim()).contains("copy of the cluster"));
  }

  /** Until they meet server 3, they are exactly what older copies of the twin's directories are. */
  @Test
  void goodDirectoriesThatACopyOfTheClusterHasRefusedComeBack() {
    MiniCluster cluster = founded(1, 3);
    Map<FileId, byte[]> real = cluster.server(3).copyOfFiles();
    Map<FileId, byte[]> copy = twinOf(cluster, 3).server(3).copyOfFiles();
    cluster.kill(cluster.server(3));
    for (int node = 1; node <= 2; node++) {
      start(cluster, node, cluster.server(node).copyOfFiles());
    }
    start(cluster, 3, copy);
    cluster.kill(cluster.server(3));
    for (int node = 1; node <= 2; node++) {
      assertTrue(superblock(cluster.server(node)).has(Superblock.REFUSED));
      cluster.kill(cluster.server(node));
    }
    readmit(cluster, cluster.server(1));
    readmit(cluster, cluster.server(2));
    assertTrue(superblock(cluster.server(1)).has(Superblock.IN_DOUBT));
    start(cluster, 3, real);
    assertServes(cluster);
    cluster.assertEqualReplicas(1);

    start(cluster, 3, copy);
    assertServes(cluster);
  }
}
