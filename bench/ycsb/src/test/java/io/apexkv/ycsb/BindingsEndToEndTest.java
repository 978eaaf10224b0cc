package io.apexkv.ycsb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.apexkv.bench.rivals.Rival;
import io.apexkv.bench.ycsb.YcsbWorkload;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.tools.trial.ScratchCluster;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.Vector;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import site.ycsb.ByteIterator;
import site.ycsb.DB;
import site.ycsb.Status;
import site.ycsb.StringByteIterator;

/** The three bindings give the same answers, each on its real system. */
@Tag("full")
@Tag("long")
@Timeout(300)
@SuppressWarnings("JdkObsolete") // YCSB wants a Vector
class BindingsEndToEndTest {

  @TempDir private Path directory;

  @Test
  void apexKvWithSeveralPartitions() throws Exception {
    try (ScratchCluster cluster = ScratchCluster.start(directory, 1, Map.of("groups", "4"))) {
      String servers = cluster.addresses().getFirst();
      keepsRecords(new ApexBinding(), "apexkv", servers);

      assertTrue(ycsb(servers, "-load", Map.of()).contains("[INSERT], Return=OK, 300"));
      String report = ycsb(servers, "-t", YcsbWorkload.F.properties());
      assertTrue(report.contains("[VERIFY], Return=OK, 500"), report);
      assertFalse(report.contains("FAILED"), report);
    }
  }

  @Test
  void etcd() throws Exception {
    onRival(new EtcdBinding(), "etcd");
  }

  @Test
  void redis() throws Exception {
    onRival(new RedisBinding(), "redis");
  }

  private void onRival(DB store, String system) throws Exception {
    Rival.Kind kind =
        Rival.all().stream().filter(one -> one.name().equals(system)).findFirst().orElseThrow();
    assumeTrue(kind.missing() == null, kind::missing);
    try (Rival rival = kind.start(directory)) {
      keepsRecords(store, system, "127.0.0.1:" + rival.address(0).getPort());
    }
  }

  private static void keepsRecords(DB store, String system, String servers) throws Exception {
    Properties properties = new Properties();
    properties.setProperty(system + ".servers", servers);
    store.setProperties(properties);
    store.init();
    try {
      for (String key : List.of("user2", "user10", "user1", "user3")) {
        assertEquals(Status.OK, store.insert("t", key, fields(Map.of("id", key, "n", "old"))));
      }
      assertEquals(Status.OK, store.insert("u", "user0", fields(Map.of("id", "other table"))));
      assertEquals(Status.OK, store.update("t", "user1", fields(Map.of("n", "new"))));

      assertEquals(Map.of("id", "user1", "n", "new"), read(store, "user1", null));
      assertEquals(Map.of("n", "old"), read(store, "user10", Set.of("n")));
      assertEquals(List.of("user1", "user10", "user2"), scan(store, "user1", 3));
      assertEquals(List.of("user2", "user3"), scan(store, "user11", 5));

      assertEquals(Status.OK, store.delete("t", "user1"));
      assertEquals(Status.NOT_FOUND, store.read("t", "user1", null, new HashMap<>()));
      assertEquals(List.of("user10"), scan(store, "user", 1));
    } finally {
      store.cleanup();
    }
  }

  private static Map<String, ByteIterator> fields(Map<String, String> texts) {
    return StringByteIterator.getByteIteratorMap(texts);
  }

  private static Map<String, String> read(DB store, String key, @Nullable Set<String> wanted) {
    Map<String, ByteIterator> record = new HashMap<>();
    assertEquals(Status.OK, store.read("t", key, wanted, record));
    return StringByteIterator.getStringMap(record);
  }

  private static List<String> scan(DB store, String firstKey, int count) {
    Vector<HashMap<String, ByteIterator>> records = new Vector<>();
    assertEquals(Status.OK, store.scan("t", firstKey, count, null, records));
    return records.stream().map(record -> String.valueOf(record.get("id"))).toList();
  }

  /** What YCSB's own client prints. It compares each field that it reads with the written one. */
  private static String ycsb(String servers, String phase, Map<String, String> workload)
      throws Exception {
    Map<String, String> properties = new HashMap<>(workload);
    properties.put("workload", "site.ycsb.workloads.CoreWorkload");
    properties.put("apexkv.servers", servers);
    properties.put("recordcount", "300");
    properties.put("operationcount", "500");
    properties.put("dataintegrity", "true");
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), "site.ycsb.Client"));
    command.addAll(List.of(phase, "-threads", "4", "-db", ApexBinding.class.getName()));
    properties.forEach((name, value) -> command.addAll(List.of("-p", name + "=" + value)));
    Process client = new ProcessBuilder(command).redirectErrorStream(true).start();
    String said = new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, client.waitFor(), said);
    return said;
  }
}
