package io.apexkv.cli.process;

import io.apexkv.admin.health.ClusterView;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.shell.Printable;
import io.apexkv.console.shell.ShellLine;
import io.apexkv.kernel.store.io.Damage;
import io.apexkv.kernel.wire.ErrorCause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The fatal error that last halted a local node, parsed from its standard error. A restart alone
 * does not fix a halted node.
 *
 * @param data the node's data directory
 */
public record LastHalt(int node, int exitCode, String reason, Path data)
    implements ClusterView.Halt {

  private static final Pattern LINE =
      Pattern.compile("apex: node \\d+ (?:halted \\(exit code (\\d{1,3})\\): (.*)|starts again)");

  /** How many trailing lines to search. The JVM may print more lines as it exits. */
  private static final int LAST_LINES = 20;

  /** What a node writes when it halts. */
  public static String line(int node, int exitCode, String reason) {
    return "apex: node " + node + " halted (exit code " + exitCode + "): " + reason;
  }

  /** Empty if the node's last run did not halt, or its standard error file can't be read. */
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

  /** Marks an earlier halt as obsolete, before a restart. */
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

  @Override
  public String remark(String clusterArgs) {
    String cause = Printable.of(Damage.withoutAdvice(reason)).replaceFirst("[. ]+$", "");
    return "halted with exit code "
        + exitCode
        + ": "
        + cause
        + ". "
        + advice(clusterArgs)
        + readmitAdvice();
  }

  /** The remark omits the halt's own advice, so this matches on the cause. */
  private String readmitAdvice() {
    boolean isMarked =
        ErrorCause.STALE_DIRECTORY.matches(reason) || ErrorCause.MARKED_DIRECTORY.matches(reason);
    return isMarked
        ? ". If this is its latest directory, and a node of another cluster has refused it: stop"
            + " that node, and run "
            + ShellLine.apex("readmit", ShellLine.file(data))
        : "";
  }

  private String advice(String clusterArgs) {
    return switch (exitCode) {
      case ExitCodes.NOT_FORMATTED, ExitCodes.DAMAGE ->
          "Leave it down. To check its files: "
              + ShellLine.apex("verify", ShellLine.file(data))
              + ". To replace it: "
              + ShellLine.apex()
              + " server replace "
              + node
              + clusterArgs
              + ", then "
              + ShellLine.apex()
              + " up --add"
              + clusterArgs;
      case ExitCodes.OUT_OF_MEMORY ->
          "To give it more: " + ShellLine.apex() + " up --memory SIZE" + clusterArgs;
      case ExitCodes.REMOVED -> "Do not start it again";
      default ->
          "Remove the cause first. To see more: "
              + ShellLine.apex()
              + " logs "
              + node
              + clusterArgs;
    };
  }
}
