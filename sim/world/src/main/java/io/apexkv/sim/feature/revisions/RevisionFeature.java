package io.apexkv.sim.feature.revisions;

import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.LeaseState;
import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.Scene;
import io.apexkv.sim.marks.Mark;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.ExtraWork;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Ingredient;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.WorldObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Keyspaces with history: transactions, reads of the past, watches, leases and compaction. */
public final class RevisionFeature implements Feature, WorldObserver {
  private static final long END_NANOS = 20_000_000_000L;
  private static final long STEP_NANOS = 100_000_000;

  public static final FeatureKind KIND =
      new FeatureKind(
              Needs.HISTORY,
              RevisionFeature::new,
              Stream.of(RevisionCheck.values()).map(check -> check.label).toArray(String[]::new))
          .drawing(Ingredient.HISTORY, RevisionFeature::draw);

  static final Mark LOADED =
      KIND.mark("history loaded", "a keyspace with history began with imported keys");
  static final Mark DROPPED =
      KIND.mark("history dropped", "a keyspace with history was dropped while clients used it");
  static final Mark UNKNOWN_APPLIED =
      KIND.mark(
          "revision without answer",
          "a transaction with an unknown outcome made a revision",
          Needs.CHANGES);
  static final Mark READ_AT_FLOOR =
      KIND.mark("read at the floor", "a client read the oldest revision that is kept");
  static final Mark READ_FAR_BACK =
      KIND.mark(
          "read far back",
          "a client read a state from over 100 revisions before",
          Needs.NOTHING,
          60);
  static final Mark WATCH_AT_FLOOR =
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
      KIND.mark("revision by expiry", "a lease ran out, and its keys went in one revision");
  static final Mark JUMPED =
      KIND.mark(
          "revisions jumped",
          "a client met the revisions after a refounding",
          Needs.any(FaultKind.REFOUND));
  static final Mark RESTORED =
      KIND.mark(
          "history restored",
          "a keyspace with history served after a restore",
          Needs.any(FaultKind.RESTORE));
  static final Mark FILLED =
      KIND.mark(
          "history filled the store",
          "versions were written until a small memory or disk refused one",
          Needs.FEW_CHUNKS.or(Needs.any(FaultKind.DISK_FULL)),
          60);

  private final Scene scene;
  private final List<RevisionLedger> ledgers = new ArrayList<>();
  private final List<Curator> curators;
  private final HubReader hub;
  private final PatientCalls patient;
  private final Clearance clearance;
  private final RestoredRevisions restored;

  private RevisionFeature(Scene scene) {
    this.scene = scene;
    scene.add(new Reviser(scene, ledgers, 0, true));
    scene.add(new Reviser(scene, ledgers, 1, false));
    scene.add(new FeedReader(scene, ledgers, 2));
    hub = scene.add(new HubReader(scene, ledgers, 3));
    curators =
        List.of(
            scene.add(new Curator(scene, ledgers, 4, false)),
            scene.add(new Curator(scene, ledgers, 5, true)));
    scene.add(new NeighbourScanner(scene, ledgers, 6));
    patient = new PatientCalls(scene.world());
    clearance = new Clearance(scene, patient);
    restored = new RestoredRevisions(scene, ledgers);
    if (scene.isOn(RevisionCheck.REVISIONS.label)) {
      scene.onRestore(restored::judge);
    }
    scene.world().observe(this);
    scene
        .world()
        .observe(new LeaseElections(() -> ledgers.forEach(ledger -> ledger.leases().elected())));
  }

  private static Plan draw(Plan plan) {
    List<ExtraWork> activities = new ArrayList<>(plan.workload().activities());
    activities.add(ExtraWork.HISTORY);
    return plan.with(plan.cluster(), plan.workload().withActivities(activities));
  }

  @Override
  public void struck(Fault fault, int nodes) {
    if (fault.kind() == FaultKind.RESTORE) {
      restored.backupBegins();
    }
  }

  /** It makes room before the other features need it, and without their help. */
  @Override
  public void steady() {
    demand(this::awaitLastChanges);
    hub.close();
    scribes().forEach(Scribe::close);
    ledgers.forEach(RevisionLedger::judge);
    demand(clearance::emptyAll);
  }

  private void awaitLastChanges() {
    await(
        RevisionCheck.LEASE_ENDS,
        "a short lease never ends",
        () -> ledgers.stream().anyMatch(this::hasShortLease));
    await(
        RevisionCheck.DURABLE_WATCHES,
        "a feed never gets the last changes",
        () -> scribes().anyMatch(Scribe::isBehind));
    hub.catchUp();
    await(RevisionCheck.PROGRESS, "a stream never gets its progress", hub::isOwedProgress);
  }

  private void await(RevisionCheck check, String what, BooleanSupplier isOwed) {
    scene.await(
        END_NANOS,
        STEP_NANOS,
        () ->
            !scene.oracles().mayHaveLostWrites() && isOwed.getAsBoolean()
                ? new Violation(check.label, what + ", though the core is healed")
                : null);
  }

  private boolean hasShortLease(RevisionLedger ledger) {
    if (ledger.mayBeDropped()) {
      return false;
    }
    HistoryCalls calls = patient.of(ledger.id());
    long askedNanos = scene.world().nowNanos();
    List<LeaseState> left = patient.get("a list of leases", calls::leases);
    if (left.stream()
        .anyMatch(lease -> lease.timeToLiveMillis() < RevisionHabits.LONG_LEASE_MILLIS)) {
      return true;
    }
    ledger.reached(patient.status(calls).revision());
    ledger
        .leases()
        .onlyAlive(
            left.stream().map(LeaseState::id).toList(),
            new LeaseLedger.Fact(askedNanos, scene.world().nowNanos(), ledger.revision()));
    return false;
  }

  private Stream<Scribe> scribes() {
    return curators.stream().map(Curator::scribe).filter(Objects::nonNull);
  }

  @Override
  public void settle() {
    demand(clearance::fillAndFree);
  }

  /** If the check that fails is off, only this work ends. */
  private void demand(Runnable work) {
    try {
      work.run();
    } catch (Violation violation) {
      if (scene.isOn(violation.check())) {
        throw violation;
      }
    }
  }

  /** A cluster that damage has stopped never gets steady. */
  @Override
  public void judge() {
    ledgers.forEach(RevisionLedger::judge);
  }
}
