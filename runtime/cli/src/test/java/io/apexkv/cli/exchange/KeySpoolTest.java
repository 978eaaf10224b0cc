package io.apexkv.cli.exchange;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.client.core.AtomicPage;
import io.apexkv.client.core.KeyValue;
import io.apexkv.kernel.wire.ScanRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class KeySpoolTest {

  /** No run, a few runs, one more than a merge takes, and several passes of merges. */
  @ParameterizedTest
  @CsvSource({"1000000, 500", "3000, 500", "0, 42", "0, 1200"})
  void givesEachKeysLastRowInOrder(int runBytes, int pages, @TempDir Path directory)
      throws IOException {
    Random random = new Random(1);
    Map<String, String> expected = new TreeMap<>();
    List<String> drained = new ArrayList<>();
    try (KeySpool spool = new KeySpool(directory.resolve("keys.jsonl"), runBytes)) {
      for (int page = 0; page < pages; page++) {
        boolean restarts = page == 10;
        if (restarts) {
          expected.clear();
        }
        String key = "k" + random.nextInt(pages / 3);
        long ttl = random.nextLong(ScanRange.REMOVED, 2);
        Instant expiry = ttl < 0 ? null : Instant.ofEpochMilli(page + ttl);
        expected.put(key, key + "=" + page + " " + expiry);
        if (ttl == ScanRange.REMOVED) {
          expected.remove(key);
        }
        KeyValue item = new KeyValue(key.getBytes(UTF_8), ("" + page).getBytes(UTF_8), 1, 1);
        spool.add(
            new AtomicPage(restarts, List.of(new AtomicPage.Row(item, ttl)), new byte[0]), page);
      }
      spool.drain(
          key ->
              drained.add(
                  new String(key.key(), UTF_8)
                      + "="
                      + new String(key.value(), UTF_8)
                      + " "
                      + key.expiry()));
    }
    assertEquals(List.copyOf(expected.values()), drained);
    try (Stream<Path> left = Files.list(directory)) {
      assertEquals(List.of(), left.toList());
    }
  }
}
