package io.apexkv.etcd.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CallMemoryBudgetTest {

  private static final int MIB = 1 << 20;

  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final CallMemoryBudget budget = new CallMemoryBudget(8 * MIB, tasks::add);
  private final List<String> served = new ArrayList<>();

  private CallMemoryBudget.Account waiter(String name, int bytes) {
    var account = budget.new Account(() -> {});
    account.await(bytes, bytes, isGranted -> served.add(name + " " + isGranted));
    return account;
  }

  private List<String> served() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
    return served;
  }

  @Test
  void responsesLeaveMemoryForRequestsAndThoseForSmallCalls() {
    assertTrue(budget.new Account(() -> {}).tryReserveResponse(6 * MIB));
    assertFalse(budget.new Account(() -> {}).tryReserveResponse(MIB));
    assertTrue(budget.new Account(() -> {}).tryReserveRequest(MIB));
    assertFalse(budget.new Account(() -> {}).tryReserveRequest(MIB));
    assertTrue(budget.new Account(() -> {}).tryReserveResponse(1024));
  }

  @Test
  void listsLeaveMemoryForTheReadOfOneValue() {
    assertTrue(budget.new Account(() -> {}).tryReserveResponse(6 * MIB));
    assertTrue(budget.new Account(() -> {}).tryReserveResponse(MIB / 2));
    assertFalse(budget.new Account(() -> {}).tryReserveResponse(MIB / 4));
    assertTrue(budget.new Account(() -> {}).tryReserveRequest(MIB));
  }

  @Test
  void shortPagesLeaveMemoryForSmallRequests() {
    assertTrue(
        IntStream.range(0, 9000)
            .anyMatch(_ -> !budget.new Account(() -> {}).tryReserveResponse(32 << 10)));
    assertTrue(budget.new Account(() -> {}).tryReserveRequest(1024));
  }

  @Test
  void onlyStalledCallsAreAbortedAndOnlyIfMemoryIsShort() {
    var stalled = budget.new Account(() -> served.add("stalled is aborted"));
    var slow = budget.new Account(() -> served.add("slow is aborted"));
    for (var account : List.of(stalled, slow)) {
      assertTrue(account.tryReserveResponse(3 * MIB));
      account.setSending(true);
    }
    for (int i = 0; i < 100; i++) {
      budget.tick();
    }
    assertEquals(List.of(), served());

    slow.noteProgress();
    assertFalse(budget.new Account(() -> {}).tryReserveRequest(2 * MIB));
    budget.tick();
    assertEquals(List.of("stalled is aborted"), served());
  }

  @Test
  void theLongestStallsAreAbortedAndShortOnesOnlyIfAWaiterStarves() {
    for (String name : List.of("older", "newer")) {
      var stalled = budget.new Account(() -> served.add(name));
      assertTrue(stalled.tryReserveResponse(3 * MIB));
      stalled.setSending(true);
    }
    waiter("large", 6 * MIB);
    for (int i = 1; i < CallMemoryBudget.MAX_WAIT_TICKS / 2; i++) {
      budget.tick();
    }
    assertEquals(Set.of("older"), Set.copyOf(served()));

    budget.tick();
    assertTrue(served().contains("newer"));
  }

  @Test
  void onlyOneCallWaitsWhileItHoldsMemory() {
    var first = budget.new Account(() -> {});
    var second = budget.new Account(() -> {});
    assertTrue(first.tryReserveResponse(3 * MIB) && second.tryReserveResponse(3 * MIB));
    first.await(MIB, MIB, isGranted -> served.add("first " + isGranted));
    second.await(MIB, MIB, isGranted -> served.add("second " + isGranted));
    second.release(3 * MIB);
    assertEquals(Set.of("first true", "second false"), Set.copyOf(served()));
  }

  @Test
  void waitersAreServedInOrderOrTimeOut() {
    var holder = budget.new Account(() -> {});
    assertTrue(holder.tryReserveResponse(6 * MIB));
    waiter("cancelled", MIB).dropGrant();
    var first = waiter("first", 4 * MIB);
    waiter("second", 4 * MIB);
    assertEquals(List.of(), served());

    holder.release(6 * MIB);
    assertEquals(List.of("first true"), served());
    assertFalse(holder.tryReserveResponse(3 * MIB), "the grant is held for the waiter");
    assertTrue(first.tryReserveResponse(4 * MIB));

    for (int i = 0; i < CallMemoryBudget.MAX_WAIT_TICKS; i++) {
      budget.tick();
    }
    assertEquals(List.of("first true", "second false"), served());
    assertEquals(4 * MIB, budget.usedBytes());
  }
}
