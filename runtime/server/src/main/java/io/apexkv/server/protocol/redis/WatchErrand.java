package io.apexkv.server.protocol.redis;

import java.util.ArrayList;
import java.util.List;

/** Redis' WATCH: notes what the next EXEC will compare. If it fails, it notes nothing. */
final class WatchErrand implements Errand {

  private final Conversation talk;
  private final KeyWatches watches;
  private final boolean hadFailed;
  private boolean hasReplied;

  WatchErrand(Conversation talk, RedisWords words) {
    this.talk = talk;
    hadFailed = talk.failedWatch.begin(); // until the last key is noted
    talk.hold(words.copyBytes() + (long) words.count() * MultiQueue.WATCHED_BYTES);
    List<RedisWords> keys = new ArrayList<>();
    for (int key = 1; key < words.count(); key++) {
      // What can't be a key can't change either.
      if (RequestFrame.isKey(words.length(key)) && !talk.multi.isWatched(words, key)) {
        keys.add(RedisWords.of(words.bytes(key)));
      }
    }
    watches = new KeyWatches(talk, keys);
  }

  @Override
  public boolean step() {
    if (!watches.isDone()) {
      return watches.step();
    }
    if (!hasReplied) {
      reply();
    }
    return false;
  }

  @Override
  public void answered(AnswerReader answer) {
    watches.answered(answer);
    if (watches.isDone()) {
      reply();
    }
  }

  private void reply() {
    talk.releaseErrand();
    talk.multi.watch(watches.watched());
    if (!hadFailed) {
      talk.failedWatch.forget();
    }
    talk.port.out.ok();
    hasReplied = true;
  }
}
