package io.apexkv.sim.mutants;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.sim.plan.ChosenKeys;
import io.apexkv.sim.run.Features;
import io.apexkv.sim.run.KernelSubject;
import io.apexkv.sim.run.Run;
import io.apexkv.sim.run.RunResult;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Clients that choose their keys stop nobody: a committed entry can always be applied, even if all
 * keys have one hash.
 */
@Tag("full")
@Tag("long")
class ChosenKeysTest {

  /** A seed in which clients choose enough keys to fill a page. Not every such run does. */
  private static final long SEED =
      LongStream.iterate(462, seed -> seed + 1)
          .filter(seed -> ChosenKeys.isIn(Features.plan(seed).workload()))
          .findFirst()
          .orElseThrow();

  @Test
  void theKernelStoresWhateverKeysClientsChoose() {
    RunResult result = new Run(Features.plan(SEED), KernelSubject.FACTORY, Set.of()).run();
    assertTrue(result.passed(), () -> "seed " + SEED + ": " + result.failure());
  }

  /** What the kernel did before: 1,022 PUTs stopped every replica, again after each restart. */
  @Test
  void aFullPageThatRefusesAndAHashThatCanBePredictedAreFound() {
    List<Edit> bug = PlantedBugs.CHOSEN_KEYS_FILL_A_PAGE;
    SeedRunner runner =
        new MutantLoader(new MutantCompiler(Sources.packaged()).compile(bug)).runner();
    SeedResult found = runner.run(SEED, Set.of(), Set.of());
    assertTrue(found.message().contains("a page is full"), found::message);
  }
}
