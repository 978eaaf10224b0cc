package io.apexkv.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.ApexClient;
import io.apexkv.client.FailedException;
import io.apexkv.client.core.KeyValue;
import io.apexkv.client.core.Page;
import io.apexkv.client.core.Scan;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The client's scans, against whole kernels. */
class ScanningTest {

  @Test
  void aStreamGoesOnAtTheNextLeader() {
    try (SimulatedCluster cluster = SimulatedCluster.start(1, 3, Faults.NONE)) {
      ApexClient client = cluster.newClient();
      List<String> keys = IntStream.range(1000, 1600).mapToObj(i -> "k" + i).toList();
      keys.forEach(key -> client.put(key, "v"));
      client.put("other", "v");
      List<String> found = new ArrayList<>();
      client
          .keys("k")
          .forEach(
              key -> {
                if (found.isEmpty()) {
                  cluster.killLeader();
                }
                found.add(key);
              });
      assertEquals(keys, found);
      cluster.verify();
    }
  }

  @Test
  void pagesAreReadOneByOne() {
    try (SimulatedCluster cluster = SimulatedCluster.start(1, 3, Faults.NONE)) {
      ApexClient client = cluster.newClient();
      List.of("a", "b", "c").forEach(key -> client.put(key, key + key));
      Scan scan = Scan.all().backwards().limit(2);
      long group = client.groups(scan).getFirst();
      Page first = client.scanPage(group, scan);
      assertEquals("[c = cc, b = bb]", first.items().toString());
      assertEquals(client.getItem("c").orElseThrow().version(), first.index());
      Page second = client.scanPage(group, scan.after(first).orElseThrow());
      assertEquals(List.of("aa"), second.items().stream().map(KeyValue::text).toList());
      assertTrue(scan.after(second).isEmpty());
      FailedException failed = assertThrows(FailedException.class, () -> client.scanPage(9, scan));
      assertEquals("WRONG_GROUP: group 9 does not exist", failed.getMessage());
    }
  }
}
