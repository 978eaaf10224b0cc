package io.apexkv.cli.process;

import io.apexkv.console.command.UserMistake;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Messages about files and processes that belong to another user. */
public final class Users {

  private Users() {}

  private static String me() {
    return System.getProperty("user.name", "another user");
  }

  /** Whether a file belongs to the user of this command; true if the system does not tell. */
  static boolean isMine(Path file) {
    try {
      return Files.getOwner(file).getName().equals(me());
    } catch (IOException | UnsupportedOperationException unknown) {
      return true;
    }
  }

  private static String ownerOf(Path file) {
    try {
      return Files.getOwner(file).getName();
    } catch (IOException | UnsupportedOperationException unknown) {
      return "another user";
    }
  }

  /** A node's process lives, and the system does not let us touch it. */
  public static UserMistake notYours(int node, NodeProcess process, PidFile written) {
    return notYours("node " + node, process, written);
  }

  static UserMistake notYours(String who, NodeProcess process, PidFile written) {
    String owner = process.user().orElseGet(() -> ownerOf(written.file()));
    return new UserMistake(
        who
            + " (process "
            + process.pid()
            + ") belongs to user "
            + owner
            + ", and you are "
            + me()
            + ": it was left alone.",
        "Run this command as " + owner + ".");
  }

  /** The system does not let us write to a cluster's directory, or make it. */
  static UserMistake notYours(Path refused) {
    Path there = refused.toAbsolutePath();
    while (there.getParent() != null && !Files.exists(there)) {
      there = there.getParent();
    }
    String owner = ownerOf(there);
    return new UserMistake(
        "'"
            + ClusterFiles.shown(there)
            + "' belongs to user "
            + owner
            + ", and you are "
            + me()
            + ": you may not write there.",
        "Run this command as " + owner + ", or give --dir another directory.");
  }
}
