package io.apexkv.sim.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.console.shell.Installation;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.Host;
import io.apexkv.kernel.Knobs;
import io.apexkv.sim.mutants.ChangedSource;
import io.apexkv.sim.mutants.Sources;
import io.apexkv.sim.run.KernelSubject;
import io.apexkv.sim.world.Lateness;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.SubjectFactory;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Serializable;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

@Tag("full")
class ChangedCommandTest {
  private static final String KNOBS = "kernel/src/main/java/io/apexkv/kernel/Knobs.java";
  private static final String SOURCE = Sources.packaged().of(Knobs.class.getName());

  // Every run executes the first of these lines, and none the second.
  private static final String COMMON = "return values[knob.ordinal()];";
  private static final String NEVER = "throw new IllegalArgumentException(";

  @TempDir private Path checkout;

  private String run(int exitCode, SubjectFactory kernels, String arguments) {
    StringWriter out = new StringWriter();
    PrintWriter writer = new PrintWriter(out);
    CommandLine line = new CommandLine(new SimCommand(kernels, checkout));
    assertEquals(
        exitCode, line.setOut(writer).setErr(writer).execute(arguments.split(" ")), out::toString);
    return out.toString();
  }

  private String run(int exitCode, String arguments) {
    return run(exitCode, KernelSubject.FACTORY, arguments);
  }

  private void write(String path, String text) throws IOException {
    Files.createDirectories(checkout.resolve(path).getParent());
    Files.writeString(checkout.resolve(path), text);
  }

  /** Commits an old text of a class. The working tree then has the text of this build. */
  private void changeFrom(String old) throws IOException {
    write(KNOBS, old);
    Files.createDirectories(checkout.resolve(".git"));
    String commit = "-c user.name=a -c user.email=a@b -c commit.gpgsign=false commit -m old";
    for (String command : List.of("init", "add .", commit)) {
      assertTrue(new Installation(checkout).git(command.split(" ")).isPresent(), command);
    }
    write(KNOBS, SOURCE);
  }

  private static int lineOf(String text) {
    return (int) SOURCE.substring(0, SOURCE.indexOf(text) + 1).lines().count();
  }

  private List<Set<Integer>> changedLines() throws IOException {
    return GitChange.since(new Installation(checkout), "HEAD").sources().stream()
        .map(ChangedSource::changed)
        .toList();
  }

  @Test
  void aDeletionCountsForTheLineAboveAndACommentDoesNotCount() throws IOException {
    changeFrom(SOURCE.replace(COMMON, COMMON + "\ngone();").replace("/** The", "/** Once the"));
    assertEquals(List.of(Set.of(lineOf(COMMON))), changedLines());
  }

  @Test
  void allCodeOfAnUntrackedFileIsChanged() throws IOException {
    changeFrom(SOURCE);
    write(KNOBS.replace("Knobs", "Knob"), "package a;\n\n/** New. */\nenum Knob {\n}\n");
    assertEquals(List.of(Set.of(4, 5)), changedLines());
  }

  @Test
  void aWrappedProductAndANamedArgumentAreCode() throws IOException {
    changeFrom(SOURCE);
    String text = "/**\n * Text.\n */\n    * factor\n    /* isNamed= */ true\n  /* Text. */\n";
    write(KNOBS.replace("Knobs", "Knob"), text);
    assertEquals(List.of(Set.of(4, 5)), changedLines());
  }

  @Test
  @Tag("long")
  void theCorpusRunsAlsoWithoutAChange() throws IOException {
    changeFrom(SOURCE);
    assertTrue(run(0, "--changed --corpus --seeds 1..1 --json").contains("\"seeds\":1,"));
  }

  @Test
  void nothingRunsWithoutAChangeOfSimulatedCode() throws IOException {
    changeFrom(SOURCE);
    assertTrue(run(0, "--changed").startsWith("nothing has changed since HEAD"));

    write("clients/java/src/main/java/io/apexkv/client/SocketClient.java", "class A {}");
    write(KNOBS, SOURCE + "// a comment\n");
    String report = run(0, "--changed");
    assertTrue(report.contains("SocketClient.java\n  " + KNOBS + "\nno simulated code"), report);
    assertTrue(run(0, "--changed --json").contains("\"seeds\":0,"));
  }

  @Test
  void aMissingCloneAndAnUnknownRevisionAreNamed() throws IOException {
    assertTrue(run(64, "--changed").contains("Install git, and run ./apex of a git clone"));
    changeFrom(SOURCE);
    assertTrue(run(64, "--changed mian").contains("git knows no commit 'mian'"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"--seed 1", "--dir a", "--search", "--focus log", "--html a", "--shrink"})
  void optionsThatWouldBeIgnoredAreRefused(String option) {
    String error = "found " + option.split(" ", -1)[0] + " with --changed";
    assertTrue(run(64, "--changed " + option).contains(error));
  }

  @Test
  @Tag("long")
  void theReportNamesTheLinesThatNoRunReached() throws IOException {
    changeFrom(SOURCE.replace(COMMON, "old();").replace(NEVER, "old("));

    String report = run(0, "--changed --seeds 1..1");

    assertTrue(report.contains("reached:\n  " + KNOBS + "\n      " + lineOf(NEVER) + "\n"), report);
    assertTrue(report.contains("lines changed since HEAD: 2, reached: 1\n"), report);
    assertTrue(report.lines().allMatch(line -> line.length() <= 80), report);
  }

  /** Its kernels never finish booting. */
  private record Stuck() implements SubjectFactory, Serializable {
    @Override
    public byte[] format(Config config, int level) {
      return KernelSubject.FACTORY.format(config, level);
    }

    @Override
    public Subject boot(Config config, int level, long seed, Host host, Lateness lateness) {
      while (!Thread.currentThread().isInterrupted()) {
        Thread.onSpinWait();
      }
      throw new CancellationException();
    }
  }

  @Test
  void aHangIsLocatedInTheRunAndNotInAThreadThatWaitsForIt() throws IOException {
    changeFrom(SOURCE.replace(COMMON, "old();"));
    System.setProperty("apex.seedSeconds", "1");
    try {
      String report = run(1, new Stuck(), "--changed --seeds 1..1");
      assertTrue(report.contains("FAILED seed 1, check hang"), report);
      assertFalse(report.contains("Unsafe.park"), report);
    } finally {
      System.clearProperty("apex.seedSeconds");
    }
  }

  @Test
  @Tag("long")
  void theFirstFailureEndsTheCommandAndReplays() throws IOException {
    changeFrom(SOURCE.replace(COMMON, "old();"));
    SubjectFactory broken = new SearchCommandTest.ForgetfulDisk();

    String json = run(1, broken, "--changed --seeds 1..1000 --jobs 1 --json");

    assertFalse(json.contains("\"seeds\":1000"), json);
    Matcher failure =
        Pattern.compile("false,\"traceHash\":\"(\\w+)\".*\"replays\":\\[\"./apex sim ([^\"]*)")
            .matcher(json);
    assertTrue(failure.find(), json);
    String again = run(1, broken, failure.group(2).replace("'", ""));
    assertTrue(again.contains("trace hash " + failure.group(1)), again);
  }
}
