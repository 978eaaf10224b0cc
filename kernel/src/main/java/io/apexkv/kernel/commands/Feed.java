package io.apexkv.kernel.commands;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.txn.StepCalls;
import io.apexkv.kernel.watch.GroupHistory;
import io.apexkv.kernel.watch.WatchCursor;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.WatchFrames;
import java.nio.ByteBuffer;

/**
 * The leader's end of a {@link RelayedWatch}. Its cursor has credit only while a poll waits, and
 * keeps its place between polls. If the cursor ends, the peer gets NOT_FOUND, and the next WATCH of
 * its client learns why.
 */
final class Feed implements Watch {
  private static final int PAYLOAD = ClientFrame.HEADER_BYTES;
  private static final int ROWS = PAYLOAD + WatchFrames.HEAD_BYTES;

  /** The feed times out after this many rounds without a poll, unless the link is slow. */
  private static final int MAX_IDLE_ROUNDS = 10;

  private final Slot slot;
  private final WatchCursor cursor;
  private final Answers answers;
  private final Request poll = new Request();
  private boolean hasPoll;
  private int idleRounds;

  Feed(Slot slot, WatchCursor cursor, Answers answers) {
    this.slot = slot;
    this.cursor = cursor;
    this.answers = answers;
  }

  @Override
  public Slot slot() {
    return slot;
  }

  @Override
  public void grant(Request request, int creditBytes) {
    request.copyTo(poll);
    hasPoll = true;
    idleRounds = 0;
    cursor.grant(creditBytes);
    if (creditBytes == 0) {
      answer(0);
    }
  }

  /** Answers the poll with the next changes, if there are any. Returns their bytes. */
  int read(int mostBytes) {
    if (hasPoll && !answers.hasRoom(poll, ROWS + mostBytes)) {
      answer(0); // the next poll comes when the answers before this one have arrived
    }
    int bytes = cursor.read(answers.buffer(), answers.offset() + ROWS, mostBytes);
    if (bytes > 0) {
      answer(bytes);
    }
    return bytes;
  }

  /** Tells a waiting poll the progress; false if the peer has stopped polling. */
  boolean endRound(long nowNanos, long roundNanos, StepCalls calls) {
    if (hasPoll) {
      answer(0);
    }
    long polledNanos = nowNanos - idleRounds++ * roundNanos;
    return nowNanos
        < calls.deadlineNanos((int) -slot.origin(), polledNanos, MAX_IDLE_ROUNDS * roundNanos);
  }

  private void answer(int rowsBytes) {
    Check.that(hasPoll, "a feed reads changes only for a poll");
    hasPoll = false;
    cursor.withdrawCredit();
    if (rowsBytes == 0) {
      Watch.answerProgress(answers, poll, cursor);
    } else {
      GroupHistory history = cursor.history();
      ByteBuffer frame = answers.buffer();
      int payload = answers.offset() + PAYLOAD;
      WatchFrames.putHead(frame, payload, history.group(), cursor.complete(), history.applied());
      answers.endRead(poll, ClientAnswer.CHANGES, WatchFrames.HEAD_BYTES + rowsBytes);
    }
  }

  @Override
  public void close() {
    cursor.history().remove(cursor);
    if (hasPoll) {
      answers.empty(poll, ClientAnswer.NOT_FOUND);
    }
  }
}
