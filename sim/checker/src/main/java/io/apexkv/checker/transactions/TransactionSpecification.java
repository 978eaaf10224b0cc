package io.apexkv.checker.transactions;

import io.apexkv.checker.transactions.Submission.Ending;
import io.apexkv.checker.transactions.Submission.Kind;
import io.apexkv.checker.transactions.Submission.Seen;
import io.apexkv.checker.transactions.Submission.Term;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** What one transaction does to keys, if it runs alone. It shares no code with the server. */
final class TransactionSpecification {

  private static final Pattern DECIMAL = Pattern.compile("0|-?[1-9][0-9]{0,18}");
  private static final Seen NOT_FOUND = new Seen(false, 0, 0, 0, "");
  private static final Seen FOUND = new Seen(true, 0, 0, 0, "");

  private final Submission submission;
  private final SortedMap<String, KeyState> keys;

  private TransactionSpecification(Submission submission, SortedMap<String, KeyState> before) {
    this.submission = submission;
    keys = new TreeMap<>(before);
  }

  /**
   * All states that can follow, if the submission runs now and has the results that it was told.
   */
  static List<SortedMap<String, KeyState>> after(
      SortedMap<String, KeyState> before, Submission submission) {
    List<SortedMap<String, KeyState>> states = new ArrayList<>();
    for (SortedMap<String, KeyState> guess : guesses(before, submission)) {
      new TransactionSpecification(submission, guess).run().ifPresent(states::add);
    }
    return states;
  }

  /**
   * What the client could not know: a key may have expired, and a version that nobody has seen may
   * be the compared one.
   */
  private static List<SortedMap<String, KeyState>> guesses(
      SortedMap<String, KeyState> before, Submission submission) {
    List<SortedMap<String, KeyState>> guesses = new ArrayList<>(List.of(before));
    for (String name : submission.keys()) {
      KeyState key = before.get(name);
      if (key != null && key.lifetime().mayBeOver(submission)) {
        List<SortedMap<String, KeyState>> alive = List.copyOf(guesses);
        if (key.lifetime().isOver(submission)) {
          guesses.clear();
        }
        for (SortedMap<String, KeyState> guess : alive) {
          SortedMap<String, KeyState> other = new TreeMap<>(guess);
          other.remove(name);
          guesses.add(other);
        }
      }
    }
    for (Term term : submission.comparisons()) {
      for (SortedMap<String, KeyState> guess : List.copyOf(guesses)) {
        KeyState key = guess.get(term.key());
        if (term.kind() == Kind.VERSION && key != null && key.mayHaveVersion(term.number())) {
          SortedMap<String, KeyState> other = new TreeMap<>(guess);
          other.put(term.key(), key.withHistory(term.number(), key.created()));
          guesses.add(other);
        }
      }
    }
    return guesses;
  }

  private Optional<SortedMap<String, KeyState>> run() {
    SortedMap<String, KeyState> before = new TreeMap<>(keys);
    boolean holds = submission.comparisons().stream().allMatch(this::holds);
    List<Term> branch = holds ? submission.then() : submission.otherwise();
    Ending ending = submission.ending();
    boolean isTold = ending == Ending.THEN_RAN || ending == Ending.ELSE_RAN;
    if (isTold
        && (holds != (ending == Ending.THEN_RAN) || branch.size() != submission.results().size())) {
      return Optional.empty();
    }
    for (int i = 0; i < branch.size(); i++) {
      Optional<Seen> result = run(branch.get(i));
      if (result.isEmpty()) {
        return isTold ? Optional.empty() : Optional.of(before);
      }
      if (isTold && !agrees(branch.get(i), result.get(), submission.results().get(i))) {
        return Optional.empty();
      }
    }
    return ending == Ending.ABORTED ? Optional.empty() : Optional.of(keys);
  }

  private boolean holds(Term term) {
    KeyState key = keys.get(term.key());
    return switch (term.kind()) {
      case ABSENT -> key == null;
      case PRESENT -> key != null;
      case VALUE -> key != null && key.value().equals(term.value());
      case VERSION -> key != null && key.version() == term.number();
      default -> throw new IllegalArgumentException(term + " is no comparison");
    };
  }

  /** The result of an operation; empty if it aborts the transaction. */
  private Optional<Seen> run(Term term) {
    KeyState key = keys.get(term.key());
    return switch (term.kind()) {
      case GET ->
          Optional.of(
              key == null
                  ? NOT_FOUND
                  : new Seen(true, key.version(), key.created(), 0, key.value()));
      case DEL -> Optional.of(keys.remove(term.key()) == null ? NOT_FOUND : FOUND);
      case PUT -> Optional.of(set(term, term.value(), term.value().length()));
      case EXPIRE, PERSIST -> {
        keys.computeIfPresent(
            term.key(), (name, old) -> old.with(Lifetime.of(term.number(), submission)));
        yield Optional.of(key == null ? NOT_FOUND : FOUND);
      }
      case TTL -> Optional.of(key == null ? NOT_FOUND : FOUND);
      case APPEND -> {
        String value = (key == null ? "" : key.value()) + term.value();
        yield Optional.of(set(term, value, value.length()));
      }
      case INCR ->
          sum(key == null ? "0" : key.value(), term.number())
              .map(sum -> set(term, sum.toString(), sum));
      default -> throw new IllegalArgumentException(term + " is no operation");
    };
  }

  private static Optional<Long> sum(String value, long delta) {
    if (!DECIMAL.matcher(value).matches()) {
      return Optional.empty();
    }
    BigInteger old = new BigInteger(value);
    BigInteger sum = old.add(BigInteger.valueOf(delta));
    boolean fits = old.bitLength() < Long.SIZE && sum.bitLength() < Long.SIZE;
    return fits ? Optional.of(sum.longValue()) : Optional.empty();
  }

  private Seen set(Term term, String value, long number) {
    KeyState old = keys.get(term.key());
    long version = submission.version();
    Lifetime kept = old == null ? Lifetime.FOREVER : old.lifetime();
    Lifetime lifetime = term.kind() == Kind.PUT ? Lifetime.of(term.number(), submission) : kept;
    long floor = (old == null || version != 0) ? 0 : Math.max(old.version(), old.floor());
    keys.put(
        term.key(),
        new KeyState(value, version, old == null ? version : old.created(), floor, lifetime));
    return new Seen(true, version, 0, number, "");
  }

  /** Whether a client can have been told this. It may be the first to see a key's history. */
  private boolean agrees(Term term, Seen result, Seen told) {
    KeyState key = keys.get(term.key());
    boolean numberFits =
        (term.kind() == Kind.TTL && key != null)
            ? key.lifetime().mayHaveLeft(told.number())
            : result.number() == told.number();
    if (result.found() != told.found() || !numberFits || !result.value().equals(told.value())) {
      return false;
    }
    if (key == null || told.version() == 0) {
      return true;
    }
    long created = key.created() == 0 ? told.created() : key.created();
    keys.put(term.key(), key.withHistory(told.version(), created));
    return (key.version() == told.version() || key.mayHaveVersion(told.version()))
        && (told.created() == 0 || told.created() == created);
  }
}
