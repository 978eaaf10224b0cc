package io.apexkv.kernel.store.wal;

import java.util.ArrayList;
import java.util.List;

/** The corrupt log batches that recovery skipped. No read of the log may touch them. */
final class LostBatches {

  /** In the order of the log. */
  private final List<BatchRef> batches = new ArrayList<>();

  void add(BatchRef batch) {
    batches.add(batch);
  }

  boolean isEmpty() {
    return batches.isEmpty();
  }

  /** Where the first batch from this place on begins that is not lost. */
  int skip(long segment, int offset) {
    int next = offset;
    for (int i = 0; i < batches.size(); i++) {
      BatchRef lost = batches.get(i);
      next = lost.segment == segment && lost.offset == next ? lost.end() : next;
    }
    return next;
  }

  /** Where the next lost batch of a segment begins; {@code end} if none does before that. */
  int next(long segment, int offset, int end) {
    for (int i = 0; i < batches.size(); i++) {
      BatchRef lost = batches.get(i);
      if (lost.segment == segment && lost.offset >= offset) {
        return Math.min(end, lost.offset);
      }
    }
    return end;
  }

  /** Whether a lost batch of a segment ends after this place. */
  boolean reaches(long segment, int offset) {
    for (BatchRef lost : batches) {
      if (lost.segment == segment && lost.end() > offset) {
        return true;
      }
    }
    return false;
  }

  /** Whether a segment's heads are lost, so that the log cannot begin with it. */
  boolean lacksHeads(long segment) {
    return skip(segment, 0) > 0;
  }
}
