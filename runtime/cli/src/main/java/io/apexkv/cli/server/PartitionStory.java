package io.apexkv.cli.server;

import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.kernel.map.Assignment;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.map.Zones;
import io.apexkv.kernel.ring.Ring;
import io.apexkv.kernel.wire.Configuration.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The output of {@code apex ring --why}: where one partition is, and why. */
record PartitionStory(Assignment partition, Census census) {

  List<String> sentences() {
    List<String> sentences = new ArrayList<>();
    List<Integer> learners = servers(partition.target(), Row::isLearner);
    sentences.add(
        "Partition "
            + partition.group()
            + (partition.isSettled() ? " is on " : " shall be on ")
            + Amounts.numbered("server", servers(partition.target(), row -> true))
            + "."
            + (census.isPlanned()
                ? " Server " + partition.target().getFirst().server() + " shall lead it."
                : "")
            + (learners.isEmpty() ? "" : " Server " + learners.getFirst() + " has no vote."));
    if (!partition.isSettled()) {
      sentences.add(new RunningMove(partition, census).sentence());
    } else if (partition.reason() == Assignment.Reason.FOUNDED) {
      sentences.add("It has been there since the cluster began.");
    } else {
      sentences.add("It last moved because " + RunningMove.because(partition.reason()) + ".");
    }
    sentences.add(
        "It is at "
            + RingTable.degrees(Ring.position(partition.group()))
            + " degrees of the ring. From there it prefers the servers in this order: "
            + order().stream().map(String::valueOf).collect(Collectors.joining(", "))
            + ". Zones and shares come before that order, and nothing moves only to follow it.");
    return sentences;
  }

  private List<Integer> order() {
    List<ServerRow> members =
        Zones.servers(census.map()).stream().filter(ServerRow::isMember).toList();
    return new Ring(members).order(partition.group()).stream().map(ServerRow::id).toList();
  }

  Facts facts() {
    return brief(partition).add("preference", order());
  }

  static Facts brief(Assignment partition) {
    return new Facts()
        .add("group", partition.group())
        .add("target", partition.target().stream().map(Row::server).toList())
        .add("voters", servers(partition.reported().rows(), Row::votes))
        .add("learners", servers(partition.reported().rows(), Row::isLearner))
        .add("settled", partition.isSettled())
        .add("reason", partition.reason().name().toLowerCase(Locale.ROOT));
  }

  private static List<Integer> servers(List<Row> rows, Predicate<Row> test) {
    return rows.stream().filter(test).map(Row::server).sorted().toList();
  }
}
