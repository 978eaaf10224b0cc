package io.apexkv.cli.status;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.kernel.RepairReport;
import java.io.IOException;
import java.time.Duration;

/**
 * A scrub that a node was asked for. It is followed on one connection, so a restart of the node,
 * which ends the scrub, does not go unnoticed.
 */
public final class NodeScrub implements AutoCloseable {

  private static final Duration ANSWER_TIME = Duration.ofSeconds(10);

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
    NodeConnection node = AdminClient.of(address, ANSWER_TIME).connect();
    try {
      return new NodeScrub(node, node.scrub());
    } catch (IOException refused) {
      node.close();
      throw refused;
    }
  }

  /** Asks the node how far it is. */
  public void refresh() throws IOException {
    latest = node.repairs();
  }

  /** What the node said last. */
  public RepairReport report() {
    return latest;
  }

  /** Whether it has read every file. Repairs may go on. */
  public boolean hasEnded() {
    return latest.scrubs().ended() > atStart.scrubs().ended();
  }

  /** Damages that the node has found since the scrub began. */
  public long found() {
    return latest.found() - atStart.found();
  }

  @Override
  public void close() throws IOException {
    node.close();
  }
}
