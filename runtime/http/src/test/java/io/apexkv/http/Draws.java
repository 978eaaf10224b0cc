package io.apexkv.http;

import java.util.List;
import java.util.Random;

/** The arguments of a seeded program. Keys have no hash tag, so they spread over partitions. */
record Draws(Random random) {

  String key() {
    return "k" + random.nextInt(10) + random.nextInt(3);
  }

  /** That of a tenth of the keys, or of all. */
  String prefix() {
    return random.nextInt(4) == 0 ? "k" : "k" + random.nextInt(10);
  }

  /** Most values are counters, and few differ, so that increments and comparisons succeed. */
  String value() {
    return oneOf(List.of("1", "1", "2", "text"));
  }

  <T> T oneOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
