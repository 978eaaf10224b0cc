package io.apexkv.server.access;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The fuzzer follows the code: blind guesses would not find these eight bytes. */
@Tag("full")
public class FuzzingFindsTest {
  /** Has a planted bug. */
  public static void fuzzerTestOneInput(byte[] input) {
    if (new String(input, ISO_8859_1).startsWith("planted!")) {
      throw new IllegalStateException("the planted bug");
    }
  }

  @Test
  void aPlantedBugIsFound(@TempDir Path folder) throws Exception {
    Fuzzer.Result result = Fuzzer.run(FuzzingFindsTest.class, folder, List.of("harmless"));
    assertTrue(
        result.exitCode() != 0 && result.output().contains("the planted bug"), result.output());
  }
}
