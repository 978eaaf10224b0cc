package io.apexkv.cli.local;

import io.apexkv.admin.health.ClusterView;
import io.apexkv.admin.health.NodeView;
import io.apexkv.admin.health.RepairStatus;
import io.apexkv.cli.status.ClusterCommand;
import io.apexkv.cli.status.NodeScrub;
import io.apexkv.cli.status.Reachable;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.console.text.ProgressLine;
import io.apexkv.kernel.RepairReport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code apex scrub}: lets running nodes check their files now. */
@Command(
    name = "scrub",
    description = {
      "Verifies all files of running nodes now, and repairs corruption.",
      "Each node also scrubs automatically once a day, while serving. For a stopped"
          + " node, see 'apex verify'."
    },
    sortOptions = false,
    exitCodeList = {
      "0:All scrubs started. With --wait: all finished, and no corruption remains.",
      "1:A node did not start its scrub, became unreachable, or can't repair corruption.",
      "3:No node is reachable.",
      ExitCodes.WRONG_USE_TEXT
    },
    footer = {"  ./apex scrub --wait", "  ./apex scrub 2 --servers 10.0.0.1:7001 --json"})
public final class ScrubCommand extends ClusterCommand {

  private static final long POLL_MILLIS = 100;

  @Parameters(paramLabel = "NODE", description = "Node ids. Default: all.")
  private List<Integer> chosen = List.of();

  @Option(
      names = "--wait",
      description = "Waits for the scrubs and repairs. Ctrl-C does not cancel them.")
  private boolean wait;

  /** By node id. Each node is in either {@code scrubs} or {@code failures}. */
  private final SortedMap<Integer, NodeScrub> scrubs = new TreeMap<>();

  private final SortedMap<Integer, String> failures = new TreeMap<>();

  @Override
  public Integer call() throws IOException, InterruptedException {
    List<NodeView> nodes = nodes();
    try (ProgressLine progress = new ProgressLine(screen())) {
      nodes.forEach(this::begin);
      while (wait && !scrubs.values().stream().allMatch(ScrubCommand::isOver)) {
        TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        refresh();
        show(progress);
      }
    } finally {
      for (NodeScrub scrub : scrubs.values()) {
        scrub.close();
      }
    }
    SortedMap<Integer, RepairReport> reports = new TreeMap<>();
    scrubs.forEach((node, scrub) -> reports.put(node, scrub.report()));
    printResults(nodes.stream().map(NodeView::node).toList(), new RepairStatus(reports));
    boolean isDamaged = wait && reports.values().stream().anyMatch(report -> report.open() > 0);
    return failures.isEmpty() && !isDamaged ? ExitCodes.OK : ExitCodes.FAILED;
  }

  private List<NodeView> nodes() throws IOException {
    ClusterView view = servers.reach(dir).view();
    if (view == null) {
      throw new UserMistake(Reachable.CANNOT_CONNECT, "the nodes stopped answering.", "Try again.");
    }
    List<NodeView> all = view.nodes().stream().filter(node -> view.expects(node.node())).toList();
    for (int node : chosen) {
      if (!view.expects(node)) {
        String known = Amounts.numbered("node", all.stream().map(NodeView::node).toList());
        throw new UserMistake(
            "there is no node " + node + "; the cluster has " + known + ".",
            "Give one of these, or none for all.");
      }
    }
    return all.stream().filter(node -> chosen.isEmpty() || chosen.contains(node.node())).toList();
  }

  private void begin(NodeView node) {
    if (node.description() == null) {
      failures.put(node.node(), "it does not answer; see 'apex status'");
      return;
    }
    try {
      scrubs.put(node.node(), NodeScrub.begin(node.address()));
    } catch (IOException refused) {
      failures.put(node.node(), String.valueOf(refused.getMessage()));
    }
  }

  private static boolean isOver(NodeScrub scrub) {
    return scrub.hasEnded()
        && scrub.report().damages().stream().allMatch(RepairReport.OpenDamage::isStuck);
  }

  private void refresh() throws IOException {
    for (Map.Entry<Integer, NodeScrub> node : Map.copyOf(scrubs).entrySet()) {
      try {
        node.getValue().refresh();
      } catch (IOException gone) {
        node.getValue().close();
        scrubs.remove(node.getKey());
        failures.put(node.getKey(), "it stopped answering; see 'apex status'");
      }
    }
  }

  private void show(ProgressLine progress) {
    long readBytes = 0;
    long totalBytes = 0;
    long open = 0;
    for (NodeScrub scrub : scrubs.values()) {
      readBytes += scrub.report().scrubs().readBytes();
      totalBytes += scrub.report().scrubs().totalBytes();
      open += scrub.report().open();
    }
    String repairing = open == 0 ? "" : ", repairing " + Amounts.count(open, "damage");
    String read = Amounts.bytes(readBytes) + " of " + Amounts.bytes(totalBytes);
    progress.showBar(readBytes, Math.max(1, totalBytes), read + repairing);
  }

  private void printResults(List<Integer> nodes, RepairStatus survey) {

    List<String> lines = new ArrayList<>();
    nodes.forEach(node -> lines.add("node " + node + ": " + result(node)));
    lines.addAll(survey.problems("node"));
    if (!wait && !scrubs.isEmpty()) {
      lines.add("'apex status' shows how far they are, and what they find.");
    }
    List<Facts> facts = nodes.stream().map(node -> survey.addTo(facts(node), node)).toList();
    say(new Facts().add("nodes", facts), lines);
  }

  private Facts facts(int node) {
    NodeScrub scrub = scrubs.get(node);
    Facts facts = new Facts().add("node", node);
    return scrub == null
        ? facts.add("problem", result(node))
        : facts.add("ended", scrub.hasEnded()).add("foundNow", scrub.found());
  }

  private String result(int node) {
    NodeScrub scrub = scrubs.get(node);
    if (scrub == null) {
      return "not scrubbed: " + failures.get(node);
    }
    if (!wait) {
      return "scrub begun";
    }
    String read = "read " + Amounts.bytes(scrub.report().scrubs().readBytes()) + ", ";
    if (scrub.report().open() > 0) {
      return read + Amounts.count(scrub.report().open(), "damage") + " left";
    }
    return read
        + (scrub.found() == 0 ? "no damage" : "repaired " + Amounts.count(scrub.found(), "damage"));
  }
}
