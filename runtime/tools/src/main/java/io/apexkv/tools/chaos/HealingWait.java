package io.apexkv.tools.chaos;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.cli.status.NodeScrub;
import io.apexkv.cli.status.RepairSurvey;
import io.apexkv.kernel.RepairReport;
import io.apexkv.tools.trial.TrialCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Waits until a node of a trial has healed. It starts nodes and asks for scrubs, and no more. */
record HealingWait(TrialCluster cluster) {

  private static final Duration ANSWER_TIME = Duration.ofSeconds(10);
  private static final long LOOK_MILLIS = 50;

  /** The message says how it shows. */
  static final class NotHealed extends Exception {
    private static final long serialVersionUID = 1;

    NotHealed(String how) {
      super(how);
    }
  }

  /** How many damages a node's process has found; 0 if it does not answer. */
  long foundBy(int node) {
    return AdminClient.of(address(node), ANSWER_TIME)
        .tryCall(NodeConnection::repairs)
        .map(RepairReport::found)
        .orElse(0L);
  }

  /**
   * Lets all nodes run. Then it scrubs one, until a scrub finds nothing and no damage is open.
   *
   * @return how many damages its process has found
   */
  long await(int node) throws IOException, InterruptedException, NotHealed {
    long endNanos = System.nanoTime() + OwnCluster.HEALTH_LIMIT.toNanos();
    if (!cluster.heal(OwnCluster.HEALTH_LIMIT)) {
      throw notHealed(node, "the nodes did not all follow their leaders");
    }
    while (true) {
      try (NodeScrub scrub = NodeScrub.begin(address(node))) {
        while (!scrub.hasEnded() || scrub.report().open() > 0) {
          rest(node, endNanos, "its scrub and repairs did not end");
          scrub.refresh();
        }
        if (scrub.found() == 0) {
          return scrub.report().found();
        }
        rest(node, endNanos, "each scrub found damage again");
      } catch (IOException silent) {
        rest(node, endNanos, "it did not answer: " + silent.getMessage());
      }
    }
  }

  private void rest(int node, long endNanos, String otherwise)
      throws IOException, InterruptedException, NotHealed {
    if (System.nanoTime() - endNanos >= 0 || cluster.fallen() != null) {
      throw notHealed(node, otherwise);
    }
    TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
  }

  private NotHealed notHealed(int node, String how) throws IOException {
    if (cluster.fallen() != null) {
      return new NotHealed("a node needs an operator");
    }
    List<String> troubles = RepairSurvey.take(Map.of(node, address(node))).troubles("node");
    return new NotHealed(
        "the node did not heal within "
            + OwnCluster.HEALTH_LIMIT.toSeconds()
            + " s: "
            + (troubles.isEmpty() ? how : String.join("; ", troubles)));
  }

  private String address(int node) {
    return cluster.addresses().get(node - 1);
  }
}
