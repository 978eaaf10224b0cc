import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.client.ApexClient;
import io.apexkv.client.HistoryKeyspace;
import io.apexkv.client.HistoryWatch;
import io.apexkv.client.history.KeyChange;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.client.history.RangeQuery;
import io.apexkv.client.history.RangeResult;

public class Mirror {
  public static void main(String[] servers) {
    try (ApexClient client = ApexClient.connect(servers[0])) {
      HistoryKeyspace config = client.history("config");
      config.put("db/host", "old.example");

      KeyInterval keys = KeyInterval.prefix("db/".getBytes(UTF_8));
      RangeResult listed = config.range(RangeQuery.of(keys));
      listed.versions().forEach(key -> System.out.println("listed " + key.valueText()));

      config.put("db/host", "new.example"); // before the watch begins, and yet not missed

      try (HistoryWatch watch = config.watch(keys, listed.revision() + 1)) {
        for (KeyChange change : watch.next(ApexClient.FOREVER).orElseThrow().changes()) {
          System.out.println("changed to " + change.version().valueText());
        }
      }
    }
  }
}
