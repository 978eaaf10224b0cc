package io.apexkv.cli.server;

import io.apexkv.admin.health.KeyspaceState;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Durations;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.kernel.map.ServerRow;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** What {@code leave} and {@code replace} share: both wait until a server is gone. */
abstract class RemovalCommand extends MapCommand {

  static final String TIMEOUT_TEXT = "1:The change or the rebalancing timed out.";

  @Parameters(paramLabel = "SERVER", description = "The server's id.")
  int server;

  @Option(names = "--no-wait", description = "Does not wait until the replicas have moved.")
  private boolean isImpatient;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Durations.InSeconds.class,
      defaultValue = "3600",
      description =
          "How long to wait. Rebalancing continues after the timeout. Default: ${DEFAULT-VALUE}.")
  private int timeoutSeconds;

  @Override
  final void checkOptions() {
    checkTimeout(timeoutSeconds);
  }

  @Override
  final boolean removesServer() {
    return true;
  }

  /** Waits until the server is gone, or is lost and needs a successor. Then says how things are. */
  final void follow(Census changed) {
    Census census =
        isImpatient ? changed : await(changed, this::isOver, this::progress, timeoutSeconds);
    ServerRow row = census.map().server(server);
    if (row == null) {
      say(census, "Server " + server + " is gone. The cluster does not need its data any more.");
    } else if (row.isMember()) {
      throw new UserMistake(
          ExitCodes.FAILED,
          "server " + server + " stays, because somebody cancelled its leave.",
          "Do not stop it.");
    } else if (new Outlook(census).needsSuccessor(server)) {
      List<String> advice = new ArrayList<>();
      advice.add("Server " + server + is(row) + " Its replicas move when a server joins.");
      advice.add(howToAddServer());
      long members = census.map().servers().stream().filter(ServerRow::isMember).count();
      if (members < census.map().policy().copies()) {
        advice.add(
            "Until then it counts for the quorum. To shrink the cluster instead: "
                + pasted("server policy --copies " + members));
      }
      say(census, advice.toArray(String[]::new));
    } else {
      say(census, "Server " + server + is(row) + " To watch its replicas move: " + pasted("ring"));
    }
  }

  final void say(Census census, String... sentences) {
    ServerRow row = census.map().server(server);
    say(
        new Facts()
            .add("server", server)
            .add("state", row == null ? "gone" : ServerTable.state(row))
            .add("replicas", census.replicas(server))
            .add("keyspaceCopies", census.keyspaces().copiesOn(server))
            .add("hints", census.keyspaces().hintsOn(server)),
        List.of(sentences));
  }

  private static String is(ServerRow row) {
    return " is " + ServerTable.state(row) + ".";
  }

  private boolean isOver(Census census) {
    ServerRow row = census.map().server(server);
    return row == null
        || row.isMember()
        || (row.state() == ServerRow.State.LOST && new Outlook(census).needsSuccessor(server));
  }

  private String progress(Census census) {
    List<String> obstacles = new Outlook(census).obstacles();
    long copies = census.keyspaces().copiesOn(server);
    return "server "
        + server
        + " has "
        + Amounts.count(census.replicas(server), "replica")
        + (copies == 0 ? "" : " and " + KeyspaceState.copies(copies))
        + " left"
        + (obstacles.isEmpty() ? "" : ". " + obstacles.getLast());
  }
}
