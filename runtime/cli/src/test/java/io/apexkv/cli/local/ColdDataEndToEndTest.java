package io.apexkv.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.ApexRun;
import io.apexkv.client.ApexClient;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;

/** Real nodes with more data than memory are killed, damaged, saved and restored. */
@Timeout(value = 400, unit = TimeUnit.SECONDS, threadMode = ThreadMode.SEPARATE_THREAD)
@Tag("full")
@Tag("long")
class ColdDataEndToEndTest extends LocalClusterFixture {
  private static final int KEYS = 800;
  private static final String SMALL = "up --segment-bytes 8m --memory 128m";

  @Test
  void everyKeyIsThereAfterEachStep() throws IOException {
    on("old", SMALL, "--ports", Ports.someFree(3).toString()).ended(0);
    try (ApexClient client = connect("old")) {
      for (int i = 0; i < KEYS; i++) {
        client.put("k" + i, value(i));
      }
      client.delete("k0");
    }
    on("old", "status").printed(" tables, up to ");
    assertLiveData();
    on("old", "kill", "all").ended(0);
    Path data = files("old").data(2);
    ApexRun.apex("verify", data.toString()).ended(0);
    ApexRun.apex("inspect", tables(data).getFirst().toString()).ended(0);

    for (Path table : tables(data)) {
      try (FileChannel file = FileChannel.open(table, StandardOpenOption.WRITE)) {
        file.write(ByteBuffer.wrap(new byte[] {1, 2, 3}), 5000);
      }
    }
    ApexRun.apex("verify", data.toString()).ended(1).printed("table-");
    on("old", "up").ended(0);
    on("old", "scrub", "--wait", "2").ended(0);
    on("old", "transfer", "--to", "2", "--timeout", "120").ended(0);
    assertKeys("old");

    String backup = directory.resolve("cold.backup").toString();
    on("old", "backup", backup).ended(0);
    on("old", "kill", "all").ended(0);
    on("new", "restore", backup, "--ports", Ports.someFree(1).toString()).ended(0);
    on("new", "up --memory 128m").ended(0);
    assertKeys("new");
  }

  /** One in 50 is nearly as long as a value may be. */
  private static String value(int key) {
    return key + "v".repeat(key % 50 == 1 ? 1_000_000 : 150_000);
  }

  /** The memtable may be only in the log, and tables have some overhead. */
  private void assertLiveData() {
    long written = IntStream.range(1, KEYS).map(key -> value(key).length()).sum();
    String json = on("old", "status", "--json").out();
    Matcher usage = Pattern.compile("\"diskUsageBytes\":\\{\"live\":(\\d+)").matcher(json);
    long live = usage.results().mapToLong(node -> Long.parseLong(node.group(1))).max().orElse(0);
    assertTrue(live > written / 3 && live < written * 3 / 2, json);
  }

  private void assertKeys(String cluster) throws IOException {
    try (ApexClient client = connect(cluster)) {
      assertTrue(client.get("k0").isEmpty());
      for (int i = 1; i < KEYS; i++) {
        assertEquals(value(i), client.get("k" + i).orElseThrow());
      }
    }
  }

  private static List<Path> tables(Path data) throws IOException {
    try (Stream<Path> files = Files.list(data)) {
      return files.filter(file -> file.getFileName().toString().startsWith("table-")).toList();
    }
  }
}
