package io.apexkv.server.protocol.redis;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.kernel.wire.HiddenKeys;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Implements Redis WATCH: reads the versions that a later transaction compares to detect changes.
 * These are each key's version, and the version of a hidden {@linkplain HiddenKeys#MARK marker
 * key}, which this class sets. Connections that watch the same key share its marker.
 *
 * <p>A key gets no marker if memory or disk is full. It then counts as modified, since its version
 * alone is not conclusive.
 */
final class KeyWatches implements Errand {

  /** How long a mark lives after the last WATCH of its key. */
  private static final long MARK_MILLIS = 600_000;

  /** The number of attempts with a marker. As many attempts without a marker follow. */
  private static final int ROUNDS = 8;

  /**
   * @param key holds the key as its only argument
   * @param version 0 if the key was absent
   * @param millis the key's TTL; below 1 if it had none
   * @param mark holds the marker key as its only argument; null if there was no space for it
   */
  record Watched(
      RedisWords key, long version, long millis, @Nullable RedisWords mark, long markVersion) {

    boolean lacksSpace() {
      return mark == null;
    }
  }

  private final Conversation conversation;
  private final ArrayDeque<RedisWords> unsent;
  private final ArrayDeque<RedisWords> inFlight = new ArrayDeque<>();
  private final List<RedisWords> refused = new ArrayList<>();
  private final List<Watched> watched = new ArrayList<>();
  private int round;

  /**
   * @param keys each has a valid key as its only word
   */
  KeyWatches(Conversation conversation, List<RedisWords> keys) {
    this.conversation = conversation;
    unsent = new ArrayDeque<>(keys);
  }

  @Override
  public boolean step() {
    if (!unsent.isEmpty()) {
      ask(unsent.removeFirst());
      return true;
    }
    if (!inFlight.isEmpty() || refused.isEmpty()) {
      return false;
    }
    unsent.addAll(refused);
    refused.clear();
    round++;
    conversation.sink().nap();
    return true;
  }

  private boolean setsMarks() {
    return round < ROUNDS;
  }

  private RedisWords markOf(RedisWords key) {
    HiddenKeys names = conversation.port.hiddenKeys(conversation.port.plan.groupOf(key, 0));
    return RedisWords.copyOf(names.markOf(key.buffer(), key.offset(0), key.length(0)));
  }

  private void ask(RedisWords key) {
    ClausePlan plan = conversation.port.plan;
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
    plan.build(conversation.port.frame);
    inFlight.addLast(key);
    conversation.request();
  }

  @Override
  public void answered(AnswerReader answer) {
    RedisWords key = inFlight.removeFirst();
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
        ? new Watched(key, version, millis, markOf(key), answer.version())
        : new Watched(key, version, millis, null, 0);
  }

  boolean isDone() {
    return unsent.isEmpty() && inFlight.isEmpty() && refused.isEmpty();
  }

  List<Watched> watched() {
    return watched;
  }
}
