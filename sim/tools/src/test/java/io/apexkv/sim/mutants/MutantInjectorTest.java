package io.apexkv.sim.mutants;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.apexkv.sim.cli.ScenarioFiles;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class MutantInjectorTest {

  private static final String TIMEOUT = "io.apexkv.kernel.raft.ElectionTimeout";
  private static final List<Edit> SLOWER =
      List.of(new Edit(TIMEOUT, "return leastNanos + Streams", "return 2 * leastNanos + Streams"));
  private static final MutantInjector PLANTER =
      new MutantInjector(new MutantCompiler(Sources.packaged()));

  private static long hash(SeedRunner runner) {
    String text = ScenarioFiles.golden("rolling-restart").orElseThrow();
    return runner.runScenario("file", text, Set.of()).traceHash();
  }

  @Test
  void aBugActsAsInALoaderOfItsOwnAndLeavesNothingBehind() {
    long healthy = hash(new OwnRunner());
    long slower = hash(PLANTER.isolated(SLOWER, false).runner());
    assertNotEquals(healthy, slower);

    MutantLoader warm = PLANTER.prepare(SLOWER, false).get();
    assertEquals(slower, hash(warm.runner()));
    assertSame(warm, PLANTER.prepare(List.of(), false).get());
    assertEquals(healthy, hash(warm.runner()));
  }

  @Test
  void oneKernelServesWithAndWithoutAssertions() {
    List<Edit> contradiction =
        List.of(
            new Edit(
                "io.apexkv.kernel.raft.HardState",
                "Check.that(laterTerm > term,",
                "Check.that(laterTerm < term,"));
    long healthy = hash(new OwnRunner());
    MutantLoader warm = PLANTER.prepare(contradiction, true).get();
    assertEquals(healthy, hash(warm.runner()));
    assertSame(warm, PLANTER.prepare(contradiction, false).get());
    assertNotEquals(healthy, hash(warm.runner()));
  }

  @Test
  void aBugThatCannotReplaceLoadedCodeGetsALoaderOfItsOwn() {
    MutantLoader warm = PLANTER.prepare(List.of(), false).get();
    for (String member : List.of("int more;", "static class More {}")) {
      Edit edit = new Edit(TIMEOUT, "class ElectionTimeout {", "class ElectionTimeout {" + member);
      assertNotSame(warm, PLANTER.prepare(List.of(edit), false).get(), member);
    }
    Edit initializer =
        new Edit(
            "io.apexkv.kernel.quorum.storage.CopyAnswer",
            "ALL = values();",
            "ALL = values().clone();");
    assertNotSame(warm, PLANTER.prepare(List.of(initializer), false).get());
  }
}
