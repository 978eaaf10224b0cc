package io.apexkv.kernel.session;

import io.apexkv.kernel.store.Records;
import java.nio.ByteBuffer;

/**
 * Writes the sessions of a table into a snapshot, each once, as {@link SavedSession} describes
 * them: those that never worked first, and within both kinds the least recently used first.
 *
 * <p>The table must not change until all are written: entries wait meanwhile.
 */
public final class SessionSweep {

  /** Where the sessions go. */
  public interface Output {

    /** Bytes that it takes now. */
    int roomBytes();

    /** The next bytes of the sessions. */
    void bytes(ByteBuffer buffer, int offset, int length);
  }

  private final SessionTable table;
  private final SessionRow row = new SessionRow();
  private final ByteBuffer fixed = ByteBuffer.allocate(SavedSession.FIXED_BYTES);
  private final PendingTtlReset reset;
  private int writtenOutages;
  private long next;

  /** Of the next session: how many answers were looked at for results; -1 until it is written. */
  private int looked = -1;

  /** From the first session on. */
  public SessionSweep(SessionTable table) {
    this.table = table;
    reset = table.pendingTtlReset();
    next = table.firstToSave();
  }

  /** Writes sessions as long as the next one finds room; true when all are written. */
  public boolean sweep(Output output) {
    for (; writtenOutages < reset.outages().size(); writtenOutages++) {
      if (SavedSession.FIXED_BYTES > output.roomBytes()) {
        return false;
      }
      SavedSession.writeOutage(reset.outages().get(writtenOutages), reset.doneMillis(), fixed);
      output.bytes(fixed, 0, SavedSession.FIXED_BYTES);
    }
    while (next != Records.NONE) {
      row.pointAt(table.records(), next);
      int answers = row.answers();
      if ((looked < 0 && !writeSession(answers, output)) || !writeResults(answers, output)) {
        return false;
      }
      looked = -1;
      next = table.nextToSave(row);
    }
    return true;
  }

  private boolean writeSession(int answers, Output output) {
    if (SavedSession.FIXED_BYTES + answers * SessionRow.ANSWER_BYTES > output.roomBytes()) {
      return false;
    }
    SavedSession.writeFixed(row, answers, fixed);
    output.bytes(fixed, 0, SavedSession.FIXED_BYTES);
    row.writeAnswers(answers, output);
    looked = 0;
    return true;
  }

  private boolean writeResults(int answers, Output output) {
    for (; looked < answers; looked++) {
      long number = row.lowest() + looked;
      if (row.answer(number) == KeptResults.IN_SLOT) {
        KeptResults results = table.results(row.id(), number);
        if (SavedSession.FIXED_BYTES + results.length() > output.roomBytes()) {
          return false;
        }
        SavedSession.writeBeforeResults(row.id(), number, results.length(), fixed);
        output.bytes(fixed, 0, SavedSession.FIXED_BYTES);
        output.bytes(results.buffer(), results.offset(), results.length());
      }
    }
    return true;
  }
}
