package io.apexkv.checker.transactions;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * A transaction that did not certainly fail, as its client saw it. A plain read or write is a
 * transaction of one key.
 *
 * @param comparisons that choose the branch
 * @param then operations for the case that all comparisons hold
 * @param otherwise operations for the other case
 * @param invoked when the client asked
 * @param returned when it was answered; {@link Moment#NEVER} if the outcome is unknown
 * @param results of the operations that ran
 */
public record Submission(
    List<Term> comparisons,
    List<Term> then,
    List<Term> otherwise,
    Moment invoked,
    Moment returned,
    Ending ending,
    List<Seen> results) {

  /** What a term does with its key. */
  public enum Kind {
    ABSENT,
    PRESENT,
    VALUE,
    VERSION,
    GET,
    PUT,
    DEL,
    INCR,
    APPEND,
    EXPIRE,
    PERSIST,
    /** With the number 1, it reads the length of the value instead. */
    TTL,
    FENCE,
    LEASE,
    GRANT,
    PUT_LEASED,
    RENEW,
    REVOKE,
    LOCK,
    RENEW_LOCK,
    UNLOCK,
    PUT_KEEP_TTL,
    /** Its number has cases in the highest byte: 1 never, 2 sooner, 4 same, 8 later. */
    EXPIRE_IF;

    /** Whether its result has the version of its own transaction. */
    boolean tellsVersion() {
      return switch (this) {
        case PUT, PUT_KEEP_TTL, INCR, APPEND, GRANT, PUT_LEASED, LOCK -> true;
        default -> false;
      };
    }
  }

  /** How it ended. */
  public enum Ending {
    THEN_RAN,
    ELSE_RAN,
    /** A guard or an operation failed, and nothing was changed. */
    ABORTED,
    /** It may have run, at any time after it was invoked. */
    UNKNOWN
  }

  /** A comparison or an operation. The number of PUT and EXPIRE is a time to live in ms, or 0. */
  public record Term(Kind kind, String key, long number, String value) {
    @Override
    public String toString() {
      String shown = value.length() > 24 ? value.substring(0, 24) + "..." : value;
      return (kind + " " + key + " " + shown).strip() + (number == 0 ? "" : " " + number);
    }
  }

  /**
   * The result of an operation.
   *
   * @param version 0 if the client was not told
   * @param created 0 if the client was not told
   * @param number the sum of an increment, the length of a value that was set, a time to live in ms
   *     (-1: none), or 0
   * @param value what a read found, or empty
   */
  public record Seen(boolean found, long version, long created, long number, String value) {}

  /**
   * When something happened.
   *
   * @param order its place among all invocations and answers
   * @param nanos true time
   * @param elections how many leaders were elected so far
   * @param stalls grows whenever a leader stalls for so long that leases and locks get fresh time
   */
  public record Moment(long order, long nanos, long elections, long stalls) {
    /** Later than all others. */
    public static final Moment NEVER = new Moment(Long.MAX_VALUE, Long.MAX_VALUE, -1, -1);
  }

  /** The keys of all its terms. */
  public List<String> keys() {
    List<String> keys = new ArrayList<>();
    TreeSet<String> seen = new TreeSet<>();
    for (List<Term> terms : List.of(comparisons, then, otherwise)) {
      for (Term term : terms) {
        if (seen.add(term.key())) {
          keys.add(term.key());
        }
      }
    }
    return keys;
  }

  Stream<Term> terms() {
    return Stream.of(comparisons, then, otherwise).flatMap(List::stream);
  }

  /** The operations that its results belong to. */
  List<Term> ran() {
    return switch (ending) {
      case THEN_RAN -> then;
      case ELSE_RAN -> otherwise;
      case ABORTED, UNKNOWN -> List.of();
    };
  }

  /** Whether its keys are in several partitions. */
  public boolean spansPartitions(ToLongFunction<String> partitionOf) {
    return keys().stream().mapToLong(partitionOf).distinct().count() > 1;
  }

  /** The version of the first value that it set; 0 if none was told. */
  long version() {
    return version("", _ -> 0);
  }

  /**
   * The version that it gave to a key's partition; 0 if none was told. If the partition may have
   * several slices, only the key's own result counts.
   */
  long version(String key, Partitions partitions) {
    long partition = partitions.of(key);
    List<Term> ran = ran();
    for (int i = 0; i < Math.min(ran.size(), results.size()); i++) {
      String other = ran.get(i).key();
      if (ran.get(i).kind().tellsVersion()
          && (other.equals(key)
              || (partitions.of(other) == partition && !mayBeSliced(partition, partitions)))) {
        return results.get(i).version();
      }
    }
    return 0;
  }

  private boolean mayBeSliced(long partition, Partitions partitions) {
    return spansPartitions(partitions::of)
        && terms().noneMatch(term -> term.kind() == Kind.LEASE)
        && partitions.maySlice(
            terms().filter(term -> partitions.of(term.key()) == partition).toList());
  }

  @Override
  public String toString() {
    List<String> told =
        results.stream()
            .map(
                seen ->
                    seen.found
                        ? new Term(Kind.VALUE, "v" + seen.version, seen.number, seen.value)
                            .toString()
                        : "not found")
            .toList();
    return "if "
        + comparisons
        + " then "
        + then
        + " else "
        + otherwise
        + ": "
        + ending
        + " "
        + told;
  }
}
