package io.apexkv.kernel.raft;

import static io.apexkv.kernel.raft.Scenario.SECOND;
import static io.apexkv.kernel.raft.Scenario.THIRD;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.Configuration.Row;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a follower concludes from its leader's answer to a READ_INDEX. */
final class FollowerReadIndexTest {

  private final TestNode node = Scenario.withLog(3, 1, 1, 1);
  private final Group group = node.group(1);

  @Test
  void aVoterCommitsOnlyAsFarAsItsLogIsKnownToMatch() {
    Scenario.append(node, SECOND, 2, 2, 1);
    group.onReadIndex(2, 3);
    assertEquals(2, group.view().commitIndex());
  }

  @Test
  void theAnswerOfAnEarlierLeaderCommitsNothing() {
    Scenario.append(node, THIRD, 3, 3, 1);
    group.onReadIndex(2, 3);
    assertEquals(0, group.view().commitIndex());
  }

  @Test
  void aLearnerWaitsUntilItIsTold() {
    List<Row> rows = List.of(Row.learner(1, 1), Row.voter(2, 2), Row.voter(3, 3));
    group.log().configurations().covered(new Configuration(1, rows));
    Scenario.append(node, SECOND, 2, 3, 1);
    group.onReadIndex(2, 3);
    assertEquals(0, group.view().commitIndex());
  }
}
