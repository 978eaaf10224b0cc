package io.apexkv.sim.mutants;

import io.apexkv.sim.scenario.Scenario;
import io.apexkv.sim.scenario.Scenarios;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/** Hunts one mutant, with its own checker as the only judge. */
public final class Hunt {

  /** Hears how far a hunt is. */
  public interface Progress {
    /** Of at most so many seeds, one more has run. */
    void ran(Mutant mutant, String phase, long seeds, long most);
  }

  /** The directed scenarios. */
  public interface Scripts {
    /** The text of a scenario, if there is one of this name. */
    Optional<String> text(String scenario);
  }

  private final Mutant mutant;
  private final Scripts scripts;
  private final int jobs;
  private final Progress progress;
  private final Set<String> checksOff;

  /** The kinds of faults of which a killing plan has one; none if the checker imagines them. */
  private final Set<String> neededFaults;

  private final Supplier<MutantLoader> mutated;

  /** The same without the bug. */
  private final Supplier<MutantLoader> healthy;

  /**
   * Compiles the bug. Hunts that share a planter must run one after the other.
   *
   * @param jobs threads, at least 1
   */
  public Hunt(MutantInjector planter, Mutant mutant, Scripts scripts, int jobs, Progress progress) {
    this.mutant = mutant;
    this.scripts = scripts;
    this.jobs = jobs;
    this.progress = progress;
    boolean blind = mutant.checker().huntsWithoutAssertions();
    List<Edit> all = mutant.allEdits();
    checksOff = mutant.checker().offWhileHunting();
    boolean imagines = !mutant.checker().offWithout(mutant.families()).isEmpty();
    neededFaults = imagines ? Set.of() : mutant.faultKinds();
    mutated = planter.prepare(all, blind);
    healthy = planter.prepare(mutant.ground(), blind && !mutant.ground().isEmpty());
  }

  /**
   * Hunts over every range, lets the mutant act its scenario, and then lets it live in a world
   * without the faults that it needs, if it needs any.
   *
   * @param harmlessSeeds seeds from 1 on that it has to pass there
   */
  public HuntResult hunt(Ranges ranges, int harmlessSeeds) throws InterruptedException {
    List<Kill> kills = new ArrayList<>();
    for (int range = 0; range < ranges.count(); range++) {
      kills.add(huntRange(ranges, range));
    }
    int seedsWithoutFaults = mutant.families().isEmpty() ? 0 : harmlessSeeds;
    return new HuntResult(mutant, kills, seedsWithoutFaults, harm(seedsWithoutFaults), scenario());
  }

  /**
   * The end of the directed scenario, if there is one, which the kernel without the bug has to pass
   * as it stands. With the bug it goes otherwise than it says, so only the checker judges.
   */
  Optional<SeedResult> scenario() {
    if (mutant.scenario().isEmpty()) {
      return Optional.empty();
    }
    String name = mutant.scenario().get();
    String text =
        scripts
            .text(name)
            .orElseThrow(() -> new IllegalStateException(mutant + " has no scenario " + name));
    String file = name + Scenario.ENDING;
    SeedResult without = runner(healthy).runScenario(file, text, Set.of());
    if (!without.passed()) {
      return Optional.of(new SeedResult(0, "", "fails without the bug too: " + without, 0));
    }
    Set<String> off = new TreeSet<>(checksOff);
    off.add(Scenarios.EXPECTATIONS);
    return Optional.of(runner(mutated).runScenario(file, text, off));
  }

  /**
   * Searches for a seed that fails the checker with the bug, and passes without it. A seed that
   * fails without the bug too is recorded, and is no kill.
   */
  private Kill huntRange(Ranges ranges, int range) throws InterruptedException {
    long begunNanos = System.nanoTime();
    SeedSearch.Listener listener =
        counting("range " + (range + 1) + " of " + ranges.count(), ranges.seeds());
    List<SeedResult> sick = new ArrayList<>();
    long otherFailures = 0;
    Optional<SeedResult> killer = Optional.empty();
    for (Ranges.Span span : ranges.spans(range)) {
      for (long from = span.first(); from <= span.last() && killer.isEmpty(); ) {
        SeedSearch.Found found = firstEndedByTheChecker(from, span.last(), listener);
        otherFailures += found.before().stream().filter(result -> !result.passed()).count();
        if (found.first().isEmpty()) {
          break;
        }
        long seed = found.first().get().seed();
        SeedResult without = runner(healthy).run(seed, Set.of(), checksOff);
        if (without.passed()) {
          killer = found.first();
        } else {
          sick.add(without);
        }
        from = seed + 1;
      }
    }
    return new Kill(
        ranges.first(range),
        ranges.last(range),
        killer,
        otherFailures + sick.size(),
        sick.stream().findFirst(),
        System.nanoTime() - begunNanos);
  }

  private SeedSearch.Found firstEndedByTheChecker(
      long firstSeed, long lastSeed, SeedSearch.Listener listener) throws InterruptedException {
    SeedRunner runner = runner(mutated);
    String check = mutant.checker().check();
    return SeedSearch.search(
        seed -> runner.hunt(seed, check, neededFaults, checksOff),
        result -> result.failedCheck().equals(check),
        firstSeed,
        lastSeed,
        jobs,
        listener);
  }

  /** It serves until the next call. */
  private SeedRunner runner(Supplier<MutantLoader> kernel) {
    return mutant.onItsPlans(kernel.get().runner());
  }

  /** The first seed that the mutant fails without its faults; with all checks on. */
  private Optional<SeedResult> harm(int harmlessSeeds) throws InterruptedException {
    Set<String> faultsOff = mutant.faultKinds();
    Set<String> off = new TreeSet<>(mutant.checker().offWithout(mutant.families()));
    off.add(Checker.SALVAGED.check()); // its drill injects its own faults
    off.add(Checker.ZONE_LOSS.check()); // likewise
    SeedRunner runner = runner(mutated);
    SeedSearch.Found found =
        SeedSearch.search(
            seed -> runner.run(seed, faultsOff, off),
            result -> !result.passed(),
            1,
            harmlessSeeds,
            jobs,
            counting("faults off", harmlessSeeds));
    return found.first();
  }

  private SeedSearch.Listener counting(String phase, long most) {
    return new SeedSearch.Listener() {
      private long seeds;

      @Override
      public void ended(SeedResult result) {
        seeds++;
        progress.ran(mutant, phase, seeds, most);
      }
    };
  }
}
