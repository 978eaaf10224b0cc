package io.apexkv.server.protocol.redis;

import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientAnswer;
import java.util.ArrayDeque;

/**
 * FLUSHALL: deletes the keys of a walk, page by page. A short transaction of only DELs is accepted
 * also when its group's memory is full.
 */
final class KeyFlushing implements Errand {

  /** The keys of a page take 64 KiB, and their objects less than half of that. */
  private static final int PAGE_BYTES = 96 << 10;

  /** Other clients' writes wait behind the deletions of one page. */
  private static final int PAGE_KEYS = 1024;

  private final Conversation talk;
  private final KeyWalk walk;
  private final ArrayDeque<byte[]> keys = new ArrayDeque<>();
  private boolean hasDeleted;

  /** {@code FLUSHALL [ASYNC | SYNC]}. Either way, the reply comes after the last deletion. */
  KeyFlushing(Conversation talk, RedisWords words) {
    if (words.count() > 2
        || (words.count() == 2 && !words.is(1, "ASYNC") && !words.is(1, "SYNC"))) {
      throw RedisError.syntax();
    }
    talk.hold(PAGE_BYTES);
    talk.sink().administers("FLUSHALL");
    this.talk = talk;
    this.walk = new KeyWalk(talk);
  }

  @Override
  public boolean step() {
    if (!keys.isEmpty()) {
      hasDeleted = true;
      ClausePlan plan = talk.port.plan;
      plan.beginAlone();
      while (!keys.isEmpty() && plan.count() < Clauses.MOST) {
        plan.then(ClauseKind.DEL, RedisWords.of(keys.removeFirst()), 0);
      }
      plan.build(talk.port.frame);
      talk.request();
      return true;
    }
    if (talk.isOwed()) {
      return false;
    }
    if (walk.hasEnded()) {
      talk.port.out.ok();
      return false;
    }
    walk.ask(PAGE_KEYS);
    return true;
  }

  @Override
  public void answered(AnswerReader answer) {
    if (answer.isFailure()) {
      throw hasDeleted ? KeyByKey.partly(answer.failure()) : answer.failure();
    }
    if (answer.code() == ClientAnswer.PAGE) {
      keys.addAll(walk.read(answer));
    }
  }
}
