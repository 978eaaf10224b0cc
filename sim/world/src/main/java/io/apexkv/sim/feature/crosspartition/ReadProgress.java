package io.apexkv.sim.feature.crosspartition;

import io.apexkv.client.core.Transaction;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.world.Violation;
import java.util.ArrayList;
import java.util.List;

/** The check that audits, transfers and plain writes all finish, while none of them pauses. */
final class ReadProgress {
  private static final int SUCCESSES = 2;
  private static final int SLICED_SUCCESSES = 8;

  private ReadProgress() {}

  static void check(RunContext context, Bank bank) {
    List<HotKeyClient> clients = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      // Only the transactions of different coordinators wait for each other between two slices.
      int source = 2 * i + 2 + (bank.isSliced() ? i : 0);
      for (Transaction each :
          List.of(bank.audit(i), bank.transfer(i, i, 1), bank.transfer(source, source ^ 1, 1))) {
        clients.add(new HotKeyClient(context.world(), context.endpoint(i), each, () -> {}));
      }
    }
    clients.forEach(HotKeyClient::start);
    for (int round = 0; round < (bank.isSliced() ? SLICED_SUCCESSES : SUCCESSES); round++) {
      awaitRound(context, clients);
    }
    stop(context, clients);
  }

  /** Waits until each client has finished another transaction. */
  static void awaitRound(RunContext context, List<HotKeyClient> clients) {
    clients.forEach(HotKeyClient::resetSuccesses);
    context.await(
        CrossPartitionFeature.TIMEOUT_NANOS,
        CrossPartitionFeature.STEP_NANOS,
        () -> starvation(clients));
  }

  static void stop(RunContext context, List<HotKeyClient> clients) {
    clients.forEach(HotKeyClient::stop);
    context.await(
        CrossPartitionFeature.TIMEOUT_NANOS,
        CrossPartitionFeature.STEP_NANOS,
        () ->
            context.convergence().unanswered(clients.stream().mapToInt(SimClient::pending).sum()));
    clients.forEach(HotKeyClient::close);
  }

  private static @Nullable Violation starvation(List<HotKeyClient> clients) {
    List<Integer> successes = clients.stream().map(HotKeyClient::successes).toList();
    return successes.contains(0)
        ? new Violation(HotKeys.NAME, "readers and writers finished " + successes + " transactions")
        : null;
  }
}
