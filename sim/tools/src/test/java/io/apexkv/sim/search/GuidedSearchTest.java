package io.apexkv.sim.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.SwarmConfig;
import io.apexkv.sim.plan.Variants;
import io.apexkv.sim.run.Features;
import io.apexkv.sim.run.KernelSubject;
import io.apexkv.sim.scenario.ScenarioReader;
import io.apexkv.sim.scenario.ScenarioWriter;
import io.apexkv.sim.world.World;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GuidedSearchTest {
  private static final String CALM = "options=,faults=,nodes=3,groups=1,fault-ms=2500,rate=100";

  private static BitSet bits(int... numbers) {
    BitSet bits = new BitSet();
    IntStream.of(numbers).forEach(bits::set);
    return bits;
  }

  private static Corpus.Entry entry(String recipe, long cost, int... targets) {
    return new Corpus.Entry(recipe, cost, bits(targets), List.of());
  }

  @Test
  void corpusKeepsTheCheapestPlanOfEachTargetInAnyOrder() {
    List<Corpus.Entry> all =
        List.of(entry("a", 1, 1), entry("b", 2, 2), entry("c", 3, 1, 2), entry("d", 4, 1, 3));
    for (List<Corpus.Entry> order : List.of(all, all.reversed())) {
      Corpus corpus = new Corpus();
      order.forEach(entry -> corpus.addAll(List.of(entry)));
      assertEquals(List.of(all.get(0), all.get(1), all.get(3)), corpus.entries());
    }
  }

  @Test
  void minimizingDropsRedundantPlansAndKeepsTheBudget() {
    Corpus corpus = new Corpus();
    Corpus.Entry broad = entry("broad", 3, 1, 2, 3);
    Corpus.Entry costly = entry("costly", 9, 4);
    corpus.addAll(List.of(entry("narrow", 2, 1), broad, costly));
    assertEquals(List.of(broad), corpus.minimize(11));
    assertEquals(List.of(broad, costly), corpus.minimize(99));
  }

  @Test
  void thePlanWithARareProbeIsMutatedMost() {
    GuidedSearch search = new GuidedSearch(List.of(), List.of());
    for (int run = 0; run < 500; run++) {
      search.passed(Variants.parse(1, CALM), new Feedback(bits(), List.of(), 1), bits(1, 2, 3));
    }
    search.passed(Variants.parse(2, CALM), new Feedback(bits(), List.of(), 9), bits(4));

    List<Long> seeds = LongStream.range(0, 50).mapToObj(seed -> search.next(seed).seed()).toList();

    assertEquals(0, Collections.frequency(seeds, 1L));
    assertTrue(Collections.frequency(seeds, 2L) >= 5, seeds::toString);
  }

  @Test
  void everyPlanSurvivesAsARecipeAndAsAScenario() {
    PlanMutator mutator = new PlanMutator(1);
    List<SwarmConfig> configs = new ArrayList<>(Corpus.packaged());
    for (int i = 0; i < 100; i++) {
      configs.add(i % 5 == 0 ? mutator.fresh() : mutator.mutate(configs.getLast()));
      configs.add(
          mutator.interrupt(
              configs.getLast(), List.of(new Feedback.Sighting(0, 1 + i % 4, 500_000))));
    }
    for (SwarmConfig config : configs) {
      assertEquals(config, Variants.parseRecipe(Variants.recipe(config)));
      Plan plan = Features.plan(config);
      assertEquals(plan, ScenarioReader.read("plan", ScenarioWriter.write("A plan.", plan)).plan());
    }
  }

  @Test
  void anInjectionLeavesTheRunUnchangedUntilItsTime() {
    World parent = new World(Features.plan(Variants.parse(1, CALM)), KernelSubject.FACTORY);
    World child =
        new World(
            Features.plan(Variants.parse(1, CALM + ",inject=crash:2:600000:50")),
            KernelSubject.FACTORY);
    AbstractStates before = new AbstractStates(parent);
    AbstractStates after = new AbstractStates(child);

    Stream.of(parent, child).forEach(world -> world.runUntil(599_999_999));
    assertEquals(parent.traceHash().value(), child.traceHash().value());

    Stream.of(parent, child).forEach(world -> world.runUntil(900_000_000));
    assertEquals(2, child.node(2).lives());
    assertTrue(after.feedback().sightings().size() > before.feedback().sightings().size());
  }
}
