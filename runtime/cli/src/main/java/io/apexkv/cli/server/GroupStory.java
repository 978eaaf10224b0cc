package io.apexkv.cli.server;

import io.apexkv.admin.health.RepairStatus;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.LostMajority;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.Configuration.Row;
import io.apexkv.kernel.wire.GroupReport;
import io.apexkv.kernel.wire.LastCampaign;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Says who leads a group and why, or why nobody does.
 *
 * @param connected by server that answers: the servers to which it has a connection
 * @param damaged the servers that have an open damage in the data of this group
 * @param hasDamagedState whether such damage is in a snapshot or table, and not only in a log
 */
record GroupStory(
    Testimony said,
    ClusterMap map,
    Map<Integer, List<Integer>> connected,
    List<Integer> damaged,
    boolean hasDamagedState) {

  static GroupStory of(Testimony said, Census census, RepairStatus repairs) {
    return new GroupStory(
        said,
        census.map(),
        census.voices().stream()
            .collect(
                Collectors.toMap(
                    voice -> voice.description().node(),
                    voice -> voice.report().connected(),
                    (one, same) -> one)),
        repairs.nodesStoppedIn(said.group()),
        repairs
            .nodesWith(damage -> damage.concerns(said.group()) && RepairStatus.losesReplica(damage))
            .stream()
            .anyMatch(repairs.nodesStoppedIn(said.group())::contains));
  }

  List<String> sentences() {
    if (said.group() == ClusterMap.GROUP && said.reports().isEmpty()) {
      return List.of("Group 0 holds the cluster's map. It begins when the cluster first changes.");
    }
    List<String> sentences = new ArrayList<>();
    said.leader()
        .ifPresentOrElse(
            leader -> sentences.addAll(List.of(election(leader), votes(leader))),
            () -> sentences.add("Group " + said.group() + " has no leader. " + whyNoLeader()));
    trouble(sentences, GroupReport.LOADING, "a snapshot is being loaded");
    trouble(
        sentences,
        GroupReport.DISK_FULL,
        "the disk is full; delete keys, or free space outside the data directory");
    trouble(sentences, GroupReport.DISK_HANGS, "the disk hangs");
    if (!damaged.isEmpty() && said.leader().isPresent()) {
      sentences.add("On " + Amounts.numbered("server", damaged) + ": a damage is being repaired.");
    }
    return sentences;
  }

  private String election(int leader) {
    LastCampaign campaign = said.of(leader).campaign();
    int former = campaign.formerLeader();
    String because =
        switch (campaign.cause()) {
          case HAND_OVER -> "server " + former + " transferred leadership";
          case DISCONNECTION -> "its connection to the leader, server " + former + ", closed";
          case SILENCE -> {
            if (former == 0) {
              yield "it heard no leader after it was started";
            }
            yield former == leader
                ? "it had lost its own majority"
                : "the leader, server " + former + ", was silent for an election timeout";
          }
        };
    return "Server "
        + leader
        + " leads group "
        + said.group()
        + " in term "
        + said.of(leader).term()
        + ". It campaigned "
        + Amounts.span(Duration.ofNanos(campaign.beganNanos()))
        + " ago, because "
        + because
        + ".";
  }

  private String votes(int leader) {
    GroupReport winner = said.of(leader);
    Map<String, List<Integer>> byVote = new TreeMap<>(Comparator.reverseOrder());
    for (int voter : voters()) {
      byVote.computeIfAbsent(vote(voter, winner), any -> new ArrayList<>()).add(voter);
    }
    return byVote.entrySet().stream()
        .map(each -> Amounts.numbered("Server", each.getValue()) + " " + each.getKey() + ".")
        .collect(Collectors.joining(" "));
  }

  private String vote(int voter, GroupReport winner) {
    GroupReport report = said.reports().get(voter);
    if (report == null) {
      return "did not answer this command";
    }
    if (report.term() != winner.term() || report.votedFor() == 0) {
      return "gave no vote in this term";
    }
    if (report.votedFor() == winner.replica()) {
      return "voted for it";
    }
    Row other = Configuration.ofReplica(said.rows(map), report.votedFor());
    return other == null ? "voted against it" : "voted against it, for server " + other.server();
  }

  String whyNoLeader() {
    List<Integer> voters = voters();
    List<Integer> silent = voters.stream().filter(id -> !connected.containsKey(id)).toList();
    if (LostMajority.awaitsRefounding(map.assignment(said.group()))) {
      return "The majority is permanently lost. Finish 'apex refound'.";
    }
    if (!hasMajorityWithout(silent)) {
      return "A leader needs a majority of "
          + Amounts.numbered("server", voters)
          + ", and there is no answer from "
          + Amounts.numbered("server", silent)
          + ". Start one again. If they are permanently lost, "
          + lastResort("see 'apex refound'.");
    }
    if (voters.stream().noneMatch(this::reachesMajority)) {
      return "Enough voters run, but none is connected to a majority. Check the network between"
          + " them; 'apex server list' shows the missing connections.";
    }
    List<Integer> unfit = Stream.concat(silent.stream(), damaged.stream()).toList();
    if (!hasMajorityWithout(unfit)) {
      return "Damage on "
          + Amounts.numbered("server", damaged)
          + " leaves too few intact voters, and a leader without them could lose writes. "
          + (silent.isEmpty()
              ? "If that lasts"
              : "Start " + Amounts.numbered("server", silent) + " again. If that is impossible")
          + ", "
          + lastResort("'apex refound' restores service, and may lose writes.");
    }
    if (!said.canElectWithout(silent, map)) {
      return "After a crash with unsafe durability, "
          + Amounts.numbered("server", said.inDoubt())
          + " may lack writes. So an election needs all voters. Start "
          + Amounts.numbered("server", silent)
          + " again. If that is impossible, "
          + lastResort("see 'apex refound'.");
    }
    return "A majority is there, so an election is in progress. Ask again in a moment.";
  }

  /** Refounding can't salvage every damaged state, so the manual has to be read first. */
  private String lastResort(String refound) {
    if (said.group() != ClusterMap.GROUP && !said.stateless().isEmpty()) {
      return RepairStatus.SALVAGE_SNAPSHOT + ".";
    }
    return hasDamagedState || !said.stateless().isEmpty()
        ? RepairStatus.KEEP_FILES + "; see docs/guides/repair.md."
        : refound;
  }

  private boolean reachesMajority(int voter) {
    List<Integer> reached = connected.get(voter);
    return reached != null
        && hasMajorityWithout(
            voters().stream().filter(id -> id != voter && !reached.contains(id)).toList());
  }

  private boolean hasMajorityWithout(List<Integer> servers) {
    return LostMajority.survives(said.rows(map), servers);
  }

  private List<Integer> voters() {
    return said.rows(map).stream().filter(row -> !row.isLearner()).map(Row::server).toList();
  }

  private void trouble(List<String> sentences, int trouble, String what) {
    List<Integer> servers = said.servers(report -> report.replica() != 0 && report.has(trouble));
    if (!servers.isEmpty()) {
      sentences.add("On " + Amounts.numbered("server", servers) + ": " + what + ".");
    }
  }

  Facts facts() {
    return new Facts()
        .add("group", said.group())
        .add("leader", said.leader().orElse(0))
        .add("voters", voters())
        .add("damaged", damaged)
        .add("servers", said.reports().keySet().stream().map(this::facts).toList());
  }

  private Facts facts(int server) {
    GroupReport report = said.of(server);
    return new Facts()
        .add("server", server)
        .add("replica", report.replica())
        .add("term", report.term())
        .add("votedFor", report.votedFor())
        .add("lastIndex", report.lastIndex())
        .add("lastTerm", report.lastTerm())
        .add("commit", report.commitIndex());
  }
}
