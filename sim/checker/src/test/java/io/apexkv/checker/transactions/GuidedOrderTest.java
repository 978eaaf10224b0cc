package io.apexkv.checker.transactions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.checker.linearizability.Verdict;
import io.apexkv.checker.transactions.Submission.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class GuidedOrderTest {

  private static final int HISTORIES = 300;

  @Test
  void noHintMakesAHistoryPassThatHasNoOrder() {
    int explained = 0;
    for (int seed = 0; seed < HISTORIES; seed++) {
      List<Submission> history = new RandomSubmissions(RandomSubmissions.Mix.PLAIN, seed).history();
      if (GuidedOrder.unexplainedKeys(history, asListed(history)).isEmpty()) {
        explained++;
        Verdict verdict = SerializabilityChecker.check(history, Integer.MAX_VALUE).verdict();
        assertEquals(Verdict.LINEARIZABLE, verdict, "seed " + seed);
      }
    }
    assertTrue(explained > HISTORIES / 10, explained + " are explained");
  }

  /** A store that claims to have run them in the order of the list, whatever their times are. */
  private static List<StoreStep> asListed(List<Submission> history) {
    List<StoreStep> steps = new ArrayList<>();
    for (Submission one : history) {
      long version = one.version() == 0 ? steps.size() + 1 : one.version();
      StoreStep step = new StoreStep(version, Long.MAX_VALUE, new TreeMap<>());
      one.ran().stream()
          .filter(term -> term.kind() != Kind.GET)
          .forEach(
              term ->
                  step.values()
                      .put(
                          term.key(),
                          Optional.of(term.value()).filter(_ -> term.kind() == Kind.PUT)));
      steps.add(step);
    }
    return steps;
  }
}
