package io.apexkv.cli.local;

import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.process.DirOption;
import io.apexkv.cli.process.LastWords;
import io.apexkv.cli.process.NodeStarter.Started;
import io.apexkv.cli.process.NodeStopper;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Handles a cluster that does not become healthy. Nodes that are slow or report damage keep
 * running. If a node ended, the others keep running if they serve; if not, those that this command
 * started are stopped. The message shows the last lines of the node's log.
 */
final class FailedStart {

  private static final Duration STOP_LIMIT = Duration.ofSeconds(10);

  private final ClusterFiles files;
  private final DirOption dir;
  private final TakeBack settings;

  /** Restores the old settings if a node could not start with the new ones. */
  interface TakeBack {

    /**
     * Called once every node that can be of use runs.
     *
     * @param available whether the others serve; if not, what the command had started was stopped
     * @return what to tell, as a sentence; empty if everything stays as it is
     */
    String takeBack(HealthWait.Result result, boolean available) throws IOException;
  }

  FailedStart(ClusterFiles files, DirOption dir, TakeBack settings) {
    this.files = files;
    this.dir = dir;
    this.settings = settings;
  }

  /** Tidies up, and answers what to throw. */
  UserMistake explain(List<Started> started, HealthWait.Result result, int timeoutSeconds)
      throws IOException {
    Started died = result.died();
    if (died == null) {
      String slow =
          "The nodes still run; they may only be slow. To look again: ./apex status. To see why:"
              + " ./apex logs";
      return new UserMistake(
          ExitCodes.FAILED,
          "the cluster is not healthy after " + timeoutSeconds + " s: " + conditions(result),
          result.hindrance(dir).orElse(slow));
    }
    String problem =
        "node "
            + died.node()
            + " ended at its start, with exit code "
            + died.process().exitValue()
            + ".";
    String words = lastWords(died); // before its log may be taken back
    boolean available = result.view().health().isAvailable();
    if (!available) {
      new NodeStopper(files).stop(started.stream().map(Started::node).toList(), STOP_LIMIT);
    }
    String takenBack = settings.takeBack(result, available);
    String rest =
        takenBack.isEmpty()
            ? "The whole log: " + ClusterFiles.shown(files.log(died.node())) + "."
            : takenBack;
    String remedy = files.pid(died.node()).living() == null ? remedy(available) + " " : "";
    return new UserMistake(ExitCodes.FAILED, problem, remedy + rest + " " + words);
  }

  private String remedy(boolean available) {
    return available
        ? "The other nodes serve and still run. When you have removed the cause, start the rest:"
            + " ./apex up."
        : "The nodes that this command started were stopped again.";
  }

  private static String conditions(HealthWait.Result result) {
    List<String> words =
        result.view().nodes().stream()
            .map(node -> "node " + node.node() + " " + node.condition().word())
            .toList();
    List<Long> leaderless = result.view().health().leaderless();
    return String.join(", ", words)
        + (leaderless.isEmpty() ? "." : "; without a leader: groups " + leaderless + ".");
  }

  /** The end of what a node said since it was started, each line indented. */
  private String lastWords(Started died) throws IOException {
    List<String> lines = LastWords.since(died.began(), files, died.node());
    if (lines.isEmpty()) {
      return "It logged nothing.";
    }
    return "Its last messages:\n    " + String.join("\n    ", lines);
  }
}
