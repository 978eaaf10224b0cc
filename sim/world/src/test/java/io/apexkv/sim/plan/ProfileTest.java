package io.apexkv.sim.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Knob;
import io.apexkv.sim.marks.Mark;
import io.apexkv.sim.run.Features;
import io.apexkv.sim.scenario.ScenarioReader;
import io.apexkv.sim.scenario.ScenarioWriter;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProfileTest {

  @ParameterizedTest
  @ValueSource(longs = {1, -15, 1_000_001, Long.MIN_VALUE, Long.MAX_VALUE - 30})
  void thirtyConsecutiveSeedsHaveEveryProfile(long first) {
    assertEquals(
        List.of(Profile.values()),
        LongStream.range(first, first + 30).mapToObj(Profile::of).distinct().sorted().toList());
  }

  @ParameterizedTest
  @EnumSource(Profile.class)
  void aPlanIsTheSameAsARecipeAndAsAScenario(Profile profile) {
    for (long seed = 1; seed <= 5; seed++) {
      SwarmConfig config = profile.config(seed);
      assertEquals(config, Variants.parse(seed, "focus=" + profile.label()));
      assertEquals(config, Variants.parseRecipe(Variants.recipe(config)));
      Plan plan = Features.plan(config);
      assertEquals(plan, ScenarioReader.read("a", ScenarioWriter.write("A plan.", plan)).plan());
    }
  }

  @ParameterizedTest
  @EnumSource(value = Profile.class, mode = EnumSource.Mode.EXCLUDE, names = "MIXED")
  void mostPlansOfAProfileEnableItsMarks(Profile profile) {
    List<Plan> plans =
        LongStream.range(0, 100).mapToObj(seed -> Features.plan(profile.config(seed))).toList();
    List<Mark> marks =
        Features.MARKS.stream().filter(mark -> profile.marks().contains(mark.label())).toList();

    assertEquals(Math.max(1, profile.marks().size()), marks.size());
    for (Mark mark : marks) {
      long enabled = plans.stream().filter(mark::isEnabledBy).count();
      assertTrue(enabled >= 60, () -> mark.label() + " in " + enabled);
    }
  }

  @Test
  void aVariantWithoutAFocusIsMixed() {
    SwarmConfig config = Variants.parse(1, "groups=2");
    assertEquals(Profile.MIXED, config.overrides().profile());
    assertEquals(SwarmConfig.drawn(1).wanted(), config.wanted());
  }

  @Test
  void otherFieldsOverrideTheProfileInAnyOrder() {
    Plan plan = Features.plan(Variants.parse(1, "groups=5,focus=watches,faults=crash"));
    assertEquals(5, plan.cluster().groups());
    assertTrue(plan.workload().has(ExtraWorkload.WATCHES));
    assertEquals(
        List.of(FaultKind.CRASH),
        plan.faults().stream()
            .map(Fault::kind)
            .filter(Planner.SWARM_FAULTS::contains)
            .distinct()
            .toList());
  }

  @Test
  void aSectorIsALargeLossOnlyWherePeersStayIntact() {
    List<PlannedDamage> damages =
        LongStream.range(0, 200)
            .mapToObj(
                seed -> Features.plan(Profile.REPAIR.config(seed).with(SwarmOption.KEYSPACES)))
            .filter(plan -> plan.cluster().lowers(Knob.REPAIR_LARGE_LOSS_BYTES))
            .flatMap(plan -> plan.faults().stream())
            .filter(fault -> fault.kind() == FaultKind.DAMAGE)
            .map(fault -> PlannedDamage.of(fault.magnitude()))
            .filter(damage -> damage.site() == CorruptionSite.TABLE)
            .toList();
    assertEquals(
        List.of(true), damages.stream().map(PlannedDamage::isRepairable).distinct().toList());
  }
}
