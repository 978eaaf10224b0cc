package io.apexkv.client.history;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Runs one MVCC transaction. The response has the branches taken, the change count after each step,
 * and small read results. Other reads are sent afterwards, each at its position within the
 * revision.
 */
final class TransactionCall {

  private final HistoryCalls calls;
  private final HistoryStep root;
  private final HistoryCallback<StepResult> then;

  /** Takes the reads that the response does not complete; null to send them. */
  private final @Nullable Consumer<PinnedRange> deferred;

  /** The results of the completed reads, in order; null for a deferred read. */
  private final List<@Nullable RangeResult> found = new ArrayList<>();

  /** The key and value bytes read so far. They count against the size limit of each later read. */
  private long foundBytes;

  private List<HistoryReply> inlinePages = List.of();

  // The position of the current pass over the response.
  private int marks;
  private int reads;
  private int changes;

  TransactionCall(
      HistoryCalls calls,
      HistoryStep root,
      @Nullable Consumer<PinnedRange> deferred,
      HistoryCallback<StepResult> then) {
    this.calls = calls;
    this.root = root;
    this.deferred = deferred;
    this.then = then;
  }

  void begin() {
    List<ClauseBuilder> clauses = new ArrayList<>();
    encode(root, clauses);
    for (ClauseBuilder clause : clauses) {
      if (clause.comparesRange()) {
        new RangeTallies(calls, clauses, then.after(tallied -> submit(tallied, clauses))).begin();
        return;
      }
    }
    submit(clauses, clauses);
  }

  private void submit(List<ClauseBuilder> steps, List<ClauseBuilder> withoutTallies) {
    boolean hasTallies = steps.size() > withoutTallies.size();
    boolean isLong = steps.size() > RevisionRequest.MAX_STEPS;
    calls.send(
        new ClauseBuilder(RevisionClause.TRANSACT)
            .option(RevisionClause.HAS_TALLIES, hasTallies || isLong)
            .body(steps),
        HistoryCallback.of(
            reply -> {
              inlinePages = reply.inlinePages(skipMarks(root, reply, 0));
              resume(reply);
            },
            failure -> {
              if (hasTallies && RangeTallies.areRefused(failure)) {
                submit(withoutTallies, withoutTallies);
              } else {
                then.failed(failure);
              }
            }));
  }

  private static void encode(HistoryStep step, List<ClauseBuilder> clauses) {
    if (step instanceof HistoryStep.Put put) {
      byte[] value = put.value();
      Long lease = put.lease();
      clauses.add(
          new ClauseBuilder(RevisionClause.PUT)
              .key(put.key())
              .body(value == null ? ClauseBuilder.NONE : value)
              .number(lease == null ? 0 : lease)
              .option(RevisionClause.KEEPS_VALUE, value == null)
              .option(RevisionClause.KEEPS_LEASE, lease == null));
    } else if (step instanceof HistoryStep.Delete delete) {
      clauses.add(new ClauseBuilder(RevisionClause.DELETE).keys(delete.keys()));
    } else if (step instanceof HistoryStep.Read read) {
      clauses.add(
          RangePaginator.encode(RevisionClause.READ, read.query())
              .option(RevisionClause.INLINE, true));
    } else if (step instanceof HistoryStep.If choice) {
      clauses.add(new ClauseBuilder(RevisionClause.IF));
      choice.comparisons().forEach(comparison -> clauses.add(encode(comparison)));
      choice.then().forEach(inner -> encode(inner, clauses));
      clauses.add(new ClauseBuilder(RevisionClause.ELSE));
      choice.otherwise().forEach(inner -> encode(inner, clauses));
      clauses.add(new ClauseBuilder(RevisionClause.END));
    }
  }

  private static ClauseBuilder encode(KeyComparison comparison) {
    return new ClauseBuilder(RevisionClause.HAS_WRITES + comparison.field().ordinal())
        .option(comparison.relation().orders, true)
        .keys(comparison.keys())
        .number(comparison.number())
        .body(comparison.value());
  }

  /** Returns the index of the first mark after those of a step. */
  private static int skipMarks(HistoryStep step, HistoryReply reply, int mark) {
    int next = mark + 1;
    if (step instanceof HistoryStep.If choice) {
      for (HistoryStep inner : reply.mark(mark) != 0 ? choice.then() : choice.otherwise()) {
        next = skipMarks(inner, reply, next);
      }
    }
    return next;
  }

  private void resume(HistoryReply reply) {
    marks = 0;
    reads = 0;
    changes = 0;
    StepResult result = resultOf(root, reply);
    if (result != null) {
      then.succeeded(result);
    }
  }

  /** Null if a read has to be sent first. The walk begins again after it. */
  private @Nullable StepResult resultOf(HistoryStep step, HistoryReply reply) {
    int before = changes;
    int mark = reply.mark(marks++);
    if (step instanceof HistoryStep.If choice) {
      List<StepResult> results = new ArrayList<>();
      for (HistoryStep inner : mark != 0 ? choice.then() : choice.otherwise()) {
        StepResult result = resultOf(inner, reply);
        if (result == null) {
          return null;
        }
        results.add(result);
      }
      return new StepResult(revision(reply), changes - before, null, mark != 0, results);
    }
    changes = mark;
    if (!(step instanceof HistoryStep.Read read)) {
      return new StepResult(revision(reply), changes - before, null, true, List.of());
    }
    if (reads == found.size() && !read(read.query(), reply)) {
      return null;
    }
    return new StepResult(revision(reply), 0, found.get(reads++), true, List.of());
  }

  /** The revision rises with the first change. The answer's number counts all of them. */
  private long revision(HistoryReply reply) {
    return changes == 0 && reply.number() > 0 ? reply.revision() - 1 : reply.revision();
  }

  /** Returns true if an inline page has completed the read, or if the read is deferred. */
  private boolean read(RangeQuery query, HistoryReply reply) {
    HistoryReply first = reads < inlinePages.size() ? inlinePages.get(reads) : null;
    boolean isInline = first != null && first.isLastPage();
    int position = changes == 0 || changes == reply.number() ? RevisionClause.WHOLE : changes;
    if (!isInline && deferred != null) {
      deferred.accept(new PinnedRange(query, revision(reply), position));
      found.add(null);
      return true;
    }
    HistoryCallback<RangeResult> next =
        HistoryCallback.of(
            result -> {
              found.add(result);
              result
                  .versions()
                  .forEach(each -> foundBytes += each.key().length + each.value().length);
              if (!isInline) {
                resume(reply);
              }
            },
            failure -> then.failed(reply.number() == 0 ? failure : applied(reply, failure)));
    RangePaginator pages =
        new RangePaginator(calls, query.mostBytes(query.mostBytes() - foundBytes), next);
    pages.pinRevision(revision(reply), position);
    if (first == null) {
      pages.begin();
    } else {
      pages.take(first);
    }
    return isInline && reads < found.size();
  }

  private static HistoryFailure applied(HistoryReply reply, HistoryFailure ofRead) {
    return HistoryFailure.unknown(
        "UNKNOWN: the transaction has made revision "
            + reply.revision()
            + ", but its reads have failed ("
            + ofRead.message()
            + ")");
  }
}
