package io.apexkv.checker.transactions;

import io.apexkv.checker.linearizability.Verdict;
import io.apexkv.checker.transactions.Submission.Ending;
import io.apexkv.checker.transactions.Submission.Moment;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Searches an order of transactions that explains all results, as Wing and Gong (1993) and Lowe
 * (2017) do for single objects. In that order, {@linkplain VersionOrder versions must grow}. Keys
 * that no transactions connect are checked apart.
 *
 * <p>The search goes on where it has come furthest, and tries the order of the answers first. It
 * places a submission with an unknown outcome only after it has tried other orders of the last few
 * answered ones.
 *
 * <p>Three rules leave out orders. None of them changes a verdict:
 *
 * <ul>
 *   <li>It ends a ticket of a lock only when a submission can see that ({@link Expiries}).
 *   <li>It tries one order of puts that nobody has seen ({@link PlainValues#isUnseenPut}).
 *   <li>It removes no value that a read still needs ({@link PlainValues#strandedReader}).
 * </ul>
 */
public final class SerializabilityChecker {

  /** An unknown submission that is placed counts against a position like so many steps back. */
  private static final int COST_OF_UNKNOWN = 8;

  /**
   * What a check found.
   *
   * @param culprit if there is no order: an answered submission that the longest order cannot take
   */
  public record Finding(Verdict verdict, Optional<Submission> culprit) {}

  private record Open(Position position, int score, int arrival) {}

  private final List<Submission> answered;
  private final List<Submission> unknown;

  private final Partitions partitions;
  private final VersionOrder versions;
  private final PlainValues values;

  /** By their hash codes. */
  private final SortedMap<Integer, List<Position>> reached = new TreeMap<>();

  private int positions;
  private final PriorityQueue<Open> open =
      new PriorityQueue<>(
          Comparator.comparingInt(Open::score).reversed().thenComparingInt(Open::arrival));

  /** The longest order so far has all answered submissions below this one. */
  private int longest;

  private int culprit;

  private SerializabilityChecker(List<Submission> submissions, Partitions partitions) {
    this.partitions = partitions;
    List<Submission> sorted = new ArrayList<>(submissions);
    sorted.sort(Comparator.comparingLong(submission -> submission.invoked().order()));
    answered = sorted.stream().filter(submission -> submission.ending() != Ending.UNKNOWN).toList();
    unknown = sorted.stream().filter(submission -> submission.ending() == Ending.UNKNOWN).toList();
    values = new PlainValues(answered, unknown);
    versions = new VersionOrder(answered, partitions);
  }

  /**
   * Checks a history that begins without keys.
   *
   * @param mostPositions the budget for each set of connected keys
   */
  public static Finding check(List<Submission> submissions, int mostPositions) {
    return check(submissions, _ -> 0, mostPositions);
  }

  /** Checks the history of a store whose partitions each count their own versions. */
  public static Finding check(
      List<Submission> submissions, Partitions partitions, int mostPositions) {
    Finding worst = new Finding(Verdict.LINEARIZABLE, Optional.empty());
    for (List<Submission> part : connected(submissions)) {
      Finding finding = new SerializabilityChecker(part, partitions).search(mostPositions);
      if (finding.verdict() == Verdict.NOT_LINEARIZABLE) {
        return finding;
      }
      worst = finding.verdict() == Verdict.UNKNOWN ? finding : worst;
    }
    return worst;
  }

  static List<List<Submission>> connected(List<Submission> submissions) {
    SortedMap<String, TreeSet<String>> setOfKey = new TreeMap<>();
    for (Submission submission : submissions) {
      List<String> keys = submission.keys();
      TreeSet<String> first = setOf(keys.getFirst(), setOfKey);
      for (String key : keys) {
        if (!first.contains(key)) {
          TreeSet<String> other = setOf(key, setOfKey);
          first.addAll(other);
          other.forEach(each -> setOfKey.put(each, first));
        }
      }
    }
    SortedMap<String, List<Submission>> parts = new TreeMap<>();
    for (Submission submission : submissions) {
      String name = setOf(submission.keys().getFirst(), setOfKey).first();
      parts.computeIfAbsent(name, none -> new ArrayList<>()).add(submission);
    }
    return List.copyOf(parts.values());
  }

  private static TreeSet<String> setOf(String key, SortedMap<String, TreeSet<String>> setOfKey) {
    return setOfKey.computeIfAbsent(key, none -> new TreeSet<>(Collections.singleton(key)));
  }

  private Finding search(int mostPositions) {
    if (versions.duplicate().isPresent()) {
      return new Finding(Verdict.NOT_LINEARIZABLE, versions.duplicate());
    }
    reach(new Position(new BitSet(), new BitSet(), new TreeMap<>()));
    while (!open.isEmpty()) {
      Position position = open.remove().position();
      int lacking = position.answered().nextClearBit(0);
      if (lacking == answered.size()) {
        return new Finding(Verdict.LINEARIZABLE, Optional.empty());
      }
      if (positions > mostPositions) {
        return new Finding(Verdict.UNKNOWN, Optional.empty());
      }
      blame(position, lacking);
      goOn(position);
    }
    return new Finding(Verdict.NOT_LINEARIZABLE, Optional.of(answered.get(culprit)));
  }

  private void blame(Position position, int lacking) {
    int length = position.answered().nextClearBit(0);
    if (length > longest) {
      longest = length;
      culprit = lacking;
    }
  }

  /**
   * The answered submissions that may come next, by the order of their answers. They were invoked
   * before the first answer of those that are not placed.
   */
  private List<Integer> candidates(BitSet placed) {
    List<Integer> candidates = new ArrayList<>();
    long firstAnswer = Long.MAX_VALUE;
    for (int i = placed.nextClearBit(0);
        i < answered.size() && answered.get(i).invoked().order() < firstAnswer;
        i = placed.nextClearBit(i + 1)) {
      firstAnswer = Math.min(firstAnswer, answered.get(i).returned().order());
      candidates.add(i);
    }
    candidates.sort(Comparator.comparingLong(i -> answered.get(i).returned().order()));
    return candidates;
  }

  private void goOn(Position from) {
    BitSet placed = from.answered();
    List<Integer> candidates = candidates(placed);
    // The next one runs before all others, so before the first answer, even if it has no answer.
    Moment now = answered.get(candidates.getFirst()).returned();
    TreeSet<String> keysWithUnseenPut = new TreeSet<>();
    for (int i : candidates) {
      Submission next = answered.get(i);
      if (values.isUnseenPut(next) && !keysWithUnseenPut.add(next.keys().getFirst())) {
        continue; // one with an earlier answer does the same here, and this one can wait longer
      }
      if (versions.allows(i, placed)) {
        place(from, next, now, with(placed, i), from.unknown());
      }
    }
    for (int i = from.unknown().nextClearBit(0);
        i < unknown.size() && unknown.get(i).invoked().order() < now.order();
        i = from.unknown().nextClearBit(i + 1)) {
      place(from, unknown.get(i), now, placed, with(from.unknown(), i));
    }
  }

  private void place(
      Position from, Submission next, Moment now, BitSet newAnswered, BitSet newUnknown) {
    for (var keys : TransactionSpecification.after(from.keys(), next, now.nanos(), partitions)) {
      if (next.ending() != Ending.UNKNOWN || !keys.equals(from.keys())) {
        Position to = new Position(newAnswered, newUnknown, keys);
        values
            .strandedReader(from, next, to)
            .ifPresentOrElse(reader -> blame(to, reader), () -> reach(to));
      }
    }
  }

  private void reach(Position position) {
    List<Position> alike = reached.computeIfAbsent(position.hashCode(), none -> new ArrayList<>());
    if (!alike.contains(position)) {
      alike.add(position);
      int cost = COST_OF_UNKNOWN * position.unknown().cardinality();
      open.add(new Open(position, position.answered().cardinality() - cost, ++positions));
    }
  }

  private static BitSet with(BitSet set, int bit) {
    BitSet more = (BitSet) set.clone();
    more.set(bit);
    return more;
  }
}
