package io.apexkv.kernel.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.Configuration.Row;
import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

/** A leader's steps toward a target. */
final class ChangeTest {

  private static final Configuration FIRST = Configuration.ofFounders(Configs.members(3));

  /** Voters on the servers of these bits, and learners on those of the others. */
  private static List<Row> target(int voters, int learners) {
    List<Row> rows = new ArrayList<>();
    for (int server = 1; server <= 6; server++) {
      int bit = 1 << (server - 1);
      if (((voters | learners) & bit) != 0) {
        rows.add(new Row(server, server, (voters & bit) != 0, false));
      }
    }
    return rows;
  }

  private static Configuration after(Configuration now, List<Row> target) {
    Change change = Change.next(now, now.index(), target, 1, server -> true);
    return new Configuration(now.index() + 1, ((Change.Append) change).rows());
  }

  private static boolean isMajority(Configuration configuration, int servers) {
    int now = 0;
    int before = 0;
    for (Row row : configuration.rows()) {
      int counts = ((servers >> (row.server() - 1)) & 1) == 0 ? -1 : 1;
      now += row.votes() ? counts : 0;
      before += row.votedBefore() ? counts : 0;
    }
    return now > 0 && (before > 0 || !configuration.isJoint());
  }

  @Property(tries = 300)
  void everyTargetIsReachedInFourStepsAndNeighboursIntersect(
      @ForAll @IntRange(min = 1, max = 63) int voters, @ForAll @IntRange(max = 63) int learners) {
    List<Row> target = target(voters, learners);
    Configuration now = FIRST;
    int leader = 1;
    for (int round = 0; round < 6; round++) {
      Change change = Change.next(now, now.index(), target, leader, server -> true);
      if (change instanceof Change.Resign) {
        leader = Integer.numberOfTrailingZeros(voters) + 1;
      } else if (change instanceof Change.Append append) {
        Configuration next = new Configuration(now.index() + 1, append.rows());
        assertTrue(next.mayFollow(now));
        for (int servers = 0; servers < 64; servers++) {
          assertFalse(isMajority(now, servers) && isMajority(next, ~servers));
        }
        now = next;
      }
    }
    assertEquals(target, now.rows());
    assertTrue(now.index() <= 4);
  }

  @Test
  void aConfigurationIsReportedBeforeTheNextOne() {
    Configuration withLearner = after(FIRST, target(0b1011, 0));
    assertEquals(
        new Change.Report(), Change.next(withLearner, 0, target(0b1011, 0), 1, server -> true));
  }

  @Test
  void aLearnerGetsNoVoteBeforeItHasCaughtUp() {
    Configuration withLearner = after(FIRST, target(0b1011, 0));
    assertEquals(
        new Change.Wait(),
        Change.next(withLearner, 1, target(0b1011, 0), 1, server -> server != 4));
  }

  @Test
  void noVotesChangeIfTheNewVotersWouldHaveNoMajority() {
    assertEquals(
        new Change.Wait(), Change.next(FIRST, 0, target(0b11, 0), 1, server -> server != 2));
  }

  @Test
  void aLearnerGivesWayToALaterReplicaOnItsServer() {
    Configuration withLearner = after(FIRST, target(0b111, 0b1000));
    List<Row> target = new ArrayList<>(target(0b111, 0));
    target.add(Row.learner(4, 70_000));
    assertEquals(target, after(withLearner, target).rows());
  }

  @Test
  void votesNeverChangeWithoutAJointStep() {
    assertFalse(new Configuration(1, target(0b1011, 0)).mayFollow(FIRST));
    assertFalse(new Configuration(1, target(0b1111, 0)).mayFollow(FIRST));
  }
}
