package io.apexkv.sim.feature.locks;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.TransactionResult;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ResultCodes;
import io.apexkv.sim.client.CoreDriver;
import io.apexkv.sim.client.RawFrames;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.world.AdministratorLink;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.WorldObserver;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Holds so many long-lived locks that a TTL reset takes many entries. The lock that is reset last
 * has a holder whose TTL is shorter than a downtime. During each reset, this client uses that
 * holder's token, which must still be valid.
 */
final class StandingLocksClient extends SimClient implements WorldObserver {
  static final String NAME = "time-to-live";

  private static final String LOCK = "z{reset}";
  private static final int OTHER_LOCKS = 24;
  private static final int LOCKS_PER_REQUEST = 4;

  /** Longer than a run, and shorter than a downtime. */
  private static final Duration SHORT_TTL = Duration.ofMinutes(5);

  /** Longer than all downtimes of a run. */
  private static final Duration LONG_TTL = Duration.ofDays(100);

  private static final long RETRY_NANOS = 20_000_000;

  private final RunContext context;
  private final CoreDriver core;
  private final AdministratorLink link;
  private final int group;
  private long token;
  private int probes;
  private boolean isProbing;

  StandingLocksClient(RunContext context) {
    super(context.world());
    this.context = context;
    core = CoreDriver.withoutSessions(world, world.plan().workload().clients());
    link = new AdministratorLink(world);
    group = (int) world.plan().cluster().placement().groupOf(UTF_8.encode(LOCK), 0, LOCK.length());
  }

  static boolean isIn(Plan plan) {
    return plan.workload().isDense()
        && plan.cluster().lowers(Knob.EXPIRY_BATCH_KEYS)
        && !plan.cluster().hasFewChunks();
  }

  @Override
  public void start() {
    repeat(
        new Transaction().ifAbsent(LOCK).takeTicket(LOCK, SHORT_TTL).otherwise().get(LOCK),
        result -> {
          token = result.succeeded() ? result.get(0).version() : result.get(0).created();
          repeat(new Transaction().takeTicket(LOCK, LONG_TTL.multipliedBy(2)), _ -> takeOthers(0));
        });
  }

  private void takeOthers(int first) {
    if (first < OTHER_LOCKS) {
      Transaction locks = new Transaction().ifAbsent(LOCK + first);
      for (int i = first; i < first + LOCKS_PER_REQUEST; i++) {
        locks.takeTicket(LOCK + i, LONG_TTL.plusMinutes(i));
      }
      repeat(locks, _ -> takeOthers(first + LOCKS_PER_REQUEST));
    }
  }

  private void repeat(Transaction transaction, Consumer<TransactionResult> then) {
    submit(
        core,
        ClientRequest.transact(transaction),
        outcome -> {
          if (outcome instanceof TransactionResult result) {
            later(1, () -> then.accept(result));
          } else {
            later(RETRY_NANOS, () -> repeat(transaction, then));
          }
        });
  }

  @Override
  public void flushed(SimNode node) {
    Subject subject = node.subject();
    if (token != 0
        && !isProbing
        && subject != null
        && subject.replica(group).leads()
        && subject.replica(group).isResettingTtls()) {
      isProbing = true;
      later(1, () -> probe(node.id()));
    }
  }

  /** Fenced reads and writes take turns. */
  private void probe(int node) {
    Transaction fenced = new Transaction().whileHolding(LOCK, token);
    Transaction request =
        ++probes % 2 == 0 ? fenced.timeToLive(LOCK) : fenced.delete(LOCK + "absent");
    link.askOnce(
        node,
        ClientCommand.TXN,
        RawFrames.clauses(request.clauses()),
        answer -> {
          isProbing = false;
          if (answer != null && ClientFrame.command(answer, 0) == ClientAnswer.RESULTS) {
            check(answer.get(ClientFrame.HEADER_BYTES));
          }
        });
  }

  private void check(int status) {
    world.mark(LockFeature.USED_DURING_RESET);
    if (status != ResultCodes.THEN_RAN
        && context.isOn(NAME)
        && !context.oracles().mayHaveLostWrites()) {
      throw new Violation(NAME, "token " + token + " has lost its lock during a TTL reset");
    }
  }
}
