package io.apexkv.sim.feature.downtimes;

import static io.apexkv.sim.feature.downtimes.TtlOracle.LONG_MILLIS;
import static io.apexkv.sim.feature.downtimes.TtlOracle.SHORT_MILLIS;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.TransactionResult;
import io.apexkv.kernel.Trace;
import io.apexkv.sim.client.CoreDriver;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.feature.downtimes.TtlOracle.Guarantee;
import io.apexkv.sim.feature.downtimes.TtlOracle.Moment;
import io.apexkv.sim.feature.downtimes.TtlOracle.Sample;
import io.apexkv.sim.marks.Exemption;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.world.ReferenceClock;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Creates two keys with a TTL, a lease and a lock, and never renews them. Then it polls their
 * remaining TTLs for the {@link TtlOracle}.
 */
final class TtlClient extends SimClient {

  private static final String LONG = "d{time}long";
  private static final String SHORT = "d{time}short";
  private static final String LEASE = "d{time}lease";
  private static final String LOCK = "d{time}lock";
  private static final long PAUSE_NANOS = 100_000_000;

  /** A clock drifts by at most 5 percent. */
  private static final int DRIFT_PERCENT = 6;

  /** A node has saved its clock once it is seen this often with no write in flight. */
  private static final int SIGHTINGS = 2;

  private final CoreDriver core;
  private final List<Sample> samples = new ArrayList<>();
  private final int[] sightings;
  private boolean areAllPrepared;

  /** Whether a voter may have had no saved clock at a downtime. */
  private boolean mayMissDowntime;

  private boolean hasLease;
  private int requests;

  TtlClient(World world) {
    super(world);
    core = CoreDriver.withoutSessions(world, world.plan().workload().clients());
    sightings = new int[world.size()];
    mayMissDowntime = world.plan().changesCluster();
  }

  /** Whether a node may be running on a different disk than when it was observed. */
  private boolean hasSwappedDisks() {
    return world.plan().faults().stream()
        .filter(fault -> fault.kind() == FaultKind.OLD_DISK || fault.kind() == FaultKind.STRANGER)
        .anyMatch(fault -> fault.atNanos() <= world.nowNanos());
  }

  @Override
  public void start() {
    later(PAUSE_NANOS, this::act);
  }

  @Override
  public void deleteAll() {
    Transaction deletions = new Transaction().delete(LONG).delete(SHORT).delete(LEASE).delete(LOCK);
    submit(core, ClientRequest.transact(deletions), outcome -> {});
  }

  List<Sample> samples() {
    return samples;
  }

  private void act() {
    start();
    watchNodes();
    if (pending() > 0) {
      return;
    }
    if (!hasLease) {
      grant();
      return;
    }
    Moment asked = now();
    submit(
        core,
        ClientRequest.transact(createOrSample()),
        outcome -> {
          if (outcome instanceof TransactionResult found && !found.succeeded()) {
            samples.add(
                new Sample(
                    asked,
                    now(),
                    guarantee(),
                    found.get(0).number(),
                    found.get(1).found(),
                    found.get(2).found(),
                    found.get(3).found()));
          }
        });
  }

  /** A transaction that grants a lease can do nothing else. */
  private void grant() {
    submit(
        core,
        ClientRequest.transact(new Transaction().grant(LEASE, Duration.ofMillis(SHORT_MILLIS))),
        outcome -> hasLease = outcome instanceof TransactionResult);
  }

  /** Every second request is read-only, so that the node answers it outside the log. */
  private Transaction createOrSample() {
    Duration shortTime = Duration.ofMillis(SHORT_MILLIS);
    Transaction transaction = new Transaction().ifAbsent(LONG);
    if (requests++ % 2 == 0) {
      transaction
          .put(LONG, "", Duration.ofMillis(LONG_MILLIS))
          .put(SHORT, "", shortTime)
          .takeTicket(LOCK, shortTime);
    }
    return transaction
        .otherwise()
        .timeToLive(LONG)
        .timeToLive(SHORT)
        .timeToLive(LEASE)
        .timeToLive(LOCK);
  }

  private void watchNodes() {
    if (areAllPrepared) {
      return;
    }
    mayMissDowntime |= world.calendar().downNanos() > 0;
    areAllPrepared = true;
    for (int id = 1; id <= world.size(); id++) {
      SimNode node = world.node(id);
      sightings[id - 1] += isPrepared(node) ? 1 : 0;
      areAllPrepared &= sightings[id - 1] >= SIGHTINGS;
    }
  }

  private boolean isPrepared(SimNode node) {
    Subject subject = node.subject();
    boolean isPrepared = subject != null && subject.bootId() != 0;
    for (int group = 1; subject != null && group <= world.plan().cluster().groups(); group++) {
      isPrepared = isPrepared && subject.replica(group).appliedIndex() > 0;
    }
    return isPrepared && !node.isPaused() && node.disk().writesInFlight() == 0;
  }

  private Moment now() {
    ReferenceClock calendar = world.calendar();
    return new Moment(
        world.nowNanos(), calendar.downNanos(), calendar.latestNanos(), world.traced(Trace.LEADER));
  }

  private Guarantee guarantee() {
    ReferenceClock calendar = world.calendar();
    int percent = calendar.drifts() ? DRIFT_PERCENT : 0;
    boolean countsDowntime =
        areAllPrepared && !hasSwappedDisks() && !mayMissDowntime && !calendar.wasSetBack();
    world.exempts(Exemption.MISSED_DOWNTIME, !countsDowntime && calendar.downNanos() > 0);
    return new Guarantee(
        percent,
        !world.exempts(Exemption.WRONG_CLOCKS, calendar.mayTrustWrongClocks()),
        countsDowntime);
  }
}
