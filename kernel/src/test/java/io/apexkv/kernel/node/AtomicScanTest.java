package io.apexkv.kernel.node;

import static io.apexkv.kernel.node.MiniClient.assertBegins;
import static io.apexkv.kernel.node.MiniClient.string;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.MapCodec;
import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.ScanRange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** SCAN with the option ATOMIC, in pages of one key. */
final class AtomicScanTest {
  private MiniCluster cluster = new MiniCluster(3, 1);
  private final Map<String, String> items = new TreeMap<>();
  private final Map<String, Long> ttls = new TreeMap<>();
  private ByteBuffer continuation = ByteBuffer.allocate(0);
  private int options = ScanRange.ATOMIC | ScanRange.VALUES;
  private int restarts;
  private long connections = 100;

  private MiniClient client() {
    return MiniClient.ordered(cluster, cluster.server(1 + (int) (connections % 3)), ++connections);
  }

  private void run(String transaction) {
    assertBegins("THEN", MiniTransaction.run(client(), transaction));
  }

  private Payload request(long group, ByteBuffer from) {
    Payload head = new Payload().u64(group).u8(options).u32(1).string("k").string("").string("");
    return head.u32(from.capacity()).raw(from.duplicate());
  }

  private Payload request() {
    return request(continuation.capacity() == 0 ? 1 : continuation.getLong(0), continuation);
  }

  /** Reads a page at the next node; false if it was the last. */
  private boolean step() {
    return step(() -> {});
  }

  private boolean step(Runnable meanwhile) {
    MiniClient client = client();
    client.send(ClientCommand.SCAN, request());
    meanwhile.run();
    ByteBuffer page = client.frame();
    assertEquals(ClientAnswer.PAGE, ClientFrame.command(page, 0), MiniClient.text(page));
    if ((page.position(ClientFrame.HEADER_BYTES + Long.BYTES).get() & ScanRange.RESTART) != 0) {
      items.clear();
      restarts++;
    }
    for (int left = page.getInt(); left > 0; left--) {
      String key = string(page);
      boolean hasValue = (options & ScanRange.VALUES) != 0;
      items.put(key, hasValue ? string(page.position(page.position() + 2 * Long.BYTES)) : "");
      ttls.put(key, page.getLong());
      if (ttls.get(key) == ScanRange.REMOVED) {
        items.remove(key);
      }
    }
    continuation = ByteBuffer.allocate(page.getInt()).put(page).flip();
    return continuation.capacity() > 0;
  }

  private long ttl(String key) {
    return Objects.requireNonNull(ttls.get(key));
  }

  private void finish() {
    for (int steps = 0; step(); steps++) {
      assertTrue(steps < 1_000, "the scan ends");
    }
  }

  private void fill(int keys) {
    cluster.electAll();
    cluster.awaitMap();
    for (int i = 0; i < keys; i++) {
      run("PUT k" + (char) ('a' + i) + " old");
    }
  }

  @ParameterizedTest
  @CsvSource({"1, true, 1", "1, false, 65536", "3, true, 1", "3, true, 65536", "3, false, 1"})
  void showsOneStateThoughEachRequestFollowsAWrite(int groups, boolean hasValues, int pageBytes) {
    cluster = new MiniCluster(3, groups);
    cluster.setKnobs(Knobs.DEFAULT.with(Knob.SCAN_PAGE_BYTES, pageBytes));
    cluster.restartEach();
    fill(0);
    new MiniOperator(cluster).ask(1, new MapChange.EnableCrossPartitionTransactions());
    cluster.run(200);
    options = hasValues ? options : ScanRange.ATOMIC;
    Random random = new Random(1);
    Map<String, String> state = new TreeMap<>();
    for (int round = 0; round < 3; round++) {
      List<Map<String, String>> states = new ArrayList<>();
      items.clear();
      do {
        assertTrue(states.size() < 1_000, "the scan ends");
        // With one change an answer, the scan keeps up only if writers pause.
        if (states.size() < 30 || pageBytes > 1) {
          String gone = "k" + random.nextInt(20);
          String value = "v" + random.nextInt(1_000);
          List<String> written = List.of("k" + random.nextInt(20), "k" + random.nextInt(20));
          state.remove(gone);
          written.forEach(key -> state.put(key, hasValues ? value : ""));
          run(
              "DEL %s; PUT other 1; PUT %s %s; PUT %s %3$s"
                  .formatted(gone, written.get(0), value, written.get(1)));
        }
        states.add(Map.copyOf(state));
      } while (step());
      assertTrue(states.contains(items), items.toString());
    }
    assertEquals(0, restarts);
  }

  @Test
  void aSmallRangeOfOnePartitionTakesOneRequest() {
    fill(1);
    assertFalse(step());
    assertEquals(Map.of("ka", "old"), items);
  }

  @Test
  void followsChangesOfTtls() {
    fill(4);
    run("EXPIRE kb #50000");
    cluster.run(5_000); // the log's time stands still
    step();
    step();
    assertTrue(ttl("kb") > 44_000 && ttl("kb") <= 45_000, ttls.toString());
    run("EXPIRE ka #90000");
    run("PERSIST kb");
    finish();
    assertTrue(ttl("ka") > 89_000 && ttl("ka") <= 90_000, ttls.toString());
    assertEquals(ScanRange.NO_TTL, ttl("kb"));
    assertEquals("old", items.get("ka"));
  }

  @ParameterizedTest
  @CsvSource({"1, true", "1, false", "3, true", "3, false"})
  void keysThatExpireTogetherAreAbsentThoughTheirRemovalLags(int groups, boolean hasValues) {
    cluster = new MiniCluster(3, groups);
    cluster.setKnobs(Knobs.DEFAULT.with(Knob.EXPIRY_BATCH_KEYS, 1));
    cluster.restartEach();
    options = hasValues ? options : ScanRange.ATOMIC;
    fill(0);
    for (int i = 0; i < 4; i++) {
      StringBuilder backlog = new StringBuilder("PUT k{t}m old");
      for (int key = 60 * i; key < 60 * (i + 1); key++) {
        backlog.append("; PUT f{t}").append(key).append(" 1 #1000");
      }
      run(backlog.toString());
    }
    run("PUT k{t}a 1 #1000; PUT k{t}z 1 #1000");
    run("PUT k{t}b old #1150");
    while (!items.containsKey("k{t}a")) {
      step();
    }
    cluster.run(1_000);
    finish();
    assertEquals(List.of("k{t}b", "k{t}m"), List.copyOf(items.keySet()));
  }

  @Test
  void aKeyThatIsDueAtTheCutIsAbsentThoughItsTickIsSlow() {
    cluster = new MiniCluster(3, 3);
    fill(0);
    run("PUT ka 1 #200");
    for (int group = 1; group <= 3; group++) {
      step();
    }
    assertEquals(Map.of("ka", "1"), items);
    cluster.holdDisks(true);
    cluster.run(210);
    Runnable release =
        () -> {
          cluster.run(20);
          cluster.holdDisks(false);
        };
    if (step(release)) {
      finish();
    }
    assertEquals(Map.of(), items);
  }

  /** Many keys with a prefix expire at once, and each tick removes one. */
  private void expireMany(int groups, String prefix, int valueBytes) {
    cluster = new MiniCluster(3, groups, Configs.SMALL.but().tailBytes(4 << 10).build());
    cluster.setKnobs(Knobs.DEFAULT.with(Knob.EXPIRY_BATCH_KEYS, 1));
    cluster.restartEach();
    fill(12);
    long dueNanos = cluster.now + 20_000 * MiniCluster.MILLI;
    for (int i = 0; i < 600; i++) {
      long millis = (dueNanos - cluster.now) / MiniCluster.MILLI;
      run("PUT " + prefix + i + " " + "v".repeat(valueBytes) + " #" + millis);
    }
    cluster.run((int) ((dueNanos - cluster.now) / MiniCluster.MILLI) + 20);
  }

  @Test
  void outlastsAMassExpiryThatOverflowsTheHistory() {
    expireMany(3, "other", 8_000);
    finish();
    assertEquals(12, items.size());
    assertEquals(1, restarts);
  }

  @ParameterizedTest
  @CsvSource({"1", "3"})
  void sendsNoRowOfAKeyThatHadExpiredBeforeIt(int groups) {
    expireMany(groups, "kb", 1);
    finish();
    assertEquals(12, items.size());
    assertEquals(items.keySet(), ttls.keySet());
  }

  @Test
  void recordsChangesOfTtlsOnlyForScansWithValues() {
    fill(2);
    step();
    ByteBuffer withValues = continuation;
    options = ScanRange.ATOMIC;
    for (int i = 0; i < 2; i++) {
      cluster.run(16_000);
      continuation = ByteBuffer.allocate(0);
      step();
    }
    run("EXPIRE ka #90000");
    finish();
    assertEquals(0, restarts);
    options |= ScanRange.VALUES;
    continuation = withValues;
    finish();
    assertEquals(1, restarts, "the history has recorded all the time, but not the EXPIRE");
  }

  @Test
  void aLongScanSurvivesAFailover() {
    fill(20);
    for (int i = 0; i < 12; i++) {
      step();
    }
    run("PUT ka new");
    MiniServer old = cluster.elect(1);
    cluster.isolate(old);
    cluster.electAnother(1, old);
    cluster.healAll();
    cluster.run(1_000);
    finish();
    assertEquals("new", items.get("ka"));
    assertEquals(0, restarts);
  }

  private void loseHistory() {
    assertTrue(step());
    cluster.run(32_000);
    run("DEL ka; PUT kb new");
    run("PUT ka new");
    assertTrue(step());
  }

  @Test
  void restartsIfItsHistoryIsLost() {
    fill(2);
    loseHistory();
    finish();
    assertEquals(1, restarts);
    assertEquals(Map.of("ka", "new", "kb", "new"), items);
  }

  @Test
  void restartsIfOnlyAChangeOfATtlIsLost() {
    fill(2);
    step();
    cluster.run(32_000);
    run("EXPIRE ka #90000");
    finish();
    assertEquals(1, restarts);
    assertTrue(ttl("ka") > 0);
  }

  @Test
  void failsAfterThreeRestarts() {
    fill(2);
    for (int i = 1; i <= 3; i++) {
      loseHistory();
      step();
      assertEquals(i, restarts);
      step(); // finds no backlog of expired keys
    }
    loseHistory();
    assertBegins(
        "REFUSED: the scan found no single moment", client().ask(ClientCommand.SCAN, request()));
  }

  @Test
  void aHeldClusterRefusesIt() {
    cluster = RollingUpgradeTest.released(3, 1);
    cluster.electAll();
    String answer = client().ask(ClientCommand.SCAN, request());
    assertTrue(ErrorCause.LEVEL_TOO_LOW.matches(answer), answer);
  }

  @Test
  void aHeldClusterRefusesItAlsoWhileAMapAwaitsItsQuorum() {
    cluster = RollingUpgradeTest.released(3, 1);
    cluster.electAll();
    MiniServer leader = cluster.elect(0);
    cluster.isolate(leader);
    Payload change =
        new Payload().raw(MapCodec.encode(new MapChange.EnableCrossPartitionTransactions()));
    MiniClient.ordered(cluster, leader, 1).send(ClientCommand.CHANGE_MAP, change);
    cluster.run(10);
    String answer = MiniClient.ordered(cluster, leader, 2).ask(ClientCommand.SCAN, request());
    assertTrue(ErrorCause.LEVEL_TOO_LOW.matches(answer), answer);
  }

  @ParameterizedTest
  @CsvSource({"1", "2"})
  void everyDamagedContinuationGetsAPageOrAnError(int groups) {
    cluster = new MiniCluster(3, groups);
    fill(12);
    run("PUT secret 1");
    MiniClient client = client();
    assertBegins("MALFORMED: ", client.ask(ClientCommand.SCAN, request(1, ByteBuffer.allocate(3))));
    Random random = new Random(1);
    while (step()) {
      run("PUT ka new");
      run("PUT secret 2");
      for (int i = 0; i < 40; i++) {
        ByteBuffer damaged = ByteBuffer.wrap(continuation.array().clone());
        int value = random.nextBoolean() ? random.nextInt(4) : random.nextInt();
        damaged.put(random.nextInt(Long.BYTES, damaged.capacity()), (byte) value);
        client.send(ClientCommand.SCAN, request(random.nextInt(1, groups + 1), damaged));
        ByteBuffer answer = client.frame();
        if (ClientFrame.command(answer, 0) != ClientAnswer.PAGE) {
          assertTrue(
              MiniClient.text(answer).matches("(MALFORMED|REFUSED): .*"), MiniClient.text(answer));
        }
        assertFalse(ISO_8859_1.decode(answer.clear()).toString().contains("secret"));
      }
    }
    cluster.assertNobodyHalted();
  }
}
