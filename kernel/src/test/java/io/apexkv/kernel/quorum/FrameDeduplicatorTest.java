package io.apexkv.kernel.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class FrameDeduplicatorTest {

  private final FrameDeduplicator numbers = new FrameDeduplicator();

  @Test
  void eachNumberCountsOnceInAnyOrderUnlessItIsFarBehind() {
    assertEquals(
        List.of(2, 1, 0, 0, 66, 3, 200),
        Stream.of(2, 1, 2, 1, 0, 0, 66, 2, 3, 3, 200, 66, 100)
            .filter(number -> numbers.isNew(7, number))
            .toList());
    numbers.peerDown(7);
    assertTrue(numbers.isNew(7, 1));
  }
}
