package io.apexkv.checker.transactions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.checker.linearizability.Verdict;
import io.apexkv.checker.transactions.KeyState.Ticket;
import io.apexkv.checker.transactions.Submission.Ending;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The search leaves out orders, but its verdict is that of a search which tries all of them. */
@Tag("full")
@Tag("long")
class SerializabilityBruteForceTest {

  private static final int HISTORIES = 3000;

  @ParameterizedTest
  @EnumSource
  void bothAgreeOnSmallRandomHistories(RandomSubmissions.Mix mix) {
    int valid = 0;
    for (int seed = 0; seed < HISTORIES; seed++) {
      List<Submission> history = new RandomSubmissions(mix, seed).history();
      boolean isValid = hasOrder(new TreeMap<>(), history);
      assertEquals(
          isValid ? Verdict.LINEARIZABLE : Verdict.NOT_LINEARIZABLE,
          SerializabilityChecker.check(history, Integer.MAX_VALUE).verdict(),
          "seed " + seed);
      valid += isValid ? 1 : 0;
    }
    assertTrue(valid > HISTORIES / 5 && valid < HISTORIES * 4 / 5, valid + " are valid");
  }

  private static boolean hasOrder(SortedMap<String, KeyState> keys, List<Submission> left) {
    if (left.stream().allMatch(each -> each.ending() == Ending.UNKNOWN)) {
      return true;
    }
    long now = left.stream().mapToLong(each -> each.returned().nanos()).min().orElseThrow();
    for (Submission next : left) {
      List<Submission> others = new ArrayList<>(left);
      others.remove(next);
      if (others.stream().anyMatch(other -> mustPrecede(other, next))) {
        continue;
      }
      for (var before : withoutAnyTickets(keys, now)) {
        for (var after : TransactionSpecification.after(before, next, now)) {
          if (hasOrder(after, others)) {
            return true;
          }
        }
      }
    }
    return false;
  }

  private static boolean mustPrecede(Submission first, Submission second) {
    return first.returned().order() < second.invoked().order()
        || (first.version() != 0 && first.version() <= second.version());
  }

  /** One state for each set of tickets that may have expired. */
  private static List<SortedMap<String, KeyState>> withoutAnyTickets(
      SortedMap<String, KeyState> keys, long now) {
    List<SortedMap<String, KeyState>> states = new ArrayList<>(List.of(keys));
    keys.forEach(
        (name, key) -> {
          for (Ticket ticket : key.tickets()) {
            if (ticket.lifetime().mayBeOverAt(now)) {
              for (var state : List.copyOf(states)) {
                states.add(new TreeMap<>(state));
                Expiries.endTicket(states.getLast(), name, ticket);
              }
            }
          }
        });
    return states;
  }
}
