package io.apexkv.cli.exchange;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.ApexRun;
import io.apexkv.embedded.ApexNode;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code export} from a cluster that has no atomic scan. */
@Tag("full")
final class HeldLevelExportTest {
  @Test
  void hasAllKeysAndSaysThatItShowsNoMoment(@TempDir Path directory) {
    try (ApexNode node =
        ApexNode.builder(directory.resolve("data")).partitions(2).holdLevel(4).start()) {
      node.client().put("plain", "1");
      node.client().put("expiring", "2", Duration.ofDays(1));
      String file = directory.resolve("all.jsonl").toString();
      String summary =
          ApexRun.apex("export", file, "--json", "--servers=" + node.address()).ended(0).out();
      assertTrue(summary.contains("\"keys\":2,\"expiringKeys\":1"), summary);
      assertTrue(summary.contains("\"atomic\":false"), summary);
    }
  }
}
