package io.apexkv.cli.status;

import io.apexkv.admin.ClusterAffiliation;
import io.apexkv.admin.health.ClusterView;
import io.apexkv.admin.health.Health;
import io.apexkv.admin.health.NodeView;
import io.apexkv.admin.health.Shortage;
import io.apexkv.admin.health.StatusReport;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ClusterDescription.GroupStatus;
import io.apexkv.console.text.Facts;
import io.apexkv.server.access.PeerPortRisk;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** A cluster's nodes as one line of JSON for programs. */
public final class StatusJson {

  private StatusJson() {}

  /** The line for a full report. */
  public static String of(StatusReport report) {
    return facts(report).json();
  }

  /**
   * The line, with the nodes that accept anonymous remote clients, quorum risks, and the etcd
   * endpoint.
   */
  static String of(
      StatusReport report, List<Integer> exposed, PeerPortRisk risk, Optional<LocalEtcdView> etcd) {
    Facts facts = facts(report).add("exposed", exposed);
    if (risk != PeerPortRisk.NONE) {
      facts.add("peerPortRisk", risk.word()).add("warning", risk.warning());
    }
    facts.add("quorumRisks", QuorumRisk.in(report.view()).stream().map(QuorumRisk::facts).toList());
    etcd.ifPresent(endpoint -> facts.add("etcd", endpoint.facts()));
    return facts.json();
  }

  private static Facts facts(StatusReport report) {
    ClusterView view = report.view();
    Health health = report.health();
    List<Facts> leaders = new ArrayList<>();
    for (long group = 1; group <= view.groups(); group++) {
      leaders.add(new Facts().add("group", group).add("node", view.leaderOf(group)));
    }
    List<Facts> nodes = new ArrayList<>();
    for (NodeView node : view.nodes()) {
      Facts facts = report.repairs().addTo(facts(node), node.node());
      ClusterDescription description = node.description();
      if (description != null) {
        facts.add("behind", view.behind(description));
        facts.add("lagging", report.lagging().contains(node.node()));
      }
      view.haltOf(node.node()).ifPresent(halt -> facts.add("exitCode", halt.exitCode()));
      nodes.add(facts);
    }
    Facts facts = new Facts().add("health", health.word()).add("members", health.members());
    facts.add("serving", health.serving()).add("leaders", leaders).add("nodes", nodes);
    facts.add("blockedKeys", report.blockedKeys().facts());
    report.keyspaces().addTo(facts).add("historyKeyspaces", report.histories().facts());
    return facts.add("certificates", report.certificates().facts());
  }

  private static Facts facts(NodeView node) {
    Facts facts = new Facts();
    facts.add("node", node.node());
    facts.add("address", node.address());
    facts.add("state", node.condition().name().toLowerCase(Locale.ROOT));
    var process = node.process();
    if (process != null) {
      facts.add("pid", process.pid());
    }
    ClusterDescription told = node.description();
    if (told == null) {
      return facts;
    }
    if (!node.innerAddress().isEmpty()) {
      facts.add("innerAddress", node.innerAddress());
    }
    facts.add("cluster", ClusterAffiliation.idOf(told));
    facts.add("bootCounter", told.bootCounter());
    facts.add("upNanos", told.upNanos());
    facts.add("logBytes", told.logBytes());
    facts.add("logBudgetBytes", told.logBudgetBytes());
    facts.add("snapshotBytes", told.snapshotBytes());
    facts.add("diskMode", Shortage.diskMode(told));
    facts.add("durability", told.durability().name().toLowerCase(Locale.ROOT));
    facts.add("diskFull", Shortage.isDiskFull(told));
    facts.add("gets", told.metrics().gets());
    facts.add("puts", told.metrics().puts());
    facts.add("p99GetMicros", told.metrics().p99GetMicros());
    facts.add("p99PutMicros", told.metrics().p99PutMicros());
    facts.add("partitions", told.placement().partitions());
    return facts.add("groups", told.groups().stream().map(StatusJson::facts).toList());
  }

  private static Facts facts(GroupStatus group) {
    return new Facts()
        .add("group", group.group())
        .add("role", StatusTable.word(group.role()))
        .add("leader", group.leader())
        .add("term", group.term())
        .add("commit", group.commit())
        .add("applied", group.applied())
        .add("lastIndex", group.lastIndex())
        .add("stalled", group.stalled())
        .add("refusing", group.refusing())
        .add("inDoubt", group.inDoubt());
  }
}
