package io.apexkv.cli.status;

import io.apexkv.admin.health.ClusterView;
import io.apexkv.admin.health.Health;
import io.apexkv.admin.health.NodeView;
import io.apexkv.admin.health.StatusReport;
import io.apexkv.cli.process.DirOption;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ClusterDescription.GroupStatus;
import io.apexkv.client.core.ClusterDescription.Role;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Paragraph;
import io.apexkv.console.text.Screen;
import io.apexkv.console.text.Style;
import io.apexkv.console.text.Table;
import io.apexkv.console.text.Table.Cell;
import io.apexkv.console.text.TerminalWidth;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/**
 * A cluster's nodes as a table for people. The most important columns come first; what does not fit
 * the terminal is left out, and {@link StatusJson} has everything. Several groups get their own
 * table. If there are many, it has only the groups with a problem.
 */
public final class StatusTable {

  private static final int FEW_GROUPS = 8;

  private final ClusterView view;
  private final boolean local;
  private final String toPaste;
  private final Screen screen;
  private final int columns;

  /**
   * The tables of a view.
   *
   * @param local whether it is the local cluster, so that there are commands to mend it
   */
  public StatusTable(ClusterView view, boolean local, Screen screen) {
    this(view, local, "", screen, TerminalWidth.of(screen));
  }

  /**
   * The tables of a local cluster that may be outside the default directory.
   *
   * @param toPaste what makes a command mean it ({@link DirOption#toPaste})
   * @param columns of the terminal
   */
  StatusTable(ClusterView view, boolean local, String toPaste, Screen screen, int columns) {
    this.view = view;
    this.local = local;
    this.toPaste = toPaste;
    this.screen = screen;
    this.columns = columns;
  }

  /** Writes the tables, and the remarks of a report on this view. */
  public void print(StatusReport report) {
    nodes().lines(screen.colour(), columns).forEach(screen::say);
    List<Long> listed = listedGroups();
    if (!listed.isEmpty()) {
      screen.say("");
      List<Long> shown = listed.subList(0, Math.min(FEW_GROUPS, listed.size()));
      groups(shown).lines(screen.colour(), columns).forEach(screen::say);
      if (listed.size() > FEW_GROUPS) {
        screen.say("and " + (listed.size() - FEW_GROUPS) + " more groups like these: --json");
      }
    }
    screen.say("");
    for (String remark : new StatusRemarks(view, local, toPaste, screen).all(report)) {
      Paragraph.lines(remark, columns).forEach(screen::say);
    }
  }

  private Table nodes() {
    Table table = new Table().right("NODE").left("STATE").left("ROLE").left("ADDRESS").needed();
    table.right("LOG").right("BEHIND").right("GETS").right("PUTS").left("UP").right("PID");
    table
        .right("TERM")
        .right("COMMIT")
        .right("APPLIED")
        .left("BUDGET")
        .left("DISK")
        .left("KNOWN AS");
    for (NodeView node : view.nodes()) {
      ClusterDescription told = node.description();
      var process = node.process();
      List<Cell> row = new ArrayList<>();
      row.add(Cell.of(node.node()));
      row.add(new Cell(node.condition().word(), styleOf(node)));
      row.add(told == null ? Cell.of("") : role(told));
      row.add(Cell.of(node.address()));
      row.addAll(told == null ? Collections.nCopies(5, Cell.of("")) : load(told));
      row.add(Cell.of(process == null ? "" : Long.toString(process.pid())));
      row.addAll(told == null ? Collections.nCopies(6, Cell.of("")) : details(node, told));
      table.row(row);
    }
    return table;
  }

  private static Style styleOf(NodeView node) {
    return switch (node.condition()) {
      case SERVING -> Style.GOOD;
      case RECOVERING, STOPPING, OTHER, PAUSED -> Style.WARNING;
      case SILENT, FOREIGN, LOST, DOWN -> Style.BAD;
    };
  }

  private Cell role(ClusterDescription told) {
    if (told.groups().size() != 1) {
      return Cell.of(leads(told));
    }
    GroupStatus group = told.groups().getFirst();
    return switch (group.role()) {
      case LEADER -> new Cell("leader", Style.BOLD);
      case FOLLOWER ->
          group.leader() == 0
              ? new Cell("no leader", Style.WARNING)
              : Cell.of(
                  group.leader() == view.leaderOf(group.group())
                      ? "follower"
                      : "follower of " + group.leader());
      case CANDIDATE, PRE_CANDIDATE -> new Cell(word(group.role()), Style.WARNING);
      case LEARNER, OTHER -> Cell.of(word(group.role()));
      case NO_REPLICA -> Cell.of("no replica");
    };
  }

  /** How many of its replicas a node leads. */
  public static String leads(ClusterDescription told) {
    long replicas = told.groups().stream().filter(group -> group.role() != Role.NO_REPLICA).count();
    return replicas == 0
        ? "no replica"
        : "leads " + ClusterView.ledBy(told).size() + " of " + replicas;
  }

  static String word(Role role) {
    return role.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Log, entries that it has not applied, requests, and how long it has been up. */
  private List<Cell> load(ClusterDescription told) {
    int percent = StatusRemarks.logPercent(told);
    String share =
        percent == 1 && told.logBytes() < told.logBudgetBytes() / 100.0 ? "<1%" : percent + "%";
    return List.of(
        new Cell(share, percent >= StatusRemarks.FULL_PERCENT ? Style.BAD : Style.PLAIN),
        Cell.of(view.behind(told)),
        Cell.of(told.metrics().gets()),
        Cell.of(told.metrics().puts()),
        Cell.of(Amounts.span(Duration.ofNanos(told.upNanos()))));
  }

  private static List<Cell> details(NodeView node, ClusterDescription told) {
    List<Cell> cells = new ArrayList<>();
    if (told.groups().size() == 1) {
      GroupStatus group = told.groups().getFirst();
      cells.add(Cell.of(group.term()));
      cells.add(Cell.of(group.commit()));
      cells.add(Cell.of(group.applied()));
    } else {
      cells.addAll(Collections.nCopies(3, Cell.of("")));
    }
    cells.add(Cell.of(Amounts.bytes(told.logBudgetBytes())));
    cells.add(Cell.of(StatusRemarks.shortDiskMode(told)));
    cells.add(Cell.of(node.innerAddress()));
    return cells;
  }

  /** Groups that deserve a row: all of a few, of many those that not every node follows. */
  private List<Long> listedGroups() {
    List<Long> listed = new ArrayList<>();
    for (long group = 1; view.groups() > 1 && group <= view.groups(); group++) {
      int leader = view.leaderOf(group);
      if (view.groups() <= FEW_GROUPS
          || leader == 0
          || !view.replicas(group).allMatch(replica -> replica.leader() == leader)) {
        listed.add(group);
      }
    }
    return listed;
  }

  private Table groups(List<Long> listed) {
    Table table = new Table().right("GROUP").left("LEADER").right("TERM").right("COMMIT");
    table.left("BEHIND").needed();
    for (long group : listed) {
      int leader = view.leaderOf(group);
      table.row(
          List.of(
              Cell.of(group),
              leader == 0 ? new Cell("none", Style.BAD) : Cell.of("node " + leader),
              Cell.of(view.replicas(group).mapToLong(GroupStatus::term).max().orElse(0)),
              Cell.of(view.commitOf(group)),
              Cell.of(String.join(", ", laggards(group)))));
    }
    return table;
  }

  private List<String> laggards(long group) {
    List<String> laggards = new ArrayList<>();
    for (ClusterDescription node : view.descriptions().toList()) {
      long behind = group > node.groups().size() ? 0 : view.behind(Health.statusOf(group, node));
      if (behind > 0) {
        laggards.add("node " + node.node() + " by " + behind);
      }
    }
    return laggards;
  }
}
