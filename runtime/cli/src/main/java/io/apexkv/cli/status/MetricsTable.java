package io.apexkv.cli.status;

import io.apexkv.admin.health.ClusterView;
import io.apexkv.admin.health.NodeView;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.NodeMetrics;
import io.apexkv.console.text.Table;

/** What each node has counted since it started. */
public final class MetricsTable {

  private MetricsTable() {}

  /** A row for each node; a node that does not answer has dashes. */
  public static Table of(ClusterView view) {
    Table table = new Table().right("NODE", "GETS", "PUTS", "P99 GET US", "P99 PUT US");
    table.left("ADDRESS").needed();
    for (NodeView node : view.nodes()) {
      ClusterDescription told = node.description();
      if (told == null) {
        table.row(node.node(), "-", "-", "-", "-", node.address());
      } else {
        NodeMetrics metrics = told.metrics();
        table.row(
            node.node(),
            metrics.gets(),
            metrics.puts(),
            metrics.p99GetMicros(),
            metrics.p99PutMicros(),
            node.address());
      }
    }
    return table;
  }
}
