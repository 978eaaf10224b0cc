package io.apexkv.tools.chaos;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.admin.health.RepairStatus;
import io.apexkv.cli.status.NodeScrub;
import io.apexkv.kernel.RepairReport;
import io.apexkv.tools.trial.TrialCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Waits until a test node has repaired itself. It only starts nodes and requests scrubs. */
record RepairWaiter(TrialCluster cluster, Duration timeout) {

  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);
  private static final long POLL_MILLIS = 50;

  /** The repair has failed. The message describes the symptom. */
  static final class NotHealed extends Exception {
    private static final long serialVersionUID = 1;

    NotHealed(String how) {
      super(how);
    }
  }

  /** How many corruptions a node has detected since its start; 0 if it does not respond. */
  long foundBy(int node) {
    return AdminClient.of(address(node), RESPONSE_TIMEOUT)
        .tryCall(NodeConnection::repairs)
        .map(RepairReport::found)
        .orElse(0L);
  }

  /**
   * Brings all nodes up, then scrubs one node until a scrub is clean and no repair is pending.
   *
   * @return how many corruptions the node has detected since its start
   */
  long await(int node) throws IOException, InterruptedException, NotHealed {
    long endNanos = System.nanoTime() + timeout.toNanos();
    awaitLeaders();
    while (true) {
      try (NodeScrub scrub = NodeScrub.begin(address(node))) {
        awaitRepairs(scrub, endNanos);
        if (scrub.found() == 0) {
          return scrub.report().found();
        }
        sleepOrFail(endNanos, "each scrub found damage again");
      } catch (IOException silent) {
        sleepOrFail(endNanos, "it did not answer: " + silent.getMessage());
      }
    }
  }

  /** Scrubs all nodes concurrently, once, and waits until no repair is pending. */
  void scrubAll() throws IOException, InterruptedException, NotHealed {
    long endNanos = System.nanoTime() + timeout.toNanos();
    List<NodeScrub> scrubs = new ArrayList<>();
    try {
      for (String address : cluster.addresses()) {
        scrubs.add(NodeScrub.begin(address));
      }
      for (NodeScrub scrub : scrubs) {
        awaitRepairs(scrub, endNanos);
      }
    } catch (IOException silent) {
      throw notHealed("it did not answer: " + silent.getMessage());
    } finally {
      for (NodeScrub scrub : scrubs) {
        scrub.close();
      }
    }
  }

  private void awaitRepairs(NodeScrub scrub, long endNanos)
      throws IOException, InterruptedException, NotHealed {
    while (!scrub.hasEnded() || scrub.report().open() > 0) {
      sleepOrFail(endNanos, "its scrub and repairs did not end");
      scrub.refresh();
    }
  }

  /** Starts or resumes all nodes, and waits until they follow their leaders. */
  void awaitLeaders() throws IOException, NotHealed {
    if (!cluster.heal(timeout)) {
      throw notHealed("the nodes did not all follow their leaders");
    }
  }

  private void sleepOrFail(long endNanos, String otherwise)
      throws IOException, InterruptedException, NotHealed {
    if (System.nanoTime() - endNanos >= 0 || cluster.fallen() != null) {
      throw notHealed(otherwise);
    }
    TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
  }

  private NotHealed notHealed(String how) throws IOException {
    if (cluster.fallen() != null) {
      return new NotHealed("a node needs an operator");
    }
    Map<Integer, String> addresses = new TreeMap<>();
    cluster.addresses().forEach(address -> addresses.put(addresses.size() + 1, address));
    List<String> troubles = RepairStatus.take(addresses).problems("node");
    return new NotHealed(
        "the node did not heal within "
            + timeout.toSeconds()
            + " s: "
            + (troubles.isEmpty() ? how : String.join("; ", troubles)));
  }

  private String address(int node) {
    return cluster.addresses().get(node - 1);
  }
}
