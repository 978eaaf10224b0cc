package io.apexkv.sim.mutants;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.node.Kernel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class CoveredKernelTest {
  @Test
  void probesRecordOneRunWithoutChangingIt() throws IOException {
    String text = Files.readString(Path.of("../scenarios/split-vote.scenario"));
    CoveredKernel kernel = new CoveredKernel();

    SeedResult result = kernel.loader().runner().runScenario("split-vote", text, Set.of());

    assertEquals(new OwnRunner().runScenario("split-vote", text, Set.of()), result);
    assertTrue(branches(kernel.takeProbes()) > 0);
    assertEquals(0, branches(kernel.takeProbes()));
  }

  private static int branches(BitSet probes) {
    return KernelProbes.get()
        .coverage(probes, Kernel.class.getName())
        .orElseThrow()
        .getBranchCounter()
        .getCoveredCount();
  }
}
