package io.apexkv.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.admin.NodeProbe;
import io.apexkv.admin.health.ClusterView;
import io.apexkv.admin.health.NodeView;
import io.apexkv.cli.status.ExampleViews;
import io.apexkv.client.core.ClusterDescription.Role;
import io.apexkv.server.node.ExampleDescriptions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RestartOrderTest {

  private static final List<Integer> ALL = List.of(1, 2, 3);

  @Test
  void aHealthyClusterIsRestartedOneByOneAndItsLeaderLast() {
    assertEquals(
        List.of(List.of(2), List.of(3), List.of(1)), RestartOrder.steps(led(1, 1, 2, 3), ALL));
    assertEquals(
        List.of(List.of(1), List.of(3), List.of(2)), RestartOrder.steps(led(2, 1, 2, 3), ALL));
  }

  @Test
  void whoIsDownIsStartedFirstAndTheOthersFollowOneByOne() {
    assertEquals(
        List.of(List.of(3), List.of(2), List.of(1)), RestartOrder.steps(led(1, 1, 2), ALL));
  }

  @Test
  void thoseThatDoNotServeStartTogetherSinceNobodyReliesOnThem() {
    assertEquals(List.of(List.of(2, 3), List.of(1)), RestartOrder.steps(led(0, 1), ALL));
    assertEquals(List.of(ALL), RestartOrder.steps(led(0), ALL));
  }

  @Test
  void onlyChosenNodesAreTouched() {
    assertEquals(List.of(List.of(2)), RestartOrder.steps(led(1, 1, 2, 3), List.of(2)));
    assertEquals(List.of(List.of(3)), RestartOrder.steps(led(1, 1, 2), List.of(3)));
  }

  @Test
  void aNodeThatTheOthersNeedIsMissedUnlessThereAreTooFewAnyway() {
    assertEquals(List.of(3), RestartOrder.missingFor(2, led(1, 1, 2)), "3 is down");
    assertEquals(List.of(), RestartOrder.missingFor(2, led(1, 1, 2, 3)));
    assertEquals(List.of(), RestartOrder.missingFor(1, led(0, 1)), "nothing is served anyway");
    ClusterView alone = ExampleViews.of(List.of(led(1, 1, 2, 3).nodes().getFirst()));
    assertEquals(List.of(), RestartOrder.missingFor(1, alone), "one node can't be spared");
  }

  /** Three nodes, of which some serve, and follow a leader or nobody. */
  private static ClusterView led(int leader, int... serving) {
    List<NodeView> nodes = new ArrayList<>();
    for (int node : ALL) {
      NodeProbe.Answer answer = new NodeProbe.Answer.Refused();
      for (int one : serving) {
        if (one == node) {
          Role role = node == leader ? Role.LEADER : Role.FOLLOWER;
          answer =
              new NodeProbe.Answer.Described(
                  ExampleDescriptions.of(
                      node, List.of(ExampleDescriptions.group(1, role, leader, 4))));
        }
      }
      nodes.add(new NodeView(node, "127.0.0.1:" + (7000 + node), null, answer));
    }
    return ExampleViews.of(nodes);
  }
}
