package io.apexkv.sim.feature.crosspartition;

import io.apexkv.client.core.Transaction;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Exemption;
import io.apexkv.sim.oracle.Oracle;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;

/**
 * The check that no client starves while several repeat transactions on the same keys, also while a
 * link between leaders stays broken.
 */
final class HotKeys extends Oracle {

  static final String NAME = "hot-keys";

  private static final int CLIENTS = 6;
  private static final int ROUNDS = 4;

  /** How many transactions one client may finish while another waits for its next one. */
  private static final int MAX_LEAD = 25;

  private final RunContext context;
  private final List<HotKeyClient> clients = new ArrayList<>();

  /** The elections before this round; -1 in the first round, in which clients find the leaders. */
  private long elections = -1;

  private int allowedLead = MAX_LEAD;
  private final long earlierRejections;

  /** A full memory owes only reads, which lock their keys too. */
  HotKeys(RunContext context, Bank bank) {
    super(NAME);
    this.context = context;
    earlierRejections = rejections();
    boolean isFull =
        context
            .world()
            .exempts(Exemption.READ_ONLY_HOT_KEYS, context.plan().cluster().hasFewChunks());
    for (int i = 0; i < CLIENTS; i++) {
      Transaction each = isFull ? bank.audit(i) : bank.transfer(i % 2, 1 - i % 2, 1L + i);
      clients.add(new HotKeyClient(context.world(), context.endpoint(i), each, this::checkLead));
    }
  }

  /** A round lasts until each client has finished a transaction. */
  void run() {
    clients.forEach(HotKeyClient::start);
    for (int round = 0; round < ROUNDS; round++) {
      elections = round == 0 ? -1 : context.world().traced(Trace.LEADER);
      awaitRound();
    }
    elections = -1; // until the tunnel is open, clients of other nodes may run ahead
    if (LeaderLink.cut(context)) {
      awaitRound();
      awaitRound();
      context.world().operator().heal();
      awaitRound();
    }
    clients.forEach(HotKeyClient::stop);
    await(
        () ->
            context.convergence().unanswered(clients.stream().mapToInt(SimClient::pending).sum()));
    clients.forEach(HotKeyClient::close);
  }

  private void awaitRound() {
    clients.forEach(HotKeyClient::resetSuccesses);
    allowedLead = MAX_LEAD;
    await(() -> successes().contains(0) && !isOverloaded() ? starvation() : null);
  }

  private void checkLead() {
    boolean knowLeaders = elections == context.world().traced(Trace.LEADER);
    List<Integer> successes = successes();
    if (knowLeaders
        && successes.contains(0)
        && Collections.max(successes) > allowedLead
        && context.isOn(NAME)
        && !isOverloaded()) {
      boolean isStarved = clients.stream().anyMatch(HotKeyClient::waitsForServers);
      if (!context.world().exempts(Exemption.DELAYED_HOT_KEY_CLIENT, !isStarved)) {
        throw starvation();
      }
      allowedLead += MAX_LEAD;
    }
  }

  private boolean isOverloaded() {
    return context
        .world()
        .exempts(Exemption.OVERLOADED_COORDINATOR, rejections() > earlierRejections);
  }

  private long rejections() {
    World world = context.world();
    return world.timesReached(Knob.TXN_COORDINATOR_BYTES)
        + world.timesReached(Knob.READ_PLAN_BYTES);
  }

  private List<Integer> successes() {
    return clients.stream().map(HotKeyClient::successes).toList();
  }

  private Violation starvation() {
    return violation("clients on the same keys finished " + successes() + " transactions");
  }

  private void await(Supplier<@Nullable Violation> violation) {
    context.await(CrossPartitionFeature.TIMEOUT_NANOS, CrossPartitionFeature.STEP_NANOS, violation);
  }
}
