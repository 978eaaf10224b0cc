package io.apexkv.client.history;

import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.RevisionRow;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Reads the payload of a {@link RevisionAnswer}. */
record HistoryReply(ByteBuffer payload) {

  int status() {
    return payload.get(0) & 0xFF;
  }

  long revision() {
    return payload.getLong(RevisionAnswer.REVISION_AT);
  }

  long floor() {
    return payload.getLong(RevisionAnswer.FLOOR_AT);
  }

  long number() {
    return payload.getLong(RevisionAnswer.NUMBER_AT);
  }

  int position() {
    return payload.getInt(RevisionAnswer.POSITION_AT);
  }

  /** The mark of a step that ran, from 0. */
  int mark(int step) {
    return payload.getInt(RevisionAnswer.MARKS_AT + step * Integer.BYTES);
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
