package io.apexkv.sim.feature.transactions;

import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Mark;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.oracle.SessionsInUse;
import io.apexkv.sim.plan.ExtraWorkload;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.Planner;
import io.apexkv.sim.plan.SwarmOption;
import io.apexkv.sim.world.World;
import java.util.function.Predicate;

/** Tests transactions, TTLs, long transactions and Redis WATCH marks. */
public final class TransactionFeature implements Feature {

  private static final Predicate<Plan> HIDDEN_KEYS = Needs.clients(ExtraWorkload.HIDDEN_KEYS);

  public static final FeatureKind KIND =
      new FeatureKind(Needs.TRANSACTIONS, TransactionFeature::new, "serializable")
          .drawing(SwarmOption.TRANSACTIONS, TransactionFeature::addTo);

  static final Mark TRANSACTION_THEN =
      KIND.mark("transaction then", "all comparisons of a transaction held");
  static final Mark TRANSACTION_ELSE =
      KIND.mark("transaction else", "a comparison of a transaction did not hold");
  static final Mark LONG_TRANSACTION =
      KIND.mark("long transaction", "a transaction ran from parts in hidden keys", HIDDEN_KEYS);
  static final Mark KEY_MARK_KEPT =
      KIND.mark(
          "key mark kept", "a write ran, because the mark of its key was still there", HIDDEN_KEYS);
  static final Mark KEY_MARK_GONE =
      KIND.mark(
          "key mark gone",
          "a write did not run, because the mark of its key was gone",
          HIDDEN_KEYS);

  private final RunContext context;

  private TransactionFeature(RunContext context) {
    this.context = context;
    World world = context.world();
    SessionsInUse sessions = context.oracles().sessions();
    for (int i = 0; i < context.plan().workload().transactionClients(); i++) {
      context.add(
          new TransactionClient(world, context.transactions(), sessions, i, context.endpoint(i)));
    }
    if (HIDDEN_KEYS.test(context.plan())) {
      context.add(new HiddenKeyClient(world, context.transactions()));
    }
    if (context.plan().workload().has(ExtraWorkload.REDIS_CLAUSES)) {
      context.add(new RedisClauseClient(world, context.transactions()));
    }
  }

  /** Adds transaction clients, and halves the rate of the plain clients. */
  private static Plan addTo(Plan plan) {
    int clients = 2 + (int) Planner.section(plan, 30).below(2);
    return plan.with(plan.cluster(), plan.workload().withTransactionClients(clients).slower(2));
  }

  @Override
  public long acknowledged(boolean areReads) {
    return context.transactions().acknowledged(areReads);
  }

  @Override
  public void verify() {
    context.checkTransactions(context.transactions());
  }
}
