package io.apexkv.junit;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.shrink.DeltaDebugging;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Removes the faults that the first failed seed of a test does not need. Each trial is an ordinary
 * invocation, so it gets a new test instance, and the set-up of all other extensions.
 */
final class FaultShrinker {

  private static final int MAX_TRIALS = 60;

  private record Failure(long seed, String signature, List<SeededFault> faults) {}

  private @Nullable Failure first;

  /** By the faults of a trial: whether they caused the same failure. */
  private final Map<List<SeededFault>, Boolean> trials = new HashMap<>();

  private boolean isFinished;

  /** Two runs have the same failure if its root cause has one type and one line of the test. */
  static String signature(Throwable failure, Method test) {
    Throwable root = failure;
    while (root instanceof AssertionError && root.getCause() != null) {
      root = root.getCause();
    }
    return root.getClass().getName()
        + Arrays.stream(root.getStackTrace())
            .filter(frame -> frame.getClassName().equals(test.getDeclaringClass().getName()))
            .findFirst();
  }

  /**
   * @param signature null if the run has passed
   */
  synchronized void ended(TestRun run, @Nullable String signature, List<SeededFault> injected) {
    if (first == null && signature != null) {
      first = new Failure(run.seed(), signature, injected);
    } else if (first != null && run.kind() == TestRun.Kind.TRIAL) {
      trials.put(run.faults(), first.signature().equals(signature));
    }
  }

  /** The trials, and then the shrunk run. Each depends on the results of the earlier ones. */
  Stream<TestRun> replays() {
    return Stream.generate(this::next).takeWhile(Optional::isPresent).map(Optional::orElseThrow);
  }

  /** Runs the algorithm on the known results, up to the first that is missing. */
  private synchronized Optional<TestRun> next() {
    if (first == null || first.faults().isEmpty() || isFinished) {
      return Optional.empty();
    }
    List<List<SeededFault>> untried = new ArrayList<>();
    List<SeededFault> needed = first.faults();
    for (int before = Integer.MAX_VALUE; needed.size() < before; ) {
      before = needed.size();
      needed = DeltaDebugging.minimise(needed, faults -> isKnownToFail(faults, untried));
    }
    if (untried.isEmpty() || trials.size() == MAX_TRIALS) {
      isFinished = true;
      return Optional.of(new TestRun(TestRun.Kind.SHRUNK, first.seed(), needed));
    }
    trials.put(untried.getFirst(), false); // in case JUnit filters the trial out
    return Optional.of(new TestRun(TestRun.Kind.TRIAL, first.seed(), untried.getFirst()));
  }

  private boolean isKnownToFail(List<SeededFault> faults, List<List<SeededFault>> untried) {
    if (!trials.containsKey(faults)) {
      untried.add(faults);
    }
    return trials.getOrDefault(faults, false);
  }

  synchronized String summary(TestRun shrunk) {
    int all = first == null ? 0 : first.faults().size();
    return "Faults needed: " + shrunk.faults().size() + " of " + all;
  }
}
