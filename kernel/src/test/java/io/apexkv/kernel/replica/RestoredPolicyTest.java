package io.apexkv.kernel.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.Member;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.ClusterMap.Policy;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RestoredPolicyTest {

  @Test
  void onlyTheDefaultNumberOfCopiesFollowsTheNewFounders() {
    assertEquals(RestoredPolicy.DEFAULT, RestoredPolicy.savedOf(founded(3)));
    assertEquals(5, restored(founded(3), 5).copies());
    assertEquals(5, restored(founded(5), 3).copies());
    assertEquals(3, restored(founded(5).with(new Policy(3, 1000)), 5).copies());
  }

  @Test
  void aClusterThatHasShrunkDoesNotLimitTheCopies() {
    assertEquals(3, restored(founded(1).with(new Policy(1, 1000)), 3).copies());
  }

  @Test
  void theVotersOfTheOldServersAreDropped() {
    ClusterMap saved = founded(3).with(new Policy(2, 1000, 2, 1, List.of(2, 3)));
    assertEquals(new Policy(2, 1000).withCrossPartitionTransactions(), restored(saved, 3));
  }

  private static Policy restored(ClusterMap saved, int founders) {
    return new RestoredPolicy(RestoredPolicy.savedOf(saved), 1).applyTo(founded(founders)).policy();
  }

  private static ClusterMap founded(int servers) {
    return ClusterMap.ofFounders(
        IntStream.rangeClosed(1, servers).mapToObj(id -> new Member(id, "a:" + id)).toList(), 1);
  }
}
