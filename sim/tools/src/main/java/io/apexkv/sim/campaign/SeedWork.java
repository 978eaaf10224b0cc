package io.apexkv.sim.campaign;

import io.apexkv.sim.world.SubjectFactory;
import java.io.Serializable;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/** The task that a campaign runs for each seed. It is serializable, for remote workers. */
public sealed interface SeedWork extends Serializable permits KernelWork, CoveredWork, GuestWork {

  /** The options of {@code apex sim} that decide the result of a seed, in a fixed order. */
  List<String> options();

  /**
   * Creates the thread-safe function that runs one seed.
   *
   * @param kernels creates the kernels, if the seeds run any
   * @param classes loads the user's classes, if the seeds run any
   * @param shrinking receives a failure before it is shrunk, on the seed's thread
   * @throws CampaignRefused if the user's classes are invalid
   */
  LongFunction<Totals> prepare(
      SubjectFactory kernels, ClassLoader classes, Consumer<FailedSeed> shrinking);

  /** Creates the function that runs one seed, without a failure listener. */
  default LongFunction<Totals> prepare(SubjectFactory kernels, ClassLoader classes) {
    return prepare(kernels, classes, _ -> {});
  }

  /** Runs some seeds. One that throws, hangs or runs out of memory has failed. */
  static Totals run(LongFunction<Totals> prepared, SeedSet seeds) {
    Totals sum = new Totals();
    seeds.stream().forEach(seed -> sum.add(runCatching(prepared, seed)));
    return sum;
  }

  private static Totals runCatching(LongFunction<Totals> prepared, long seed) {
    try {
      return prepared.apply(seed);
    } catch (Watchdog.Hang hang) {
      return failed(seed, "hang", String.valueOf(hang.getMessage()));
    } catch (RuntimeException | AssertionError | StackOverflowError bug) {
      if (Thread.currentThread().isInterrupted()) {
        throw bug; // the run was cancelled, and says nothing about its seed
      }
      return failed(seed, "exception", bug.toString());
    } catch (OutOfMemoryError full) {
      return failed(
          seed,
          "out-of-memory",
          "it ran out of memory. If it passes alone, run fewer seeds at a time, or give Java more"
              + " heap");
    }
  }

  private static Totals failed(long seed, String check, String message) {
    Totals one = Totals.of(seed, 0, 0, 0);
    one.fail(new FailedSeed(seed, check, message, 0, 0, 0, 0, 0, ""));
    return one;
  }
}
