package io.apexkv.sim.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("check")
class KillMatrixDocTest {

  @Test
  void theManualHasAKillForEveryMutant() throws IOException {
    String page = Files.readString(Path.of("..", "..", "docs", "reference", "mutants.md"));
    String advice = "Hunt what has changed: ./apex mutants N --manual docs/reference/mutants.md";
    assertEquals(KillMatrixDoc.updated(page, List.of()), page, advice);
    assertFalse(page.contains("(" + KillMatrixDoc.UNPROVEN + ")"), advice);
  }
}
