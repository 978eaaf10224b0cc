package io.apexkv.cli.status;

import io.apexkv.admin.ClusterAffiliation;
import io.apexkv.cli.process.NodeProcess;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ClusterDescription.GroupStatus;
import io.apexkv.console.text.Facts;
import io.apexkv.console.text.JsonLine;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import tools.jackson.core.JsonGenerator;

/** A cluster's nodes as one line of JSON for programs. */
public final class StatusJson {

  private StatusJson() {}

  /** The line. */
  public static String of(ClusterView view) {
    return of(StatusReport.of(view, RepairStatus.NONE));
  }

  /** The line for a full report. */
  public static String of(StatusReport report) {
    return JsonLine.object(json -> write(report, json));
  }

  /** The same with the nodes that strangers could use, and with a local etcd endpoint. */
  static String of(StatusReport report, List<Integer> exposed, Optional<LocalEtcdView> etcd) {
    return JsonLine.object(
        json -> {
          write(report, json);
          json.writeArrayPropertyStart("exposed");
          exposed.forEach(json::writeNumber);
          json.writeEndArray();
          etcd.ifPresent(seen -> seen.write(json));
        });
  }

  private static void write(StatusReport report, JsonGenerator json) {
    ClusterView view = report.view();
    Health health = report.health();
    json.writeStringProperty("health", word(health));
    json.writeNumberProperty("members", health.members());
    json.writeNumberProperty("serving", health.serving());
    json.writeArrayPropertyStart("leaders");
    for (long group = 1; group <= view.groups(); group++) {
      json.writeStartObject();
      json.writeNumberProperty("group", group);
      json.writeNumberProperty("node", view.leaderOf(group));
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeArrayPropertyStart("nodes");
    for (NodeView node : view.nodes()) {
      json.writeStartObject();
      write(node, json);
      report.repairs().addTo(new Facts(), node.node()).write(json);
      ClusterDescription told = node.description();
      if (told != null) {
        json.writeNumberProperty("behind", view.behind(told));
        json.writeBooleanProperty("lagging", report.lagging().contains(node.node()));
      }
      view.haltOf(node.node())
          .ifPresent(halt -> json.writeNumberProperty("exitCode", halt.exitCode()));
      json.writeEndObject();
    }
    json.writeEndArray();
    report
        .keyspaces()
        .addTo(new Facts())
        .add("historyKeyspaces", report.histories().facts())
        .add("certificates", report.certificates().facts())
        .write(json);
  }

  private static String word(Health health) {
    Shortage shortage = health.isAvailable() ? health.shortage() : null;
    if (shortage != null) {
      return shortage == Shortage.MEMORY ? "refusing-values" : "read-only";
    }
    return health.level().name().toLowerCase(Locale.ROOT);
  }

  private static void write(NodeView node, JsonGenerator json) {
    json.writeNumberProperty("node", node.node());
    json.writeStringProperty("address", node.address());
    json.writeStringProperty("state", node.condition().name().toLowerCase(Locale.ROOT));
    NodeProcess process = node.process();
    if (process != null) {
      json.writeNumberProperty("pid", process.pid());
    }
    ClusterDescription told = node.description();
    if (told == null) {
      return;
    }
    if (!node.innerAddress().isEmpty()) {
      json.writeStringProperty("innerAddress", node.innerAddress());
    }
    json.writeStringProperty("cluster", ClusterAffiliation.idOf(told));
    json.writeNumberProperty("bootCounter", told.bootCounter());
    json.writeNumberProperty("upNanos", told.upNanos());
    json.writeNumberProperty("logBytes", told.logBytes());
    json.writeNumberProperty("logBudgetBytes", told.logBudgetBytes());
    json.writeNumberProperty("snapshotBytes", told.snapshotBytes());
    json.writeStringProperty("diskMode", Shortage.diskMode(told));
    json.writeStringProperty("durability", told.durability().name().toLowerCase(Locale.ROOT));
    json.writeBooleanProperty("diskFull", Shortage.isDiskFull(told));
    json.writeNumberProperty("gets", told.metrics().gets());
    json.writeNumberProperty("puts", told.metrics().puts());
    json.writeNumberProperty("p99GetMicros", told.metrics().p99GetMicros());
    json.writeNumberProperty("p99PutMicros", told.metrics().p99PutMicros());
    json.writeNumberProperty("partitions", told.placement().partitions());
    json.writeArrayPropertyStart("groups");
    for (GroupStatus group : told.groups()) {
      json.writeStartObject();
      json.writeNumberProperty("group", group.group());
      json.writeStringProperty("role", StatusTable.word(group.role()));
      json.writeNumberProperty("leader", group.leader());
      json.writeNumberProperty("term", group.term());
      json.writeNumberProperty("commit", group.commit());
      json.writeNumberProperty("applied", group.applied());
      json.writeNumberProperty("lastIndex", group.lastIndex());
      json.writeBooleanProperty("stalled", group.stalled());
      json.writeBooleanProperty("refusing", group.refusing());
      json.writeBooleanProperty("inDoubt", group.inDoubt());
      json.writeEndObject();
    }
    json.writeEndArray();
  }
}
