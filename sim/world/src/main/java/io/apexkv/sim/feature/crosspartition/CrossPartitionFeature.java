package io.apexkv.sim.feature.crosspartition;

import io.apexkv.checker.transactions.Submission;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.wire.FeatureGate;
import io.apexkv.sim.client.TransactionJournal;
import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Exemption;
import io.apexkv.sim.marks.Mark;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.Cluster;
import io.apexkv.sim.plan.ExtraWorkload;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.SwarmOption;
import io.apexkv.sim.world.AdministratorLink;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import io.apexkv.sim.world.WorldObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Tests transactions across partitions. A refounding may tear a transaction, so only {@code
 * nothing-left} and {@code hot-keys} judge a run after it.
 */
public final class CrossPartitionFeature implements Feature, WorldObserver {

  static final long TIMEOUT_NANOS = 20_000_000_000L;
  static final long STEP_NANOS = 20_000_000;

  private static final String NAME = "nothing-left";
  private static final String NEVER_EARLY = "never-early";
  private static final String NO_ORPHANS = "no-orphans";
  private static final int CLIENTS = 3;

  public static final FeatureKind KIND =
      new FeatureKind(
              Needs.clients(ExtraWorkload.CROSS_PARTITION).and(plan -> plan.cluster().groups() > 1),
              CrossPartitionFeature::new,
              "serializable",
              Bank.NAME,
              NAME,
              MovingKeys.NAME,
              NEVER_EARLY,
              NO_ORPHANS,
              HotKeys.NAME)
          .drawing(SwarmOption.CROSS_PARTITION, CrossPartitionFeature::addTo);

  private static final Mark THEN =
      KIND.lateMark(
          "cross-partition then", "the comparisons of a cross-partition transaction held");
  private static final Mark ELSE =
      KIND.lateMark("cross-partition else", "a cross-partition transaction ran its else branch");
  private static final Mark ABORTED =
      KIND.lateMark(
          "cross-partition abort", "a guard or an operation failed in one of the partitions");
  private static final Mark INHERITED =
      KIND.mark(
          "transaction inherited",
          "a new leader found an intent, a receipt or a decision",
          Needs.CHANGES);

  private final RunContext context;
  private final World world;
  private final TransactionJournal journal;
  private final Bank bank;
  private final @Nullable ProxyLeaseClient proxies;
  private boolean isResting;

  private CrossPartitionFeature(RunContext context) {
    this.context = context;
    world = context.world();
    journal = new TransactionJournal(world);
    bank = new Bank(context);
    for (int i = 0; i < CLIENTS; i++) {
      context.add(new CrossPartitionClient(context, journal, i));
    }
    context.add(new BankClient(context, bank));
    boolean hasLeases = context.plan().workload().has(ExtraWorkload.LEASES_ACROSS);
    proxies = hasLeases ? context.add(new ProxyLeaseClient(context)) : null;
    context.onRestore(restored -> bank.checkAtRest("after a restore", restored));
    world.observe(this);
  }

  /** Adds the workload to a plan with several groups, and halves the rate of its plain clients. */
  private static Plan addTo(Plan plan) {
    List<ExtraWorkload> activities = new ArrayList<>(plan.workload().activities());
    activities.add(ExtraWorkload.CROSS_PARTITION);
    activities.add(ExtraWorkload.LEASES_ACROSS);
    activities.add(ExtraWorkload.COUNTS);
    return plan.cluster().groups() == 1
        ? plan
        : plan.with(plan.cluster(), plan.workload().withActivities(activities).slower(2));
  }

  static boolean isEnabled(World world) {
    return world.newestMap().policy().crossPartitionTransactions();
  }

  @Override
  public void prepare() {
    enable(new AdministratorLink(world));
  }

  private void enable(AdministratorLink link) {
    if (!isResting && !isEnabled(world)) {
      link.change(new MapChange.EnableCrossPartitionTransactions(), _ -> enable(link));
    }
  }

  @Override
  public void traced(SimNode node, Trace event, long group, long first, long second) {
    if (event == Trace.LEADER && records(node, (int) group) > 0) {
      world.mark(INHERITED);
    }
  }

  /** Transactions must end in a full memory too, so this check precedes the deletion of keys. */
  @Override
  public void steady() {
    isResting = true;
    context.await(TIMEOUT_NANOS, STEP_NANOS, this::leftover);
  }

  @Override
  public void settle() {
    Cluster cluster = context.plan().cluster();
    if (isEnabled(world)) {
      new HotKeys(context, bank).run();
    }
    if (isEnabled(world) && !cluster.hasFewChunks()) {
      ReadProgress.check(context, bank);
      boolean mayReject = cluster.lowers(Knob.TXN_COORDINATOR_BYTES);
      if (context.plan().workload().has(ExtraWorkload.COUNTS)
          && !mayReject
          && world.newestMap().allows(FeatureGate.SPAN_READS)) {
        new MovingKeys(context).run();
      }
    }
    context.await(TIMEOUT_NANOS, STEP_NANOS, this::leftover);
    context.await(TIMEOUT_NANOS, STEP_NANOS, this::orphan);
    bank.checkAtRest("in the end", world);
  }

  /** All leases with remote keys are short. The audit checks that each such key has its proxy. */
  private @Nullable Violation orphan() {
    for (SimNode node : context.coreNodes()) {
      Subject subject = node.subject();
      for (int group = 1; subject != null && group <= context.plan().cluster().groups(); group++) {
        if (subject.hasProxy(group) && subject.replica(group).leads()) {
          return new Violation(NO_ORPHANS, "group " + group + " keeps the proxy of an ended lease");
        }
      }
    }
    return null;
  }

  /** Looks only at leaders, because other checks compare the followers with them. */
  private @Nullable Violation leftover() {
    for (SimNode node : context.coreNodes()) {
      for (int group = 1; group <= context.plan().cluster().groups(); group++) {
        int count = records(node, group);
        if (count > 0 && Objects.requireNonNull(node.subject()).replica(group).leads()) {
          return new Violation(
              NAME,
              "idle group " + group + " still has " + count + " intents, receipts or decisions");
        }
      }
    }
    return null;
  }

  private int records(SimNode node, int group) {
    Subject subject = node.subject();
    boolean isPartition = group >= 1 && group <= context.plan().cluster().groups();
    return subject == null || !isPartition ? 0 : subject.txnRecords(group);
  }

  @Override
  public long acknowledged(boolean areReads) {
    return journal.acknowledged(areReads);
  }

  @Override
  public void verify() {
    for (Submission each : journal.submissions()) {
      if (each.spansPartitions(journal::of)) {
        switch (each.ending()) {
          case THEN_RAN -> world.mark(THEN);
          case ELSE_RAN -> world.mark(ELSE);
          case ABORTED -> world.mark(ABORTED);
          case UNKNOWN -> {}
        }
      }
    }
    if (!world.exempts(Exemption.TORN_TRANSACTIONS, world.traced(Trace.REFOUNDED) > 0)) {
      context.checkTransactions(journal);
      if (proxies != null
          && proxies.violation != null
          && context.isOn(NEVER_EARLY)
          && !context.oracles().mayHaveLostWrites()) {
        throw new Violation(NEVER_EARLY, proxies.violation);
      }
    }
  }
}
