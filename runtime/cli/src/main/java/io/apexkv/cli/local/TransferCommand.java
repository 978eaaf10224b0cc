package io.apexkv.cli.local;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.admin.WithheldServers;
import io.apexkv.admin.health.ClusterView;
import io.apexkv.admin.health.Quorums;
import io.apexkv.cli.local.LeaderMoves.Move;
import io.apexkv.cli.status.ClusterCommand;
import io.apexkv.cli.status.Reachable;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.OptionRange;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Durations;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.console.text.Screen;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code apex transfer}: gives groups another leader. */
@Command(
    name = "transfer",
    description = {
      "Transfers the leadership of Raft groups, without downtime.",
      "Each leader finishes its in-flight requests and transfers leadership to a"
          + " follower. New requests wait briefly. A graceful shutdown does this"
          + " automatically.",
      "A cluster balances its leaders, and reverts a transfer after about 10 seconds. Only a"
          + " cluster with one partition keeps its leader, until its map is changed."
    },
    sortOptions = false,
    exitCodeList = {
      "0:All groups have their new leader.",
      "1:A leadership transfer timed out.",
      "3:No node is reachable.",
      ExitCodes.WRONG_USE_TEXT
    },
    footer = {"  ./apex transfer --to 2", "  ./apex transfer 1 4 --json"})
public final class TransferCommand extends ClusterCommand {

  private static final int MOST_SECONDS = 3_600;

  @Parameters(
      paramLabel = "GROUP",
      description = "Group ids. Default: all in which the next leader votes.")
  private List<Long> groups = List.of();

  @Option(
      names = "--to",
      paramLabel = "NODE",
      description = "The next leader. Default: the follower with the longest log.")
  private @Nullable Integer to;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Durations.InSeconds.class,
      defaultValue = "10",
      description = "Timeout, including retries. Default: ${DEFAULT-VALUE}.")
  private int timeoutSeconds;

  @Override
  public Integer call() throws IOException {
    OptionRange.require("--timeout", timeoutSeconds, 1, MOST_SECONDS);
    Reachable nodes = servers.reach(dir);
    ClusterDescription cluster = describe(nodes.addresses().getFirst());
    var withheld = withheld(cluster, nodes.addresses().getFirst());
    List<Integer> members =
        Stream.concat(cluster.members().stream(), withheld.stream())
            .map(ClusterDescription.Member::node)
            .sorted()
            .toList();
    int target = target(members);
    ClusterView view = ClusterView.of(nodes.addresses());
    Quorums quorums = new Quorums(members.size(), view == null ? null : view.map());
    List<Move> moves =
        new LeaderMoves(
                withVoteOf(target, quorums, chosen(cluster)),
                target,
                Duration.ofSeconds(timeoutSeconds))
            .run(nodes.addresses());
    Screen screen = Screen.of(spec);
    if (json) {
      screen.say(
          new Facts().add("groups", moves.stream().map(TransferCommand::facts).toList()).json());
    } else {
      lines(moves, true).forEach(screen::say);
      List<Long> skipped = new ArrayList<>(chosen(cluster));
      moves.forEach(move -> skipped.remove((Long) move.group));
      if (!skipped.isEmpty()) {
        screen.say(
            Amounts.listed("group", skipped)
                + ": unchanged, because node "
                + target
                + " has no vote there");
      }
      if (view != null
          && view.balancesLeaders()
          && moves.stream().anyMatch(move -> move.leader != move.from)) {
        screen.say("This cluster spreads its leaders evenly, so it soon moves them back.");
      }
    }
    List<String> problems = lines(moves, false);
    if (!problems.isEmpty()) {
      throw new UserMistake(
          ExitCodes.FAILED,
          "no new leader within " + timeoutSeconds + " s for " + String.join("; ", problems) + ".",
          "Check the nodes with 'apex status', then try again.");
    }
    return ExitCodes.OK;
  }

  private static ClusterDescription describe(String address) {
    try (NodeConnection node = AdminClient.of(address, ClusterView.PATIENCE).connect()) {
      return node.describe();
    } catch (IOException failed) {
      throw new UserMistake(
          Reachable.CANNOT_CONNECT,
          address + " stopped answering: " + failed.getMessage() + ".",
          "Try again.");
    }
  }

  private List<ClusterDescription.Member> withheld(ClusterDescription cluster, String address) {
    try {
      return AdminClient.of(address, Duration.ofSeconds(timeoutSeconds))
          .call(node -> WithheldServers.of(cluster, node));
    } catch (IOException failed) {
      if (to == null ? cluster.members().size() > 1 : cluster.addressOf(to) != null) {
        return List.of(); // the description has a target
      }
      throw new UserMistake(
          Reachable.CANNOT_CONNECT,
          address + " did not list the cluster's servers: " + failed.getMessage() + ".",
          "Try again, or give another server.");
    }
  }

  private List<Long> chosen(ClusterDescription cluster) {
    List<Long> all = cluster.groups().stream().map(ClusterDescription.GroupStatus::group).toList();
    for (long group : groups) {
      if (!all.contains(group)) {
        throw new UserMistake(
            "there is no group "
                + group
                + "; the cluster has "
                + Amounts.listed("group", all)
                + ".",
            "Give one of these, or none for all.");
      }
    }
    return groups.isEmpty() ? all : groups;
  }

  /** Only a voter can lead. Without a list of groups, the others are left as they are. */
  private List<Long> withVoteOf(int target, Quorums quorums, List<Long> chosen) {
    List<Long> possible =
        chosen.stream().filter(group -> target == 0 || quorums.votes(group, target)).toList();
    if (possible.isEmpty() || possible.size() < groups.size()) {
      List<Long> others = chosen.stream().filter(group -> !possible.contains(group)).toList();
      throw new UserMistake(
          "node "
              + target
              + " has no vote in "
              + Amounts.listed("group", others)
              + ", so it can't lead there.",
          "Choose another node; 'apex ring' shows where the replicas are.");
    }
    return possible;
  }

  private int target(List<Integer> nodes) {
    if (to != null && !nodes.contains(to)) {
      throw new UserMistake(
          "there is no node " + to + "; the cluster has " + Amounts.numbered("node", nodes) + ".",
          "Give one of these with --to.");
    }
    if (to == null && nodes.size() == 1) {
      throw new UserMistake(
          "the cluster has only one node, so no other can lead.", "Use a cluster with more nodes.");
    }
    return to == null ? 0 : to;
  }

  /** One line for all groups with the same result. */
  private static List<String> lines(List<Move> moves, boolean done) {
    Map<String, List<Long>> byResult = new LinkedHashMap<>();
    for (Move move : moves) {
      if (move.isDone == done) {
        byResult.computeIfAbsent(result(move), result -> new ArrayList<>()).add(move.group);
      }
    }
    return byResult.entrySet().stream()
        .map(each -> Amounts.listed("group", each.getValue()) + ": " + each.getKey())
        .toList();
  }

  private static String result(Move move) {
    if (!move.isDone) {
      return move.problem;
    }
    return "node "
        + move.leader
        + (move.leader == move.from ? " leads already" : " took over from node " + move.from);
  }

  private static Facts facts(Move move) {
    Facts facts =
        new Facts()
            .add("group", move.group)
            .add("from", move.from)
            .add("leader", move.leader)
            .add("done", move.isDone);
    return move.isDone ? facts : facts.add("problem", move.problem);
  }
}
