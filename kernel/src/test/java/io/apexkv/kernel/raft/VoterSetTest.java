package io.apexkv.kernel.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.kit.Configs;
import org.junit.jupiter.api.Test;

/** Any two majorities share a voter. */
class VoterSetTest {

  private static VoterSet voters(long... reached) {
    Replica[] replicas = new Replica[reached.length];
    for (int i = 0; i < replicas.length; i++) {
      replicas[i] = new Replica(i + 1, i + 1, Configs.of(1, 3));
      replicas[i].progress.accepted(0, reached[i]);
    }
    return new VoterSet(replicas, new Replica[0]);
  }

  private static long reachedByMajority(long... reached) {
    return voters(reached).reachedByMajority(voter -> voter.progress.matchIndex());
  }

  @Test
  void theLargestValueIsFoundThatMoreThanHalfHaveReached() {
    assertEquals(7, reachedByMajority(7));
    assertEquals(3, reachedByMajority(7, 3));
    assertEquals(5, reachedByMajority(7, 3, 5));
    assertEquals(3, reachedByMajority(7, 3, 5, 1));
    assertEquals(5, reachedByMajority(7, 3, 5, 1, 9));
  }

  @Test
  void halfOfThemAreNoMajority() {
    for (int size = 1; size <= 9; size++) {
      for (int count = 0; count <= size; count++) {
        long[] reached = new long[size];
        for (int i = 0; i < count; i++) {
          reached[i] = 1;
        }
        assertEquals(
            2 * count > size, voters(reached).isMajority(voter -> voter.progress.matchIndex() > 0));
      }
    }
  }
}
