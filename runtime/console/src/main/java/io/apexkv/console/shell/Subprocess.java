package io.apexkv.console.shell;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The result of a program that has run to completion.
 *
 * @param output without leading and trailing white space
 */
public record Subprocess(boolean succeeded, String output) {

  /** The {@code java} program of this JVM. */
  public static final String JAVA = System.getProperty("java.home") + "/bin/java";

  /** Runs a command, and captures both standard output and standard error. */
  public static Subprocess run(List<String> command) throws IOException {
    return run(new ProcessBuilder(command).redirectErrorStream(true));
  }

  /** Runs a process, and captures its standard output. */
  public static Subprocess run(ProcessBuilder builder) throws IOException {
    Process process = builder.start();
    try (InputStream in = process.getInputStream()) {
      String output = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      return new Subprocess(process.onExit().join().exitValue() == 0, output.strip());
    }
  }
}
