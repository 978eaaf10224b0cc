package io.apexkv.cli.exchange;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.ApexRun;
import io.apexkv.cli.local.Ports;
import io.apexkv.cli.tls.CertFolder;
import io.apexkv.cli.tls.Keys;
import io.apexkv.client.ApexClient;
import io.apexkv.client.Lease;
import io.apexkv.client.Lock;
import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.KeyValue;
import io.apexkv.client.core.Scan;
import io.apexkv.client.core.Transaction;
import io.apexkv.tools.trial.TrialCluster;
import io.apexkv.tools.trial.TrialSnapshot.State;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code export} and {@code import} on one real cluster. The last two tests kill its nodes. */
@Tag("full")
@Tag("long")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ExchangeEndToEndTest {

  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration DAY = Duration.ofDays(1);
  private static final byte[] BINARY = {(byte) 0xFF, 0, '\r', '\n'};

  @TempDir private static Path directory;
  private static TrialCluster cluster;
  private static ApexClient client;

  @BeforeAll
  static void start() throws IOException {
    cluster = TrialCluster.make(directory.resolve("c"), 3, 3, Map.of());
    assertTrue(cluster.heal(TIMEOUT));
    client = ApexClient.builder(String.join(",", cluster.addresses())).timeout(TIMEOUT).build();
  }

  @AfterAll
  static void stop() throws IOException {
    try (TrialCluster nodes = cluster) {
      client.close();
    }
  }

  @Test
  @Order(1)
  void whatIsExportedComesBackWithItsExpiryAndKeyspace() throws IOException {
    byte[] longest = new byte[ClientRequest.MAX_VALUE_BYTES];
    new Random(1).nextBytes(longest);
    byte[] longestKey = new byte[4096];
    keyspace("create", "carts", "--kind=quorum", "--read=3", "--write=2", "--grace=7m");
    client.keyspace("carts").put(BINARY, longest);
    client.put(longestKey, longest, DAY);
    client.put(BINARY, new byte[0]);
    client.put("word", "lock", DAY);
    Path file = directory.resolve("all.jsonl.gz");
    try (Lock lock = client.lock("lock", DAY);
        Lease lease = client.lease("{w}", DAY)) {
      lease.put("{w}:address", "here");
      String summary = apex("export", file.toString(), "--json").ended(0).out();
      assertTrue(summary.contains("\"keys\":6,\"expiringKeys\":4,\"locksLeftOut\":1"), summary);
    }
    byte[] written = Files.readAllBytes(file);
    assertSays("never overwrites", apex("export", file.toString()).ended(64).err());
    assertArrayEquals(written, Files.readAllBytes(file));
    client.scan("").forEach(key -> client.delete(key.key()));
    keyspace("drop", "carts", "--yes");

    for (int run = 0; run < 2; run++) {
      assertSays("imported 6 keys", apex("import", file.toString()).ended(0).out());
    }
    assertArrayEquals(longest, client.get(longestKey).orElseThrow());
    assertArrayEquals(longest, client.keyspace("carts").get(BINARY).orElseThrow());
    assertEquals(ApexClient.FOREVER, client.timeToLive(BINARY).orElseThrow());
    assertLivesForADay(longestKey);
    assertLivesForADay("{w}:address".getBytes(UTF_8));
    assertEquals("lock", client.get("word").orElseThrow());
    assertFalse(client.get("lock").isPresent());
    assertEquals(
        """
        {"apexkv":"begin","format":1}
        {"apexkv":"keyspace","name":"carts","copies":3,"read":3,"write":2,"sloppy":false,\
        "graceMillis":420000}
        {"apexkv":"end","keys":0}
        """,
        apex("export", "--keyspace", "carts", "--prefix", "word").ended(0).out());
  }

  @Test
  @Order(2)
  void exportAndAtomicScansShowOneMomentBesideAWriter() {
    IntStream.range(0, 3_000)
        .mapToObj(i -> client.putAsync("moved:m" + i, ""))
        .toList()
        .forEach(CompletableFuture::join);
    client.put("moved:a", "");
    AtomicBoolean isOver = new AtomicBoolean();
    CompletableFuture<Void> writer =
        CompletableFuture.runAsync(
            () -> {
              while (!isOver.get()) {
                client.transact(new Transaction().delete("moved:a").put("moved:z", ""));
                client.transact(new Transaction().delete("moved:z").put("moved:a", ""));
              }
            },
            Thread::startVirtualThread);
    try {
      for (int i = 0; i < 5; i++) {
        assertSays("\"keys\":3001}", apex("export", "--prefix", "moved:").ended(0).out());
        assertEquals(
            3_001, apex("cli", "KEYS", "moved:", "--atomic").ended(0).out().lines().count());
        assertEquals(3_001, client.scanAtomic(Scan.prefix("moved:")).size());
      }
    } finally {
      isOver.set(true);
      writer.join();
    }
    assertEquals(
        List.of("moved:m999", "moved:m998"),
        client.scanAtomic(Scan.prefix("moved:").backwards().keysOnly().limit(2)).stream()
            .map(KeyValue::keyText)
            .toList());
    client
        .keys(Scan.prefix("moved:"))
        .map(client::deleteAsync)
        .toList()
        .forEach(CompletableFuture::join);
  }

  @Test
  @Order(2)
  void aKeyThatChangesAfterTheScanGetsValueAndExpiryOfOneMoment() {
    client.put("race:changed", "old", DAY);
    client.put("race:deleted", "old");
    List<KeyValue> scanned = client.scan("race:").toList();
    client.put("race:changed", "new");
    client.delete("race:deleted");
    List<PortableEntry> read = new ExpiryReader(client).read(scanned);
    assertEquals(1, read.size());
    assertEquals("new", new String(read.getFirst().value(), UTF_8));
    assertNull(read.getFirst().expiry());
  }

  @Test
  @Order(3)
  void whatTheClusterCannotTakeIsNamedAndTheRestIsImported() throws IOException {
    keyspace("create", "seen", "--kind=quorum");
    String lines =
        """
        {"key":"","value":""}
        {"key":"%s","value":""}
        {"key":"k","value":"%s"}
        {"key":"k","value":"","keyspace":"none"}
        {"key":"k","value":"","keyspace":"seen","expiry":"2099-01-01T00:00:00Z"}
        {"key":"k","value":"","expiry":"9999-01-01T00:00:00Z"}
        {"key":"good","value":"yes"}
        """
            .formatted("k".repeat(4097), "v".repeat(ClientRequest.MAX_VALUE_BYTES + 1));
    Path file = Files.writeString(directory.resolve("bad.jsonl"), lines);
    List<String> said = apex("import", file.toString(), "--json").ended(2).out().lines().toList();
    List<String> causes =
        List.of("invalid", "too large", "too large", "keyspace", "keyspace", "too large");
    for (int i = 0; i < causes.size(); i++) {
      assertSays("\"%s\",\"place\":\"line %d\"".formatted(causes.get(i), i + 1), said.get(i));
    }
    assertEquals("{\"imported\":1,\"leftOut\":6,\"finished\":true}", said.getLast());
    assertEquals("yes", client.get("good").orElseThrow());
  }

  @Test
  @Order(4)
  void aRedisMayRequireAClientCertificate() throws Exception {
    CertFolder tls = Keys.make(directory.resolve("tls")).folder();
    int port = Ports.oneFree();
    try (SpawnedRedis redis =
        SpawnedRedis.startOrSkip(
            directory,
            "pw",
            "tls-port " + port,
            "tls-protocols TLSv1.2",
            "tls-ca-cert-file tls/ca.pem",
            "tls-cert-file tls/node.pem",
            "tls-key-file tls/node-key.pem")) {
      redis.run("SET", "mutual", "tls");
      String url = "rediss://:pw@127.0.0.1:" + port;
      String ca = "--redis-cacert=" + tls.certificate("ca");
      apex("import", "redis://" + redis.address(), ca).ended(64).said("rediss://");
      apex("import", url, ca).ended(3).said("--redis-cert");
      apex(
              "import",
              url,
              ca,
              "--redis-cert=" + tls.certificate("client"),
              "--redis-key=" + tls.key("client"))
          .ended(0);
      assertEquals("tls", client.get("mutual").orElseThrow());
    }
  }

  @Test
  @Order(4)
  void theStringsOfARealRedisAreImportedAndTheRestIsNamed() throws Exception {
    try (SpawnedRedis redis = SpawnedRedis.startOrSkip(directory, "s3cr@t")) {
      redis.run("SET", "r:zero", "of database 0");
      redis.run("SELECT", "2");
      redis.run(
          "EVAL", "local b = '\\255\\0\\r\\n' redis.call('SET', 'r:' .. b, b, 'EX', 86400)", "0");
      redis.run("HSET", "r:hash", "a", "b");
      redis.run("SETRANGE", "r:large", "1048576", "x");
      redis.run("SET", "k".repeat(5000), "v");
      for (int i = 0; i < 1500; i++) { // several pages of a SCAN
        redis.run("SET", "r:" + i, "v" + i);
      }
      redis.run("ACL", "SETUSER", "reader", "on", ">other", "~*", "+@read", "+select");

      ApexRun run = apex("import", "redis://:s3cr%40t@" + redis.address() + "/2").ended(2);
      assertSays("imported 1501 keys", run.out());
      assertSays("key 'r:hash': it is a hash", run.err());
      assertSays("key 'r:large': the value has 1048577 bytes", run.err());
      assertSays("the key has 5000 bytes", run.err());
      assertSays("database 0 is not read", run.err());
      assertEquals(1501, client.keys("r:").count());
      assertEquals("v1499", client.get("r:1499").orElseThrow());
      assertEquals(ApexClient.FOREVER, client.timeToLive("r:0").orElseThrow());
      byte[] binaryKey = {'r', ':', (byte) 0xFF, 0, '\r', '\n'};
      assertArrayEquals(BINARY, client.get(binaryKey).orElseThrow());
      assertLivesForADay(binaryKey);

      String password = Files.writeString(directory.resolve("password"), "other\n").toString();
      String reader = "redis://reader@" + redis.address() + "/0";
      apex("import", reader, "--password-file", password).ended(2).said("+info");
      redis.run("ACL", "SETUSER", "reader", "+info");
      apex("import", reader, "--password-file", password).ended(0);
      assertEquals("of database 0", client.get("r:zero").orElseThrow());
      run = apex("import", "redis://s3cr@t@" + redis.address()).ended(2);
      assertSays("database 2: it has 1504 keys", run.err());
      run = apex("import", "redis://:mistyped@" + redis.address()).ended(64);
      assertFalse(run.err().contains("mistyped"), run::err);
    }
  }

  @Test
  @Order(4)
  void aReplicaIsImportedOnlyWhileItHearsFromItsMaster(@TempDir Path first, @TempDir Path second)
      throws Exception {
    try (SpawnedRedis master = SpawnedRedis.startOrSkip(first, "pw", "repl-diskless-sync no");
        SpawnedRedis replica = SpawnedRedis.startOrSkip(second, "pw", "masterauth pw")) {
      master.run("CONFIG", "SET", "repl-ping-replica-period", "1");
      master.run("SET", "copied", "old");
      replica.run("REPLICAOF", "127.0.0.1", master.address().replaceFirst(".*:", ""));
      replica.awaitInfo("master_link_status:up");
      String url = "redis://:pw@" + replica.address();
      apex("import", url).ended(0);
      assertEquals("old", client.get("copied").orElseThrow());

      client.put("copied", "newer");
      master.run("CONFIG", "SET", "repl-ping-replica-period", "1000000");
      master.run("SET", "copied", "old"); // so that no ping is in flight afterwards
      master.run("WAIT", "1", "0");
      apex("import", url, "--timeout=5").ended(1).said("nothing from its master");
      master.run("CONFIG", "SET", "requirepass", "rotated");
      master.run("CLIENT", "KILL", "TYPE", "replica");
      replica.awaitInfo("master_link_status:down");
      apex("import", url).ended(1).said("--allow-stale");
      assertEquals("newer", client.get("copied").orElseThrow());
      apex("import", url, "--allow-stale").ended(0);
      assertEquals("old", client.get("copied").orElseThrow());
    }
  }

  @Test
  @Order(5)
  void theLastLineOfEachKeyWinsThoughTheLeaderIsKilled() {
    keyspace("create", "seen", "--kind=quorum");
    int keys = 1000;
    InputStream secondHalf =
        new ByteArrayInputStream(rounds(keys, 3, 4)) {
          @Override
          public synchronized int read(byte[] buffer, int offset, int length) {
            if (pos == 0) {
              killLeader();
            }
            return super.read(buffer, offset, length);
          }
        };
    InputStream usual = System.in;
    System.setIn(new SequenceInputStream(new ByteArrayInputStream(rounds(keys, 1, 2)), secondHalf));
    try {
      assertSays("imported " + 8 * keys + " keys", apex("import").ended(0).out());
    } finally {
      System.setIn(usual);
    }
    for (String keyspace : List.of("default", "seen")) {
      String lines = apex("export", "--prefix=n:", "--keyspace", keyspace).ended(0).out();
      assertEquals(keys, lines.lines().filter(line -> line.contains("\"round 4\"")).count());
    }
  }

  @Test
  @Order(6)
  void aClusterWithoutAMajorityGivesNoFileAndTakesNoImport() throws IOException {
    while (cluster.look().nodes().stream().filter(State.DOWN::equals).count() < 2) {
      killLeader();
    }
    Path folder = Files.createDirectory(directory.resolve("none"));
    assertSays("no file", apex("export", folder + "/a", "--timeout=1").ended(1).err());
    try (Stream<Path> files = Files.list(folder)) {
      assertEquals(List.of(), files.toList());
    }
    Path file = Files.writeString(folder.resolve("b"), "{\"key\":\"a\",\"value\":\"b\"}");
    assertSays("'a' of line 1", apex("import", file.toString(), "--timeout=1").ended(1).err());
  }

  private static void killLeader() {
    int leader = 0;
    while (leader == 0) {
      leader = cluster.look().leader();
    }
    cluster.kill(leader);
  }

  private static byte[] rounds(int keys, int first, int last) {
    StringBuilder lines = new StringBuilder();
    for (int round = first; round <= last; round++) {
      for (int i = 0; i < 2 * keys; i++) {
        lines.append(
            "{\"key\":\"n:%d\",\"value\":\"round %d\",\"keyspace\":\"%s\"}\n"
                .formatted(i / 2, round, i % 2 == 0 ? "default" : "seen"));
      }
    }
    return lines.toString().getBytes(UTF_8);
  }

  private static void assertLivesForADay(byte[] key) {
    Duration left = client.timeToLive(key).orElseThrow();
    assertTrue(left.minus(DAY).abs().toMinutes() < 30, left::toString);
  }

  private static void assertSays(String part, String text) {
    assertTrue(text.contains(part), text);
  }

  private static void keyspace(String... arguments) {
    apex(Stream.concat(Stream.of("keyspace"), Stream.of(arguments)).toArray(String[]::new))
        .ended(0);
  }

  private static ApexRun apex(String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.add("--servers=" + String.join(",", cluster.addresses()));
    return ApexRun.of(all);
  }
}
