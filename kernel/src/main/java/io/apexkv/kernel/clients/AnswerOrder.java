package io.apexkv.kernel.clients;

import io.apexkv.kernel.KeptFrames;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import java.nio.ByteBuffer;

/**
 * The order of answers on a connection whose client matches them with its requests by order alone.
 *
 * <p>Each request that asks for it gets a number, and answers leave in the order of these numbers.
 * One that comes early is kept until those before it have left. With one group hardly any is early,
 * since a group answers in order; with several groups many are.
 */
public final class AnswerOrder {

  /** {@link Connection#nextAnswer} of a connection that is about to be closed. */
  private static final long NONE_ANY_MORE = 0;

  private final KernelClock clock;
  private final Admission admission;
  private final ReplyQueue replies;
  private final KeptFrames kept;

  public AnswerOrder(KernelClock clock, Admission admission, ReplyQueue replies, KeptFrames kept) {
    this.clock = clock;
    this.admission = admission;
    this.replies = replies;
    this.kept = kept;
  }

  /** Sends the answer that is encoded at the end of the replies, now or in its turn. */
  void add(Request to, int bytes) {
    Connection connection = admission.connection(to.origin);
    if (connection == null || connection.nextAnswer == NONE_ANY_MORE) {
      return;
    }
    if (to.answerNumber != connection.nextAnswer) {
      keep(connection, to, bytes);
      return;
    }
    if (clock.nowNanos() - to.startedNanos >= Timing.LATE_ANSWER_NANOS
        && clock.nowNanos()
            >= admission.deadlineNanos(to, Outbox.ANY_PEER, Timing.LATE_ANSWER_NANOS)
        && to.command != ClientCommand.LONG_READ) {
      close(connection.id);
      return;
    }
    if (ClientFrame.command(replies.buffer(), replies.offset()) != ClientAnswer.ERROR) {
      connection.progressNanos = clock.nowNanos();
    }
    replies.add(connection.id, bytes);
    connection.nextAnswer++;
    LongLongMap early = connection.earlyAnswers;
    if (early != null && !early.isEmpty()) {
      sendFollowing(connection, early);
    }
  }

  /** Like {@link #add} for a receipt, which leaves at once unless this node keeps the order. */
  void addReceipt(Request to, int bytes) {
    Connection connection = admission.connection(to.origin);
    if (connection != null && to.isInOrder) {
      connection.place(to.answerNumber);
    } else if (connection != null) {
      replies.add(connection.id, bytes);
    }
  }

  /** Sends PROGRESS to each client that wants it for a pending request, as far as there is room. */
  void reportProgress(int node) {
    admission.forEachClient(
        connection -> {
          if (connection.wantsProgress
              && connection.nextAnswer != NONE_ANY_MORE
              && replies.hasRoom(ClientFrame.HEADER_BYTES)) {
            ClientFrame.header(
                replies.buffer(),
                replies.offset(),
                ClientAnswer.PROGRESS,
                ClientFrame.FLAG_FURTHER,
                node,
                0,
                connection.progressSequence);
            replies.add(connection.id, ClientFrame.HEADER_BYTES);
          }
        });
  }

  private void keep(Connection connection, Request to, int bytes) {
    ByteBuffer buffer = replies.buffer();
    int offset = replies.offset();
    int frame = kept.add(buffer, offset, bytes);
    if (frame == KeptFrames.NONE && bytes > KeptFrames.BLOCK_BYTES) { // something that was read
      boolean hasRun = ClientFrame.command(buffer, offset) == ClientAnswer.RESULTS;
      int refusalBytes =
          ClientFrame.text(
              buffer,
              offset,
              ClientAnswer.ERROR,
              ClientFrame.sender(buffer, offset),
              to.sequence,
              hasRun
                  ? Answers.NO_ROOM
                  : "BUSY: too many answers wait for an earlier one; read again");
      frame = kept.add(buffer, offset, refusalBytes);
    }
    while (frame == KeptFrames.NONE) {
      Connection most = admission.largestBufferUser(); // who fills the memory pays for it
      if (most == null || most == connection || !forget(most)) {
        close(connection.id);
        return;
      }
      close(most.id);
      frame =
          kept.add(buffer, offset, ClientFrame.lengthOf(buffer, offset, KeptFrames.BLOCK_BYTES));
    }
    LongLongMap early = connection.earlyAnswers;
    if (early == null) {
      early = new LongLongMap(KeptFrames.NONE);
      connection.earlyAnswers = early;
    }
    early.put(to.answerNumber, frame);
    admission.keep(connection.id, kept.memoryBytes(frame));
  }

  private void sendFollowing(Connection connection, LongLongMap early) {
    int frame = (int) early.remove(connection.nextAnswer);
    while (frame != KeptFrames.NONE) {
      int bytes = kept.length(frame);
      if (!replies.hasRoom(bytes)) {
        admission.keep(connection.id, -kept.memoryBytes(frame));
        kept.remove(frame);
        close(connection.id);
        return;
      }
      kept.copy(frame, replies.buffer(), replies.offset());
      replies.add(connection.id, bytes);
      admission.keep(connection.id, -kept.memoryBytes(frame));
      kept.remove(frame);
      frame = (int) early.remove(++connection.nextAnswer);
    }
  }

  /** Closes a connection that has to miss an answer: none may be skipped silently. */
  public void close(long id) {
    replies.close(id);
    Connection connection = admission.connection(id);
    if (connection != null) {
      connection.nextAnswer = NONE_ANY_MORE;
    }
  }

  /** The connection is gone, and nobody waits for what was kept. */
  public void closed(long id) {
    Connection connection = admission.connection(id);
    if (connection != null) {
      forget(connection);
    }
  }

  /** Gives up the answers that were kept for a connection; false if there were none. */
  private boolean forget(Connection connection) {
    LongLongMap early = connection.earlyAnswers;
    if (early == null || early.isEmpty()) {
      return false;
    }
    for (int i = early.first(); i >= 0; i = early.next(i)) {
      int frame = (int) early.valueAt(i);
      admission.keep(connection.id, -kept.memoryBytes(frame));
      kept.remove(frame);
    }
    early.clear();
    return true;
  }

  /** A second answer to a request would be kept for ever, or skip the next request's. */
  public void audit() {
    admission.forEachClient(
        each -> {
          Check.that(
              each.nextAnswer <= each.orderedRequests + 1, "each answer has its request", each.id);
          LongLongMap early = each.earlyAnswers;
          if (early != null && each.nextAnswer != NONE_ANY_MORE) {
            long bytes = 0;
            for (int i = early.first(); i >= 0; i = early.next(i)) {
              Check.that(early.keyAt(i) > each.nextAnswer, "only early answers are kept", each.id);
              bytes += kept.memoryBytes((int) early.valueAt(i));
            }
            Check.that(bytes <= each.keptBytes, "kept answers count for their connection", bytes);
          }
        });
  }
}
