package io.apexkv.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * What came of one run of the command line in this process.
 *
 * @param out standard output, with line ends as on Unix
 * @param err standard error, likewise
 */
public record ApexRun(int exitCode, String out, String err) {

  /** Runs {@code apex} with these arguments, without colour. */
  public static ApexRun of(List<String> arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ApexRun run = into(out, arguments);
    return new ApexRun(run.exitCode, text(out), run.err);
  }

  /** Runs {@code apex} with standard output redirected to a stream. */
  public static ApexRun into(OutputStream out, List<String> arguments) {
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    int exitCode =
        Main.run(
            arguments.toArray(String[]::new),
            new PrintStream(out, true, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8),
            false);
    return new ApexRun(exitCode, "", text(err));
  }

  /** The same. */
  public static ApexRun apex(String... arguments) {
    return of(List.of(arguments));
  }

  private static String text(ByteArrayOutputStream bytes) {
    return bytes.toString(StandardCharsets.UTF_8).replace(System.lineSeparator(), "\n");
  }

  /** Runs a command on the local cluster in a directory. Its name may have several words. */
  public static ApexRun on(Path directory, String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments[0].split(" ", -1)));
    all.addAll(List.of("--dir", directory.toString()));
    all.addAll(List.of(arguments).subList(1, arguments.length));
    return of(all);
  }

  /** Fails unless the run had this exit code. */
  public ApexRun ended(int expected) {
    assertEquals(expected, exitCode, this::toString);
    return this;
  }

  /** Fails unless each of these is in the standard output. */
  public ApexRun printed(String... parts) {
    assertTrue(List.of(parts).stream().allMatch(out::contains), () -> lacks(parts));
    return this;
  }

  /** Fails unless each of these is in the standard error. */
  public ApexRun complained(String... parts) {
    assertTrue(List.of(parts).stream().allMatch(err::contains), () -> lacks(parts));
    return this;
  }

  /** Fails unless the run {@link #says} this. */
  public ApexRun said(String words) {
    assertTrue(says(words), () -> lacks(words));
    return this;
  }

  /** Whether these words are in either stream, wherever its lines break. */
  public boolean says(String words) {
    return (out + err).replaceAll("\\s+", " ").contains(words);
  }

  private String lacks(String... parts) {
    return "expected " + List.of(parts) + " in " + this;
  }
}
