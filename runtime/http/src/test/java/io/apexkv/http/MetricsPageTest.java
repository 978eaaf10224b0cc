package io.apexkv.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeDialer;
import io.apexkv.client.ApexClient;
import io.apexkv.client.HistoryKeyspace;
import io.apexkv.client.core.Transaction;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TxnReport;
import io.apexkv.kernel.map.Holding;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.quorum.storage.Stamp;
import io.apexkv.server.tls.CertificateExpiry;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MetricsPageTest {

  private static final Path ROOT = Path.of("../..");

  private String text = "";
  private String keyspaces = "";
  private String cluster = "";

  /** Transactions that made the log long enough for a snapshot. */
  private int fillers;

  @BeforeAll
  @Timeout(120)
  void scrape(@TempDir Path directory) throws Exception {
    try (NodeWithHttp node = NodeWithHttp.start(directory, 1)) {
      node.ask("INVENTED /v1/kv/a");
      node.put("a", "1");
      node.put("a", "2", "If-None-Match: *");
      node.ask("GET /v1/kv/b");
      try (ApexClient client = ApexClient.connect(node.served().localAddress())) {
        assertFalse(client.compareAndSet("a", "0", "2"));
        while (node.served().meters().events(Trace.SNAPSHOT_WRITTEN) == 0) {
          client.transact(new Transaction().put("large", "v".repeat(1 << 20)));
          fillers++;
        }
        HistoryKeyspace config = client.history("config");
        config.create();
        config.put("a", "1");
        config.put("a", "2");
        for (int i = 0; i < 3; i++) {
          config.get("a");
        }
      }
      var certificate =
          new CertificateExpiry(
              CertificateExpiry.Kind.SERVER, Instant.ofEpochSecond(77), "CN=e", "");
      new AdminClient(NodeDialer.PLAIN, node.served().localAddress(), Duration.ofMinutes(1))
          .reportEndpoint("host:2379", List.of(certificate, certificate));

      // Groups and damages are missing if the node did not answer in time.
      for (int tries = 0;
          tries < 20
              && !(text.contains("apexkv_damages_open{") && text.contains("apexkv_history_keys{"));
          tries++) {
        text = node.ask("GET /metrics").body();
        Thread.sleep(100L * tries);
      }
      while (!keyspaces.contains("revision") || !cluster.contains("reads")) {
        keyspaces = node.ask("GET /v1/keyspaces").body();
        cluster = node.ask("GET /v1/cluster").body();
        Thread.sleep(10);
      }
    }
    assertFalse(text.contains("apexkv_quorum_"), "this cluster has no quorum keyspace");
    text += ofKeyspaces();
  }

  /** The metrics of a node with a keyspace and a peer. Each number is another one. */
  private static String ofKeyspaces() throws IOException {
    Keyspace carts = Keyspace.unplaced(7, new KeyspaceSettings("carts", 3, 2, 2, true, 60_000));
    Holding.Steps steps = new Holding.Steps(false, false, false, 0, 0);
    KeyspaceReport report =
        new KeyspaceReport(
            90_000,
            0,
            List.of(new Holding(7, 1, steps, 11, 12, Stamp.time(76_500), 14, 15, List.of())),
            new KeyspaceReport.Counts(21, 22, 23, 24, 25),
            List.of(new KeyspaceReport.Clock(2, -250)));
    KeyspaceScrape scrape =
        new KeyspaceScrape(new NodeKeyspaces(1, List.of(carts), report), new MetricFamilies());
    scrape.collect();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    PrometheusTextFormatWriter.create().write(out, scrape.metrics().build());
    return out.toString(UTF_8);
  }

  private double value(String series) {
    String start = "apexkv_" + series.replace('\'', '"') + " ";
    String line = text.lines().filter(one -> one.startsWith(start)).findFirst().orElseThrow();
    return Double.parseDouble(line.substring(start.length()));
  }

  @Test
  void requestsOfBothProtocolsAreCounted() {
    assertEquals(1, value("requests_total{command='put',outcome='ok'}"));
    assertEquals(2 + fillers, value("requests_total{command='txn',outcome='ok'}"));
    assertEquals(1, value("requests_total{command='cas',outcome='cas_failed'}"));
    assertEquals(1, value("request_duration_seconds_count{command='get',outcome='not_found'}"));
    assertTrue(value("request_duration_seconds_sum{command='get',outcome='not_found'}") > 0);
    assertEquals(1, value("http_request_duration_seconds_count{method='other',status='405'}"));
  }

  @Test
  void raftDiskAndMemoryAreReported() {
    assertEquals(1, value("group_role{group='1',role='leader'}"));
    assertEquals(0, value("group_role{group='1',role='follower'}"));
    assertEquals(2, value("elections_won_total"), "in group 1, and in the group of the map");
    assertEquals(2, value("client_connections"), "HTTP's own two; the other clients have left");
    assertTrue(value("group_applied_index{group='1'}") >= 4);
    assertTrue(value("disk_duration_seconds_count{file='wal',operation='write'}") >= 4);
    assertEquals(0, value("disk_usage_bytes{part='garbage'}"));
    assertTrue(value("disk_usage_bytes{part='log'}") > value("log_bytes"));
    assertTrue(value("disk_usage_bytes{part='free'}") > 0);
    assertTrue(value("disk_usage_bytes{part='free'}") < value("disk_size_bytes"));
    assertTrue(value("memory_taken_bytes") > 0);
    assertTrue(value("memory_taken_bytes") < value("memory_budget_bytes") / 2);
  }

  @Test
  void anIntactNodeReportsNoDamage() {
    assertEquals(0, value("damages_found_total"));
    assertEquals(0, value("damages_stuck{part='local_group'}"));
    assertEquals(0, value("peer_lagging{peer='1'}"));
    assertEquals(0, value("disk_hangs"));
    assertTrue(value("scrub_age_seconds") >= 0);
    assertTrue(value("disk_writable_bytes") > 0);
    assertTrue(value("disk_writable_bytes") < value("disk_size_bytes"));
    assertTrue(value("disk_free_bytes") > 0);
    assertTrue(value("disk_free_bytes") < value("disk_size_bytes"));
  }

  @Test
  void blockedKeysAreCountedByCoordinator() throws IOException {
    assertEquals(0, value("blocked_keys"));
    MetricFamilies metrics = new MetricFamilies();
    var row = new TxnReport.Blocked(2, 1, 5, 7000, List.of(UTF_8.encode("secret")));
    new TxnMetrics(new TxnReport(8, 9, List.of(row)), metrics).collect();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    PrometheusTextFormatWriter.create().write(out, metrics.build());
    assertEquals(
        List.of(
            "apexkv_blocked_keys{coordinator=\"1\",group=\"2\"} 5.0",
            "apexkv_cross_partition_commits_total 8.0",
            "apexkv_cross_partition_conflicts_total 9.0"),
        out.toString(UTF_8).lines().filter(line -> !line.startsWith("#")).toList());
  }

  @Test
  void keyspacesAndClocksAreReported() {
    assertEquals(11, value("keyspace_keys{keyspace='carts'}"));
    assertEquals(12, value("keyspace_tombstones{keyspace='carts'}"));
    assertEquals(13.5, value("keyspace_oldest_tombstone_seconds{keyspace='carts'}"));
    assertEquals(14, value("keyspace_hints{keyspace='carts'}"));
    assertEquals(15, value("keyspace_differing_copies{keyspace='carts'}"));
    assertEquals(21, value("quorum_reads_total"));
    assertEquals(22, value("quorum_writes_total"));
    assertEquals(23, value("quorum_sloppy_total"));
    assertEquals(24, value("quorum_read_repairs_total"));
    assertEquals(25, value("quorum_failures_total"));
    assertEquals(-0.25, value("peer_clock_ahead_seconds{peer='2'}"));
  }

  @Test
  void historyKeyspacesAreReportedWithoutTheRequestsOfMonitoring() {
    assertEquals(1, value("history_keys{keyspace='config'}"));
    assertEquals(3, value("history_revision{keyspace='config'}"));
    assertEquals(3, value("history_reads_total{keyspace='config'}"));
    assertEquals(2, value("history_writes_total{keyspace='config'}"));
    JsonNode listed = HttpCall.JSON.readTree(keyspaces).at("/keyspaces/1");
    assertEquals("history", listed.path("kind").asString());
    assertEquals(3, listed.path("reads").asInt());
    assertTrue(listed.path("bytes").asInt() > 0);
    assertEquals(1 + 3, HttpCall.JSON.readTree(cluster).at("/nodes/0/reads").asInt());
  }

  @Test
  void theCertificatesOfEndpointsAreReported() {
    String labels = "{etcd_endpoint='host:2379',kind='server',subject='CN=e'}";
    assertEquals(77, value("certificate_expiry_timestamp_seconds" + labels));
  }

  @Test
  void wholeSnapshotsAreTimed() {
    assertTrue(value("snapshot_duration_seconds_count{origin='saved'}") >= 1);
    assertTrue(value("snapshot_duration_seconds_sum{origin='saved'}") > 0);
    assertEquals(0, value("snapshot_duration_seconds_count{origin='fetched'}"));
    assertTrue(value("snapshot_bytes") > 1 << 20);
  }

  @Test
  void aSingleNodeTimesTheStagesOfItsLoopAndItsLog() {
    for (String stage :
        List.of(
            "loop_input", "loop_flush", "loop_output", "wal_queue", "wal_sync", "wal_completion")) {
      assertTrue(value("stage_duration_seconds_count{stage='" + stage + "'}") >= fillers, stage);
    }
    assertFalse(text.contains("stage=\"replication\""));
  }

  @Test
  @Tag("check")
  void grafanaTheAlertsAndTheDocsNameOnlyMetricsThatExist() throws IOException {
    for (String file :
        List.of("deploy/grafana-dashboard.json", "deploy/alerts.yml", "docs/reference/http.md")) {
      Matcher name = Pattern.compile("apexkv_\\w+").matcher(Files.readString(ROOT.resolve(file)));
      while (name.find()) {
        assertTrue(
            text.contains(name.group() + " ") || text.contains(name.group() + "{"), name.group());
      }
    }
  }

  @Test
  void promtoolHasNoComplaint() throws Exception {
    assertEquals("", promtool(text, "check", "metrics"));
  }

  @Test
  void theAlertRulesPassTheirTests() throws Exception {
    promtool("", "check", "config", ROOT.resolve("deploy/prometheus.yml").toString());
    promtool("", "test", "rules", ROOT.resolve("deploy/alerts.test.yml").toString());
  }

  /** Runs it, and returns its output. It must succeed. */
  private static String promtool(String input, String... arguments) throws Exception {
    String program = System.getProperty("apex.promtool", "/usr/bin/promtool");
    assumeTrue(
        Files.isExecutable(Path.of(program)),
        "no promtool here: install Debian's package prometheus, or set -Dapex.promtool=PROGRAM");
    List<String> command = Stream.concat(Stream.of(program), Stream.of(arguments)).toList();
    Process check = new ProcessBuilder(command).redirectErrorStream(true).start();
    try (OutputStream in = check.getOutputStream()) {
      in.write(input.getBytes(UTF_8));
    }
    String said = new String(check.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, check.waitFor(), said);
    return said;
  }
}
