package io.apexkv.kernel.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.kit.SeededRuns;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The trie finds what a look at every topic finds, and keeps nothing of those that left. */
final class TopicsTest {
  /** Behind one byte that is no part of it. */
  private static ByteBuffer text(Random random) {
    byte[] bytes = new byte[1 + random.nextInt(6)];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) (100 * random.nextInt(3));
    }
    return ByteBuffer.wrap(bytes);
  }

  @Test
  void itAgreesWithAList() {
    new SeededRuns()
        .run(
            200,
            random -> {
              Topics topics = new Topics();
              List<Topic> joined = new ArrayList<>();
              for (int step = 0; step < 200; step++) {
                if (random.nextInt(joined.size() + 20) < 20) {
                  ByteBuffer text = text(random);
                  joined.add(topics.join(text, 1, text.limit() - 1, random.nextBoolean()));
                } else {
                  topics.leave(joined.remove(random.nextInt(joined.size())));
                }
                assertFinds(topics, joined, text(random));
                assertTrue(topics.nodes() <= 2 * joined.size());
              }
              joined.forEach(topics::leave);
              assertEquals(0, topics.nodes());
            });
  }

  private static void assertFinds(Topics topics, List<Topic> joined, ByteBuffer key) {
    List<Topic> found = new ArrayList<>();
    topics.find(key, 1, key.limit() - 1, found);
    Set<Topic> expected =
        joined.stream()
            .filter(topic -> topic.matches(key, 1, key.limit() - 1))
            .collect(Collectors.toSet());
    assertEquals(expected, Set.copyOf(found));
    assertEquals(expected.size(), found.size());
  }
}
