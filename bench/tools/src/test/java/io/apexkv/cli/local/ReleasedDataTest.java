package io.apexkv.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.NodeConnection;
import io.apexkv.admin.NodeDialer;
import io.apexkv.cli.ApexRun;
import io.apexkv.cli.local.ReleasedArchive.ExpectedKey;
import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.process.LocalCluster;
import io.apexkv.cli.process.PortList;
import io.apexkv.client.ApexClient;
import io.apexkv.client.Item;
import io.apexkv.client.core.Scan;
import io.apexkv.client.core.Transaction;
import io.apexkv.embedded.ApexNode;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClusterLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What a release has stored opens by the documented commands, and every key, version, expiry, lease
 * and quorum value is there.
 */
@Tag("full")
@Timeout(value = 400, unit = TimeUnit.SECONDS, threadMode = ThreadMode.SEPARATE_THREAD)
class ReleasedDataTest {

  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final HexFormat HEX = HexFormat.of();
  private static final String TRANSACTION_PREFIX = HEX.formatHex("txn:".getBytes(UTF_8));

  /** Log time stands still in a cluster below level 2. The maker's and this test's time pass. */
  private static final long MAX_SECONDS_PASSED = 3600;

  /** No archive is older. A restore counts the time since its backup. */
  private static final Instant MADE = Instant.parse("2026-12-26T00:00:00Z");

  @TempDir private Path directory;

  /** Then downtime counts for expiry, and backups and exports have a keyspace with three copies. */
  private boolean isLevelTwo;

  private String restoreCommand = "restore";

  static List<String> archives() throws IOException {
    List<String> names = ReleasedArchive.names();
    assertTrue(names.size() >= 27, () -> "an archive is gone: " + names);
    return names;
  }

  @AfterEach
  void stop() {
    ApexRun.on(local(), "down", "--timeout", "0");
  }

  /** A release restores to other log indexes, so a cluster of both kinds of nodes loses writes. */
  @Test
  void aRestoredNodeHasAnotherClusterIdThanOneThatAReleaseRestores() throws Exception {
    ReleasedArchive.unpack("255c56e3/backup", directory);
    String backup = directory.resolve("backup").toString();
    String data = directory.resolve("data").toString();

    String said =
        ApexRun.apex("restore", backup, "--cluster", "5eed", "--id", "1", data).ended(0).out();
    Matcher ids = Pattern.compile("(?s)checksum (\\w{8}).*cluster (\\w{32})").matcher(said);
    assertTrue(ids.find(), said);
    assertNotEquals(ids.group(1) + "0".repeat(20) + "5eed", ids.group(2));
  }

  @ParameterizedTest
  @MethodSource("archives")
  void everythingIsThere(String archive) throws IOException, InterruptedException {
    List<ExpectedKey> expected = ReleasedArchive.unpack(archive, directory);
    isLevelTwo = !archive.matches("(cadcf2c8|255c56e3)/.*");
    if (Files.exists(directory.resolve("member"))) {
      try (ReleasedEtcdMember member = new ReleasedEtcdMember(directory)) {
        requireAnswers(member::etcdctl);
      }
      return;
    }
    if (Files.exists(directory.resolve("embedded"))) {
      try (ApexNode node = ApexNode.start(directory.resolve("embedded"))) {
        requireKeys(List.of(node.address()), expected);
      }
    } else if (Files.exists(directory.resolve("snapshot"))) {
      ApexRun.on(local(), "up", "--ports", Ports.someFree(1).toString(), "--timeout", "240")
          .ended(0);
      ApexRun.on(local(), "import --keyspace etcd", directory.resolve("snapshot").toString())
          .ended(archive.startsWith("346aca25/") ? 2 : 0); // 0.2.0 saved no users
    } else if (!Files.exists(directory.resolve("campaign"))) {
      requireKeys(start(), expected);
    }
    if (expected.isEmpty() || Files.exists(directory.resolve("answers.tsv"))) {
      requireAnswers(ApexRun::of);
    }
  }

  private void requireKeys(List<String> addresses, List<ExpectedKey> expected)
      throws IOException, InterruptedException {
    for (String address : addresses) {
      requireLevelAndIdentity(address);
    }
    try (ApexClient client = connect(addresses)) {
      List<ExpectedKey> linearizable = new ArrayList<>();
      for (ExpectedKey key : expected) {
        if (key.keyspace().equals("default")) {
          linearizable.add(key);
        } else {
          requireValue(key, client.keyspace(key.keyspace()).get(HEX.parseHex(key.key())));
        }
      }
      requireItems(client, linearizable);
      requireNoOtherKeys(client, linearizable);
      requireLeases(client, linearizable);
    }
  }

  /**
   * Group 0's first leader writes both, and the other nodes apply that map a moment later. A saved
   * hold keeps the level at 4.
   */
  private static void requireLevelAndIdentity(String address)
      throws IOException, InterruptedException {
    try (NodeConnection node = NodeDialer.PLAIN.connection(address, TIMEOUT)) {
      Instant end = Instant.now().plus(TIMEOUT);
      ClusterMap map = node.map().map();
      while (map.level() < ClusterLevel.OLDEST || map.incarnation() == 0) {
        assertTrue(Instant.now().isBefore(end), address + " has the map " + map);
        Thread.sleep(100);
        map = node.map().map();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"255c56e3/backup", "7ab97695/backup-3"})
  void everythingIsThereInSixteenGroups(String archive) throws IOException, InterruptedException {
    restoreCommand = "restore --groups 16";
    everythingIsThere(archive);
    LocalCluster cluster = LocalCluster.read(new ClusterFiles(local()));
    assertEquals(16, cluster.groups());

    Transaction untagged = new Transaction();
    for (int i = 0; i < Clauses.MOST; i++) {
      untagged.increment("untagged" + i, i);
    }
    try (ApexClient client = connect(cluster.addresses())) {
      assertTrue(client.transact(untagged).succeeded());
      for (int i = 0; i < Clauses.MOST; i++) {
        assertEquals(Optional.of("" + i), client.get("untagged" + i));
      }
    }
  }

  private static ApexClient connect(List<String> addresses) {
    return ApexClient.builder(String.join(",", addresses)).timeout(TIMEOUT).build();
  }

  private void requireAnswers(Function<List<String>, ApexRun> program) throws IOException {
    for (String line : Files.readAllLines(directory.resolve("answers.tsv"))) {
      String[] row = line.split("\t", -1);
      List<String> words =
          Stream.of(row[0].split(" ")).map(word -> word.replace("@/", directory + "/")).toList();
      String output = program.apply(words).ended(Integer.parseInt(row[1])).out();
      assertTrue(output.contains(row[2].replace("\\n", "\n")), () -> line + "\n" + output);
    }
  }

  private Path local() {
    return directory.resolve("up");
  }

  /** Returns the addresses of the nodes. */
  private List<String> start() throws IOException {
    String backup = directory.resolve("backup").toString();
    if (Files.exists(directory.resolve("joined"))) {
      ApexRun.apex("verify", directory.resolve("joined").toString()).ended(0);
    }
    if (Files.exists(directory.resolve("nodes"))) {
      try (Stream<Path> nodes = Files.list(directory.resolve("nodes"))) {
        ApexRun.of(Stream.concat(Stream.of("migrate", backup), nodes.map(Path::toString)).toList())
            .ended(0);
      }
    }
    PortList ports = Ports.someFree(Files.exists(local()) || isLevelTwo ? 3 : 1);
    if (Files.exists(local())) {
      // Not by --ports: 'up' refuses that once a node has joined, also if it has left again.
      ClusterFiles files = new ClusterFiles(local());
      Path settings = (Files.exists(files.migrated().root()) ? files.migrated() : files).cluster();
      Files.writeString(
          settings, Files.readString(settings).replaceAll("(?m)^ports=.*", "ports=" + ports));
    } else if (Files.exists(directory.resolve("export"))) {
      ApexRun.on(local(), "up", "--ports", ports.toString(), "--timeout", "240").ended(0);
      ApexRun.on(local(), "import", directory.resolve("export").toString()).ended(0);
    } else {
      ApexRun.on(local(), restoreCommand, backup, "--ports", ports.toString()).ended(0);
    }
    ApexRun.on(local(), "up", "--timeout", "240").ended(0);
    return ports.ports().stream().map(port -> LocalCluster.HOST + ":" + port).toList();
  }

  private void requireItems(ApexClient client, List<ExpectedKey> expected) {
    List<CompletableFuture<Optional<Item>>> items =
        expected.stream().map(key -> client.getItemAsync(HEX.parseHex(key.key()))).toList();
    Map<String, Boolean> isCommitted = new HashMap<>();
    for (int i = 0; i < expected.size(); i++) {
      ExpectedKey key = expected.get(i);
      Optional<Item> item = items.get(i).join();
      requireValue(key, item.map(Item::value));
      if (key.value().startsWith(TRANSACTION_PREFIX)) {
        assertEquals(
            isCommitted.computeIfAbsent(key.value(), _ -> item.isPresent()),
            item.isPresent(),
            () -> "half a transaction: " + name(key));
      }
      if (key.version() != 0) {
        assertEquals(key.version(), item.orElseThrow().version(), () -> "version of " + name(key));
      }
      if (key.version() != 0 || key.secondsToLive() != 0) {
        requireExpiry(client, key);
      }
    }
    ExpectedKey any =
        expected.stream().filter(key -> key.state().equals("present")).toList().getFirst();
    byte[] key = HEX.parseHex(any.key());
    long version = client.getItem(key).orElseThrow().version();
    assertTrue(client.compareAndSet(key, version, HEX.parseHex(any.value())));
    assertTrue(client.getItem(key).orElseThrow().version() > version, "versions grow");
  }

  private static void requireValue(ExpectedKey key, Optional<byte[]> found) {
    boolean isPresent =
        key.state().equals("unknown") ? found.isPresent() : key.state().equals("present");
    assertEquals(
        isPresent ? Optional.of(key.value()) : Optional.empty(),
        found.map(HEX::formatHex),
        () -> "value of " + name(key));
  }

  private void requireExpiry(ApexClient client, ExpectedKey key) {
    long left = client.timeToLive(HEX.parseHex(key.key())).orElseThrow().toSeconds();
    long set = key.secondsToLive() == 0 ? ApexClient.FOREVER.toSeconds() : key.secondsToLive();
    long age = Math.max(0, Duration.between(MADE, Instant.now()).toSeconds());
    long maxPassed =
        MAX_SECONDS_PASSED + (isLevelTwo || Files.exists(directory.resolve("backup")) ? age : 0);
    assertTrue(
        left <= set && left > set - maxPassed,
        () -> name(key) + " has " + left + " s to live, expected about " + set);
  }

  private static void requireNoOtherKeys(ApexClient client, List<ExpectedKey> expected) {
    Set<String> listed = new TreeSet<>();
    client.keys(Scan.all()).map(HEX::formatHex).forEach(listed::add);
    for (ExpectedKey key : expected) {
      boolean wasListed = !key.state().equals("absent") && listed.remove(key.key());
      assertTrue(wasListed || !key.state().equals("present"), () -> "no scan has " + name(key));
    }
    assertEquals(Set.of(), listed, "keys that nobody has written");
  }

  /** A key belongs to its lease if it ends with it, and no other key does. */
  private void requireLeases(ApexClient client, List<ExpectedKey> expected) {
    for (String lease : new TreeSet<>(expected.stream().map(ExpectedKey::lease).toList())) {
      if (!lease.isEmpty()) {
        List<ExpectedKey> keys =
            expected.stream().filter(key -> key.lease().equals(lease)).toList();
        long before = client.keys(Scan.all()).count();
        ApexRun.on(local(), "cli", "-c", "REVOKE " + lease, "--timeout", "120").ended(0);
        for (ExpectedKey key : keys) {
          assertFalse(
              client.get(HEX.parseHex(key.key())).isPresent(),
              () -> name(key) + " outlives " + lease);
        }
        assertEquals(before - keys.size(), client.keys(Scan.all()).count());
      }
    }
  }

  private static String name(ExpectedKey key) {
    String text = new String(HEX.parseHex(key.key()), UTF_8).replaceAll("\\p{Cntrl}", "?");
    return "'" + text + "' in " + key.keyspace();
  }
}
