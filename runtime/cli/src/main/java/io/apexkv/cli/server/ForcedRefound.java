package io.apexkv.cli.server;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Deadline;
import io.apexkv.console.text.Amounts;
import io.apexkv.kernel.map.MapReport;
import io.apexkv.kernel.map.ServerRow;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/** etcd's {@code --force-new-cluster}: runs {@code refound} with one node as the only survivor. */
public final class ForcedRefound {
  private static final Logger LOG = LoggerFactory.getLogger(ForcedRefound.class);
  private static final Duration PAUSE = Duration.ofMillis(100);

  /** Running peers connect within a second. This also covers peers that start with this node. */
  private static final Duration CONNECT_TIME = Duration.ofSeconds(3);

  private ForcedRefound() {}

  /**
   * Returns once the node is a cluster of its own, with a leader in every group.
   *
   * @throws UserMistake if another member runs, or the cluster refuses
   */
  public static void run(String node) throws InterruptedException {
    while (true) {
      try {
        refound(node, lostServers(node));
        return;
      } catch (IOException starting) {
        Thread.sleep(PAUSE);
      } catch (UserMistake failed) {
        if (failed.exitCode() == ExitCodes.WRONG_USE) {
          throw failed;
        }
        LOG.warn("--force-new-cluster tries again: {}", failed.getMessage());
        Thread.sleep(PAUSE.multipliedBy(10));
      }
    }
  }

  private static List<Integer> lostServers(String node) throws IOException {
    AdminClient own = AdminClient.of(node, RecoveryCommand.ANSWER_TIME);
    int self = own.call(NodeConnection::describe).node();
    Deadline deadline = Deadline.after(CONNECT_TIME);
    while (true) {
      MapReport report = own.call(NodeConnection::map);
      if (report.map().servers().isEmpty()) {
        throw new IOException("the node has no cluster map yet");
      }
      List<Integer> others =
          report.map().servers().stream().map(ServerRow::id).filter(id -> id != self).toList();
      List<Integer> running = others.stream().filter(report.connected()::contains).toList();
      if (!running.isEmpty()) {
        throw new UserMistake(
            "--force-new-cluster is set, but this member reaches %s of its cluster: %s."
                .formatted(
                    Amounts.count(running.size(), "running member"),
                    String.join(
                        ", ",
                        report.map().servers().stream()
                            .filter(row -> running.contains(row.id()))
                            .map(ServerRow::address)
                            .toList())),
            "With a quorum, start without the flag, and use 'etcdctl member remove'. To continue"
                + " with this member alone, stop the others first.");
      }
      if (others.isEmpty() || !deadline.pause(PAUSE)) {
        return others;
      }
    }
  }

  private static void refound(String node, List<Integer> lost) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("--servers=" + node, "--accept-loss"));
    lost.forEach(id -> arguments.add("--lost=" + id));
    RefoundCommand command = new RefoundCommand();
    StringWriter output = new StringWriter();
    new CommandLine(command)
        .setOut(new PrintWriter(output))
        .setErr(new PrintWriter(output))
        .parseArgs(arguments.toArray(String[]::new));
    var _ = command.call();
    if (command.hasRefounded()) {
      LOG.warn(
          "--force-new-cluster has made this member a cluster of its own, and acknowledged writes"
              + " may be lost. Remove the flag, and then run 'etcdctl member add'. {}",
          output.toString().strip().replaceAll("\\s+", " "));
    }
  }
}
