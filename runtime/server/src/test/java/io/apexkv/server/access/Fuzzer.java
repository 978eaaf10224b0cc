package io.apexkv.server.access;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Runs Jazzer in a process of its own. {@code -Dfuzz.runs=N} and {@code -Dfuzz.seed=N} search
 * further.
 */
public final class Fuzzer {
  private static final long RUNS = Long.getLong("fuzz.runs", 10_000);
  private static final long SEED = Long.getLong("fuzz.seed", 1);

  /** How a run has ended. */
  record Result(int exitCode, String output) {}

  private Fuzzer() {}

  /**
   * Fails if any input makes a target throw.
   *
   * @param target has a public static {@code fuzzerTestOneInput(byte[])}
   * @param examples where the search begins
   */
  public static void assertSurvives(Class<?> target, Path folder, List<String> examples)
      throws IOException, InterruptedException {
    Result result = run(target, folder, examples);
    assertEquals(0, result.exitCode(), result.output());
    assertTrue(result.output().contains("Done " + RUNS + " runs"), result.output());
  }

  static Result run(Class<?> target, Path folder, List<String> examples)
      throws IOException, InterruptedException {
    Path corpus = Files.createDirectories(folder.resolve("corpus"));
    for (int i = 0; i < examples.size(); i++) {
      Files.writeString(corpus.resolve("example-" + i), examples.get(i), ISO_8859_1);
    }
    Process jazzer =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                "com.code_intelligence.jazzer.Jazzer",
                "--target_class=" + target.getName(),
                "--instrumentation_includes=io.apexkv.**:org.apache.hc.**",
                "--custom_hook_includes=io.apexkv.**",
                "-seed=" + SEED,
                "-runs=" + RUNS,
                "-timeout=120",
                corpus.toString())
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(jazzer.getInputStream().readAllBytes(), ISO_8859_1);
    return new Result(jazzer.waitFor(), output);
  }
}
