package io.apexkv.server.protocol.redis;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ErrorWord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * One request for each key: an MGET, EXISTS, TOUCH or DEL in a quorum keyspace, or one that does
 * not fit into a transaction and {@linkplain RedisPort#maySplit need not be atomic}.
 *
 * <p>Libraries take an error inside an array for a value. So MGET keeps its values until it has
 * all. Only if they are too many to keep, they go to the client as they come. Then an error closes
 * the connection.
 *
 * <p>A deletion in a quorum keyspace does not look at its key, so a read precedes it for the count.
 */
final class KeyByKey implements Errand {

  /** Most bytes of values that an MGET keeps. */
  static final int KEPT_BYTES = 16 << 20;

  private static final int VALUE_OBJECT_BYTES = 24;

  private final Conversation talk;
  private final RedisCommand command;
  private final RedisWords words;
  private final int request;
  private final List<byte @Nullable []> values = new ArrayList<>();
  private long keptBytes;
  private boolean isWriting;

  /** The words of the next request, and of the next answer. */
  private int asked = 1;

  private int answered = 1;
  private int found;

  /** After BUSY it reads on from that key, one at a time. So many answers are stale then. */
  private int stale;

  private boolean isCareful;
  private int refusals;

  /** Whether the read before a deletion was sent, and whether it was answered. */
  private boolean hasAskedRead;

  private boolean hasRead;
  private @Nullable RedisError readFailure;

  /**
   * @param words a copy that the errand may keep
   * @throws RedisError if a key is invalid
   */
  KeyByKey(Conversation talk, RedisCommand command, RedisWords words) {
    for (int key = 1; key < words.count(); key++) {
      RequestFrame.requireKey(words.length(key));
    }
    this.talk = talk;
    this.command = command;
    this.words = words;
    request = command.isDeletion() ? ClientCommand.DEL : ClientCommand.GET;
  }

  @Override
  public boolean step() {
    if (asked == words.count() || (isCareful && talk.isOwed())) {
      return false;
    }
    hasAskedRead = readsFirst() && !hasAskedRead;
    talk.port.frame.begin(hasAskedRead ? ClientCommand.GET : request).putString(words, asked);
    asked += hasAskedRead ? 0 : 1;
    if (command != RedisCommand.MGET) {
      talk.port.frame.omitValue();
    }
    talk.request();
    return true;
  }

  private boolean readsFirst() {
    return command.isDeletion() && talk.isInQuorumKeyspace();
  }

  @Override
  public void answered(AnswerReader answer) {
    hasRead = readsFirst() && !hasRead;
    if (hasRead) {
      readFailure = answer.isFailure() ? answer.failure() : null;
      found += readFailure == null && answer.next() && answer.isFound() ? 1 : 0;
    } else if (stale > 0) {
      stale--;
    } else if (answer.isFailure()) {
      fail(answer);
    } else if (readFailure != null) {
      throw partly(readFailure);
    } else {
      answered++;
      refusals = 0;
      answer.next();
      take(answer);
    }
  }

  private void fail(AnswerReader answer) {
    if (request == ClientCommand.DEL) {
      throw words.count() == 2 ? answer.failure() : partly(answer.failure());
    }
    if (answer.isError(ErrorWord.BUSY) && ++refusals < GroupRequest.ATTEMPTS) {
      stale = asked - answered - 1;
      asked = answered;
      isCareful = true;
    } else if (isWriting) {
      talk.drop("its MGET failed in the middle of a long reply: " + answer.failure().sentence());
      asked = words.count();
    } else {
      throw answer.failure();
    }
  }

  private void take(AnswerReader answer) {
    RespWriter out = talk.port.out;
    if (command != RedisCommand.MGET) {
      found += !readsFirst() && answer.isFound() ? 1 : 0;
      if (answered == words.count()) {
        out.integer(found);
      }
    } else if (isWriting || answered == words.count() || !keep(answer)) {
      beginWriting(out);
      ReplyForm.writeValue(answer, out);
    }
  }

  /** False if there is no room. */
  private boolean keep(AnswerReader answer) {
    int bytes = VALUE_OBJECT_BYTES + (answer.isFound() ? answer.valueLength() : 0);
    keptBytes += bytes;
    if (keptBytes > KEPT_BYTES || !talk.account.hasSpare(bytes)) {
      return false;
    }
    try {
      talk.hold(bytes);
    } catch (RedisError noRoom) {
      return false;
    }
    return values.add(answer.isFound() ? answer.value() : null);
  }

  private void beginWriting(RespWriter out) {
    if (isWriting) {
      return;
    }
    isWriting = true;
    out.array(words.count() - 1);
    for (byte[] value : values) {
      if (value == null) {
        out.nil();
      } else {
        out.bulk(ByteBuffer.wrap(value), 0, value.length);
      }
    }
    values.clear();
  }

  /** The error of a command that has deleted keys, or may have, and then failed. */
  static RedisError partly(RedisError cause) {
    return RedisError.unknown("some keys may have been deleted, but then: " + cause.sentence());
  }
}
