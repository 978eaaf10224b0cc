package io.apexkv.cli.process;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Stops nodes of a local cluster, and kills those that do not stop in time. */
public final class NodeStopper {

  private final ClusterFiles files;

  public NodeStopper(ClusterFiles files) {
    this.files = files;
  }

  /**
   * How a node was stopped.
   *
   * @param killed whether it had to be killed because it did not stop in time
   */
  public record Stopped(int node, long pid, boolean killed) {}

  /**
   * Asks nodes to end, all at once, and kills those that have not ended after {@code limit}. Nodes
   * that do not run are passed over.
   *
   * @throws io.apexkv.console.command.UserMistake if one belongs to another user
   */
  public List<Stopped> stop(List<Integer> nodes, Duration limit) throws IOException {
    long end = System.nanoTime() + limit.toNanos();
    Map<Integer, NodeProcess> living = new TreeMap<>();
    for (int node : nodes) {
      NodeProcess process = files.pid(node).living();
      if (process == null) {
        continue;
      }
      if (process.signal(Signal.TERM)) {
        process.signal(Signal.CONT); // a paused one could not hear it
        living.put(node, process);
      } else if (files.pid(node).living() != null) {
        throw Users.notYours(node, process, files.pid(node));
      }
    }
    List<Stopped> stopped = new ArrayList<>();
    for (Map.Entry<Integer, NodeProcess> entry : living.entrySet()) {
      boolean killed = !endsBy(entry.getValue(), end);
      stopped.add(new Stopped(entry.getKey(), entry.getValue().pid(), killed));
      files.pid(entry.getKey()).forget();
    }
    return stopped;
  }

  /** Kills the process if it does not. */
  static boolean endsBy(NodeProcess process, long endNanos) throws IOException {
    if (process.awaitEnd(Duration.ofNanos(Math.max(0, endNanos - System.nanoTime())))) {
      return true;
    }
    process.signal(Signal.KILL);
    process.awaitEnd(Duration.ofSeconds(5));
    return false;
  }
}
