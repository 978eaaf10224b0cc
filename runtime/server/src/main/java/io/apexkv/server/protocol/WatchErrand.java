package io.apexkv.server.protocol;

import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientCommand;

/**
 * Redis' WATCH: reads the versions that the next EXEC will compare. If that fails, the next EXEC is
 * refused, because a client that pipelines has sent it before it sees the error.
 */
final class WatchErrand implements Errand {

  private final Conversation talk;
  private final RedisWords words;
  private final boolean wasSpoiled;

  /** The words of the next request, and of the next answer. */
  private int asked = 1;

  private int answered = 1;

  WatchErrand(Conversation talk, RedisWords words) {
    wasSpoiled = talk.multi.isSpoiled();
    talk.multi.setSpoiled(true); // until the last key is noted
    if (words.count() - 1 > Clauses.MOST) {
      throw ClausePlan.tooMany();
    }
    KeyByKey.requireKeys(words);
    this.talk = talk;
    this.words = talk.keep(words);
  }

  @Override
  public boolean step() {
    if (asked == words.count()) {
      return false;
    }
    talk.port.frame.begin(ClientCommand.GET_ITEM).putString(words, asked++);
    talk.request();
    return true;
  }

  @Override
  public void answered(AnswerReader answer) {
    if (answer.isFailure()) {
      throw answer.failure();
    }
    answer.next();
    talk.multi.watch(words, answered++, answer.isFound() ? answer.version() : 0);
    if (answered == words.count()) {
      talk.multi.setSpoiled(wasSpoiled);
      talk.port.out.ok();
    }
  }
}
