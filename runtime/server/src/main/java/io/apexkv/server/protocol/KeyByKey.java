package io.apexkv.server.protocol;

import io.apexkv.kernel.wire.ClientCommand;

/**
 * One request for each key: an MGET, EXISTS or DEL that does not fit into a transaction, or is in a
 * quorum keyspace. The values of MGET go to the client as they come, so they take no memory here.
 */
final class KeyByKey implements Errand {

  private final Conversation talk;
  private final RedisCommand command;
  private final RedisWords words;
  private final int request;

  /** The words of the next request, and of the next answer. */
  private int asked = 1;

  private int answered = 1;
  private int found;

  /**
   * @param words a copy that the errand may keep
   * @throws RedisError if a key is invalid
   */
  KeyByKey(Conversation talk, RedisCommand command, RedisWords words) {
    requireKeys(words);
    this.talk = talk;
    this.command = command;
    this.words = words;
    request = command.isDeletion() ? ClientCommand.DEL : ClientCommand.GET;
  }

  /**
   * Checks that all arguments can be keys.
   *
   * @throws RedisError if one can't
   */
  static void requireKeys(RedisWords words) {
    for (int key = 1; key < words.count(); key++) {
      RequestFrame.requireKey(words.length(key));
    }
  }

  @Override
  public boolean step() {
    if (asked == words.count()) {
      return false;
    }
    talk.port.frame.begin(request).putString(words, asked++);
    talk.request();
    return true;
  }

  @Override
  public void answered(AnswerReader answer) {
    int key = answered++;
    if (command == RedisCommand.MGET) {
      passOn(key, answer);
      return;
    }
    if (answer.isFailure()) {
      throw request == ClientCommand.DEL ? partly(answer.failure()) : answer.failure();
    }
    answer.next();
    boolean isBlind = command.isDeletion() && talk.isInQuorumKeyspace();
    found += isBlind || answer.isFound() ? 1 : 0;
    if (answered == words.count()) {
      talk.port.out.integer(found);
    }
  }

  private void passOn(int key, AnswerReader answer) {
    RespWriter out = talk.port.out;
    if (key == 1) {
      out.array(words.count() - 1);
    }
    if (answer.isFailure()) {
      out.error(answer.failure());
    } else {
      answer.next();
      ReplyForm.writeValue(answer, out);
    }
  }

  /** The error of a command that has deleted keys, or may have, and then failed. */
  static RedisError partly(RedisError cause) {
    return RedisError.unknown("some keys may have been deleted, but then: " + cause.sentence());
  }
}
