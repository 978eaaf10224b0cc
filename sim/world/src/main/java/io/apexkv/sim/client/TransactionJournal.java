package io.apexkv.sim.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.apexkv.checker.transactions.Partitions;
import io.apexkv.checker.transactions.Submission;
import io.apexkv.checker.transactions.Submission.Ending;
import io.apexkv.checker.transactions.Submission.Moment;
import io.apexkv.checker.transactions.Submission.Seen;
import io.apexkv.checker.transactions.Submission.Term;
import io.apexkv.client.core.OperationResult;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.TransactionResult;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.sim.plan.Cluster;
import io.apexkv.sim.world.World;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * The transactions that clients asked for and what they were told, for the checker. A plain GET,
 * PUT, DEL or CAS is written down as the transaction that it is a short form of.
 */
public final class TransactionJournal implements Partitions {

  private static final Seen NOT_FOUND = new Seen(false, 0, 0, 0, "");

  /** A bound on a term's bytes besides its key and value. The head of a slice has two of these. */
  private static final int TERM_BYTES = 32;

  /** Failures that depend on the keys, and so have a place in the order. */
  private static final List<String> ABORTS =
      List.of(
          "NOT_A_NUMBER",
          "OVERFLOW",
          "FENCED",
          "LEASE_ENDED",
          "LEASE_FULL",
          "NOT_A_LOCK",
          "LOCK_FULL",
          "NAME_TAKEN");

  /** Null where one has certainly failed. */
  private final List<@Nullable Submission> submissions = new ArrayList<>();

  private final World world;
  private final Placement placement;
  private long events;

  /** An empty journal. */
  public TransactionJournal(World world) {
    this.world = world;
    placement = world.plan().cluster().placement();
  }

  @Override
  public long of(String key) {
    return placement.groupOf(ByteBuffer.wrap(key.getBytes(ISO_8859_1)), 0, key.length());
  }

  /** A slice must fit one value. Each term may also store or return the bytes of all others. */
  @Override
  public boolean maySlice(List<Term> terms) {
    Cluster cluster = world.plan().cluster();
    int maxBytes = cluster.limits().maxValueBytes();
    long bytes = 2 * TERM_BYTES;
    for (Term term : terms) {
      bytes += TERM_BYTES + term.key().length() + term.value().length();
    }
    return IntStream.rangeClosed(1, cluster.nodes())
            .anyMatch(node -> terms.size() > cluster.knobsOf(node).get(Knob.TXN_SLICE_CLAUSES))
        || bytes > maxBytes
        || terms.size() * bytes > maxBytes + Limits.MAX_KEY_BYTES;
  }

  /** All that did not certainly fail. */
  public List<Submission> submissions() {
    return submissions.stream().filter(Objects::nonNull).map(Objects::requireNonNull).toList();
  }

  /** How many read-only transactions, or else others, ran a branch and were answered. */
  public long acknowledged(boolean areReads) {
    return submissions().stream()
        .filter(each -> each.ending() == Ending.THEN_RAN || each.ending() == Ending.ELSE_RAN)
        .map(each -> each.ending() == Ending.THEN_RAN ? each.then() : each.otherwise())
        .filter(branch -> branch.stream().allMatch(TransactionJournal::isRead) == areReads)
        .count();
  }

  private static boolean isRead(Term term) {
    return term.kind() == Submission.Kind.GET || term.kind() == Submission.Kind.TTL;
  }

  /** A client asks; returns the number for {@link #ended}. Until then its outcome is unknown. */
  public int invoked(Transaction transaction) {
    return invoked(transaction.clauses());
  }

  /** The same for clauses that the Java client cannot make. */
  public int invoked(List<Transaction.Clause> clauses) {
    submissions.add(
        new Submission(
            terms(clauses, Clauses.IF),
            terms(clauses, Clauses.THEN),
            terms(clauses, Clauses.ELSE),
            now(),
            Moment.NEVER,
            Ending.UNKNOWN,
            List.of()));
    return submissions.size() - 1;
  }

  /** A client is told an outcome. */
  public void ended(int number, Outcome outcome) {
    Submission asked = Objects.requireNonNull(submissions.get(number));
    submissions.set(
        number,
        switch (outcome) {
          case TransactionResult result ->
              told(
                  asked,
                  result.succeeded() ? Ending.THEN_RAN : Ending.ELSE_RAN,
                  result.results().stream().map(TransactionJournal::seen).toList());
          case Outcome.Value found -> told(asked, new Seen(true, 0, 0, 0, text(found.bytes())));
          case Outcome.Item item ->
              told(asked, new Seen(true, item.version(), item.created(), 0, text(item.value())));
          case Outcome.NotFound() -> told(asked, NOT_FOUND);
          case Outcome.Done() ->
              told(asked, new Seen(true, 0, 0, asked.then().getFirst().value().length(), ""));
          case Outcome.CasFailed() -> told(asked, Ending.ELSE_RAN, List.of());
          case Outcome.Failed(String message) ->
              isAbort(message) ? told(asked, Ending.ABORTED, List.of()) : null;
          case Outcome.Unknown unknown -> asked;
          default -> throw new IllegalArgumentException("no transaction ends with " + outcome);
        });
  }

  private static boolean isAbort(String message) {
    return ABORTS.stream().anyMatch(word -> message.startsWith(word + ":"));
  }

  private Submission told(Submission asked, Seen result) {
    return told(asked, Ending.THEN_RAN, List.of(result));
  }

  private Submission told(Submission asked, Ending ending, List<Seen> results) {
    return new Submission(
        asked.comparisons(),
        asked.then(),
        asked.otherwise(),
        asked.invoked(),
        now(),
        ending,
        results);
  }

  private Moment now() {
    return new Moment(
        ++events,
        world.calendar().latestNanos(),
        world.traced(Trace.LEADER),
        world.stalls().count());
  }

  private static List<Term> terms(List<Transaction.Clause> clauses, int section) {
    return clauses.stream()
        .filter(clause -> clause.section() == section)
        .map(
            clause ->
                new Term(
                    Submission.Kind.valueOf(clause.kind().name()),
                    text(clause.key()),
                    clause.number(),
                    text(clause.value())))
        .toList();
  }

  private static Seen seen(OperationResult result) {
    byte[] value = result.value();
    String text = value == null ? "" : text(value);
    return new Seen(result.found(), result.version(), result.created(), result.number(), text);
  }

  /** A key or value as the checker has it: one character for each byte. */
  public static String text(byte[] bytes) {
    return new String(bytes, ISO_8859_1);
  }
}
