package io.apexkv.sim.feature.locks;

import io.apexkv.sim.client.TransactionJournal;
import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Mark;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.ExtraWorkload;

/** Tests leases and locks. Their keys have a separate history, to keep the checker fast. */
public final class LockFeature implements Feature {

  public static final FeatureKind KIND =
      new FeatureKind(
          Needs.clients(ExtraWorkload.LOCKS),
          LockFeature::new,
          "serializable",
          StandingLocksClient.NAME);

  static final Mark WRITE_UNDER_LOCK =
      KIND.mark("write under lock", "a write with the token of a lock's holder was applied");
  static final Mark WRITE_FENCED =
      KIND.mark("write fenced", "a write was refused because its token did not hold the lock");
  static final Mark LEASE_ENDED =
      KIND.mark("lease ended", "a client found that its lease had ended");

  static final Mark USED_DURING_RESET =
      KIND.mark(
          "lock used during reset",
          "a holder sent its token between two entries of a TTL reset",
          Needs.CHANGES.and(StandingLocksClient::isIn));

  private final RunContext context;
  private final TransactionJournal journal;

  private LockFeature(RunContext context) {
    this.context = context;
    journal = new TransactionJournal(context.world());
    for (int i = 0; i < context.plan().workload().transactionClients(); i++) {
      context.add(
          new LockClient(
              context.world(), journal, context.oracles().sessions(), i, context.endpoint(i)));
    }
    if (StandingLocksClient.isIn(context.plan())) {
      context.world().observe(context.add(new StandingLocksClient(context)));
    }
  }

  @Override
  public void verify() {
    context.checkTransactions(journal);
  }
}
