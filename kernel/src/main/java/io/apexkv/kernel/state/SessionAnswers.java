package io.apexkv.kernel.state;

import io.apexkv.kernel.session.KeptResults;
import io.apexkv.kernel.session.SessionTable;
import io.apexkv.kernel.state.EntryMachine.Outcome;
import io.apexkv.kernel.wire.ClientAnswer;

/** Converts between outcomes and the codes of a {@link SessionTable}. */
public final class SessionAnswers {

  private SessionAnswers() {}

  /** What a session table keeps of an outcome: the answer's code on the wire. */
  public static int of(Outcome outcome) {
    return switch (outcome) {
      case OK -> ClientAnswer.OK;
      case NOT_FOUND -> ClientAnswer.NOT_FOUND;
      case CAS_FAILED -> ClientAnswer.CAS_FAILED;
      default -> throw new IllegalStateException(outcome + " is not an answer that is kept");
    };
  }

  /** The outcome of a command that was applied before, and had this answer. */
  static Outcome repeated(int answer) {
    if (KeptResults.areIn(answer)) {
      return Outcome.KEPT_RESULTS;
    }
    return switch (answer) {
      case ClientAnswer.OK -> Outcome.OK;
      case ClientAnswer.NOT_FOUND -> Outcome.NOT_FOUND;
      case ClientAnswer.CAS_FAILED -> Outcome.CAS_FAILED;
      default -> throw new IllegalStateException("no answer that is kept has code " + answer);
    };
  }

  /** The outcome of a command that its session does not admit. */
  static Outcome rejection(int admission) {
    return switch (admission) {
      case SessionTable.EXPIRED -> Outcome.SESSION_EXPIRED;
      case SessionTable.FORGOTTEN -> Outcome.ALREADY_ANSWERED;
      default -> Outcome.BEYOND_WINDOW;
    };
  }
}
