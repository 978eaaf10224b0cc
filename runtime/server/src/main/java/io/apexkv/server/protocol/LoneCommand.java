package io.apexkv.server.protocol;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ErrorWord;

/**
 * One command in one request that may have to be repeated: APPEND, EXPIRE and PERSIST get BUSY if
 * their value grows while they wait. An MGET of too many bytes goes on key by key.
 */
final class LoneCommand implements Errand {

  /** Requests for one command, at most. Only a request that certainly did nothing is repeated. */
  static final int ATTEMPTS = 32;

  private final Conversation talk;
  private final RedisCommand command;
  private final RedisWords words;
  private ReplyForm form = ReplyForm.OK;
  private int results;
  private int attempts;
  private boolean shallAsk = true;
  private @Nullable Errand keyByKey;

  LoneCommand(Conversation talk, RedisCommand command, RedisWords words) {
    this.talk = talk;
    this.command = command;
    this.words = talk.keep(words);
  }

  @Override
  public boolean step() {
    if (keyByKey != null) {
      return keyByKey.step();
    }
    if (!shallAsk) {
      return false;
    }
    shallAsk = false;
    attempts++;
    RedisPort port = talk.port;
    port.plan.beginAlone();
    form = port.keyCommands.add(command, words);
    results = port.plan.operations();
    port.plan.build(port.frame);
    talk.request();
    return true;
  }

  @Override
  public void answered(AnswerReader answer) {
    if (keyByKey != null) {
      keyByKey.answered(answer);
    } else if (!answer.isFailure()) {
      answer.limit(results);
      form.write(answer, talk.port.out);
    } else if (answer.isError(ErrorWord.BUSY) && attempts < ATTEMPTS) {
      shallAsk = true;
    } else if (answer.isError(ErrorWord.TOO_LARGE) && command.maySplit()) {
      keyByKey = new KeyByKey(talk, command, words);
    } else {
      throw answer.failure();
    }
  }
}
