package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRequest;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/**
 * The inline READs of a finished transaction. Each runs as a RANGE at its position in the revision,
 * outside the log entry, and its first page is appended to the results. The results are valid after
 * any number of pages, because the client fetches the missing pages.
 */
public final class TxnReads {
  private final ArrayDeque<ByteBuffer> ranges = new ArrayDeque<>();
  private final GrowingBuffer results = new GrowingBuffer();

  private TxnReads(ByteBuffer withoutPages) {
    results.add(withoutPages, 0, withoutPages.position());
  }

  /** Null if the transaction has failed, or has executed no inline READ. */
  static @Nullable TxnReads of(RevisionRequest request, TxnPlanner plan, ByteBuffer results) {
    if (results.get(0) != RevisionAnswer.OK || !plan.hasInlineReads()) {
      return null;
    }
    TxnReads reads = new TxnReads(results);
    RevisionClause step = new RevisionClause();
    for (int i = 0; i < plan.size(); i++) {
      step.setIn(request.clause().body(), plan.offsetOf(i));
      if (step.isInlineRead()) {
        reads.addRange(request, step, results.getInt(RevisionAnswer.MARKS_AT + i * Integer.BYTES));
      }
    }
    return reads;
  }

  private void addRange(RevisionRequest request, RevisionClause step, int changesBefore) {
    long revision = results().getLong(RevisionAnswer.REVISION_AT);
    int position = RevisionClause.WHOLE;
    if (step.number() != 0) {
      revision = step.number();
    } else if (changesBefore < results().getLong(RevisionAnswer.NUMBER_AT)) {
      position = changesBefore;
    }
    ByteBuffer range = ByteBuffer.allocate(RevisionRequest.CLAUSE_AT + step.bytes());
    step.putAsRange(range.putInt(request.keyspace()).putInt(request.owner()), revision, position);
    ranges.addLast(range);
  }

  /** Starts the next READ; false if none is left. */
  public boolean startNext(MvccReader reader) {
    ByteBuffer range = ranges.pollFirst();
    if (range != null) {
      reader.start(range, range.capacity());
    }
    return range != null;
  }

  /** Appends a page, from 0 to its position. False if the page is an error. */
  public boolean add(ByteBuffer page) {
    boolean isOk = page.get(0) == RevisionAnswer.OK;
    if (isOk) {
      results.addInt(page.position());
      results.add(page, 0, page.position());
    }
    return isOk;
  }

  /** The payload of RESULTS, from 0 to the position. */
  public ByteBuffer results() {
    return results.buffer();
  }
}
