package io.apexkv.sim.feature.revisions;

import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.LeaseState;
import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Mark;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.ExtraWorkload;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.SwarmOption;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.WorldObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Tests MVCC keyspaces: transactions, historical reads, watches, leases and compaction. */
public final class MvccFeature implements Feature, WorldObserver {
  private static final long END_NANOS = 20_000_000_000L;
  private static final long STEP_NANOS = 100_000_000;

  public static final FeatureKind KIND =
      new FeatureKind(
              Needs.HISTORY,
              MvccFeature::new,
              Stream.of(MvccCheck.values()).map(check -> check.label).toArray(String[]::new))
          .drawing(SwarmOption.HISTORY, MvccFeature::draw);

  static final Mark LOADED =
      KIND.mark("history loaded", "a keyspace with history began with imported keys");
  static final Mark DROPPED =
      KIND.mark("history dropped", "a keyspace with history was dropped while clients used it");
  static final Mark UNKNOWN_APPLIED =
      KIND.lateMark(
          "revision without answer",
          "a transaction with an unknown outcome made a revision",
          Needs.CHANGES,
          Mark.USUAL_SEEDS);
  static final Mark READ_AT_COMPACT_REVISION =
      KIND.lateMark("read at the floor", "a client read the oldest revision that is kept");
  static final Mark READ_FAR_BACK =
      KIND.lateMark(
          "read far back",
          "a client read a state from over 100 revisions before",
          Needs.NOTHING,
          60);
  static final Mark WATCH_AT_COMPACT_REVISION =
      KIND.mark("feed at the floor", "a feed gave changes from the revision of a compaction on");
  static final Mark WATCH_IN_GRACE =
      KIND.mark(
          "feed within the grace",
          "a feed that had begun went on below the floor",
          Needs.NOTHING,
          60);
  static final Mark WATCH_COMPACTED =
      KIND.mark("feed compacted", "a watch ended because its next revision was compacted");
  static final Mark REVISION_IN_PAGES =
      KIND.mark("revision in pages", "the changes of one revision took several answers");
  static final Mark STREAM_FULL =
      KIND.mark("stream full", "a hub had something for a stream that took no more");
  static final Mark LEASE_EXPIRED =
      KIND.lateMark("revision by expiry", "a lease ran out, and its keys went in one revision");
  static final Mark JUMPED =
      KIND.mark(
          "revisions jumped",
          "a client met the revisions after a refounding",
          Needs.any(FaultKind.REFOUND));
  static final Mark RESTORED =
      KIND.lateMark(
          "history restored",
          "a keyspace with history served after a restore",
          Needs.any(FaultKind.RESTORE),
          Mark.USUAL_SEEDS);
  static final Mark FILLED =
      KIND.lateMark(
          "history filled the store",
          "versions were written until a small memory or disk refused one",
          Needs.FEW_CHUNKS.or(Needs.any(FaultKind.DISK_FULL)),
          60);

  private final RunContext context;
  private final List<MvccChecker> checkers = new ArrayList<>();
  private final List<KeyspaceAdminClient> admins;
  private final WatchHubClient hub;
  private final BlockingMvccClient client;
  private final SpaceReclamationCheck reclamation;
  private final MvccRestoreCheck restored;

  private MvccFeature(RunContext context) {
    this.context = context;
    context.add(new MvccWorkloadClient(context, checkers, 0, true));
    context.add(new MvccWorkloadClient(context, checkers, 1, false));
    context.add(new FeedReader(context, checkers, 2));
    hub = context.add(new WatchHubClient(context, checkers, 3));
    admins =
        List.of(
            context.add(new KeyspaceAdminClient(context, checkers, 4, false)),
            context.add(new KeyspaceAdminClient(context, checkers, 5, true)));
    context.add(new ReservedRangeScanner(context, checkers, 6));
    client = new BlockingMvccClient(context.world());
    reclamation = new SpaceReclamationCheck(context, client);
    restored = new MvccRestoreCheck(context, checkers);
    if (context.isOn(MvccCheck.REVISIONS.label)) {
      context.onRestore(restored::verify);
    }
    context.world().observe(this);
    context
        .world()
        .observe(
            new LeaseResetObserver(() -> checkers.forEach(checker -> checker.leases().elected())));
  }

  private static Plan draw(Plan plan) {
    List<ExtraWorkload> activities = new ArrayList<>(plan.workload().activities());
    activities.add(ExtraWorkload.HISTORY);
    return plan.with(plan.cluster(), plan.workload().withActivities(activities));
  }

  @Override
  public void struck(Fault fault, int nodes) {
    if (fault.kind() == FaultKind.RESTORE) {
      restored.backupBegins();
    }
  }

  /** Checks and empties the keyspaces, freeing space unaided before other features need it. */
  @Override
  public void steady() {
    runChecked(this::awaitLastChanges);
    hub.close();
    recorders().forEach(ChangeRecorder::close);
    checkers.forEach(MvccChecker::verify);
    restored.modelEnds();
    runChecked(reclamation::emptyAll);
  }

  private void awaitLastChanges() {
    await(
        MvccCheck.LEASE_ENDS,
        "a short lease never ends",
        () -> checkers.stream().anyMatch(this::hasShortLease));
    await(
        MvccCheck.DURABLE_WATCHES,
        "a feed never gets the last changes",
        () -> recorders().anyMatch(ChangeRecorder::isBehind));
    hub.catchUp();
    await(MvccCheck.PROGRESS, "a stream never gets its progress", hub::awaitsProgress);
  }

  private void await(MvccCheck check, String what, BooleanSupplier isPending) {
    context.await(
        END_NANOS,
        STEP_NANOS,
        () ->
            !context.oracles().mayHaveLostWrites() && isPending.getAsBoolean()
                ? new Violation(check.label, what + ", though the core is healed")
                : null,
        // Each watch reads a large revision twice, and tiny pages make that slow.
        () -> check == MvccCheck.PROGRESS ? -hub.parts() : 0);
  }

  private boolean hasShortLease(MvccChecker checker) {
    if (checker.mayBeDropped()) {
      return false;
    }
    HistoryCalls calls = client.of(checker.id());
    long askedNanos = context.world().nowNanos();
    List<LeaseState> left = client.get("a list of leases", calls::leases);
    if (left.stream()
        .anyMatch(lease -> lease.timeToLiveMillis() < MvccWorkloadProfile.LONG_LEASE_MILLIS)) {
      return true;
    }
    checker.reached(client.status(calls).revision());
    checker
        .leases()
        .onlyAlive(
            left.stream().map(LeaseState::id).toList(),
            new LeaseChecker.LeaseObservation(
                askedNanos, context.world().nowNanos(), checker.revision()));
    return false;
  }

  private Stream<ChangeRecorder> recorders() {
    return admins.stream().map(KeyspaceAdminClient::recorder).filter(Objects::nonNull);
  }

  @Override
  public void settle() {
    runChecked(reclamation::fillAndFree);
  }

  /** Runs work. A violation of a disabled check aborts only the work, not the run. */
  private void runChecked(Runnable work) {
    try {
      work.run();
    } catch (Violation violation) {
      if (context.isOn(violation.check())) {
        throw violation;
      }
    }
  }

  /** Also checks here, because {@link #steady} is skipped if corruption stops the cluster. */
  @Override
  public void verify() {
    checkers.forEach(MvccChecker::verify);
  }
}
