package io.apexkv.sim.mutants.random;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.node.Kernel;
import io.apexkv.sim.cli.ScenarioFiles;
import io.apexkv.sim.mutants.Edit;
import io.apexkv.sim.mutants.MutantCompiler;
import io.apexkv.sim.mutants.Sources;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.run.Features;
import io.apexkv.sim.scenario.ScenarioReader;
import io.apexkv.sim.scenario.ScenarioWriter;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class RandomHuntTest {
  private static final String KERNEL = Kernel.class.getName();
  private static final String LINE = "raft.outbox.emit(host);";
  private static final long NO_LIMIT = Long.MAX_VALUE / 2;
  private static final Mutations MUTATIONS = new Mutations(List.of(KERNEL));
  private static final List<String> WARNINGS = new ArrayList<>();
  private static final RandomHunt HUNT = new RandomHunt(WARNINGS::add);
  private static final Baseline BASELINE =
      HUNT.baseline(new TestPlan("split-vote", ScenarioFiles.golden("split-vote").orElseThrow()));

  private static Mutation at(String source) {
    return MUTATIONS.sample(MUTATIONS.size(), 1).stream()
        .filter(each -> each.source().contains(source))
        .findFirst()
        .orElseThrow();
  }

  private static MutantResult hunt(String source, long limitNanos) {
    return HUNT.hunt(at(source), MUTATIONS.apply(at(source)), List.of(BASELINE), limitNanos);
  }

  private static MutantResult huntWith(String statements) {
    var classes =
        new MutantCompiler(Sources.packaged())
            .compile(List.of(new Edit(KERNEL, LINE, LINE + statements)));
    return HUNT.hunt(at(LINE), classes, List.of(BASELINE), NO_LIMIT);
  }

  @Test
  void distinguishesKilledUnreachedAndOutOfTime() {
    assertEquals(MutantResult.Status.KILLED, hunt(LINE, NO_LIMIT).status());
    assertEquals(MutantResult.Status.UNREACHED, hunt("clocks.skipDowntime()", NO_LIMIT).status());
    assertEquals(MutantResult.Status.SURVIVED, hunt(LINE, 0).status());
  }

  @Test
  void changedTraceIsNoKill() {
    MutantResult result = huntWith("host.resumeReading(-7);");

    assertEquals(MutantResult.Status.SURVIVED, result.status());
    assertEquals(1, result.changedTraces());
  }

  @Test
  void continuesAfterInfiniteLoopAndExhaustedMemory() {
    assertEquals(BoundedRun.TIMEOUT, huntWith("while (!halted) {}").killer().orElseThrow().check());
    assertEquals(
        BoundedRun.JVM_ERROR,
        huntWith("halted = new long[Integer.MAX_VALUE].length == 0;")
            .killer()
            .orElseThrow()
            .check());
    assertEquals(BASELINE.traceHash(), HUNT.baseline(BASELINE.plan()).traceHash());
  }

  @Test
  void planThatFailsWithoutTheMutationKillsNothing() {
    Baseline failing =
        HUNT.baseline(
            new TestPlan("wrong", BASELINE.plan().text() + "\nexpect leader 1\nexpect leader 2\n"));

    MutantResult result =
        HUNT.hunt(at(LINE), MUTATIONS.apply(at(LINE)), List.of(failing), NO_LIMIT);

    assertEquals(MutantResult.Status.SURVIVED, result.status());
    assertEquals(List.of(failing.warning()), WARNINGS);
  }

  @Test
  void reseededPlanKeepsItsFaults() {
    Plan plan = Features.plan(3);
    TestPlan reseeded = new TestPlan("plan", ScenarioWriter.write("A plan.", plan)).variant(9);

    Plan read = ScenarioReader.read(reseeded.name(), reseeded.text()).plan();

    assertEquals(9, read.seed());
    assertEquals(plan.faults(), read.faults());
  }
}
