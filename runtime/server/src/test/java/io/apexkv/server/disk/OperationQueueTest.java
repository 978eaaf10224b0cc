package io.apexkv.server.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class OperationQueueTest {

  @Test
  void itHoldsWhatItHasRoomForInOrder() {
    OperationQueue queue = new OperationQueue(2);
    for (int round = 0; round < 3; round++) {
      DiskOperation first = new DiskOperation();
      DiskOperation second = new DiskOperation();
      assertTrue(queue.isEmpty());
      assertTrue(queue.offer(first));
      assertTrue(queue.offer(second));
      assertFalse(queue.offer(new DiskOperation()), "it is full");

      assertSame(first, queue.poll());
      assertTrue(queue.offer(first), "there is room again");
      assertSame(second, queue.poll());
      assertSame(first, queue.poll());
      assertNull(queue.poll());
    }
  }

  /** What was written before an operation was offered is there when it is polled. */
  @Test
  void anotherThreadGetsEverythingInOrder() throws InterruptedException {
    int count = 200_000;
    OperationQueue queue = new OperationQueue(64);
    DiskOperation[] operations = new DiskOperation[count];
    int[] written = new int[count];
    Thread asker =
        new Thread(
            () -> {
              for (int i = 0; i < count; i++) {
                operations[i] = new DiskOperation();
                written[i] = i + 1;
                while (!queue.offer(operations[i])) {
                  Thread.onSpinWait();
                }
              }
            });
    asker.start();
    for (int i = 0; i < count; i++) {
      DiskOperation polled = queue.poll();
      while (polled == null) {
        Thread.onSpinWait();
        polled = queue.poll();
      }
      assertSame(operations[i], polled);
      assertEquals(i + 1, written[i]);
    }
    asker.join();
  }
}
