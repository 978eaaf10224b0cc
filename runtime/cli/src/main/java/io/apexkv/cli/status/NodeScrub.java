package io.apexkv.cli.status;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.kernel.RepairReport;
import java.io.IOException;
import java.time.Duration;

/**
 * Starts a scrub (a check of all files) on a node, and tracks its progress. It uses one connection,
 * so that it notices a node restart, which aborts the scrub.
 */
public final class NodeScrub implements AutoCloseable {

  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);

  private final NodeConnection node;
  private final RepairReport atStart;
  private RepairReport latest;

  private NodeScrub(NodeConnection node, RepairReport atStart) {
    this.node = node;
    this.atStart = atStart;
    this.latest = atStart;
  }

  /** Begins a scrub, or fails with the node's reason. */
  public static NodeScrub begin(String address) throws IOException {
    NodeConnection node = AdminClient.of(address, RESPONSE_TIMEOUT).connect();
    try {
      return new NodeScrub(node, node.scrub());
    } catch (IOException refused) {
      node.close();
      throw refused;
    }
  }

  /** Fetches the node's progress. */
  public void refresh() throws IOException {
    latest = node.repairs();
  }

  /** The node's latest report. */
  public RepairReport report() {
    return latest;
  }

  /** Whether the scrub has read every file. Repairs may still be running. */
  public boolean hasEnded() {
    return latest.scrubs().ended() > atStart.scrubs().ended();
  }

  /** The number of corruptions detected since the scrub began. */
  public long found() {
    return latest.found() - atStart.found();
  }

  @Override
  public void close() throws IOException {
    node.close();
  }
}
