package io.apexkv.server.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.client.ApexClient;
import io.apexkv.client.core.KeyValue;
import io.apexkv.client.core.Scan;
import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.Member;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Java client scans a real node that has several groups. */
class ScanOfGroupsTest {

  @Test
  void keysOfAllGroupsComeInOneOrderAlsoWithTheLongestValues(@TempDir Path directory)
      throws Exception {
    NodeSettings settings = RunningNode.formatted(directory, 1, RunningNode.members(1), 4);
    RunningNode node = RunningNode.start(settings);
    try (node;
        ApexClient client = ApexClient.connect("127.0.0.1:" + settings.port())) {
      List<String> keys = IntStream.range(1000, 4000).mapToObj(i -> "k" + i).toList();
      keys.stream().map(key -> client.putAsync(key, key)).toList().forEach(CompletableFuture::join);
      assertEquals(4, client.groups(Scan.all()).size());
      assertEquals(keys, client.keys("k").toList());
      assertEquals(
          keys.subList(500, 2500).reversed(),
          client.scan(Scan.range("k15", "k35").backwards()).map(KeyValue::text).toList());

      for (int i = 0; i < 3; i++) {
        client.put("{long}" + "x".repeat(4089) + i, "v".repeat(1 << 20));
      }
      assertEquals(3 << 20, client.scan("{long}").mapToInt(item -> item.value().length).sum());
    }
  }

  @Test
  void aScanMissesNoKeyOfAClusterThatWasRestoredWithOtherGroups(@TempDir Path directory)
      throws Exception {
    List<Member> members = RunningNode.members(1);
    List<String> keys = IntStream.range(10, 50).mapToObj(i -> "k" + i).toList();
    try (ApexClient old = ApexClient.connect(members.getFirst().address())) {
      ClusterId id = RunningNode.CLUSTER;
      for (int groups : new int[] {1, 4, 2}) {
        Path data = directory.resolve("of-" + groups);
        id = new ClusterId(0, groups).restoredFrom(id);
        DataDirectory.format(data, id, 1, groups);
        try (RunningNode _ = RunningNode.start(RunningNode.settings(1, members, data));
            ApexClient writer = ApexClient.connect(members.getFirst().address())) {
          keys.forEach(key -> writer.put(key, key));
          assertEquals(keys, old.keys("k").toList(), groups + " groups");
        }
      }
    }
  }
}
