package io.apexkv.cli.status;

import io.apexkv.admin.ClusterAffiliation;
import io.apexkv.admin.Gateways;
import io.apexkv.admin.NodeProbe;
import io.apexkv.admin.health.ClusterView;
import io.apexkv.admin.health.NodeView;
import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.process.DirOption;
import io.apexkv.cli.process.LocalCluster;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Deadline;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/** Nodes that answered a moment ago, for a client to connect to. */
public final class Reachable {

  /** Exit code if no node can be reached. */
  public static final int CANNOT_CONNECT = 3;

  /** How long a command waits for nodes that start, and how often it asks them meanwhile. */
  public static final Duration START_TIME = Duration.ofSeconds(30);

  public static final Duration RETRY_TIME = Duration.ofMillis(100);

  /** If no node answers quickly, the machine may be busy: then each gets this time. */
  private static final Duration SLOW_ANSWER_TIME = Duration.ofSeconds(4);

  private final List<String> answering;
  private final @Nullable ClusterFiles files;

  private Reachable(List<String> answering, @Nullable ClusterFiles files) {
    this.answering = answering;
    this.files = files;
  }

  /**
   * The nodes of the local cluster.
   *
   * @param where how the user gives an address instead, such as "with --servers"
   * @throws UserMistake if there is none, or none of its nodes answers
   */
  public static Reachable local(DirOption dir, String where) throws IOException {
    ClusterFiles files = dir.files();
    if (!files.hasCluster()) {
      throw new UserMistake(
          CANNOT_CONNECT,
          "there is no local cluster in " + ClusterFiles.shown(files.root()) + ".",
          "Give the address of a node " + where + ", or start a cluster: ./apex up");
    }
    ClusterView view = ClusterViews.local(files, LocalCluster.read(files));
    Deadline deadline = Deadline.after(START_TIME);
    while (view.answering().isEmpty()) {
      view = ClusterViews.local(files, LocalCluster.read(files), SLOW_ANSWER_TIME);
      if (view.nodes().stream().noneMatch(node -> node.condition() == NodeView.Condition.SILENT)
          || !deadline.pause(RETRY_TIME)) {
        break;
      }
    }
    List<String> answering = view.answering();
    if (answering.isEmpty()) {
      refuseOthers(files, view, where);
      ConnectionErrors.requireNoRefusal(
          view.nodes().stream().map(NodeView::address).toList(),
          view.nodes().stream().map(NodeView::answer).toList(),
          CANNOT_CONNECT);
      throw new UserMistake(
          CANNOT_CONNECT,
          "no node of the local cluster answers.",
          "To start it: ./apex up. To see what runs: ./apex status");
    }
    return new Reachable(answering, files);
  }

  /** Another cluster may run on the ports of this one while it is down. */
  private static void refuseOthers(ClusterFiles files, ClusterView view, String where) {
    List<String> others =
        view.nodes().stream()
            .filter(node -> node.condition() == NodeView.Condition.FOREIGN)
            .map(NodeView::address)
            .toList();
    if (!others.isEmpty()) {
      throw new UserMistake(
          CANNOT_CONNECT,
          "no node of the local cluster in "
              + ClusterFiles.shown(files.root())
              + " answers: another cluster runs at "
              + String.join(", ", others)
              + ".",
          "To use that cluster, give "
              + others.getFirst()
              + " "
              + where
              + ". To use your own, stop the other one first, and then:"
              + " ./apex up");
    }
  }

  /**
   * Those of some nodes anywhere that answer.
   *
   * @param given addresses; one text may have several, with commas between them
   * @throws UserMistake if one is none, no node answers at any, or they are of different clusters
   */
  public static Reachable at(List<String> given) {
    List<String> addresses =
        given.stream().flatMap(some -> Arrays.stream(some.split(",", -1))).toList();

    List<NodeProbe.Answer> answers =
        ClusterAffiliation.askOneCluster(addresses, ClusterView.PATIENCE);
    if (answering(addresses, answers).isEmpty()) {
      answers = ClusterAffiliation.askOneCluster(addresses, SLOW_ANSWER_TIME);
    }
    List<String> answering = answering(addresses, answers);
    if (answering.isEmpty()) {
      ConnectionErrors.requireNoRefusal(addresses, answers, CANNOT_CONNECT);
      throw new UserMistake(
          CANNOT_CONNECT,
          "no ApexKV node answers at " + String.join(", ", addresses) + ".",
          "Check that a node runs there, and that it listens on this address and port.");
    }
    Gateways.protectLogin(addresses, answers, ClusterView.PATIENCE);
    return new Reachable(answering, null);
  }

  /** Whether a node answers at one of these addresses, even if it does not serve yet. */
  public static boolean listensAny(List<String> addresses) {
    return !answering(addresses, ClusterAffiliation.askOneCluster(addresses, SLOW_ANSWER_TIME))
        .isEmpty();
  }

  static List<String> answering(List<String> addresses, List<NodeProbe.Answer> answers) {
    List<String> answering = new ArrayList<>();
    for (int i = 0; i < addresses.size(); i++) {
      if (answers.get(i) instanceof NodeProbe.Answer.Described) {
        answering.add(addresses.get(i));
      }
    }
    return answering;
  }

  /** From now on, asks the servers whose addresses are out of reach through these nodes. */
  public Reachable asGateways(Consumer<String> warnings) {
    if (files == null && Gateways.use(answering, ClusterView.PATIENCE)) {
      warnings.accept("some servers are unreachable from here, and forwarding needs level 5");
      warnings.accept("if the command fails, run it where the advertised addresses are reachable");
    }
    return this;
  }

  /** Addresses "host:port", at least one. */
  public List<String> addresses() {
    return answering;
  }

  /** Looks at all nodes of the cluster; null if none answers any more. */
  public @Nullable ClusterView view() throws IOException {
    return files == null
        ? ClusterView.of(answering)
        : ClusterViews.local(files, LocalCluster.read(files));
  }
}
