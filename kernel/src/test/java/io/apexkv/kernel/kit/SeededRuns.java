package io.apexkv.kernel.kit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.base.Mix;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Runs a random test from many seeds, and counts marks, which show that its rare cases came up.
 *
 * <p>With {@code -Dfuzz.seconds=N}, the test is a fuzzer instead: it runs fresh seeds for N seconds
 * of CPU time, and at least one. {@code -Dfuzz.seed} sets the first seed.
 */
public final class SeededRuns {

  private static final int LEAST_HITS = 10;
  private static final long FUZZ_SECONDS = Long.getLong("fuzz.seconds", -1);

  private final Map<String, Integer> marks = new TreeMap<>();
  private final List<Step> steps = new ArrayList<>();
  private boolean hasProductionSizes;

  /** It is formatted only after a failure. */
  @SuppressWarnings("ArrayRecordComponent") // steps are never compared
  private record Step(String format, Object[] arguments) {}

  /** Nothing has run yet. */
  public SeededRuns() {}

  /** Runs a test once for each seed from 1 on. A failure names its seed. */
  public void run(int seeds, Consumer<Random> test) {
    if (FUZZ_SECONDS >= 0) {
      fuzz(test);
      return;
    }
    for (int seed = 1; seed <= seeds; seed++) {
      try {
        test.accept(new Random(seed));
      } catch (Throwable failure) {
        throw new AssertionError("seed " + seed, failure);
      }
    }
  }

  /** Like {@link #run}, with the first seeds of the fuzzer. A failure prints its {@link #step}s. */
  public void simulate(int seeds, Consumer<Random> test) {
    if (FUZZ_SECONDS >= 0) {
      fuzz(test);
      return;
    }
    for (int seed = 1; seed <= seeds; seed++) {
      replayOrExplain(seed, test);
    }
  }

  /** Notes what the current seed does. The arguments must not change afterwards. */
  public void step(String format, Object... arguments) {
    steps.add(new Step(format, arguments));
  }

  /** Runs a test with one seed of its fuzzer. */
  public void replay(long seed, Consumer<Random> test) {
    hasProductionSizes = seed % 8 == 0;
    test.accept(new Random(Mix.mix64(seed)));
  }

  private void fuzz(Consumer<Random> test) {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long endNanos = threads.getCurrentThreadCpuTime() + FUZZ_SECONDS * 1_000_000_000L;
    long first = Long.getLong("fuzz.seed", new Random().nextLong(1L << 40));
    String name = nameOf(test);
    System.out.println(name + " starts with -Dfuzz.seed=" + first);
    long seed = first;
    do {
      replayOrExplain(seed, test);
      seed++;
    } while (threads.getCurrentThreadCpuTime() < endNanos);
    System.out.println(name + " passed " + (seed - first) + " seeds");
  }

  private void replayOrExplain(long seed, Consumer<Random> test) {
    steps.clear();
    try {
      replay(seed, test);
    } catch (Throwable failure) {
      StringBuilder message = new StringBuilder("replay with -Dtest=" + nameOf(test));
      message.append(" -Dfuzz.seconds=0 -Dfuzz.seed=").append(seed);
      steps.forEach(step -> message.append('\n').append(step.format.formatted(step.arguments)));
      throw new AssertionError(message.toString(), failure);
    }
  }

  private static String nameOf(Consumer<Random> test) {
    return test.getClass().getNestHost().getSimpleName();
  }

  /**
   * Chooses a size for the current seed. A fuzzer uses the production size in one seed of eight.
   */
  public int size(int small, int production) {
    return hasProductionSizes ? production : small;
  }

  /** A rare case came up. */
  public void mark(String what) {
    marks.merge(what, 1, Integer::sum);
  }

  /** Fails unless exactly these marks were hit, in alphabetical order, and each often enough. */
  public void assertMarks(String... expected) {
    if (FUZZ_SECONDS >= 0) {
      return; // the number of seeds depends on the machine
    }
    assertEquals(List.of(expected), List.copyOf(marks.keySet()));
    marks.forEach((mark, hits) -> assertTrue(hits >= LEAST_HITS, mark + ": " + hits));
  }
}
