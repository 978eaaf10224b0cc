package io.apexkv.checker.transactions;

import io.apexkv.checker.transactions.Submission.Ending;
import io.apexkv.checker.transactions.Submission.Kind;
import io.apexkv.checker.transactions.Submission.Term;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds a serial order of transactions without a search, by following the store's {@link
 * StoreStep}s. So any number of submissions may be concurrent.
 *
 * <p>The steps are only a hint. Each submission must pass the same specification as in the {@link
 * SerializabilityChecker}, in an order that respects real time and versions. So a wrong hint can't
 * hide a violation. If no order is found, the result is inconclusive.
 *
 * <p>A submission that changes no value is placed as soon as it fits. A step goes to the matching
 * submission that returned first, because the others can wait longer. The first of two passes
 * prefers submissions with comparisons, because they match fewer steps.
 */
public final class GuidedOrder {

  private record Stored(String value, long version) {}

  /** Completed submissions that can't come next yet, in invocation order. */
  private final ArrayDeque<Submission> later;

  /** Completed submissions that may come next, in response order. */
  private final TreeSet<Submission> next =
      new TreeSet<>(
          Comparator.<Submission>comparingLong(each -> each.returned().order())
              .thenComparingLong(each -> each.invoked().order()));

  /** The submissions in {@link #next} that change no value. */
  private final TreeSet<Submission> readOnly = new TreeSet<>(next.comparator());

  /** The writes in {@link #next} that are tried first for a step. */
  private final TreeSet<Submission> preferred = new TreeSet<>(next.comparator());

  private final boolean prefersConditions;
  private final List<Submission> unknown = new ArrayList<>();

  /** The versions returned to submissions. No other submission can have caused those steps. */
  private final TreeSet<Long> reportedVersions = new TreeSet<>();

  /** The state according to the steps so far. */
  private final SortedMap<String, Stored> stored = new TreeMap<>();

  /** The state according to the placed submissions. */
  private SortedMap<String, KeyState> keys = new TreeMap<>();

  private GuidedOrder(List<Submission> submissions, boolean prefersConditions) {
    this.prefersConditions = prefersConditions;
    later = new ArrayDeque<>();
    submissions.stream()
        .sorted(Comparator.comparingLong(each -> each.invoked().order()))
        .forEach(each -> (each.ending() == Ending.UNKNOWN ? unknown : later).add(each));
    later.forEach(each -> reportedVersions.add(each.version()));
    admit();
  }

  /**
   * The keys for whose submissions this has found no order. All others are strictly serializable.
   *
   * @param submissions a history that begins without keys
   * @param steps those that change one key have distinct versions
   */
  public static SortedSet<String> unexplainedKeys(
      List<Submission> submissions, List<StoreStep> steps) {
    SortedMap<String, List<StoreStep>> stepsOfKey = new TreeMap<>();
    for (StoreStep step : steps) {
      for (String key : step.values().keySet()) {
        stepsOfKey.computeIfAbsent(key, _ -> new ArrayList<>()).add(step);
      }
    }
    SortedSet<String> unexplained = new TreeSet<>();
    for (List<Submission> part : SerializabilityChecker.connected(submissions)) {
      SortedSet<String> names = new TreeSet<>();
      part.forEach(each -> names.addAll(each.keys()));
      SortedMap<Long, StoreStep> own = new TreeMap<>();
      for (String name : names) {
        stepsOfKey.getOrDefault(name, List.of()).forEach(step -> own.put(step.version(), step));
      }
      List<StoreStep> guide = List.copyOf(own.values());
      if (!new GuidedOrder(part, true).follow(guide)
          && !new GuidedOrder(part, false).follow(guide)) {
        unexplained.addAll(names);
      }
    }
    return unexplained;
  }

  /** Versions increase in the resulting order, as a submission matches only its version's step. */
  private boolean follow(List<StoreStep> steps) {
    placeReadOnly();
    for (int i = 0; i < steps.size() && !next.isEmpty(); i++) {
      StoreStep step = steps.get(i);
      step.values()
          .forEach(
              (key, value) ->
                  value.ifPresentOrElse(
                      text -> stored.put(key, new Stored(text, step.version())),
                      () -> stored.remove(key)));
      placeAuthorOf(step);
      placeReadOnly();
    }
    return next.isEmpty();
  }

  /** Admits to {@link #next} the submissions invoked before the earliest unplaced response. */
  private void admit() {
    while (!later.isEmpty()
        && (next.isEmpty()
            || later.getFirst().invoked().order() < next.first().returned().order())) {
      Submission one = later.removeFirst();
      next.add(one);
      if (isReadOnly(one)) {
        readOnly.add(one);
      } else if (prefersConditions && !one.comparisons().isEmpty()) {
        preferred.add(one);
      }
    }
  }

  private static boolean isReadOnly(Submission submission) {
    List<Term> ran = submission.ran();
    for (int i = 0; i < Math.min(ran.size(), submission.results().size()); i++) {
      boolean changes =
          switch (ran.get(i).kind()) {
            case GET, TTL, EXPIRE, PERSIST, RENEW -> false;
            case DEL, EXPIRE_IF, REVOKE, RENEW_LOCK, UNLOCK -> submission.results().get(i).found();
            default -> true;
          };
      if (changes) {
        return false;
      }
    }
    return true;
  }

  /** One pass suffices: placing a submission admits only submissions that returned later. */
  private void placeReadOnly() {
    for (Submission one = readOnly.isEmpty() ? null : readOnly.first(); one != null; ) {
      if (hasReadWhatIsStored(one) && place(one)) {
        readOnly.remove(one);
      }
      one = readOnly.higher(one);
    }
  }

  /** A cheap filter before the specification, as thousands of reads may wait for their step. */
  private boolean hasReadWhatIsStored(Submission one) {
    List<Term> ran = one.ran();
    if (ran.isEmpty() || ran.getFirst().kind() != Kind.GET || one.results().isEmpty()) {
      return true;
    }
    Stored now = stored.get(ran.getFirst().key());
    Submission.Seen seen = one.results().getFirst();
    return now == null ? !seen.found() : now.value().equals(seen.value());
  }

  /** Places the submission that caused a step. If none matches, the step was an expiry. */
  private void placeAuthorOf(StoreStep step) {
    for (SortedSet<Submission> candidates : List.of(preferred, next)) {
      for (Submission one : candidates) {
        if (mayBeAuthor(one, step) && !isReadOnly(one) && place(one)) {
          return;
        }
      }
    }
    long firstAnswer = next.first().returned().order();
    for (int i = 0; i < unknown.size() && unknown.get(i).invoked().order() < firstAnswer; i++) {
      if (mayBeAuthor(unknown.get(i), step) && place(unknown.get(i))) {
        unknown.remove(i);
        return;
      }
    }
  }

  private boolean mayBeAuthor(Submission one, StoreStep step) {
    return one.invoked().nanos() <= step.nanos()
        && one.version() == (reportedVersions.contains(step.version()) ? step.version() : 0)
        && one.terms().anyMatch(term -> step.values().containsKey(term.key()));
  }

  /** Places a submission if it can run now and its result matches the store's state. */
  private boolean place(Submission one) {
    long nowNanos = next.first().returned().nanos();
    for (var after : TransactionSpecification.after(keys, one, nowNanos)) {
      if (one.keys().stream().allMatch(key -> isAsStored(key, after))
          && (one.ending() != Ending.UNKNOWN || !after.equals(keys))) {
        keys = after;
        next.remove(one);
        preferred.remove(one);
        admit();
        return true;
      }
    }
    return false;
  }

  private boolean isAsStored(String name, SortedMap<String, KeyState> state) {
    KeyState key = state.get(name);
    Stored truth = stored.get(name);
    if (key == null || truth == null) {
      return key == null && truth == null;
    }
    return key.isLock()
        || (key.value().equals(truth.value())
            && (key.version() == 0 || key.version() == truth.version()));
  }
}
