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
    assertFalse(catchUp.isDone(List.of(told(1, 100), told(2, 0))));
    assertFalse(catchUp.isDone(List.of(told(1, 200), told(2, 99))));
    assertFalse(catchUp.isDone(List.of(told(1, 300))));
    assertTrue(catchUp.isDone(List.of(told(1, 400), told(2, 300))));
  }

  @Test
  void nobodyWaitsForANodeWithAFullDisk() {
    ClusterDescription full = ExampleDescriptions.of(2, told(2, 0).groups(), "full (O_DIRECT)", 0);
    assertTrue(catchUp.isDone(List.of(told(1, 100), full)));
  }

  private static ClusterDescription told(int node, long index) {
    var role = node == 1 ? ClusterDescription.Role.LEADER : ClusterDescription.Role.FOLLOWER;
    GroupStatus group = new GroupStatus(1, role, 1, 1, index, index, index, false, false, false);
    return ExampleDescriptions.of(node, List.of(group));
  }

  @Test
  void aFollowerAloneDoesNotShowWhatIsCommitted() {
    assertFalse(catchUp.isDone(List.of(told(2, 7))));
    assertFalse(catchUp.isDone(List.of(told(2, 7))));
  }
}
