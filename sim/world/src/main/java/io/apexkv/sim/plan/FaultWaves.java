package io.apexkv.sim.plan;

import io.apexkv.kernel.base.Prng;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Schedules a plan's <em>disruptions</em>: the faults that the cluster must recover from. They come
 * in waves, with time for normal work in between. A wave's first disruption targets that work. The
 * follow-ups target the recovery: the election while the first lasts, or the catch-up after it.
 *
 * <p>Fault kinds are used round-robin. Disruptions that do not fit are dropped; if there are too
 * few, they repeat. All other faults keep their times.
 */
final class FaultWaves {

  private static final long MILLI = 1_000_000L;

  /** No wave begins within this margin of either end of the fault phase. */
  private static final long MARGIN_NANOS = 300 * MILLI;

  /** Clients need some time to come back, however quick elections are. */
  private static final long RETURN_NANOS = 100 * MILLI;

  /** The maximum duration of a follow-up, in election timeouts. */
  private static final int FOLLOW_UP_TIMEOUTS = 4;

  /** Long enough for an election, and for the new leader to drop the log that a node needs. */
  private static final int ISOLATION_TIMEOUTS = 12;

  private static final int MAX_NOISE_PER_MILLION = 128_000;

  private static final List<FaultTrigger> AT_WORK =
      List.of(
          FaultTrigger.REPLICATING,
          FaultTrigger.REPLICATING,
          FaultTrigger.COMMITTING,
          FaultTrigger.COMMITTING);
  private static final List<FaultTrigger> AFTER_A_LOSS =
      List.of(
          FaultTrigger.NONE,
          FaultTrigger.CAMPAIGNING,
          FaultTrigger.ELECTED,
          FaultTrigger.ELECTED,
          FaultTrigger.COMMITTING);
  private static final List<FaultTrigger> AFTER_A_RETURN =
      List.of(
          FaultTrigger.RECOVERED,
          FaultTrigger.CATCHING_UP,
          FaultTrigger.CATCHING_UP,
          FaultTrigger.SNAPSHOTTING,
          FaultTrigger.SYNCING);

  private final Prng prng;
  private final Cluster cluster;
  private final FaultPlanner.Intensity intensity;
  private final long electionNanos;
  private final List<FaultTrigger> openings = new ArrayList<>(AT_WORK);
  private final List<Fault> placed = new ArrayList<>();

  private List<FaultTrigger> steps = List.of();

  // Round-robin queues: a disruption that is taken moves to the back.
  private final ArrayDeque<Fault> openers = new ArrayDeque<>();
  private final ArrayDeque<Fault> followUps = new ArrayDeque<>();

  FaultWaves(Prng prng, Cluster cluster, FaultPlanner.Intensity intensity) {
    this.prng = prng;
    this.cluster = cluster;
    this.intensity = intensity;
    electionNanos = cluster.timing().electionTimeoutNanos();
  }

  /** Makes the waves short, and aims most of them at these steps. No steps change nothing. */
  FaultWaves aimAt(List<FaultTrigger> triggers) {
    steps = triggers;
    return this;
  }

  /** The faults with their new times, in no order. To be called once. */
  List<Fault> arrange(List<Fault> drawn, long safetyNanos) {
    List<Fault> disruptions = new ArrayList<>();
    drawn.forEach(fault -> (isDisruption(fault) ? disruptions : placed).add(fault));
    disruptions.sort(Comparator.comparingLong(Fault::atNanos)); // the generated times are random
    openers.addAll(roundRobin(disruptions));
    followUps.addAll(
        roundRobin(
            disruptions.reversed().stream()
                .filter(disruption -> !isMultiStep(disruption))
                .toList()));
    addOpenings(drawn);
    boolean hasStalls = drawn.stream().anyMatch(fault -> fault.kind() == FaultKind.SLOW_DISK);
    long atNanos = MARGIN_NANOS + prng.below(3 * electionNanos);
    while (!openers.isEmpty() && atNanos < safetyNanos - MARGIN_NANOS) {
      boolean isAimed = !steps.isEmpty() && !isMultiStep(openers.getFirst()) && prng.chance(3, 4);
      atNanos = isAimed ? interruptStep(atNanos, hasStalls) : wave(atNanos) + gapNanos();
    }
    if (!steps.isEmpty()) {
      placed.replaceAll(fault -> sustained(fault, safetyNanos));
      if (hasStalls) {
        stretchSteps(safetyNanos);
      }
      if (drawn.stream().anyMatch(fault -> fault.kind() == FaultKind.PARTITION)) {
        isolateAtStep(safetyNanos);
        isolateAtConfigurations(safetyNanos);
      }
    }
    if (cluster.spares() > 0) {
      disruptions.stream()
          .filter(disruption -> disruption.kind() == FaultKind.CRASH)
          .limit(1)
          .forEach(this::awaitDrop);
    }
    if (intensity != FaultPlanner.Intensity.CALM) {
      disruptions.stream()
          .filter(disruption -> disruption.kind() == FaultKind.PAUSE)
          .limit(1)
          .forEach(this::awaitOffer);
    }
    placed.removeIf(fault -> fault.atNanos() >= safetyNanos);
    return placed;
  }

  static boolean isDisruption(Fault fault) {
    return switch (fault.kind()) {
      case PARTITION, ONE_WAY_PARTITION, CLIENT_PARTITION, CONNECTION_RESET, SWIZZLE, RING -> true;
      case CRASH, CRASH_WRITING, CRASH_RECOVERING, POWER_LOSS, PAUSE, STOP, OLD_DISK -> true;
      case DISK_ERROR -> fault.magnitude() != Fault.MISREAD;
      case SLOW_DISK -> fault.magnitude() == 0;
      case STRANGER -> fault.atNanos() > 0;
      default -> isMultiStep(fault);
    };
  }

  /** Whether a fault has several steps and needs its full duration, so it can only open a wave. */
  private static boolean isMultiStep(Fault fault) {
    return switch (fault.kind()) {
      case DEPOSE, SLOW_LINK, CRASH_ELECTING, DISK_FULL -> true;
      default -> false;
    };
  }

  /** Orders the disruptions: first one of each kind, then a second of each, and so on. */
  private static List<Fault> roundRobin(List<Fault> disruptions) {
    record Ranked(int round, Fault disruption) {}
    List<Ranked> ranked = new ArrayList<>();
    for (Fault disruption : disruptions) {
      long before =
          ranked.stream().filter(other -> other.disruption.kind() == disruption.kind()).count();
      ranked.add(new Ranked((int) before, disruption));
    }
    ranked.sort(Comparator.comparingInt(Ranked::round));
    return ranked.stream().map(Ranked::disruption).toList();
  }

  /** Adds opening triggers for what this cluster will do besides replication. */
  private void addOpenings(List<Fault> drawn) {
    openings.addAll(List.of(FaultTrigger.NONE, FaultTrigger.SYNCING, FaultTrigger.SNAPSHOTTING));
    if (drawn.stream().anyMatch(fault -> fault.kind() == FaultKind.TRANSFER)) {
      openings.addAll(List.of(FaultTrigger.HANDING_OVER, FaultTrigger.HANDING_OVER));
    }
    if (cluster.spares() > 0) {
      openings.addAll(
          List.of(
              FaultTrigger.RECONFIGURING, FaultTrigger.RECONFIGURING, FaultTrigger.HANDING_OVER));
    }
  }

  /** Schedules one wave, and returns its end time. */
  private long wave(long atNanos) {
    Fault first = take(openers);
    boolean isMultiStep = isMultiStep(first);
    long nanos = isMultiStep ? nanosOf(first) : nanosOf(first) >> prng.below(2);
    long returnNanos = place(first, atNanos, nanos, oneOf(isMultiStep ? AT_WORK : openings));
    long endNanos =
        returnNanos + (first.kind() == FaultKind.CRASH_ELECTING ? 3 * electionNanos : 0);
    for (long left = followUpCount(); left > 0 && !followUps.isEmpty(); left--) {
      Fault disruption = take(followUps);
      long lasts =
          Math.min(nanosOf(disruption), FOLLOW_UP_TIMEOUTS * electionNanos) >> prng.below(3);
      long overNanos =
          prng.chance(1, 2)
              ? place(disruption, atNanos + prng.below(nanos / 4 + 1), lasts, oneOf(AFTER_A_LOSS))
              : place(disruption, returnNanos, lasts, oneOf(AFTER_A_RETURN));
      endNanos = Math.max(endNanos, overNanos);
    }
    return endNanos;
  }

  /** Schedules one short disruption at a step, and returns when the next wave may begin. */
  private long interruptStep(long atNanos, boolean hasStalls) {
    Fault disruption = take(openers);
    boolean canAim =
        switch (disruption.kind()) {
          case POWER_LOSS, RING, SWIZZLE, OLD_DISK, STRANGER -> false;
          default -> true;
        };
    Fault aimed = canAim && prng.chance(3, 4) ? disruption.on(0) : disruption;
    long nanos = Math.min(nanosOf(disruption), FOLLOW_UP_TIMEOUTS * electionNanos);
    boolean isPartition = aimed.kind() == FaultKind.PARTITION;
    nanos >>= isPartition || prng.chance(1, 3) ? 0 : prng.below(5);
    FaultTrigger step = oneOf(steps);
    place(aimed, atNanos, nanos, step);
    if (hasStalls
        && prng.chance(isPartition ? 2 : 1, 4)) { // the node returns with its I/O still in flight
      nanos += electionNanos;
      stall(aimed.nodes(), atNanos, nanos, step);
    }
    return atNanos
        + nanos
        + (intensity == FaultPlanner.Intensity.WILD ? gapNanos() / 2 : gapNanos());
  }

  /** Stalls a disk at steps, too briefly for an election, so that other work overtakes them. */
  private void stretchSteps(long safetyNanos) {
    for (long at = MARGIN_NANOS; at < safetyNanos - MARGIN_NANOS; at += gapNanos()) {
      stall(0, at, 1 + prng.below(electionNanos / 2), oneOf(steps));
    }
  }

  /** Isolates a node at a step for so long that a snapshot may replace its half-done work. */
  private void isolateAtStep(long safetyNanos) {
    boolean hasJobs = steps.contains(FaultTrigger.MID_JOB);
    if (hasJobs || prng.chance(1, 2)) {
      long atNanos = MARGIN_NANOS + prng.below(safetyNanos / 2);
      placed.add(
          new Fault(
              FaultKind.PARTITION,
              atNanos,
              atNanos + ISOLATION_TIMEOUTS * electionNanos,
              0,
              1,
              0,
              0,
              hasJobs ? FaultTrigger.MID_JOB : oneOf(steps)));
    }
  }

  /** Isolates leaders for an election, so that their logs conflict from a configuration on. */
  private void isolateAtConfigurations(long safetyNanos) {
    long nanos = FOLLOW_UP_TIMEOUTS * electionNanos;
    for (long at = MARGIN_NANOS; at < safetyNanos && cluster.spares() > 0; at += 3 * nanos) {
      placed.add(
          new Fault(FaultKind.PARTITION, at, at + nanos, 0, 1, 0, 0, FaultTrigger.CONFIGURING));
    }
  }

  private void stall(int nodes, long atNanos, long nanos, FaultTrigger step) {
    placed.add(new Fault(FaultKind.SLOW_DISK, atNanos, atNanos + nanos, nodes, 1, 0, 0, step));
  }

  /** Makes half of the noise strong and lasting, so that it also hits a protocol's rare frames. */
  private Fault sustained(Fault fault, long safetyNanos) {
    return Strike.isNoise(fault.kind()) && prng.chance(1, 2)
        ? fault
            .during(MARGIN_NANOS, safetyNanos)
            .withMagnitude(MAX_NOISE_PER_MILLION >> prng.below(3))
        : fault;
  }

  /** Schedules a crash outside the waves, because the time of a replica drop is unpredictable. */
  private void awaitDrop(Fault crash) {
    Fault atOnce = crash.on(0).withMagnitude(Moment.ANY.number());
    place(
        atOnce,
        crash.atNanos() / 2,
        Math.min(nanosOf(crash), electionNanos),
        FaultTrigger.DROPPING);
  }

  /** Schedules a pause outside the waves, which delays a snapshot offer until it is stale. */
  private void awaitOffer(Fault pause) {
    Fault alone = pause.on(0).withClients(0).withMagnitude(0);
    place(alone, MARGIN_NANOS, FOLLOW_UP_TIMEOUTS * electionNanos, FaultTrigger.OFFERED);
  }

  /** May be 0, because some bugs need one fault to run its course undisturbed. */
  private long followUpCount() {
    return switch (intensity) {
      case CALM -> 0;
      case USUAL -> prng.below(3);
      case WILD -> 1 + prng.below(4);
    };
  }

  /** Time for an election, and for some work. */
  private long gapNanos() {
    return 2 * electionNanos + RETURN_NANOS + prng.below(2 * electionNanos);
  }

  /** Schedules a disruption, and returns its estimated end time. */
  private long place(Fault disruption, long atNanos, long nanos, FaultTrigger trigger) {
    // With unsafe durability, the disk stalls just before the planned time of a crash.
    boolean isTimed =
        cluster.isUnsafe()
            && (disruption.kind() == FaultKind.CRASH || disruption.kind() == FaultKind.POWER_LOSS);
    placed.add(
        disruption.during(atNanos, atNanos + nanos).when(isTimed ? FaultTrigger.NONE : trigger));
    boolean isPrompt =
        isTimed
            || trigger == FaultTrigger.NONE
            || trigger == FaultTrigger.SYNCING
            || AT_WORK.contains(trigger);
    return atNanos + nanos + (isPrompt ? 0 : FaultTrigger.MAX_WAIT_TIMEOUTS * electionNanos / 2);
  }

  private static Fault take(ArrayDeque<Fault> disruptions) {
    disruptions.addLast(disruptions.removeFirst());
    return disruptions.getLast();
  }

  private static long nanosOf(Fault fault) {
    return fault.untilNanos() - fault.atNanos();
  }

  private FaultTrigger oneOf(List<FaultTrigger> triggers) {
    return triggers.get((int) prng.below(triggers.size()));
  }
}
