package io.apexkv.server.protocol;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.kernel.wire.HiddenKeys;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * A part of an errand: finds out for some keys what a later transaction must compare to know that
 * nobody has touched them. That is the version of each key, and that of its {@linkplain
 * HiddenKeys#MARK mark}, which it sets. Connections that watch the same key share the mark.
 *
 * <p>Below level 2, or if memory or disk has no room for it, a key gets no mark. In the second case
 * it counts as touched, since its version alone would not tell.
 */
final class KeyWatches implements Errand {

  /** How long a mark lives after the last WATCH of its key. */
  private static final long MARK_MILLIS = 600_000;

  /** So often a key is asked for with its mark, and then as often without. */
  private static final int ROUNDS = 8;

  /**
   * @param key has the key as its only word
   * @param version 0 if the key was absent
   * @param millis its time to live; below 1 if it had none
   * @param mark has the mark's key as its only word; null if there is no mark
   * @param lacksRoom whether there was no room for its mark
   */
  record Watched(
      RedisWords key,
      long version,
      long millis,
      @Nullable RedisWords mark,
      long markVersion,
      boolean lacksRoom) {}

  private final Conversation talk;
  private final LevelWait levelWait;
  private final ArrayDeque<RedisWords> unasked;
  private final ArrayDeque<RedisWords> asked = new ArrayDeque<>();
  private final List<RedisWords> refused = new ArrayList<>();
  private final List<Watched> watched = new ArrayList<>();
  private int round;

  /**
   * @param keys each has a valid key as its only word
   */
  KeyWatches(Conversation talk, List<RedisWords> keys) {
    this.talk = talk;
    levelWait = new LevelWait(talk);
    unasked = new ArrayDeque<>(keys);
  }

  @Override
  public boolean step() {
    if (levelWait.goesOn()) {
      return true;
    }
    if (!unasked.isEmpty()) {
      ask(unasked.removeFirst());
      return true;
    }
    if (!asked.isEmpty() || refused.isEmpty()) {
      return false;
    }
    unasked.addAll(refused);
    refused.clear();
    round++;
    talk.sink().nap();
    return true;
  }

  private boolean setsMarks() {
    return levelWait.hasHiddenKeys() && round < ROUNDS;
  }

  private RedisWords markOf(RedisWords key) {
    HiddenKeys names = talk.port.hiddenKeys(talk.port.plan.groupOf(key, 0));
    return RedisWords.copyOf(names.markOf(key.buffer(), key.offset(0), key.length(0)));
  }

  private void ask(RedisWords key) {
    ClausePlan plan = talk.port.plan;
    plan.beginAlone();
    plan.then(ClauseKind.TTL, key, 0);
    if (setsMarks()) {
      RedisWords mark = markOf(key);
      plan.ifPresent(mark, 0, false);
      plan.then(ClauseKind.PUT, mark, 0, MARK_MILLIS, ClausePlan.NO_VALUE);
      plan.otherwise(ClauseKind.TTL, key, 0);
      plan.otherwise(ClauseKind.TTL, mark, 0);
      plan.otherwise(ClauseKind.EXPIRE, mark, 0).number = MARK_MILLIS;
    }
    plan.build(talk.port.frame);
    asked.addLast(key);
    talk.request();
  }

  @Override
  public void answered(AnswerReader answer) {
    RedisWords key = asked.removeFirst();
    if (!answer.isFailure()) {
      watched.add(read(key, answer));
    } else if (round < 2 * ROUNDS
        && (answer.isError(ErrorWord.BUSY)
            || (answer.isError(ErrorWord.LOG_FULL) && setsMarks()))) {
      refused.add(key);
    } else {
      throw answer.failure().withoutEffect();
    }
  }

  private Watched read(RedisWords key, AnswerReader answer) {
    answer.next();
    long version = answer.isFound() ? answer.version() : 0;
    long millis = answer.isFound() ? answer.number() : 0;
    return answer.next()
        ? new Watched(key, version, millis, markOf(key), answer.version(), /* lacksRoom= */ false)
        : new Watched(key, version, millis, null, 0, /* lacksRoom= */ levelWait.hasHiddenKeys());
  }

  boolean isDone() {
    return unasked.isEmpty() && asked.isEmpty() && refused.isEmpty();
  }

  List<Watched> watched() {
    return watched;
  }
}
