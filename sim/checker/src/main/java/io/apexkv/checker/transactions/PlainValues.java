package io.apexkv.checker.transactions;

import io.apexkv.checker.transactions.Submission.Ending;
import io.apexkv.checker.transactions.Submission.Kind;
import io.apexkv.checker.transactions.Submission.Term;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Who writes and who reads each value of the plain keys. A key is <em>plain</em> if it never has a
 * time to live, and only PUT gives it values.
 */
final class PlainValues {

  private record Value(String key, String text) {}

  private static final class Uses {
    int puts;
    boolean isCompared;

    /** The answered submissions that have found the value. */
    final BitSet readers = new BitSet();
  }

  private final SortedSet<String> otherKeys = new TreeSet<>();
  private final SortedMap<Value, Uses> uses =
      new TreeMap<>(Comparator.comparing(Value::key).thenComparing(Value::text));

  PlainValues(List<Submission> answered, List<Submission> unknown) {
    Stream.concat(answered.stream(), unknown.stream())
        .flatMap(Submission::terms)
        .forEach(this::noteAsked);
    for (int i = 0; i < answered.size(); i++) {
      noteFound(answered.get(i), i);
    }
  }

  private void noteAsked(Term term) {
    switch (term.kind()) {
      case ABSENT, PRESENT, VERSION, GET, DEL -> {}
      case TTL -> {
        if (term.number() != 0) {
          otherKeys.add(term.key()); // a length does not identify the value that was read
        }
      }
      case VALUE -> uses(term.key(), term.value()).isCompared = true;
      case PUT -> {
        uses(term.key(), term.value()).puts++;
        if (term.number() != 0) {
          otherKeys.add(term.key());
        }
      }
      default -> otherKeys.add(term.key());
    }
  }

  private void noteFound(Submission submission, int reader) {
    for (Term term : submission.comparisons()) {
      if (term.kind() == Kind.VALUE && submission.ending() == Ending.THEN_RAN) {
        uses(term.key(), term.value()).readers.set(reader);
      }
    }
    List<Term> ran = submission.ran();
    for (int i = 0; i < Math.min(ran.size(), submission.results().size()); i++) {
      if (ran.get(i).kind() == Kind.GET && submission.results().get(i).found()) {
        uses(ran.get(i).key(), submission.results().get(i).value()).readers.set(reader);
      }
    }
  }

  private Uses uses(String key, String text) {
    return uses.computeIfAbsent(new Value(key, text), none -> new Uses());
  }

  /**
   * Whether an answered submission only puts a value that nobody reads or compares, and was told no
   * version. Two such submissions on one key can swap places, and no result changes.
   */
  boolean isUnseenPut(Submission submission) {
    if (submission.ending() != Ending.THEN_RAN
        || !submission.comparisons().isEmpty()
        || submission.then().size() != 1
        || !submission.otherwise().isEmpty()
        || submission.version() != 0) {
      return false;
    }
    Term term = submission.then().getFirst();
    if (term.kind() != Kind.PUT || otherKeys.contains(term.key())) {
      return false;
    }
    Uses value = uses(term.key(), term.value());
    return !value.isCompared && value.readers.isEmpty();
  }

  /**
   * An answered submission that can never be placed after a step. It has found a value that the
   * step removes, and that nobody can put again.
   */
  OptionalInt strandedReader(Position from, Submission step, Position to) {
    for (String name : step.keys()) {
      KeyState old = from.keys().get(name);
      KeyState now = to.keys().get(name);
      if (old == null
          || otherKeys.contains(name)
          || (now != null && now.value().equals(old.value()))) {
        continue;
      }
      Uses lost = uses(name, old.value());
      OptionalInt reader = lost.readers.stream().filter(i -> !to.answered().get(i)).findFirst();
      if (lost.puts == 1 && reader.isPresent()) {
        return reader;
      }
    }
    return OptionalInt.empty();
  }
}
