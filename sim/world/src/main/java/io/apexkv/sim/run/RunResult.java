package io.apexkv.sim.run;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.marks.Mark;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.world.World;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What came out of a run.
 *
 * @param plan what was run
 * @param failure what went wrong, null if nothing did
 * @param traceHash of all inputs and effects
 * @param events that happened
 * @param simulatedNanos world time that passed
 * @param acknowledgedWrites PUTs, DELs, CAS and writing transactions that were answered
 * @param acknowledgedReads GETs that were answered
 * @param failed operations that certainly did nothing
 * @param unknown operations of which nobody can say
 * @param leaderTerms (group, term) that had a leader
 * @param livenessOperations invoked while the core had to serve
 * @param livenessOk those that were OK
 * @param undecided whether linearizability could not be decided within its budget
 * @param injected by kind of fault: how often it struck
 * @param marks by name: how often something rare happened
 * @param marksDuringFaults the same for the fault phase alone
 * @param met for each pair of feature and kind of fault that the plan holds, such as {@code
 *     locks/crash}: how many faults met an operation of the feature
 * @param idle by kind of fault: how many struck while nothing was under way
 */
public record RunResult(
    Plan plan,
    @Nullable Failure failure,
    long traceHash,
    long events,
    long simulatedNanos,
    long acknowledgedWrites,
    long acknowledgedReads,
    long failed,
    long unknown,
    long leaderTerms,
    long livenessOperations,
    long livenessOk,
    boolean undecided,
    SortedMap<String, Long> injected,
    SortedMap<String, Long> marks,
    SortedMap<String, Long> marksDuringFaults,
    SortedMap<String, Long> met,
    SortedMap<String, Long> idle) {

  /**
   * What went wrong.
   *
   * @param check the name of the check that found it
   * @param message what is not as it must be
   * @param event the number of the event after which it was found
   * @param timeNanos world time then
   */
  public record Failure(String check, String message, long event, long timeNanos) {}

  /**
   * The result so far of a world whose clients are not those of a {@link Run}. It counts nothing of
   * what they did.
   *
   * @param plan the world's plan, or that with the phases as they turned out
   */
  public static RunResult of(World world, Plan plan) {
    return uncounted(plan, world.traceHash().value(), world.queue().happened(), world.nowNanos());
  }

  /** The result of a plan that was not run, and so found nothing. */
  public static RunResult notRun(Plan plan) {
    return uncounted(plan, 0, 0, 0);
  }

  private static RunResult uncounted(Plan plan, long traceHash, long events, long nanos) {
    return new RunResult(
        plan,
        null,
        traceHash,
        events,
        nanos,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        false,
        new TreeMap<>(),
        new TreeMap<>(),
        new TreeMap<>(),
        new TreeMap<>(),
        new TreeMap<>());
  }

  /** The same result as a failure at its end. */
  public RunResult failing(String check, String message) {
    return new RunResult(
        plan,
        new Failure(check, message, events, simulatedNanos),
        traceHash,
        events,
        simulatedNanos,
        acknowledgedWrites,
        acknowledgedReads,
        failed,
        unknown,
        leaderTerms,
        livenessOperations,
        livenessOk,
        undecided,
        injected,
        marks,
        marksDuringFaults,
        met,
        idle);
  }

  /** The hits of a mark that count for a campaign. */
  public long hits(Mark mark) {
    return (mark.isLate() ? marks : marksDuringFaults).getOrDefault(mark.label(), 0L);
  }

  /** Whether nothing went wrong. */
  public boolean passed() {
    return failure == null;
  }
}
