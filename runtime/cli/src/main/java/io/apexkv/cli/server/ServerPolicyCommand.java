package io.apexkv.cli.server;

import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.OptionRange;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.Amounts;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap.Policy;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.ServerRow;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code apex server policy}. */
@Command(
    name = "policy",
    description = {
      "Shows or sets cluster-wide settings, such as the replication factor.",
      "Without options it changes nothing."
    },
    exitCodeList = {
      ExitCodes.OK_TEXT,
      MapCommand.NOT_CHANGED_TEXT,
      MapCommand.NO_ANSWER_TEXT,
      MapCommand.REFUSED_TEXT
    },
    footer = {
      "  ./apex server policy",
      "  ./apex server policy --copies 5 --dead-after 30m",
      "  ./apex server policy --cross-partition-transactions"
    })
final class ServerPolicyCommand extends MapCommand {

  @Option(
      names = "--copies",
      paramLabel = "N",
      description =
          "Replicas of each partition, 1 to 9. Of an even number, one has no vote. A cluster begins"
              + " with 3, or with its number of servers if that is higher.")
  private @Nullable Integer copies;

  @Option(
      names = "--dead-after",
      paramLabel = "TIME",
      converter = Millis.class,
      description =
          "How long a server may be unreachable before its replicas are rebuilt elsewhere,"
              + " such as 30s, 10m or 2h. A cluster begins with 5m.")
  private @Nullable Long deadAfterMillis;

  @Option(
      names = "--cross-partition-transactions",
      description =
          "Lets transactions span partitions, and waits until all reachable servers know it. This"
              + " is permanent.")
  private boolean enablesTransactions;

  @Override
  void checkOptions() {
    if (copies != null) {
      OptionRange.require("--copies", copies, 1, Policy.MAX_COPIES);
    }
  }

  @Override
  void run(Census before) {
    Census census = enablesTransactions ? enableTransactions(before) : before;
    Policy old = census.map().policy();
    Policy policy =
        new Policy(
            copies == null ? old.copies() : copies,
            deadAfterMillis == null ? old.deadAfterMillis() : deadAfterMillis,
            old.minVoters(),
            old.flags(),
            old.voters());
    if (copies != null || deadAfterMillis != null) {
      change(
          census,
          new MapChange.SetPolicy(policy),
          map -> map.policy().withFlags(old.flags()).equals(policy));
    }
    List<String> sentences = new ArrayList<>(List.of(ServerTable.sentence(policy)));
    if (census.map().servers().stream().filter(ServerRow::isMember).count() < policy.copies()) {
      sentences.add("The cluster has too few servers for that. " + howToAddServer());
    } else if (policy.copies() <= (policy.allVoteUpTo() < 2 ? 2 : 1)) {
      sentences.add("Each partition has only one voter, and stops when that server fails.");
    }
    sentences.add(
        "Cross-partition transactions are "
            + (policy.crossPartitionTransactions() ? "on." : "off."));
    say(ServerTable.facts(policy), sentences);
  }

  private Census enableTransactions(Census before) {
    Census committed =
        change(
            before,
            new MapChange.EnableCrossPartitionTransactions(),
            map -> map.policy().crossPartitionTransactions());
    Census census =
        poll(
            committed,
            now -> lagging(now).isEmpty(),
            now -> "waiting for " + Amounts.numbered("server", lagging(now)),
            CHANGE_TIME);
    if (!lagging(census).isEmpty()) {
      throw new UserMistake(
          ExitCodes.FAILED,
          "cross-partition transactions are on, but the setting has not reached "
              + Amounts.numbered("server", lagging(census))
              + ".",
          "Check the servers' connections with 'apex status', then repeat the command.");
    }
    return census;
  }

  /** The servers that answer, and would still refuse a cross-partition transaction. */
  private static List<Integer> lagging(Census census) {
    return census.voices().stream()
        .filter(voice -> !voice.report().map().policy().crossPartitionTransactions())
        .map(voice -> voice.description().node())
        .toList();
  }
}
