package io.apexkv.sim.campaign;

import io.apexkv.sim.guest.GuestSeed;
import io.apexkv.sim.guest.Simulation;
import io.apexkv.sim.world.SubjectFactory;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * Runs seeds on a user's own state machine, some of them twice ({@link Determinism}).
 *
 * @param method {@code CLASS#METHOD}: static, without parameters, and returns a new {@link
 *     Simulation}
 * @param alsoTwice a seed that runs twice even if it is not chosen
 * @param shrinks whether failures are shrunk
 */
public record GuestWork(String method, long alsoTwice, boolean shrinks) implements SeedWork {

  public static final String SIMULATION = "--simulation";
  public static final String CLASS_PATH = "--class-path";

  // Counters that only guest simulations have. Simulation.Passed explains the first four.
  public static final String FAULTS = "plannedFaults";
  public static final String ANSWERS = "answers";
  public static final String SUCCESSES = "successes";
  public static final String IDLE_RUNS = "idleRuns";
  static final String RUNS_WITH_CLIENTS = "runsWithClients";

  @Override
  public List<String> options() {
    return List.of(SIMULATION, method);
  }

  @Override
  public LongFunction<Totals> prepare(
      SubjectFactory kernels, ClassLoader classes, Consumer<FailedSeed> shrinking) {
    Supplier<Simulation<?, ?>> simulations = simulations(method, classes);
    return seed -> run(simulations.get(), seed, shrinking); // simulations are not thread-safe
  }

  private Totals run(Simulation<?, ?> simulation, long seed, Consumer<FailedSeed> shrinking) {
    boolean twice = Determinism.runsTwice(seed, alsoTwice);
    GuestSeed run = Watchdog.await(0, () -> GuestSeed.run(simulation, seed, twice));
    Simulation.Passed counts = run.counts();
    long nanos = run.simulatedNanos();
    Totals one = Totals.of(seed, run.traceHash(), counts.events(), nanos);
    one.count("runsTwice", twice ? 1 : 0);
    one.count(FAULTS, counts.faults());
    one.count(ANSWERS, counts.answers());
    one.count(SUCCESSES, counts.successes());
    one.count(IDLE_RUNS, counts.idleRuns());
    one.count(RUNS_WITH_CLIENTS, run.hasClients() ? 1 : 0);
    if (!run.passed()) {
      long events = counts.events();
      FailedSeed failure =
          new FailedSeed(
              seed, run.check(), run.message(), events, nanos, run.traceHash(), events, nanos, "");
      if (shrinks) {
        shrinking.accept(failure);
        failure = failure.withScenario(smallestPlan(run));
      }
      one.fail(failure);
    }
    return one;
  }

  /** Empty if shrinking goes wrong: the failure counts without its plan. */
  private static String smallestPlan(GuestSeed run) {
    try {
      return Watchdog.await(0, run::smallestPlan);
    } catch (RuntimeException | AssertionError | VirtualMachineError bug) {
      return "";
    }
  }

  /**
   * Finds the user's method, and tries it once.
   *
   * @throws CampaignRefused if there is no such method, or it makes no simulation
   */
  public static Supplier<Simulation<?, ?>> simulations(String method, ClassLoader classes) {
    Method found = find(method, classes);
    call(method, found);
    return () -> call(method, found);
  }

  private static Method find(String method, ClassLoader classes) {
    String[] names = method.split("#", -1);
    if (names.length != 2) {
      throw refused(method, "it is not CLASS#METHOD, such as example.Counters#simulation");
    }
    try {
      // As in a test, the user's `assert` statements must count.
      Optional.ofNullable(Class.forName(names[0], false, classes).getClassLoader())
          .ifPresent(loader -> loader.setDefaultAssertionStatus(true));
      Method found = Class.forName(names[0], true, classes).getDeclaredMethod(names[1]);
      if (!Modifier.isStatic(found.getModifiers())) {
        throw refused(method, "the method is not static");
      }
      found.setAccessible(true);
      return found;
    } catch (ClassNotFoundException absent) {
      throw refused(method, "there is no such class. Name its folder or jar with " + CLASS_PATH);
    } catch (NoSuchMethodException absent) {
      throw refused(method, "the class has no method " + names[1] + " without parameters");
    } catch (LinkageError broken) {
      throw refused(
          method, "the class can't be loaded (" + broken + "). Is " + CLASS_PATH + " complete?");
    }
  }

  private static Simulation<?, ?> call(String method, Method found) {
    try {
      if (found.invoke(null) instanceof Simulation<?, ?> simulation) {
        return simulation;
      }
      throw refused(method, "the method returns no Simulation");
    } catch (InvocationTargetException thrown) {
      throw refused(method, "the method throws " + thrown.getCause());
    } catch (IllegalAccessException closed) {
      throw refused(method, "the method is not accessible");
    }
  }

  private static CampaignRefused refused(String method, String why) {
    return new CampaignRefused("can't use " + SIMULATION + " " + method + ": " + why);
  }
}
