package io.apexkv.server.protocol.redis;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.kernel.wire.LongTxn;
import io.apexkv.kernel.wire.ReadStep;
import io.apexkv.server.protocol.redis.ClausePlan.Clause;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Runs one Raft group's clauses of a Redis transaction atomically: as a TXN or READ_TXN if they
 * fit, else as a {@link LongTxnRequest}. With {@link #SEVERAL_GROUPS}, it runs a cross-partition
 * TXN, or a LONG_READ. It retries only requests that certainly had no effect.
 */
final class GroupRequest implements Errand {

  /** The maximum number of attempts while the response is BUSY. Only time limits a LONG_READ. */
  static final int ATTEMPTS = 32;

  /**
   * In place of a group: the clauses span partitions, and {@linkplain #fitsAcross fit the limits}.
   */
  static final long SEVERAL_GROUPS = -1;

  /** An attempt may wait seconds for locked keys, so their retries are also limited by time. */
  static final long RETRY_MILLIS = 3000;

  private final Conversation conversation;
  private final long group;
  private final List<Clause> clauses;
  private final boolean isOptional;
  private final long bytes;
  private final boolean isRead;
  private final boolean omitsValues;
  private final long retryDeadlineMillis;
  private boolean shouldBackOff;
  private boolean isLong;
  private boolean isLongRead;
  private int attempts;
  private @Nullable LongTxnRequest longRequest;
  private @Nullable ByteBuffer results;

  /** The results of a LONG_READ while pieces are missing. */
  private @Nullable ByteBuffer pieces;

  /**
   * @param clauses valid, non-empty, and ordered by section
   * @param isOptional whether the caller has a fallback; if so, a long transaction fails fast
   * @throws RedisError if the clauses exceed the transaction size limit
   */
  GroupRequest(Conversation conversation, long group, List<Clause> clauses, boolean isOptional) {
    this.conversation = conversation;
    this.group = group;
    this.clauses = clauses;
    this.isOptional = isOptional;
    retryDeadlineMillis = conversation.port.wallMillis.getAsLong() + RETRY_MILLIS;
    bytes = bytesOf(clauses);
    omitsValues = clauses.stream().anyMatch(clause -> clause.wantsLength);
    if (bytes > LongTxn.MAX_CLAUSES_BYTES) {
      throw RedisError.failed(
          "TOO_LARGE: one atomic step has at most 16 MiB, this one " + bytes + " bytes; split it");
    }
    isRead = isRead(clauses);
    isLongRead = group == SEVERAL_GROUPS && isRead;
    boolean isLongWrite = clauses.size() > Clauses.MOST && !isRead && group != SEVERAL_GROUPS;
    isLong = isLongWrite || bytes > RequestFrame.MOST_PAYLOAD_BYTES;
  }

  /** Whether clauses are within the limits of a cross-partition request. */
  static boolean fitsAcross(List<Clause> clauses) {
    return clauses.size() <= (isRead(clauses) ? ReadStep.MAX_CLAUSES : Clauses.MAX_SLICED)
        && bytesOf(clauses) <= RequestFrame.MOST_PAYLOAD_BYTES;
  }

  static boolean isRead(List<Clause> clauses) {
    return clauses.stream().allMatch(clause -> clause.kind.isRead());
  }

  /** Whether clauses only read, and fit into one frame. */
  static boolean fitsReadTxn(List<Clause> clauses) {
    return isRead(clauses) && bytesOf(clauses) <= RequestFrame.MOST_PAYLOAD_BYTES;
  }

  static long bytesOf(List<Clause> clauses) {
    long sum = 0;
    for (Clause clause : clauses) {
      sum += clause.bytes();
    }
    return sum;
  }

  @Override
  public boolean step() {
    if (conversation.isOwed() || results != null) {
      return false;
    }
    if (shouldBackOff) {
      shouldBackOff = false;
      conversation.sink().nap();
    } else if (pieces != null) {
      conversation.port.frame.begin(ClientCommand.LONG_READ);
      conversation.request();
    } else if (!isLong) {
      ask();
    } else if (longRequest != null) {
      return longRequest.step();
    } else {
      longRequest = new LongTxnRequest(conversation, group, clauses, (int) bytes, isOptional);
    }
    return true;
  }

  private void ask() {
    attempts++;
    RequestFrame frame = conversation.port.frame;
    Clause first = clauses.getFirst();
    if (clauses.size() == 1 && first.kind == ClauseKind.GET && !omitsValues) {
      frame.begin(ClientCommand.GET_ITEM).putString(first.keys, first.key);
    } else {
      int command = isReadTxn() ? ClientCommand.READ_TXN : ClientCommand.TXN;
      frame.begin(isLongRead ? ClientCommand.LONG_READ : command);
      for (Clause clause : clauses) {
        boolean asLength = clause.wantsLength || (isLongRead && clause.wantsPresence);
        frame.put(clause, asLength, !isCrossPartition() && !isLongRead && !isReadTxn());
      }
    }
    conversation.request();
  }

  @Override
  public void answered(AnswerReader answer) {
    if (longRequest != null) {
      longRequest.answered(answer);
      results = longRequest.results();
    } else if (answer.code() == ClientAnswer.RESULTS_PIECE) {
      takePiece(answer);
    } else if (pieces != null) {
      throw answer.failure();
    } else if (!answer.isError()) {
      results = answer.copyResults();
    } else if (answer.isError(ErrorWord.TOO_LARGE) && mayFitLongRead()) {
      isLongRead = true;
    } else if (answer.isError(ErrorWord.TOO_LARGE) && mayFitLongTxn()) {
      isLong = true;
    } else if ((attempts < ATTEMPTS || isLongRead) && mayRetry(answer)) {
      shouldBackOff = isCrossPartition() || isLongRead;
    } else {
      throw isCrossPartition() && isRead ? answer.failure().withoutEffect() : answer.failure();
    }
  }

  private void takePiece(AnswerReader answer) {
    int leftBytes = answer.buffer().getInt(answer.payload());
    int length = answer.payloadBytes() - Integer.BYTES;
    if (pieces == null) {
      conversation.hold(leftBytes);
      pieces = ByteBuffer.allocate(length + leftBytes);
    }
    pieces.put(answer.buffer().slice(answer.payload() + Integer.BYTES, length));
    results = leftBytes == 0 ? pieces : null;
  }

  /** Unlike a long transaction, it neither blocks its partition nor needs its memory. */
  private boolean mayFitLongRead() {
    return !isLongRead && isRead && fitsAcross(clauses);
  }

  private boolean mayRetry(AnswerReader answer) {
    RedisError error = answer.failure();
    boolean isBusy = error.is(ErrorWord.BUSY) && !error.is(ErrorCause.KEY_BLOCKED);
    boolean hasTime = conversation.port.wallMillis.getAsLong() < retryDeadlineMillis;
    if (!isCrossPartition() && !isLongRead) {
      return isBusy && (hasTime || !error.is(ErrorCause.TXN_CONFLICT));
    }
    boolean leaderLacksPolicy = error.is(ErrorCause.SEVERAL_PARTITIONS);
    boolean isLostRead = isRead && answer.isError(ErrorWord.UNKNOWN);
    return hasTime && ((isBusy && !error.isOutOfSpace()) || leaderLacksPolicy || isLostRead);
  }

  boolean isLong() {
    return isLong;
  }

  boolean isCrossPartition() {
    return group == SEVERAL_GROUPS;
  }

  private boolean isReadTxn() {
    return isRead && clauses.size() > Clauses.MOST;
  }

  /** An optional request gets no padding for long results, and only values need that. */
  private boolean mayFitLongTxn() {
    boolean mayFit = !isOptional || (isReadTxn() && clauses.getFirst().kind != ClauseKind.GET);
    return clauses.size() > 1 && mayFit && !isCrossPartition();
  }

  List<Clause> clauses() {
    return clauses;
  }

  long group() {
    return group;
  }

  /** The payload of RESULTS; null until the request completes. */
  @Nullable
  ByteBuffer results() {
    return results;
  }
}
