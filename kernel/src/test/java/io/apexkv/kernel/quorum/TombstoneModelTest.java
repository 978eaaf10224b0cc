package io.apexkv.kernel.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.quorum.TombstoneModel.Flaw;
import io.apexkv.kernel.quorum.TombstoneModel.Outcome;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules for forgetting tombstones are enough, and each of them is needed. */
final class TombstoneModelTest {

  private static final int SEEDS = 1_000;

  @Test
  void allCopiesEndWithTheNewestWriteAndWithoutTombstones() {
    int forgetting = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      TombstoneModel model = new TombstoneModel(seed, Flaw.NONE);
      assertEquals(Outcome.CORRECT, model.run(), "seed " + seed);
      forgetting += model.hasForgotten() ? 1 : 0;
    }
    assertTrue(forgetting > SEEDS / 2, "only " + forgetting + " runs forgot a tombstone");
  }

  @ParameterizedTest
  @CsvSource({
    "FORGETS_BY_AGE, DELETED_KEY_RETURNED",
    "NO_WAIT_FOR_HINTS, HINT_NEVER_DELIVERED",
    "NO_WAIT_FOR_COMPARING, COPIES_DIFFER",
    "TAKES_LATE_WRITES, DELETED_KEY_RETURNED",
    "TAKES_LATE_COPIES, DELETED_KEY_RETURNED",
    "TAKES_VALUE_AFTER_OMITTING, DELETED_KEY_RETURNED"
  })
  void eachRuleIsNeeded(Flaw flaw, Outcome harm) {
    assertTrue(
        IntStream.range(0, SEEDS).anyMatch(seed -> new TombstoneModel(seed, flaw).run() == harm));
  }
}
