package io.apexkv.junit;

import io.apexkv.client.core.Completion;
import io.apexkv.kernel.wire.ClientAnswer;

/** Decides which answers one client loses. It loses only answers to requests that were applied. */
final class LostAnswers {

  private boolean losesNext;
  private boolean doomsNextWrite;

  /** Writes under way that will never get an answer. */
  private int doomed;

  void next() {
    losesNext = true;
  }

  void allToNextWrite() {
    doomsNextWrite = true;
  }

  /** No answer is lost any more. */
  void none() {
    losesNext = false;
    doomsNextWrite = false;
    doomed = 0;
  }

  /** The client begins a write; returns the completion to submit with it. */
  Completion writing(Completion completion) {
    if (!doomsNextWrite) {
      return completion;
    }
    doomsNextWrite = false;
    doomed++;
    return outcome -> {
      doomed = Math.max(0, doomed - 1);
      completion.completed(outcome);
    };
  }

  /** An answer with this code arrives; true if it is lost. */
  boolean loses(int code) {
    boolean isLost = isResult(code) && (losesNext || doomed > 0);
    losesNext &= !isLost;
    return isLost;
  }

  private static boolean isResult(int code) {
    return switch (code) {
      case ClientAnswer.OK,
          ClientAnswer.VALUE,
          ClientAnswer.NOT_FOUND,
          ClientAnswer.CAS_FAILED,
          ClientAnswer.ITEM,
          ClientAnswer.RESULTS,
          ClientAnswer.PAGE ->
          true;
      default -> false;
    };
  }
}
