package io.apexkv.cli.status;

import io.apexkv.admin.ClusterAffiliation;
import io.apexkv.admin.NodeProbe;
import io.apexkv.admin.health.ClusterView;
import io.apexkv.admin.health.Health;
import io.apexkv.admin.health.KeyspaceState;
import io.apexkv.admin.health.KeyspaceSurvey;
import io.apexkv.admin.health.NodeView;
import io.apexkv.admin.health.NodeView.Condition;
import io.apexkv.admin.health.RepairStatus;
import io.apexkv.admin.health.Shortage;
import io.apexkv.admin.health.StatusReport;
import io.apexkv.cli.process.DirOption;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ClusterDescription.GroupStatus;
import io.apexkv.console.shell.ShellLine;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Screen;
import io.apexkv.console.text.Style;
import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.server.disk.MemoryFileSystem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * The sentences below the table of {@code status}: how the cluster is, what is wrong, and what to
 * do.
 *
 * @param local whether it is the local cluster, so that there are commands to mend it
 * @param toPaste what makes a command mean it ({@link DirOption#toPaste})
 */
public record StatusRemarks(ClusterView view, boolean local, String toPaste, Screen screen) {

  /** Share of its budget at which a log deserves a look. */
  static final int FULL_PERCENT = 90;

  /** What a node's log has used of its budget; something is never shown as nothing. */
  static int logPercent(ClusterDescription told) {
    return Amounts.percent(told.logBytes(), told.logBudgetBytes());
  }

  /** The mode's first word: O_DIRECT, or buffered; or that the disk is full. */
  static String shortDiskMode(ClusterDescription told) {
    return Shortage.isDiskFull(told) ? "full" : Shortage.diskMode(told).split(" ", 2)[0];
  }

  /** The verdict first, then what there is to know or do of each node. */
  List<String> all(StatusReport report) {
    String clusterArgs = local ? toPaste : " --servers HOST:PORT";
    KeyspaceSurvey survey = report.keyspaces();
    RepairStatus repairs = report.repairs();
    List<String> remarks = new ArrayList<>();
    remarks.add(verdict(report));
    remarks.addAll(report.problems(clusterArgs, screen.colour()));
    List<Long> leaderless = view.health().leaderless();
    remarks.addAll(report.blockedKeys().remarks(leaderless, clusterArgs));
    List<Integer> damaged = repairs.nodesWith(one -> one.place().part() == DamagedPart.LOG);
    remarks.addAll(durability(view, screen, damaged));
    remarks.addAll(moves(view, clusterArgs));
    for (QuorumRisk risk : QuorumRisk.in(view)) {
      remarks.add(risk.warning(view, clusterArgs));
    }
    remarks.addAll(keyspaces(survey));
    remarks.addAll(report.histories().remarks());
    view.serving().stream()
        .filter(told -> told.snapshotBytes() > 0 && !repairs.showsDiskUsage())
        .max(Comparator.comparingLong(told -> told.logBytes() + told.snapshotBytes()))
        .ifPresent(told -> remarks.add(diskUse(told)));
    remarks.addAll(repairs.history("node"));
    if (local) {
      remarks.addAll(starts());
    }
    List<Integer> fullDisks = nodes(view, Shortage::isDiskFull);
    if (!fullDisks.isEmpty()) {
      remarks.add(
          (fullDisks.size() == 1 ? "the disk of " : "the disks of ")
              + Amounts.numbered("node", fullDisks)
              + (fullDisks.size() == 1 ? " is" : " are")
              + " full: delete keys, or free bytes or inodes outside the data directory; no restart"
              + " is needed");
      remarks.addAll(report.histories().compactionAdvice(clusterArgs));
    }
    for (NodeView node : view.nodes()) {
      String trouble = trouble(node);
      if (!trouble.isEmpty()) {
        remarks.add("node " + node.node() + " " + trouble);
      }
      ClusterDescription told = node.description();
      if (told != null) {
        remarks.addAll(remarks(node, told));
      }
    }
    return remarks;
  }

  /** How to start the nodes that are down. {@code up} would also start those that have halted. */
  private List<String> starts() {
    List<Integer> down =
        view.nodes().stream()
            .filter(node -> node.condition() == Condition.DOWN)
            .map(NodeView::node)
            .filter(node -> view.haltOf(node).isEmpty())
            .toList();
    if (view.halts().isEmpty() && !down.isEmpty()) {
      return List.of("to start what is down: " + ShellLine.apex() + " up" + toPaste);
    }
    return down.stream()
        .map(
            node ->
                "to start node " + node + ": " + ShellLine.apex() + " restart " + node + toPaste)
        .toList();
  }

  private static List<String> keyspaces(KeyspaceSurvey survey) {
    List<String> remarks = new ArrayList<>();
    for (KeyspaceState state : survey.states()) {
      remarks.add("keyspace " + state.keyspace().name() + ": " + state.summary());
    }
    remarks.addAll(survey.clockRemarks("node"));
    return remarks;
  }

  private static String diskUse(ClusterDescription told) {
    return "fullest disk: node "
        + told.node()
        + ", log "
        + Amounts.bytes(told.logBytes())
        + " of "
        + Amounts.bytes(told.logBudgetBytes())
        + ", snapshots "
        + Amounts.bytes(told.snapshotBytes());
  }

  /** Which nodes can lose acknowledged writes, and which may have lost some; mostly nothing. */
  public static List<String> durability(ClusterView view, Screen screen) {
    return durability(view, screen, List.of());
  }

  /**
   * @param damaged nodes whose doubt has another cause, and its own remark
   */
  private static List<String> durability(ClusterView view, Screen screen, List<Integer> damaged) {
    List<String> remarks = new ArrayList<>();
    List<Integer> unsafe =
        nodes(view, told -> told.durability() == ClusterDescription.Durability.UNSAFE);
    if (!unsafe.isEmpty()) {
      remarks.add(
          screen.paint(Style.WARNING, "unsafe durability")
              + " on "
              + Amounts.numbered("node", unsafe)
              + ": crashes can lose acknowledged writes");
    }
    List<Integer> inMemory = nodes(view, told -> MemoryFileSystem.isIn(Shortage.diskMode(told)));
    if (!inMemory.isEmpty()) {
      remarks.add(
          screen.paint(Style.WARNING, "tmpfs")
              + " holds the data of "
              + Amounts.numbered("node", inMemory)
              + ": "
              + MemoryFileSystem.WARNING);
    }
    List<Integer> inDoubt =
        nodes(
            view,
            told ->
                !damaged.contains(told.node())
                    && told.groups().stream().anyMatch(GroupStatus::inDoubt));
    if (!inDoubt.isEmpty()) {
      remarks.add(
          "in doubt after a crash: "
              + Amounts.numbered("node", inDoubt)
              + (view.health().isAvailable()
                  ? "; a leader sends what is missing"
                  : "; an election needs all nodes, or a majority without doubt"));
    }
    return remarks;
  }

  /** Which nodes leave, whether copies are missing, and how many groups move; mostly nothing. */
  public static List<String> moves(ClusterView view, String toPaste) {
    ClusterMap map = view.map();
    if (map == null) {
      return List.of();
    }
    List<String> remarks = new ArrayList<>();
    for (ServerRow server : map.servers()) {
      if (server.state() == ServerRow.State.LEAVING) {
        remarks.add("node " + server.id() + " is leaving");
      }
    }
    MissingCopies.of(map).ifPresent(remarks::add);
    long moving = map.partitions().stream().filter(one -> !one.isSettled()).count();
    if (moving > 0) {
      remarks.add(
          "moving replicas of "
              + Amounts.count(moving, "group")
              + ": "
              + ShellLine.apex()
              + " ring"
              + toPaste);
    }
    return remarks;
  }

  private static List<Integer> nodes(ClusterView view, Predicate<ClusterDescription> test) {
    return view.serving().stream().filter(test).map(ClusterDescription::node).toList();
  }

  private static List<String> remarks(NodeView node, ClusterDescription told) {
    List<String> remarks = new ArrayList<>();
    if (told.groups().stream().anyMatch(GroupStatus::refusing)) {
      remarks.add(
          "node "
              + node.node()
              + " is the leader and refused a value because its memory is full: delete keys, or"
              + " restart the nodes with more --memory");
    }
    if (!Shortage.diskMode(told).startsWith("O_DIRECT")) {
      remarks.add("node " + node.node() + " writes with " + Shortage.diskMode(told));
    }
    if (logPercent(told) >= FULL_PERCENT) {
      remarks.add(
          "node "
              + node.node()
              + " has used "
              + Amounts.bytes(told.logBytes())
              + " of its log and holds writes back at "
              + Amounts.bytes(told.logBudgetBytes())
              + " (--log-budget, or less on a small disk)");
    }
    return remarks;
  }

  private String verdict(StatusReport report) {
    Health health = report.health();
    List<String> withoutQuorum = report.keyspaces().withoutQuorum();
    String serving =
        health.serving() + " of " + Amounts.count(health.members(), "node") + " serving";
    String refusal = health.refusal(view.groups());
    if (!refusal.isEmpty()) {
      return screen.paint(Style.BAD, refusal) + "; " + serving;
    }
    return switch (health.level()) {
      case HEALTHY ->
          screen.paint(Style.GOOD, "healthy")
              + ": "
              + serving
              + (view.groups() > 1 ? ", " + view.groups() + " groups led" : "");
      case DEGRADED ->
          screen.paint(Style.WARNING, "degraded")
              + ": "
              + serving
              + "; "
              + report.effectOnClients();
      case UNCLEAR ->
          screen.paint(Style.WARNING, "unclear")
              + ": "
              + health.serving()
              + " of "
              + Amounts.count(health.members(), "node")
              + (health.serving() == 1 ? " answers" : " answer")
              + " from here, and "
              + (health.serving() == 1 ? "has" : "have")
              + " a leader";
      case UNAVAILABLE ->
          screen.paint(Style.BAD, "unavailable")
              + ": "
              + serving
              + (health.leaderless().isEmpty()
                  ? ""
                  : "; no leader with a majority" + where(health.leaderless()))
              + (withoutQuorum.isEmpty()
                  ? ""
                  : "; no quorum in keyspace " + String.join(", ", withoutQuorum));
    };
  }

  private String where(List<Long> leaderless) {
    return view.groups() == 1
        ? ""
        : " in " + leaderless.size() + " of " + view.groups() + " groups";
  }

  /** What a node's user can do about its condition; empty if nothing is wrong. */
  private String trouble(NodeView node) {
    return switch (node.condition()) {
      case SERVING -> "";
      case DOWN -> view.haltOf(node.node()).map(halt -> halt.remark(toPaste)).orElse("");
      case RECOVERING -> "is reading its log, or waits for the map; then it takes part";
      case LOST ->
          "was declared lost; it disappears when other nodes have its replicas. If there are too"
              + " few, lower 'server policy --copies', or add one: "
              + (local
                  ? ShellLine.apex() + " up --add" + toPaste
                  : ShellLine.apex() + " format --join");
      case STOPPING -> "is stopping";
      case OTHER -> "is in a state that this version does not know: update this program";
      case PAUSED ->
          "is paused; to resume it: "
              + ShellLine.apex()
              + " kill "
              + node.node()
              + " --signal CONT"
              + toPaste;
      case FOREIGN -> "does not answer at " + node.address() + foreigner(node);
      case SILENT ->
          node.answer() instanceof NodeProbe.Answer.Silent(String reason)
              ? "does not answer: " + reason + logs(node)
              : "runs, but does not listen" + logs(node);
    };
  }

  private String logs(NodeView node) {
    return local ? "; to see why: " + ShellLine.apex() + " logs " + node.node() + toPaste : "";
  }

  private static String foreigner(NodeView node) {
    return switch (node.answer()) {
      case NodeProbe.Answer.Foreign(ClusterDescription told) ->
          "; node " + told.node() + " of cluster " + ClusterAffiliation.idOf(told) + " does";
      case NodeProbe.Answer.Described(ClusterDescription told) -> "; node " + told.node() + " does";
      default -> "";
    };
  }
}
