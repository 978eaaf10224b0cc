package io.apexkv.cli.server;

import io.apexkv.cli.status.Reachable;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Durations;
import io.apexkv.console.text.Amounts;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.ring.Shares;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code apex ring}: where the partitions are, and what moves. */
@Command(
    name = "ring",
    description = {
      "Shows replica placement and rebalancing progress.",
      "REPLICAS and LEADS are a server's actual and target numbers of replicas and leaders.",
      "COPIES and HINTS count its replicas and hints of quorum keyspaces."
    },
    exitCodeList = {
      ExitCodes.OK_TEXT,
      "1:With --wait: rebalancing did not finish in time, or a new server did not start.",
      MapCommand.NO_ANSWER_TEXT,
      ExitCodes.WRONG_USE_TEXT
    },
    footer = {"  ./apex ring", "  ./apex ring --wait --json", "  ./apex ring --why 12"})
public final class RingCommand extends MapCommand {

  @Option(
      names = "--why",
      paramLabel = "GROUP",
      description = "Explains the placement of one partition.")
  private @Nullable Integer why;

  @Option(names = "--points", description = "Lists all virtual nodes and partitions, clockwise.")
  private boolean listsPoints;

  @Option(
      names = "--wait",
      description =
          "First waits until rebalancing is complete, and all servers that hold or are"
              + " needed for replicas are reachable.")
  private boolean waits;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Durations.InSeconds.class,
      defaultValue = "3600",
      description = "How long --wait waits. Default: ${DEFAULT-VALUE}.")
  private int timeoutSeconds;

  @Override
  void checkOptions() {
    checkTimeout(timeoutSeconds);
    if (listsPoints && why != null) {
      throw new UserMistake("--points and --why show different things.", "Give one of them.");
    }
  }

  @Override
  void run(Census first) {
    int partitions = first.map().partitions().size();
    if (why != null && (why < 1 || why > partitions)) {
      throw new UserMistake(
          "there is no partition " + why + "; expected 1 to " + partitions + ".",
          "Give a number in that range.");
    }
    Census census = waits ? awaitRest(first) : first;
    RingTable ring = new RingTable(census);
    if (why != null) {
      PartitionStory story = new PartitionStory(census.map().assignment(why), census);
      say(story.facts(), story.sentences());
    } else if (listsPoints) {
      show(ring.points());
      say(ring.pointsAsFacts(), List.of("A partition prefers the servers that come next."));
    } else {
      show(ring.table());
      if (ring.hasPicture()) {
        show(ring.picture(screen().colour()));
      }
      List<String> sentences = new ArrayList<>(ring.sentences());
      Outlook outlook = new Outlook(census);
      outlook
          .silentNewcomer()
          .filter(_ -> outlook.isAtRest())
          .ifPresent(
              row -> sentences.add("Server " + row.id() + " gets its share when it answers."));
      say(ring.facts(), sentences);
    }
    if (waits && new Outlook(census).silentNewcomer().isPresent()) {
      fail();
    }
  }

  /** A server that has just joined gets some time to start, even if the cluster can do without. */
  private Census awaitRest(Census first) {
    long startSeconds = Math.min(timeoutSeconds / 2, Reachable.START_TIME.toSeconds());
    long untilNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(startSeconds);
    Predicate<Outlook> isDone =
        now ->
            now.isAtRest()
                && (now.silentNewcomer().isEmpty() || System.nanoTime() - untilNanos >= 0);
    return await(
        first, now -> isDone.test(new Outlook(now)), RingCommand::progress, timeoutSeconds);
  }

  private static String progress(Census census) {
    List<String> obstacles = new Outlook(census).obstacles();
    if (!obstacles.isEmpty()) {
      return obstacles.getFirst();
    }
    if (new Outlook(census).silentNewcomer().isPresent()) {
      return "waiting for server " + census.map().highestServer() + " to start";
    }
    Shares shares = Shares.of(census.map(), census);
    long missing = 0;
    for (ServerRow server : census.map().servers()) {
      long whole = shares.ofServer(server.id()) / Shares.ONE;
      missing += Math.max(0, whole - census.replicas(server.id()));
    }
    return missing == 0
        ? "waiting for the last changes"
        : "the servers lack " + Amounts.count(missing, "replica") + " of their shares";
  }
}
