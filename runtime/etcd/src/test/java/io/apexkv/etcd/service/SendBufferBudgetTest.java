package io.apexkv.etcd.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SendBufferBudgetTest {

  private final SendBufferBudget budget = new SendBufferBudget(1 << 20);
  private final List<String> aborted = new ArrayList<>();

  private SendBufferBudget.Buffer buffer(String name) {
    return budget.new Buffer(() -> {}, () -> aborted.add(name));
  }

  private void tick(int count) {
    for (int i = 0; i < count; i++) {
      budget.tick();
    }
  }

  @Test
  void streamsThatStallOnSharedBytesBlockNobodyAndStayOpen() {
    SharedBytes event = new SharedBytes(600_000);
    var stalled = Stream.generate(() -> buffer("stalled")).limit(1200).toList();
    stalled.forEach(each -> each.hold(event));
    tick(100);
    assertEquals(600_000, budget.usedBytes());
    assertFalse(stalled.getFirst().accepts(false));
    assertTrue(buffer("healthy").accepts(false));
    assertEquals(List.of(), aborted);
    stalled.forEach(each -> each.release(event));
    assertEquals(0, budget.usedBytes());
  }

  @Test
  void aFullBudgetAbortsTheLongestStallsFirst() {
    buffer("dead").add(400_000);
    tick(50);
    buffer("slow").add(400_000);
    tick(5);
    buffer("new").add(400_000);
    tick(1);
    assertEquals(List.of("dead"), aborted);
  }

  @Test
  void smallStalledBuffersStopGrowingAtHalf() {
    buffer("large").add(600_000);
    var small = buffer("small");
    small.add(100);
    assertTrue(small.accepts(false));
    tick(3);
    assertFalse(small.accepts(false));
  }
}
