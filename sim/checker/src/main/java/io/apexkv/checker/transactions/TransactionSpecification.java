package io.apexkv.checker.transactions;

import io.apexkv.checker.transactions.KeyState.Ticket;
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

  private static final int CASES_SHIFT = 56;
  private static final int LEASE_KEYS = 1024;
  static final int LOCK_TICKETS = 256;

  private final Submission submission;
  private final Partitions partitions;
  private final SortedMap<String, KeyState> before;
  private final SortedMap<String, KeyState> keys;

  /** The key by which a guard has named a lease, as it was then. */
  private Optional<KeyState> leaseGuard = Optional.empty();

  /** A bit for each EXPIRE_IF that is still to run: whether it applies, if that is uncertain. */
  private int choices;

  private TransactionSpecification(
      Submission submission,
      SortedMap<String, KeyState> before,
      int choices,
      Partitions partitions) {
    this.partitions = partitions;
    this.choices = choices;
    this.submission = submission;
    this.before = before;
    keys = new TreeMap<>(before);
  }

  /**
   * All states that can follow, if the submission runs now and has the results that it was told.
   *
   * @param nowNanos the latest time at which it can run: the first answer to it, or to a submission
   *     that comes after it
   */
  static List<SortedMap<String, KeyState>> after(
      SortedMap<String, KeyState> before, Submission submission, long nowNanos) {
    return after(before, submission, nowNanos, _ -> 0);
  }

  /** For a store whose partitions each count their own versions. */
  static List<SortedMap<String, KeyState>> after(
      SortedMap<String, KeyState> before,
      Submission submission,
      long nowNanos,
      Partitions partitions) {
    List<SortedMap<String, KeyState>> states = new ArrayList<>();
    int ways = 1 << (conditions(submission.then()) + conditions(submission.otherwise()));
    for (SortedMap<String, KeyState> guess : guesses(before, submission, nowNanos)) {
      for (int choices = 0; choices < ways; choices++) {
        new TransactionSpecification(submission, guess, choices, partitions)
            .run()
            .ifPresent(states::add);
      }
    }
    return states;
  }

  private static int conditions(List<Term> terms) {
    int count = 0;
    for (Term term : terms) {
      count += term.kind() == Kind.EXPIRE_IF ? 1 : 0;
    }
    return count;
  }

  /**
   * What the client could not know: something may have expired, and a version that nobody has seen
   * may be the compared one.
   */
  private static List<SortedMap<String, KeyState>> guesses(
      SortedMap<String, KeyState> before, Submission submission, long nowNanos) {
    List<SortedMap<String, KeyState>> guesses = Expiries.possible(before, submission, nowNanos);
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
    Ending ending = submission.ending();
    boolean isTold = ending == Ending.THEN_RAN || ending == Ending.ELSE_RAN;
    if (!submission.comparisons().stream().allMatch(this::passes)) {
      return isTold ? Optional.empty() : Optional.of(before);
    }
    boolean holds = submission.comparisons().stream().allMatch(this::holds);
    List<Term> branch = holds ? submission.then() : submission.otherwise();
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

  /** False if the term is a guard that stops the transaction. */
  private boolean passes(Term term) {
    KeyState key = keys.get(term.key());
    return switch (term.kind()) {
      case FENCE ->
          key != null && key.isLock() && key.tickets().getFirst().token() == term.number();
      case LEASE -> {
        leaseGuard = Optional.ofNullable(key);
        yield key != null
            && key.lease() != 0
            && (term.number() == 0 || term.number() == key.lease());
      }
      default -> true;
    };
  }

  private boolean holds(Term term) {
    KeyState key = keys.get(term.key());
    return switch (term.kind()) {
      case FENCE, LEASE -> true;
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
      case PUT, PUT_KEEP_TTL -> Optional.of(set(term, term.value(), term.value().length()));
      case GRANT ->
          key == null || key.namesLease()
              ? Optional.of(set(term, term.value(), term.value().length()))
              : Optional.empty();
      case EXPIRE, PERSIST -> {
        keys.computeIfPresent(
            term.key(), (name, old) -> old.with(Lifetime.of(term.number(), submission), 0));
        yield Optional.of(key == null ? NOT_FOUND : FOUND);
      }
      case EXPIRE_IF -> Optional.of(key == null ? NOT_FOUND : expireIf(term, key));
      case TTL ->
          Optional.of(key == null ? NOT_FOUND : new Seen(true, 0, 0, key.value().length(), ""));
      case APPEND -> {
        String value = (key == null ? "" : key.value()) + term.value();
        yield Optional.of(set(term, value, value.length()));
      }
      case INCR ->
          sum(key == null ? "0" : key.value(), term.number())
              .map(sum -> set(term, sum.toString(), sum));
      case PUT_LEASED -> {
        Seen result = set(term, term.value(), term.value().length());
        long lease = leaseGuard.orElseThrow().lease();
        long count = keys.values().stream().filter(each -> each.lease() == lease).count();
        yield count > LEASE_KEYS ? Optional.empty() : Optional.of(result);
      }
      case RENEW, REVOKE -> Optional.of(key == null ? NOT_FOUND : changeLease(term, key.lease()));
      case LOCK, RENEW_LOCK, UNLOCK ->
          key != null && !key.isLock()
              ? Optional.empty()
              : changeLock(term, key == null ? List.of() : key.tickets());
      default -> throw new IllegalArgumentException(term + " is no operation");
    };
  }

  private Seen expireIf(Term term, KeyState key) {
    long wanted = term.number() >>> CASES_SHIFT;
    long millis = term.number() - (wanted << CASES_SHIFT);
    int possible = key.lifetime().cases(millis, submission);
    boolean isChosen = (choices & 1) != 0;
    choices >>= 1;
    if ((possible & wanted) == 0 || ((possible & ~wanted) != 0 && !isChosen)) {
      return NOT_FOUND;
    }
    if (millis == 0) {
      keys.remove(term.key());
    } else {
      keys.put(term.key(), key.with(Lifetime.of(millis, submission), 0));
    }
    return FOUND;
  }

  private Seen changeLease(Term term, long lease) {
    if (lease == 0) {
      return NOT_FOUND;
    }
    if (term.kind() == Kind.REVOKE) {
      Expiries.endLease(keys, lease);
    } else {
      Lifetime renewed = Lifetime.renewable(term.number(), submission);
      keys.replaceAll((name, key) -> key.lease() == lease ? key.with(renewed, lease) : key);
    }
    return FOUND;
  }

  /** The number of the result is the place of the ticket. */
  private Optional<Seen> changeLock(Term term, List<Ticket> queue) {
    List<Ticket> tickets = new ArrayList<>(queue);
    int place = placeOf(term.number(), queue);
    if (term.kind() == Kind.LOCK) {
      place = tickets.size();
      tickets.add(new Ticket(submission.version(), Lifetime.renewable(term.number(), submission)));
    } else if (place < 0) {
      return Optional.of(NOT_FOUND);
    } else if (term.kind() == Kind.UNLOCK) {
      Expiries.endTicket(keys, term.key(), tickets.get(place));
      return Optional.of(FOUND);
    } else {
      long millis = tickets.get(place).lifetime().millis();
      tickets.set(place, new Ticket(term.number(), Lifetime.renewable(millis, submission)));
    }
    keys.put(term.key(), KeyState.lock(tickets));
    Seen result = new Seen(true, tickets.get(place).token(), 0, place, "");
    return tickets.size() > LOCK_TICKETS ? Optional.empty() : Optional.of(result);
  }

  private static int placeOf(long token, List<Ticket> tickets) {
    for (int place = 0; place < tickets.size(); place++) {
      if (tickets.get(place).token() == token) {
        return place;
      }
    }
    return -1;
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
    long version = submission.version(term.key(), partitions);
    Lifetime lifetime = old == null ? Lifetime.FOREVER : old.lifetime();
    long lease = old == null ? 0 : old.lease();
    if (term.kind() == Kind.PUT_LEASED) {
      lifetime = leaseGuard.orElseThrow().lifetime();
      lease = leaseGuard.orElseThrow().lease();
    } else if (term.kind() == Kind.PUT) {
      lifetime = Lifetime.of(term.number(), submission);
      lease = 0;
    } else if (term.kind() == Kind.GRANT) {
      lifetime = Lifetime.renewable(term.number(), submission);
      lease = version != 0 ? version : -submission.invoked().order();
    }
    long floor = (old == null || version != 0) ? 0 : Math.max(old.version(), old.floor());
    keys.put(
        term.key(),
        new KeyState(
            value,
            version,
            old == null ? version : old.created(),
            floor,
            lifetime,
            lease,
            List.of()));
    return new Seen(true, version, 0, number, "");
  }

  /** Whether a client can have been told this. It may be the first to see a key's history. */
  private boolean agrees(Term term, Seen result, Seen told) {
    if (term.kind() == Kind.LOCK || term.kind() == Kind.RENEW_LOCK) {
      return result.found() == told.found()
          && result.version() == told.version()
          && (result.number() == 0) == (told.number() == 0);
    }
    KeyState key = keys.get(term.key());
    if (key != null && key.isLock()) {
      return result.found() == told.found();
    }
    boolean numberFits =
        (term.kind() == Kind.TTL && term.number() == 0 && key != null)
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
