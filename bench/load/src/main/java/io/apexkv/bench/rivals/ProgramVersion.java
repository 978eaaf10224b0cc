package io.apexkv.bench.rivals;

import io.apexkv.console.shell.Subprocess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The version of a program on the PATH; 0.0 if it is missing or reports none. */
public record ProgramVersion(int major, int minor) {

  private static final Pattern NUMBER = Pattern.compile("(\\d{1,4})\\.(\\d{1,4})");

  /** Runs the program with {@code --version}. */
  public static ProgramVersion of(String program) {
    Path path = Programs.find(program);
    try {
      return parse(path == null ? "" : Subprocess.run(List.of("" + path, "--version")).output());
    } catch (IOException broken) {
      return parse(""); // starting the program will report the cause
    }
  }

  private static ProgramVersion parse(String output) {
    Matcher number = NUMBER.matcher(output);
    return number.find()
        ? new ProgramVersion(Integer.parseInt(number.group(1)), Integer.parseInt(number.group(2)))
        : new ProgramVersion(0, 0);
  }

  public boolean isAtLeast(int otherMajor, int otherMinor) {
    return major > otherMajor || (major == otherMajor && minor >= otherMinor);
  }

  @Override
  public String toString() {
    return major + "." + minor;
  }
}
