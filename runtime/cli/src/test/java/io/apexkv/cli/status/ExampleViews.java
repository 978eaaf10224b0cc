package io.apexkv.cli.status;

import io.apexkv.admin.health.ClusterView;
import io.apexkv.admin.health.NodeView;
import io.apexkv.kernel.map.ClusterMap;
import java.util.List;

/** Views of clusters without halts, whose level is unknown. */
public final class ExampleViews {

  private ExampleViews() {}

  public static ClusterView of(List<NodeView> nodes) {
    return new ClusterView(nodes, null, List.of(), ClusterView.UNKNOWN_LEVEL, List.of());
  }

  static ClusterView of(ClusterMap map) {
    return new ClusterView(List.of(), map, List.of(), ClusterView.UNKNOWN_LEVEL, List.of());
  }
}
