package io.apexkv.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.cli.ApexRun;
import io.apexkv.cli.status.HistoryCatalog;
import io.apexkv.client.ApexClient;
import io.apexkv.kernel.users.UserReport;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real servers are lost for good, and with them the majority. */
@Timeout(value = 180, unit = TimeUnit.SECONDS, threadMode = ThreadMode.SEPARATE_THREAD)
@Tag("full")
@Tag("long")
class RefoundEndToEndTest extends LocalClusterFixture {

  @Test
  void theSurvivorGoesOnOnlyWhenTheOperatorNamesTheLostAndAcceptsTheLoss() {
    upSmall("durable");
    apex("refound").said("No group has lost its majority");
    apex("kill", "3"); // so that server 1 has the write
    apex("cli", "PUT", "k", "kept").said("OK");
    apex("explain", "k").said("voted for it");
    apex("salvage").ended(64).said("server 3 does not answer");
    apex("kill", "all");
    apex("restart", "1");

    apex("explain").said("there is no answer from servers 2 and 3");
    apex("refound").said("Partition 1 keeps the log of server 1").said("a removed user may return");
    apex("refound", "--accept-loss").said("nothing was changed");
    apex("refound", "--lost", "2", "--accept-loss").said("nothing was changed");
    apex("refound", "--lost", "2,3", "--accept-loss")
        .said("Every group has a leader again")
        .said("These users remain: default (admin).");
    apex("cli", "GET", "k").said("kept");
  }

  @Test
  void afterAnUnsafeCrashTheLossOfOneServerIsTheLossOfTheMajority() {

    upSmall("unsafe");
    apex("cli", "PUT", "k", "kept").said("OK");
    apex("restart", "all"); // so that the write is on the disks
    apex("kill", "all");
    apex("restart", "1");
    apex("restart", "2", "--timeout", "1"); // no leader comes

    awaitSays("an election needs all voters", "explain");
    apex("refound").said("crashed with unsafe durability");
    apex("refound", "--lost", "3", "--accept-loss").said("Every group has a leader again");
    apex("cli", "GET", "k").said("kept");
    apex("status").said("Copies are missing");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theLossOfUsersStoresATableThatAdmitsNoAnonymousClient(boolean losesAll) throws IOException {
    apex("up --secure --segment-bytes 4m --memory 128m", "--ports", Ports.someFree(1).toString())
        .ended(0);
    apex("user grant default admin").ended(0);
    apex("user revoke default admin").ended(0);
    apex("cli PUT k secret").ended(0);
    apex("down").ended(0);
    try (DirectoryStream<Path> segments = Files.newDirectoryStream(files().data(1), "wal-*1")) {
      Path log = segments.iterator().next();
      byte[] bytes = Files.readAllBytes(log);
      String text = new String(bytes, StandardCharsets.ISO_8859_1);
      bytes[losesAll ? text.indexOf("reader") : text.lastIndexOf("reader")]++;
      Files.write(log, bytes);
    }
    apex("up", "--timeout", "1");
    awaitSays("The log is damaged", "refound");
    apex("refound", "--accept-loss").ended(0);

    String address = cluster("apex").addresses().getFirst();
    UserReport report = AdminClient.of(address, Duration.ofSeconds(10)).call(NodeConnection::users);
    assertTrue(report.version() > 0 && report.isKept(), report.toString());
    assertEquals(List.of(), report.table().users().getFirst().roles());
    assertEquals(!losesAll, report.table().hasLogins());
  }

  @Test
  void refoundAndSalvageKeepEveryReadableKeyAndSetTheFilesAside() throws IOException {
    apex(
            "up --segment-bytes 8m --log-budget 32m --memory 128m",
            "--ports",
            Ports.someFree(2).toString())
        .ended(0);
    int keys = 240;
    String value = "v".repeat(500_000);
    try (ApexClient client = connect("apex")) {
      for (int i = 0; i < keys; i++) {
        client.put("k" + i, i + value);
      }
    }
    apex("down").ended(0);
    List<Path> tables = tables();
    flipOneBitEach(tables);
    apex("up", "--timeout", "5");
    awaitSays("2 of 2 nodes serving", "status");
    apex("scrub", "--wait").ended(1);
    awaitSays("no intact copy: the keys from 'k", "status");
    awaitSays("If you are sure", "salvage");
    assertFalse(apex("status").says("refound"));
    assertFalse(apex("explain").says("refound"));
    apex("kill", "2");
    awaitSays("Partition 1 keeps the log of server 1", "refound");

    apex("refound", "--lost", "2", "--accept-loss").said("Every group has a leader again");
    awaitSays("If you are sure", "salvage");
    apex("salvage").said("INTACT keys of these ranges are deleted too");

    Path blocker = Files.createFile(files().data(1).resolve("set-aside"));
    apex("salvage", "--accept-loss").ended(1).said("nothing was changed");
    Files.delete(blocker);
    ApexRun run = apex("salvage", "--accept-loss").ended(0).said("Given up");
    try (ApexClient client = connect("apex")) {
      long absent = IntStream.range(0, keys).filter(i -> client.get("k" + i).isEmpty()).count();
      assertTrue(absent > 0 && absent <= tables.size(), absent + " keys are absent");
    }
    apex("down").ended(0);

    String path =
        run.out().lines().filter(line -> line.contains("set-aside")).findAny().orElseThrow();
    Path aside = Files.move(Path.of(path.strip()), directory.resolve("aside"));
    Files.move(files().data(1), directory.resolve("salvaged"));
    Files.move(aside, files().data(1));
    flipOneBitEach(tables); // undoes the damage
    apex("restart", "1");
    try (ApexClient client = connect("apex")) {
      for (int i = 0; i < keys; i++) {
        assertEquals(i + value, client.get("k" + i).orElseThrow());
      }
    }
  }

  @Test
  void aCorruptSnapshotCostsNoKeyInTablesByDefault() throws Exception {
    apex(
            "up --segment-bytes 4m --log-budget 16m --memory 128m --spill-at 4m",
            "--ports",
            Ports.someFree(1).toString())
        .ended(0);
    apex("keyspace create etcd --kind history").ended(0);
    int id = HistoryCatalog.ask(cluster("apex").addresses()).require("etcd").id();
    String salvaged = "salvaged-" + id;
    apex("role grant etcd" + id + "-auth-enabled monitor")
        .ended(0); // as 'etcdctl auth enable' does
    apex("cli --keyspace etcd PUT pod running").ended(0);
    try (ApexClient client = connect("apex")) {
      client.put("flushed", "intact");
      for (int i = 0; i < 400; i++) {
        client.put("k" + Math.min(i, 100), "v".repeat(100_000)); // overwrites turn the log over
      }
    }
    apex("down").ended(0);
    try (DirectoryStream<Path> snapshots =
        Files.newDirectoryStream(files().data(1), "snapshot-*00010[01]")) {
      for (Path snapshot : snapshots) {
        byte[] bytes = Files.readAllBytes(snapshot);
        Arrays.fill(bytes, 512, 8192, (byte) 0); // the key filter and the manifest
        Arrays.fill(bytes, 16 << 10, bytes.length, (byte) 0);
        Files.write(snapshot, bytes);
      }
    }
    apex("up", "--timeout", "1");
    awaitSays("older values and deleted keys may return", "refound");
    apex("refound").said("salvaged-ID").said("holder still runs").said("Redis lock");
    apex("refound", "--hide-older-values")
        .said("ALL keys in its tables")
        .said("--hide-older-values --accept-loss");
    apex("refound", "--keep-older-values", "--hide-older-values").ended(64).said("contradict");
    apex("refound", "--accept-loss")
        .ended(0)
        .said("Partition 1: kept")
        .said("removed 0 readable keys")
        .said("lost their names: " + salvaged)
        .said("unfinished import or a dropped keyspace");
    apex("cli", "GET", "flushed").said("intact");
    assertEndpointStaysClosed(id, salvaged);
  }

  private void assertEndpointStaysClosed(int id, String salvaged) throws Exception {
    String address = cluster("apex").addresses().getFirst();
    Process endpoint = launch("etcd", "--port=0", "--servers=" + address);
    try (BufferedReader log = endpoint.inputReader()) {
      String first =
          log.lines().filter(line -> line.contains("keyspace 'etcd'")).findFirst().orElseThrow();
      assertTrue(first.contains("renamed it to " + salvaged), first);
    } finally {
      endpoint.destroyForcibly().waitFor();
    }
    apex("down").ended(0);
    String port = Ports.someFree(1).toString();
    Process node =
        launch(
            "node",
            "--id=1",
            "--cluster-key=" + files().root().resolve("cluster-key"),
            "--port=" + address.replaceFirst(".*:", ""),
            "--peers=" + address + ":1",
            "--data-dir=" + files().data(1),
            "--memory=128m",
            "--segment-bytes=4m",
            "--log-budget=16m",
            "--etcd-port=" + port,
            "--etcd-keyspace=" + salvaged);
    try (BufferedReader log = node.inputReader()) {
      List<String> start =
          log.lines().takeWhile(line -> !line.contains("serves the keyspace")).toList();
      assertFalse(node.waitFor(100, TimeUnit.MILLISECONDS), start::toString);
      String refusal = getPod(port);
      assertTrue(refusal.contains("user name is empty"), refusal);
      apex("role remove etcd" + id + "-auth-enabled").ended(0);
      while (!getPod(port).contains("cnVubmluZw==")) { // "running"
        Thread.sleep(100);
      }
    } finally {
      node.destroyForcibly().waitFor();
    }
  }

  private static String getPod(String port) throws IOException, InterruptedException {
    HttpRequest range =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v3/kv/range"))
            .version(HttpClient.Version.HTTP_1_1)
            .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"cG9k\"}"))
            .build();
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client.send(range, HttpResponse.BodyHandlers.ofString()).body();
    }
  }

  private static Process launch(String... arguments) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            "io.apexkv.cli.Main");
    builder.command().addAll(List.of(arguments));
    return builder.redirectErrorStream(true).start();
  }

  private List<Path> tables() throws IOException {
    try (Stream<Path> all = Files.walk(files().root())) {
      return all.filter(file -> String.valueOf(file.getFileName()).startsWith("table-")).toList();
    }
  }

  /** Skips the tables that a start has deleted because no snapshot needed them. */
  private static void flipOneBitEach(List<Path> tables) throws IOException {
    for (Path table : tables.stream().filter(Files::exists).toList()) {
      try (FileChannel file =
          FileChannel.open(table, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
        ByteBuffer one = ByteBuffer.allocate(1);
        file.read(one, 5000);
        file.write(one.put(0, (byte) (one.get(0) ^ 1)).clear(), 5000);
      }
    }
  }

  /** Repeats a command until it says something, or fails with its last output. */
  private void awaitSays(String words, String command) {
    long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(45);
    ApexRun run = apex(command);
    while (!run.says(words) && System.nanoTime() - endNanos < 0) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
      run = apex(command);
    }
    run.said(words);
  }
}
