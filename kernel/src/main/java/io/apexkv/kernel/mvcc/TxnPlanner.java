package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRequest;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Chooses the branches of a transaction at a revision, and validates its READs. It has no side
 * effects, so it runs in a log entry, or in a read if the transaction is read-only.
 */
final class TxnPlanner {

  private final KeyspaceMetadata metadata;
  private final CompareEvaluator comparison;
  private final StepPrefetcher prefetcher;
  private final RevisionClause step = new RevisionClause();
  private final RevisionClause following = new RevisionClause();

  // For each chosen operation: its offset in the request, and its mark in the response.
  private int[] starts = new int[RevisionRequest.MAX_STEPS];
  private int[] marks = new int[RevisionRequest.MAX_STEPS];

  private long revision;
  private long compactRevision;
  private int seenBytes;
  private int chosen;
  private boolean isComparing;
  private boolean hasInlineReads;
  private int status;

  TxnPlanner(ItemSource source, KeyspaceMetadata metadata, StepPrefetcher prefetcher) {
    this.metadata = metadata;
    this.prefetcher = prefetcher;
    comparison = new CompareEvaluator(source, metadata);
  }

  void begin(long atRevision) {
    revision = atRevision;
    compactRevision = metadata.compactRevision;
    seenBytes = 0;
    chosen = 0;
    isComparing = false;
    hasInlineReads = false;
    status = RevisionAnswer.OK;
    prefetcher.reset();
  }

  /** Returns true when done, and on all later calls. */
  boolean resume(ByteRange steps) {
    for (; step.setIn(steps, seenBytes); seenBytes += step.bytes()) {
      switch (step.kind()) {
        case RevisionClause.IF, RevisionClause.PUT, RevisionClause.DELETE, RevisionClause.READ ->
            choose();
        case RevisionClause.ELSE -> skipTo(RevisionClause.END, steps);
        case RevisionClause.END, RevisionClause.TALLY -> {}
        default -> {
          if (!compare(steps)) {
            prefetcher.prefetchSteps(steps, seenBytes);
            return false;
          }
        }
      }
    }
    return true;
  }

  /** The error of the first invalid READ, or OK. */
  int status() {
    return status;
  }

  /** The number of chosen operations. */
  int size() {
    return chosen;
  }

  boolean hasInlineReads() {
    return hasInlineReads;
  }

  int offsetOf(int operation) {
    return starts[operation];
  }

  void setMark(int operation, int changes) {
    marks[operation] = changes;
  }

  void putMarks(ByteBuffer results) {
    for (int i = 0; i < chosen; i++) {
      results.putInt(marks[i]);
    }
  }

  private void choose() {
    if (chosen == starts.length) {
      starts = Arrays.copyOf(starts, 2 * chosen);
      marks = Arrays.copyOf(marks, 2 * chosen);
    }
    hasInlineReads |= step.isInlineRead();
    starts[chosen] = seenBytes;
    marks[chosen++] = step.kind() == RevisionClause.IF ? 1 : 0;
    if (step.kind() == RevisionClause.READ && step.number() != 0 && status == RevisionAnswer.OK) {
      if (step.number() > revision) {
        status = RevisionAnswer.FUTURE;
      } else if (step.number() < compactRevision) {
        status = RevisionAnswer.COMPACTED;
      }
    }
  }

  private boolean compare(ByteRange steps) {
    if (!isComparing) {
      comparison.begin(step, revision);
      if (following.setIn(steps, seenBytes + step.bytes())
          && following.kind() == RevisionClause.TALLY) {
        comparison.restore(step, following);
      }
    }
    isComparing = !comparison.resume(step);
    if (!isComparing && !comparison.holds(step)) {
      marks[chosen - 1] = 0;
      skipTo(RevisionClause.ELSE, steps);
    }
    return !isComparing;
  }

  /** Moves on to the ELSE or the END of the current IF. */
  private void skipTo(int kind, ByteRange steps) {
    int depth = 0;
    while (depth > 0 || step.kind() != kind) {
      depth += step.kind() == RevisionClause.IF ? 1 : step.kind() == RevisionClause.END ? -1 : 0;
      seenBytes += step.bytes();
      step.setIn(steps, seenBytes);
    }
  }
}
