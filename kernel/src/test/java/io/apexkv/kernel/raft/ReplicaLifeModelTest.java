package io.apexkv.kernel.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.raft.ReplicaLifeModel.Flaw;
import io.apexkv.kernel.raft.ReplicaLifeModel.Outcome;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules for making and dropping replicas are enough, and each of them is needed. */
@Tag("full")
final class ReplicaLifeModelTest {

  private static final int SEEDS = 1_000;

  @Test
  void noVoterIsDroppedNoReplicaIsMadeTwiceAndTheTargetIsReached() {
    long configurations = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      ReplicaLifeModel model = new ReplicaLifeModel(seed, Flaw.NONE);
      assertEquals(Outcome.CORRECT, model.run(), "seed " + seed);
      configurations += model.configurations();
    }
    assertTrue(configurations > 8 * SEEDS, "only " + configurations + " configurations");
  }

  @ParameterizedTest
  @CsvSource({
    "LATE_REPORT, VOTER_DROPPED",
    "NO_FENCE, REPLICA_MADE_TWICE",
    "OLD_MAP_ENDS, VOTER_DROPPED"
  })
  void eachRuleIsNeeded(Flaw flaw, Outcome harm) {
    assertTrue(
        IntStream.range(0, SEEDS).anyMatch(seed -> new ReplicaLifeModel(seed, flaw).run() == harm));
  }
}
