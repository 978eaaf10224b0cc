package io.apexkv.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.local.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/**
 * Runs the table {@code archive-commands.txt} on a release archive, with its bundled Java. The test
 * is in this module because only its class path has all commands.
 */
class ReleaseArchiveTest {

  private record Row(boolean isLong, int exitCode, String text, String command) {}

  @TempDir private Path directory;
  private final Map<String, String> environment = new HashMap<>();

  @Test
  @Tag("check")
  void everyCommandHasARow() throws IOException {
    List<Row> rows = rows();
    assertEquals(
        List.of(),
        names(Main.commandLine())
            .filter(
                name -> rows.stream().noneMatch(row -> (row.command + " ").contains(name + " ")))
            .toList());
  }

  @Test
  @Tag("full")
  @EnabledIfSystemProperty(
      named = "apex.archive",
      matches = ".+",
      disabledReason = "it needs an archive: .ci/run tests")
  void everyCommandWorksOrSaysWhatItNeeds() throws Exception {
    unpack(Path.of(System.getProperty("apex.archive")).toAbsolutePath());
    boolean includesLong = Boolean.getBoolean("apex.archive.long");
    try {
      assertAll(
          rows().stream()
              .filter(row -> includesLong || !row.isLong)
              .<Executable>map(row -> () -> check(row)));
    } finally {
      run("apex down; APEX_JAVA_OPTS=-Dapex.procfs=none apex down --dir secure");
    }
  }

  private void unpack(Path archive) throws Exception {
    Path release = Files.createDirectory(directory.resolve("release"));
    Path releasedData = Path.of("../../runtime/cli/src/test/releases").toRealPath();
    Files.createDirectory(directory.resolve("empty"));
    environment.put("HOME", directory.toString());
    environment.put("XDG_CACHE_HOME", "/nonexistent/cache"); // .ci/release tests the training
    environment.put("PATH", release.resolve("bin") + ":" + System.getenv("PATH"));
    environment.put("RELEASE", release.toString());
    environment.put("RELEASED_DATA", releasedData.toString());
    List<Integer> ports = Ports.someFree(6).ports();
    for (int i = 0; i < ports.size(); i++) {
      environment.put("P" + (i + 1), ports.get(i).toString());
    }
    assertEquals(0, run("tar xzf '" + archive + "' -C \"$RELEASE\" --strip-components 1"));
    assertTrue(Files.isExecutable(release.resolve("runtime/bin/java")), "the archive has no Java");
  }

  private void check(Row row) throws Exception {
    long startNanos = System.nanoTime();
    int exitCode = run(row.command);
    long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
    System.out.printf("%4d s, exit %2d: %.62s%n", seconds, exitCode, row.command);
    String output = new String(Files.readAllBytes(directory.resolve("output")), UTF_8);
    String report = row + "\n" + output;
    assertEquals(row.exitCode, exitCode, report);
    assertTrue(output.contains(row.text), report);
    assertFalse(output.contains("\tat "), report);
  }

  private int run(String command) throws Exception {
    ProcessBuilder builder =
        new ProcessBuilder("sh", "-c", command)
            .directory(directory.resolve("empty").toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("output").toFile());
    builder.environment().clear();
    builder.environment().putAll(environment);
    Process shell = builder.start();
    shell.getOutputStream().close();
    if (!shell.waitFor(20, TimeUnit.MINUTES)) {
      shell.descendants().forEach(ProcessHandle::destroyForcibly);
      shell.destroyForcibly();
    }
    return shell.waitFor();
  }

  private static List<Row> rows() throws IOException {
    return Files.readAllLines(Path.of("src/test/resources/archive-commands.txt")).stream()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .map(line -> line.split(" *; *", 4))
        .map(row -> new Row(row[0].equals("long"), Integer.parseInt(row[1]), row[2], row[3]))
        .toList();
  }

  private static Stream<String> names(CommandLine command) {
    return Stream.concat(
        Stream.of(command.getCommandSpec().qualifiedName()),
        command.getSubcommands().values().stream().flatMap(ReleaseArchiveTest::names));
  }
}
