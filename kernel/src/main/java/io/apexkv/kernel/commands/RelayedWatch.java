package io.apexkv.kernel.commands;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.txn.StepCalls;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.FeedStep;
import io.apexkv.kernel.wire.WatchFrames;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * A client's watch that this node cannot serve from a replica. It polls a {@link Feed} at the
 * leader, one poll at a time and within the client's credit, so it holds no changes.
 *
 * <p>A failed poll may have taken changes with it. So it is never repeated: the watch ends with
 * BUSY, and the client watches again from its own position. Only a poll that found no room on the
 * way to a connected leader waits for the next round.
 */
final class RelayedWatch implements Watch {
  private static final int PAYLOAD = ClientFrame.HEADER_BYTES;

  private final Slot slot;
  private final long group;
  private final int leader;
  private final StepCalls calls;
  private final Answers answers;
  private final Consumer<Watch> remover;
  private final long feed;
  private final Request opening = new Request();

  /** The three numbers of the leader's last answer. */
  private final ByteBuffer progress = ByteBuffer.allocate(WatchFrames.HEAD_BYTES);

  private int creditBytes;
  private boolean hasBegun;
  private boolean isAsking;
  private boolean awaitsRound;
  private boolean isClosed;

  /**
   * @param remover is told when the watch ends by itself
   */
  RelayedWatch(Slot slot, Group raft, StepCalls calls, Answers answers, Consumer<Watch> remover) {
    this.slot = slot;
    this.calls = calls;
    this.answers = answers;
    this.remover = remover;
    group = raft.view().group();
    leader = raft.leaderNode();
    feed = calls.newId();
  }

  @Override
  public Slot slot() {
    return slot;
  }

  /** Opens the feed for a WATCH, whose payload fills the buffer. */
  void open(Request request, ByteBuffer payload) {
    request.copyTo(opening);
    creditBytes = payload.getInt(WatchFrames.CREDIT);
    WatchFrames.putHead(progress, 0, group, payload.getLong(WatchFrames.AFTER), 0);
    ask(FeedStep.OPEN, slot.share(), payload);
  }

  @Override
  public void grant(Request request, int moreBytes) {
    creditBytes = Math.min(creditBytes + moreBytes, WatchFrames.MOST_CREDIT_BYTES);
    send(request, ClientAnswer.CHANGES, 0, progress);
    poll();
  }

  /** Also without credit, a poll keeps the feed open and brings the progress. */
  void poll() {
    if (!isAsking) {
      ask(FeedStep.READ_CHANGES, creditBytes, KeySpan.OPEN);
    }
  }

  private void ask(int step, int number, ByteBuffer payload) {
    isAsking = true;
    calls.send(FeedStep.frame(step, group, feed, number, payload), this::answered);
  }

  private void answered(StepCalls.Reply reply) {
    isAsking = false;
    if (isClosed && hasBegun) {
      return;
    }
    awaitsRound = hasBegun && reply.isUnsent() && calls.reaches(group);
    if (awaitsRound) {
      return;
    }
    if (reply.code() == ClientAnswer.CHANGES) {
      pass(reply.payload());
      return;
    }
    if (reply.code() == ClientAnswer.HISTORY_GONE) {
      sendNext(reply.code(), reply.payload());
    } else {
      String cause = reply.error().isEmpty() ? "" : " (" + reply.error() + ")";
      String text = "BUSY: group " + group + " has no leader that serves this watch" + cause;
      sendError(text + "; watch again");
    }
    if (!isClosed) {
      remover.accept(this);
    }
  }

  private void pass(ByteBuffer payload) {
    int rowsBytes = payload.capacity() - WatchFrames.HEAD_BYTES;
    progress.put(0, payload, 0, WatchFrames.HEAD_BYTES);
    creditBytes -= rowsBytes;
    if (rowsBytes > 0 || !hasBegun) {
      sendNext(ClientAnswer.CHANGES, payload);
    }
    if (creditBytes > 0 && !isClosed) {
      poll();
    }
  }

  private void sendError(String text) {
    ByteBuffer frame = ByteBuffer.allocate(PAYLOAD + Integer.BYTES + text.length());
    int bytes = ClientFrame.text(frame, 0, ClientAnswer.ERROR, leader, 0, text);
    sendNext(ClientAnswer.ERROR, frame.slice(PAYLOAD, bytes - PAYLOAD));
  }

  private void sendNext(int code, ByteBuffer payload) {
    send(opening, code, hasBegun ? ClientFrame.FLAG_FURTHER : 0, payload);
    hasBegun = true;
  }

  /** As with any forwarded request, the answer names the leader as its sender. */
  private void send(Request to, int code, int flags, ByteBuffer payload) {
    int bytes = payload.capacity();
    if (answers.begin(to, PAYLOAD + bytes)) {
      ByteBuffer frame = answers.buffer();
      ClientFrame.header(frame, answers.offset(), code, flags, leader, bytes, to.sequence);
      frame.put(answers.offset() + PAYLOAD, payload, 0, bytes);
      answers.end(to, PAYLOAD + bytes);
    }
  }

  @Override
  public void close() {
    isClosed = true;
    calls.send(FeedStep.frame(FeedStep.CLOSE, group, feed, 0, KeySpan.OPEN), _ -> {});
  }

  void audit() {
    Check.that(
        isAsking || awaitsRound || creditBytes <= 0,
        "a relayed watch with credit polls",
        creditBytes);
  }
}
