package io.apexkv.cli.status;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ClusterDescription.GroupStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

class CatchUpTest {

  private final CatchUp catchUp = new CatchUp(List.of(2));

  @Test
  void aNodeMustHaveAppliedWhatWasCommittedAtTheLastLook() {
    assertFalse(catchUp.isDone(List.of(told(1, 100, false), told(2, 0, false))));
    assertFalse(catchUp.isDone(List.of(told(1, 200, false), told(2, 99, false))));
    assertFalse(catchUp.isDone(List.of(told(1, 300, false))));
    assertTrue(catchUp.isDone(List.of(told(1, 400, false), told(2, 300, false))));
  }

  @Test
  void nobodyWaitsForAStalledNode() {
    assertTrue(catchUp.isDone(List.of(told(1, 100, false), told(2, 0, true))));
  }

  private static ClusterDescription told(int node, long index, boolean stalled) {
    var role = node == 1 ? ClusterDescription.Role.LEADER : ClusterDescription.Role.FOLLOWER;
    GroupStatus group = new GroupStatus(1, role, 1, 1, index, index, index, stalled, false, false);
    return ExampleDescriptions.of(node, List.of(group));
  }

  @Test
  void aFollowerAloneDoesNotShowWhatIsCommitted() {
    assertFalse(catchUp.isDone(List.of(told(2, 7, false))));
    assertFalse(catchUp.isDone(List.of(told(2, 7, false))));
  }
}
