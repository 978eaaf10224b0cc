package io.apexkv.server.protocol;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.kernel.wire.LongTxn;
import io.apexkv.server.protocol.ClausePlan.Clause;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A part of an errand: lets one group run some clauses in one atomic step. That is a TXN if they
 * fit into one, and else a {@link LongRequest}. Only what certainly did nothing is sent again.
 */
final class GroupRequest implements Errand {

  /** So often a request is sent, at most, if it gets BUSY. */
  static final int ATTEMPTS = 32;

  private final Conversation talk;
  private final long group;
  private final List<Clause> clauses;
  private final boolean isOptional;
  private final LevelWait levelWait;
  private final long bytes;
  private boolean isLong;
  private int attempts;
  private @Nullable LongRequest longRequest;
  private @Nullable ByteBuffer results;

  /**
   * @param clauses valid ones, at least one, ordered by section
   * @param isOptional whether the errand has another way; then no effort is made for a long one
   * @throws RedisError if no transaction can have so many bytes
   */
  GroupRequest(Conversation talk, long group, List<Clause> clauses, boolean isOptional) {
    this.talk = talk;
    this.group = group;
    this.clauses = clauses;
    this.isOptional = isOptional;
    levelWait = new LevelWait(talk);
    long sum = 0;
    for (Clause clause : clauses) {
      sum += clause.bytes();
    }
    bytes = sum;
    if (bytes > LongTxn.MOST_CLAUSES_BYTES) {
      throw RedisError.failed(
          "TOO_LARGE: one atomic step has at most 16 MiB, this one " + bytes + " bytes; split it");
    }
    isLong = clauses.size() > Clauses.MOST || bytes > RequestFrame.MOST_PAYLOAD_BYTES;
  }

  @Override
  public boolean step() {
    if (talk.isOwed() || results != null) {
      return false;
    }
    if (!isLong) {
      ask();
    } else if (longRequest != null) {
      return longRequest.step();
    } else if (!levelWait.goesOn()) {
      if (!levelWait.hasHiddenKeys()) {
        throw RedisError.failed(
            "TOO_LARGE: one atomic step has at most 64 comparisons and operations, and 1 MiB, until"
                + " the cluster is at level 2; split it, or upgrade all servers");
      }
      longRequest = new LongRequest(talk, group, clauses, (int) bytes, isOptional);
    }
    return true;
  }

  private void ask() {
    attempts++;
    RequestFrame frame = talk.port.frame;
    Clause first = clauses.getFirst();
    if (clauses.size() == 1 && first.kind == ClauseKind.GET) { // that takes no log entry
      frame.begin(ClientCommand.GET_ITEM).putString(first.keys, first.key);
    } else {
      frame.begin(ClientCommand.TXN);
      clauses.forEach(frame::put);
    }
    talk.request();
  }

  @Override
  public void answered(AnswerReader answer) {
    if (longRequest != null) {
      longRequest.answered(answer);
      results = longRequest.results();
    } else if (!answer.isError()) {
      results = answer.copyResults();
    } else if (answer.isError(ErrorWord.TOO_LARGE) && mayFitIntoLongOne()) {
      isLong = true;
    } else if (!answer.isError(ErrorWord.BUSY) || attempts == ATTEMPTS) {
      throw answer.failure();
    }
  }

  private boolean mayFitIntoLongOne() {
    return clauses.size() > 1 && !isOptional && talk.port.hasHiddenKeys();
  }

  List<Clause> clauses() {
    return clauses;
  }

  long group() {
    return group;
  }

  /** The payload of RESULTS; null until it has ended. */
  @Nullable
  ByteBuffer results() {
    return results;
  }
}
