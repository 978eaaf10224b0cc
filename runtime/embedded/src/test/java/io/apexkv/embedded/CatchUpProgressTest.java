package io.apexkv.embedded;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class CatchUpProgressTest {
  private final CatchUpProgress progress = new CatchUpProgress();

  @Test
  void aBacklogThatGrewDuringCatchUpCountsToo() {
    assertTrue(progress.poll(1, 0, () -> 100));
    for (int poll = 0; poll < CatchUpProgress.REPLICATION_POLLS; poll++) {
      progress.poll(100 + poll, 0, () -> 1000);
    }
    assertTrue(progress.poll(500, 0, () -> 1000));
    assertFalse(progress.poll(500, 0, () -> 1000), "a stalled replica");
    assertTrue(progress.poll(500, 4096, () -> 1000), "a snapshot");
  }

  @Test
  void keepingUpWithWritesIsNoProgress() {
    assertFalse(progress.poll(1, 0, () -> 1));
    for (long applied = 2; applied < 100; applied++) {
      long committed = applied + 3;
      assertFalse(progress.poll(applied, 0, () -> committed));
    }
  }
}
