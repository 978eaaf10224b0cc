package io.apexkv.client.history;

import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.RevisionRow;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Decodes the response to an MVCC request; see {@link RevisionAnswer}. */
record HistoryReply(ByteBuffer payload) {

  int status() {
    return payload.get(0) & 0xFF;
  }

  long revision() {
    return payload.getLong(RevisionAnswer.REVISION_AT);
  }

  long compactRevision() {
    return payload.getLong(RevisionAnswer.COMPACT_REVISION_AT);
  }

  long number() {
    return payload.getLong(RevisionAnswer.NUMBER_AT);
  }

  int position() {
    return payload.getInt(RevisionAnswer.POSITION_AT);
  }

  /** The result of the n-th executed step, from 0: the branch taken, or the changes so far. */
  int mark(int step) {
    return payload.getInt(RevisionAnswer.MARKS_AT + step * Integer.BYTES);
  }

  /** The first pages of a transaction's first reads, which follow its marks. */
  List<HistoryReply> inlinePages(int marks) {
    List<HistoryReply> pages = new ArrayList<>();
    int at = RevisionAnswer.MARKS_AT + marks * Integer.BYTES;
    for (; at < payload.capacity(); at += Integer.BYTES + payload.getInt(at)) {
      pages.add(new HistoryReply(payload.slice(at + Integer.BYTES, payload.getInt(at))));
    }
    return pages;
  }

  boolean isLastPage() {
    return rows().stream().noneMatch(row -> row.kind() == RevisionRow.REST);
  }

  List<RevisionRow> rows() {
    int bytes = payload.capacity() - RevisionAnswer.ROWS_AT;
    ByteRange all = new ByteRange().set(payload, RevisionAnswer.ROWS_AT, bytes);
    List<RevisionRow> rows = new ArrayList<>();
    int done = 0;
    for (RevisionRow row = new RevisionRow(); row.setIn(all, done); row = new RevisionRow()) {
      rows.add(row);
      done += row.bytes();
    }
    return rows;
  }
}
