package io.apexkv.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LongPollLimiterTest {

  private final LongPollLimiter turns = new LongPollLimiter(500);

  @Test
  void manyWatchesWaitBrieflyAndFewAtATime() {
    List<Long> waits = new ArrayList<>();
    for (int i = 0; i < 161; i++) {
      turns.add(waits::add);
    }
    assertEquals(16, waits.size());
    assertEquals(500, waits.get(0));
    turns.end();
    assertEquals(List.of(10L), waits.subList(16, waits.size()));
  }

  @Test
  void pollsThatEndAtOnceTakeNoStack() {
    int[] ended = {0};
    for (int i = 0; i < 16; i++) {
      turns.add(millis -> {});
    }
    for (int i = 0; i < 100_000; i++) {
      turns.add(
          millis -> {
            ended[0]++;
            turns.end();
          });
    }
    turns.end();
    assertEquals(100_000, ended[0]);
  }
}
