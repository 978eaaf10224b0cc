package io.apexkv.kernel.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Groups at rest need no visits, and still notice all news. */
class RestTest {
  private static final int GROUPS = 6;

  private final List<TestNode> nodes = new ArrayList<>();

  /** Nodes that hear nothing and say nothing. */
  private final Set<Integer> silent = new HashSet<>();

  @BeforeEach
  void comeToRest() {
    for (int id = 1; id <= 3; id++) {
      nodes.add(new TestNode(id, 3, GROUPS, TestNode.LIMITS, new LogDisk(GROUPS), 42, 0));
    }
    run(1000);
    assertEquals(GROUPS, nodes.stream().mapToInt(node -> node.groups.led().size()).sum());
  }

  /** Returns how often a flush had to visit a group. */
  private int run(int millis) {
    int visits = 0;
    for (int milli = 0; milli < millis; milli++) {
      for (TestNode node : nodes) {
        node.elapse(TestNode.MILLI);
        visits += node.groups.active().size();
        for (int group = 1; group <= GROUPS; group++) {
          node.group(group).applied(node.group(group).view().commitIndex());
        }
        for (TestNode.Sent frame : node.flush()) {
          if (!silent.contains(frame.from()) && !silent.contains(frame.to())) {
            nodes.get(frame.to() - 1).deliver(frame);
          }
        }
        node.diskDone();
      }
    }
    return visits;
  }

  private TestNode leaderOf(long group) {
    return nodes.stream().filter(node -> node.group(group).isLeader()).findFirst().orElseThrow();
  }

  @Test
  void theyKeepTheirLeadersWithoutAVisit() {
    assertEquals(0, run(2000));
  }

  @Test
  void aNewCommitIndexReachesTheFollowers() {
    long index = leaderOf(2).propose(2, 10);
    run(100);

    for (TestNode node : nodes) {
      assertEquals(index, node.group(2).view().commitIndex());
    }
    assertEquals(0, run(1000));
  }

  @Test
  void theLeaderHearsOfShortMemoryAndOfItsEnd() {
    for (boolean isShort : List.of(true, false)) {
      nodes.forEach(node -> node.groups.setMemoryIsShort(isShort));
      run(200);

      assertEquals(isShort, leaderOf(1).group(1).majorityIsShort());
    }
  }

  @Test
  void aSilentLeaderStepsDownAndIsReplaced() {
    TestNode old = leaderOf(1);
    silent.add(old.node);
    run(1000);

    assertTrue(old.groups.led().isEmpty());
    assertNotSame(old, leaderOf(1));
  }

  @Test
  void followersAtRestRefuseACandidateThatAloneHearsNoLeader() {
    TestNode leader = leaderOf(1);
    long term = leader.group(1).view().term();
    int cutOff = leader.node % 3 + 1;
    silent.add(cutOff);
    run(1000);
    silent.clear();
    run(1000);

    assertSame(leader, leaderOf(1));
    assertEquals(term, leader.group(1).view().term());
  }
}
