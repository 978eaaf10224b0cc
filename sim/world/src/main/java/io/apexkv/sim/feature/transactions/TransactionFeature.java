package io.apexkv.sim.feature.transactions;

import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.Scene;
import io.apexkv.sim.marks.Mark;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.oracle.SessionsInUse;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.Planner;
import io.apexkv.sim.world.World;

/** Transactions and times to live; at level 2 also long transactions and marks of keys. */
public final class TransactionFeature implements Feature {

  public static final FeatureKind KIND =
      new FeatureKind(Needs.TRANSACTIONS, TransactionFeature::new, "serializable")
          .drawing(TransactionFeature::draw);

  static final Mark TRANSACTION_THEN =
      KIND.mark("transaction then", "all comparisons of a transaction held");
  static final Mark TRANSACTION_ELSE =
      KIND.mark("transaction else", "a comparison of a transaction did not hold");
  static final Mark LONG_TRANSACTION =
      KIND.mark("long transaction", "a transaction ran from parts in hidden keys", Needs.LEVEL_2);
  static final Mark KEY_MARK_KEPT =
      KIND.mark(
          "key mark kept",
          "a write ran, because the mark of its key was still there",
          Needs.LEVEL_2);
  static final Mark KEY_MARK_GONE =
      KIND.mark(
          "key mark gone",
          "a write did not run, because the mark of its key was gone",
          Needs.LEVEL_2);

  private final Scene scene;

  private TransactionFeature(Scene scene) {
    this.scene = scene;
    World world = scene.world();
    SessionsInUse sessions = scene.oracles().sessions();
    for (int i = 0; i < scene.plan().workload().transactionClients(); i++) {
      scene.add(new TransactionClient(world, scene.transactions(), sessions, i, scene.endpoint(i)));
    }
    if (Needs.LEVEL_2.test(scene.plan())) {
      scene.add(new HiddenKeyClient(world, scene.transactions()));
    }
  }

  /** Every sixth seed, from 5 on, has them. */
  private static Plan draw(Plan plan) {
    return Math.floorMod(plan.seed(), 6) == 5 ? addTo(plan) : plan;
  }

  /** A plan with clients of transactions, and so with those of locks, scans and watches. */
  public static Plan addTo(Plan plan) {
    int clients = 2 + (int) Planner.section(plan, 30).below(2);
    return plan.with(plan.cluster(), plan.workload().withTransactionClients(clients));
  }

  @Override
  public void judge() {
    scene.judge(scene.transactions());
  }
}
