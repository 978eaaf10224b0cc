package io.apexkv.cli.process;

import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.shell.Printable;
import io.apexkv.console.shell.ShellLine;
import io.apexkv.kernel.store.wal.Damage;
import io.apexkv.kernel.wire.ErrorCause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Why a local node has ended by itself, from the line that it wrote to standard error then. A new
 * start alone does not help such a node.
 *
 * @param data its data directory
 */
public record LastHalt(int node, int exitCode, String why, Path data) {

  private static final Pattern LINE =
      Pattern.compile("apex: node \\d+ (?:halted \\(exit code (\\d{1,3})\\): (.*)|starts again)");

  /** Java may write a few more as it ends. */
  private static final int LAST_LINES = 20;

  /** What a node writes when it halts. */
  public static String line(int node, int exitCode, String why) {
    return "apex: node " + node + " halted (exit code " + exitCode + "): " + why;
  }

  /** Empty if the node's last run did not end so, or its file can't be read. */
  public static Optional<LastHalt> of(ClusterFiles files, int node) {
    try {
      return LogTail.last(files.stderr(node), 0, LAST_LINES).reversed().stream()
          .map(LINE::matcher)
          .filter(Matcher::matches)
          .findFirst()
          .filter(line -> line.group(1) != null)
          .map(
              line ->
                  new LastHalt(
                      node, Integer.parseInt(line.group(1)), line.group(2), files.data(node)));
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }

  /** Notes before a start that an earlier halt is past. */
  static void supersede(ClusterFiles files, int node) {
    if (of(files, node).isPresent()) {
      try {
        String line = "apex: node " + node + " starts again\n";
        Files.writeString(files.stderr(node), line, StandardOpenOption.APPEND);
      } catch (IOException fullDisk) {
        // The node can still serve reads, and nobody asks for its halt while it runs.
      }
    }
  }

  /**
   * What happened, for {@code status}.
   *
   * @param toPaste what makes a command mean this cluster
   */
  public String remark(String toPaste) {
    String cause = Printable.of(Damage.withoutAdvice(why)).replaceFirst("[. ]+$", "");
    return "halted with exit code " + exitCode + ": " + cause + ". " + advice(toPaste) + wayBack();
  }

  /** A release does not name the way back, so this goes by the cause. */
  private String wayBack() {
    boolean isMarked =
        ErrorCause.STALE_DIRECTORY.matches(why) || ErrorCause.MARKED_DIRECTORY.matches(why);
    return isMarked
        ? ". If this is its latest directory, and a node of another cluster has refused it: stop"
            + " that node, and run "
            + ShellLine.apex("readmit", ShellLine.file(data))
        : "";
  }

  private String advice(String toPaste) {
    return switch (exitCode) {
      case ExitCodes.NOT_FORMATTED, ExitCodes.DAMAGE ->
          "Leave it down. To check its files: "
              + ShellLine.apex("verify", ShellLine.file(data))
              + ". To replace it: ./apex server replace "
              + node
              + toPaste
              + ", then ./apex up --add"
              + toPaste;
      case ExitCodes.OUT_OF_MEMORY -> "To give it more: ./apex up --memory SIZE" + toPaste;
      case ExitCodes.REMOVED -> "Do not start it again";
      default -> "Remove the cause first. To see more: ./apex logs " + node + toPaste;
    };
  }
}
