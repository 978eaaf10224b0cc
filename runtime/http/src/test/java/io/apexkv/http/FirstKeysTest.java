package io.apexkv.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.core.KeyValue;
import io.apexkv.client.core.Page;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FirstKeysTest {

  private static final int GROUPS = 3;
  private static final int KEYS = 12;

  /** Groups are read concurrently, so their pages may end anywhere, in any order. */
  @Test
  void theItemsAreExactlyTheKeysBeforeTheBound() {
    for (int seed = 0; seed < 2_000; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      boolean isBackwards = random.nextBoolean();
      int limit = 1 + random.nextInt(KEYS);
      int[] groupOf = random.ints(KEYS, 0, GROUPS).toArray();
      List<Integer> ascending = IntStream.range(0, KEYS).boxed().toList();
      List<Integer> keys = isBackwards ? ascending.reversed() : ascending;
      FirstKeys first = new FirstKeys(isBackwards, limit);
      for (int group : IntStream.range(0, GROUPS).toArray()) {
        List<Integer> own = keys.stream().filter(key -> groupOf[key] == group).toList();
        first.add(page(own, 1 + random.nextInt(limit), isBackwards));
      }

      byte[] rest = first.rest();
      List<Integer> expected = new ArrayList<>(keys);
      expected.removeIf(key -> rest != null && (isBackwards ? key < rest[0] : key >= rest[0]));
      List<Integer> listed = first.items().stream().map(item -> (int) item.key()[0]).toList();
      assertEquals(expected, listed, "seed " + seed);
      assertTrue(!listed.isEmpty() && listed.size() <= limit, "seed " + seed);
    }
  }

  private static Page page(List<Integer> keys, int count, boolean isBackwards) {
    List<KeyValue> items =
        keys.stream().limit(count).map(key -> new KeyValue(bytes(key), new byte[0], 0, 0)).toList();
    boolean isLast = count >= keys.size();
    return new Page(
        items, 1, isLast ? new byte[0] : bytes(keys.get(isBackwards ? count - 1 : count)));
  }

  private static byte[] bytes(int key) {
    return new byte[] {(byte) key};
  }
}
