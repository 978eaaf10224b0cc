package io.apexkv.console.command;

import io.apexkv.console.shell.FileProblem;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/** Validates the path of an output file that a command will create. */
public final class OutputFileCheck {

  private OutputFileCheck() {}

  /**
   * @param operation such as "a backup"
   * @param remedy what to do if the file exists, as a sentence
   * @throws UserMistake if the file exists, or its directory does not
   */
  public static void require(Path file, String operation, String remedy) {
    if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
      throw new UserMistake(
          "'" + file + "' exists, and " + operation + " never overwrites a file.", remedy);
    }
    Path parent = file.getParent();
    if (parent != null && !Files.isDirectory(parent)) {
      throw new UserMistake("there is no directory '" + parent + "'.", "Make it first.");
    }
  }

  /** The error for an option whose file could not be opened for writing. */
  public static UserMistake unwritable(String option, @Nullable Path file, IOException cause) {
    return new UserMistake(
        option + " is '" + file + "', which can't be written: " + FileProblem.of(cause) + ".",
        "Give a file in a directory that exists, and where you may write.");
  }
}
