package io.apexkv.kernel.clients;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.session.KeptResults;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ResultCodes;
import java.nio.ByteBuffer;

/** Encodes answers and sends each back the way that its request came. */
public final class Answers {

  private static final int PAYLOAD = ClientFrame.HEADER_BYTES;

  /** An answer of this size is about as long as its refusal would be. */
  private static final int SHORT_BYTES = 128;

  /** What a client gets in the place of long results. */
  static final String NO_ROOM =
      "UNKNOWN: no room for the transaction's results; under a session, send it again";

  private final ReplyQueue replies;
  private final AnswerOrder order;
  private final ForwardAnswers forwarded;
  private final int node;

  public Answers(ReplyQueue replies, AnswerOrder order, ForwardAnswers forwarded, int node) {
    this.replies = replies;
    this.order = order;
    this.forwarded = forwarded;
    this.node = node;
  }

  /** An answer without a payload. */
  public void empty(Request to, int answer) {
    if (begin(to, PAYLOAD)) {
      ClientFrame.header(buffer(), offset(), answer, 0, node, 0, to.sequence);
      end(to, PAYLOAD);
    }
  }

  /** A {@link ClientAnswer#RECEIPT}. It does not wait for earlier answers. */
  public void receipt(Request to) {
    if (!to.isReserved() && begin(to, PAYLOAD)) {
      ClientFrame.header(
          buffer(), offset(), ClientAnswer.RECEIPT, ClientFrame.FLAG_FURTHER, node, 0, to.sequence);
      if (to.forwarded()) {
        forwarded.send(to.peer(), to.answerNumber, buffer(), offset(), PAYLOAD);
      } else {
        order.addReceipt(to, PAYLOAD);
      }
    }
  }

  /** Long requests may be waiting for a slow link, so their clients must not send them again. */
  public void reportProgress() {
    order.reportProgress(node);
  }

  /** Whether there is room for one more promised answer of this size, to this request's peer. */
  public boolean mayPromise(Request to, int bytes) {
    return forwarded.mayPromise(to.peer(), bytes);
  }

  /** Keeps space for an answer to a peer; negative bytes release it. */
  public void promise(int bytes) {
    forwarded.promise(bytes);
  }

  /** An answer that is one string of ASCII characters: ERROR, REDIRECT. */
  public void text(Request to, int answer, String text) {
    if (begin(to, PAYLOAD + 4 + text.length())) {
      end(to, ClientFrame.text(buffer(), offset(), answer, node, to.sequence, text));
    }
  }

  /** An ERROR; the message begins with a word of {@link io.apexkv.kernel.wire.ErrorWord}. */
  public void error(Request to, String message) {
    text(to, ClientAnswer.ERROR, message);
  }

  /** Sends an ERROR if there is a refusal, and tells whether there is. */
  public boolean refuses(Request to, @Nullable String refusal) {
    if (refusal != null) {
      error(to, refusal);
    }
    return refusal != null;
  }

  /** A VALUE, or an ITEM if the key's history is wanted, unless the length suffices. */
  public void value(Request to, ValueRef value) {
    if (to.wantsLength) {
      length(to, value);
      return;
    }
    boolean wantsHistory = to.command == ClientCommand.GET_ITEM;
    int history = wantsHistory ? 16 : 0;
    int length = value.length();
    int payload = history + 4 + length;
    int bytes = PAYLOAD + payload;
    if (to.forwarded() && bytes > to.promisedBytes && !forwarded.hasRoom(to.peer(), bytes)) {
      refuseRead(to);
    } else if (begin(to, bytes)) {
      int answer = wantsHistory ? ClientAnswer.ITEM : ClientAnswer.VALUE;
      int at = offset() + PAYLOAD;
      ClientFrame.header(buffer(), offset(), answer, 0, node, payload, to.sequence);
      if (wantsHistory) {
        buffer().putLong(at, value.changed());
        buffer().putLong(at + 8, value.created());
      }
      buffer().putInt(at + history, length);
      Bytes.copy(value.buffer(), value.offset(), buffer(), at + history + 4, length);
      end(to, bytes);
    }
  }

  /** An INDEX for a GET, and RESULTS with version and length for a GET_ITEM. */
  private void length(Request to, ValueRef value) {
    if (to.command == ClientCommand.GET) {
      index(to, value.fullLength());
    } else {
      ByteBuffer result = ByteBuffer.allocate(1 + ResultCodes.NUMBER_BYTES);
      result.put((byte) ResultCodes.THEN_RAN).put((byte) ResultCodes.NUMBER);
      results(
          to, result.putLong(value.changed()).putLong(value.fullLength()), 0, result.capacity());
    }
  }

  /** Like {@link #begin}, and false if {@link #endRead} would refuse so many bytes. */
  public boolean hasRoom(Request to, int bytes) {
    return begin(to, bytes) && (!to.forwarded() || forwarded.hasRoom(to.peer(), bytes));
  }

  /** Sends the answer to a read, whose payload was encoded after {@link #begin}. */
  public void endRead(Request to, int answer, int payloadBytes) {
    if (to.forwarded() && !forwarded.hasRoom(to.peer(), PAYLOAD + payloadBytes)) {
      refuseRead(to);
    } else {
      ClientFrame.header(buffer(), offset(), answer, 0, node, payloadBytes, to.sequence);
      end(to, PAYLOAD + payloadBytes);
    }
  }

  private static boolean isLongDirected(Request to, int bytes) {
    return bytes > SHORT_BYTES && ClientCommand.mayBeDirected(to.command);
  }

  private void refuseRead(Request to) {
    error(to, "BUSY: too many answers wait to be sent to node " + to.peer() + "; read again");
  }

  /** The RESULTS of a transaction that ran before. */
  public void results(Request to, KeptResults kept) {
    if (replies.hasSpilled() && kept.length() > NO_ROOM.length()) {
      error(to, NO_ROOM); // short requests must not use up the room for the answers of others
    } else {
      results(to, kept.buffer(), kept.offset(), kept.length());
    }
  }

  /** The RESULTS of a transaction. It has run, so no error may say that it failed. */
  public void results(Request to, ByteBuffer results, int offset, int length) {
    int bytes = PAYLOAD + length;
    if (to.forwarded() && length > NO_ROOM.length() && !forwarded.hasRoom(to.peer(), bytes)) {
      error(to, NO_ROOM);
    } else if (begin(to, bytes)) {
      ClientFrame.header(buffer(), offset(), ClientAnswer.RESULTS, 0, node, length, to.sequence);
      Bytes.copy(results, offset, buffer(), offset() + PAYLOAD, length);
      end(to, bytes);
    }
  }

  /** A SESSION: what opening one granted. */
  public void session(Request to, long session, int window, long timeToLiveMillis) {
    int bytes = PAYLOAD + 24;
    if (begin(to, bytes)) {
      int at = offset() + PAYLOAD;
      ClientFrame.header(buffer(), offset(), ClientAnswer.SESSION, 0, node, 24, to.sequence);
      buffer().putLong(at, session);
      buffer().putInt(at + 8, window);
      buffer().putInt(at + 12, 0);
      buffer().putLong(at + 16, timeToLiveMillis);
      end(to, bytes);
    }
  }

  /** Writes the payload of an answer. */
  public interface PayloadEncoder {
    void encode(ByteBuffer buffer, int offset);
  }

  /** Any answer. Its encoder is allocated, so this is not for reads and writes of keys. */
  public void encoded(Request to, int answer, int payloadBytes, PayloadEncoder payload) {
    if (begin(to, PAYLOAD + payloadBytes)) {
      ClientFrame.header(buffer(), offset(), answer, 0, node, payloadBytes, to.sequence);
      payload.encode(buffer(), offset() + PAYLOAD);
      end(to, PAYLOAD + payloadBytes);
    }
  }

  /** Any answer whose payload fills a buffer. */
  public void whole(Request to, int answer, ByteBuffer payload) {
    int bytes = payload.capacity();
    encoded(to, answer, bytes, (buffer, at) -> Bytes.copy(payload, 0, buffer, at, bytes));
  }

  /** An INDEX. */
  public void index(Request to, long index) {
    if (begin(to, PAYLOAD + 8)) {
      ClientFrame.header(buffer(), offset(), ClientAnswer.INDEX, 0, node, 8, to.sequence);
      buffer().putLong(offset() + PAYLOAD, index);
      end(to, PAYLOAD + 8);
    }
  }

  /** A METRICS_RESPONSE. */
  public void metrics(Request to, Metrics metrics) {
    int bytes = PAYLOAD + 32;
    if (begin(to, bytes)) {
      int at = offset() + PAYLOAD;
      ClientFrame.header(
          buffer(), offset(), ClientAnswer.METRICS_RESPONSE, 0, node, 32, to.sequence);
      buffer().putLong(at, metrics.gets());
      buffer().putLong(at + 8, metrics.puts());
      buffer().putLong(at + 16, metrics.p99GetMicros());
      buffer().putLong(at + 24, metrics.p99PutMicros());
      end(to, bytes);
    }
  }

  /** A whole frame made elsewhere, with this request's sequence already in it. */
  public void frame(Request to, ByteBuffer frame, int offset, int length) {
    if (begin(to, length)) {
      Bytes.copy(frame, offset, buffer(), offset(), length);
      end(to, length);
    }
  }

  /**
   * Where an answer of {@code bytes} can be encoded; false if its connection had to be given up.
   */
  public boolean begin(Request to, int bytes) {
    if (replies.hasRoom(bytes)) {
      return true;
    }
    if (!to.forwarded()) {
      order.close(to.origin); // it asks faster than it reads
    }
    return false;
  }

  public ByteBuffer buffer() {
    return replies.buffer();
  }

  public int offset() {
    return replies.offset();
  }

  /** Sends the answer that was encoded at {@link #offset}. */
  public void end(Request to, int bytes) {
    Check.that(
        PAYLOAD + ClientFrame.payloadBytes(buffer(), offset()) == bytes,
        "an answer is as long as its header says",
        bytes);
    if (to.forwarded() && isLongDirected(to, bytes) && !forwarded.hasRoom(to.peer(), bytes)) {
      refuseRead(to);
    } else if (to.forwarded()) {
      forwarded.send(to.peer(), to.answerNumber, buffer(), offset(), bytes);
    } else if (to.ordered()) {
      order.add(to, bytes);
    } else {
      replies.add(to.origin, bytes);
    }
  }
}
