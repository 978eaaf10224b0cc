package io.apexkv.console.command;

import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/** The name that a user gives for a file that a command is to make. */
public final class NewFile {

  private NewFile() {}

  /**
   * @param maker such as "a backup"
   * @param remedy what to do if the file exists, as a sentence
   * @throws UserMistake if the file exists, or its directory does not
   */
  public static void require(Path file, String maker, String remedy) {
    if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
      throw new UserMistake(
          "'" + file + "' exists, and " + maker + " never overwrites a file.", remedy);
    }
    Path parent = file.getParent();
    if (parent != null && !Files.isDirectory(parent)) {
      throw new UserMistake("there is no directory '" + parent + "'.", "Make it first.");
    }
  }
}
