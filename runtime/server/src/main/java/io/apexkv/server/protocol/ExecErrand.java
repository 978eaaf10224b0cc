package io.apexkv.server.protocol;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ErrorWord;
import java.util.ArrayList;
import java.util.List;

/**
 * EXEC: the watched versions and the queued commands as one transaction. It is sent again only if
 * it has changed nothing: after BUSY, or after a wrong {@linkplain ClausePlan guess}.
 */
final class ExecErrand implements Errand {

  /**
   * How one command gets its reply.
   *
   * @param form null for a command that needs no kernel, or has an error
   * @param error for invalid arguments. As in Redis, the other commands run
   */
  private record Part(@Nullable ReplyForm form, int results, @Nullable RedisError error) {}

  private final Conversation talk;
  private final List<MultiQueue.Queued> commands;
  private final List<MultiQueue.Watched> watched;
  private final List<Part> parts = new ArrayList<>();
  private long presentKeys;
  private int attempts;
  private boolean shallAsk = true;

  /** Takes everything from the connection's queue. */
  ExecErrand(Conversation talk) {
    this.talk = talk;
    commands = talk.multi.commands();
    watched = talk.multi.watched();
    talk.takeOverQueue();
  }

  @Override
  public boolean step() {
    if (!shallAsk) {
      return false;
    }
    shallAsk = false;
    if (++attempts > LoneCommand.ATTEMPTS) {
      throw RedisError.failed("BUSY: others create and delete these keys too fast; try again");
    }
    ClausePlan plan = talk.port.plan;
    plan.beginMany(presentKeys);
    for (MultiQueue.Watched each : watched) {
      plan.ifVersion(each.key(), 0, each.version());
    }
    parts.clear();
    for (MultiQueue.Queued queued : commands) {
      parts.add(add(queued, plan));
    }
    if (plan.isEmpty()) {
      reply(talk.port.answer);
      return false;
    }
    plan.build(talk.port.frame);
    talk.request();
    return true;
  }

  private Part add(MultiQueue.Queued queued, ClausePlan plan) {
    if (!queued.command().isAboutKeys()) {
      return new Part(null, 0, null);
    }
    int before = plan.operations();
    try {
      ReplyForm form = talk.port.keyCommands.add(queued.command(), queued.words());
      return new Part(form, plan.operations() - before, null);
    } catch (RedisError invalid) {
      return new Part(null, 0, invalid);
    }
  }

  @Override
  public void answered(AnswerReader answer) {
    if (answer.isError(ErrorWord.BUSY) && attempts < LoneCommand.ATTEMPTS) {
      shallAsk = true;
    } else if (answer.isFailure()) {
      throw answer.isError() ? answer.failure() : aborted(answer.failure());
    } else if (!answer.ranElse()) {
      reply(answer);
    } else if (learn(answer)) {
      shallAsk = true;
    } else {
      talk.port.out.nilArray(); // all guesses were right, so a watched key has changed
    }
  }

  private static RedisError aborted(RedisError cause) {
    return new RedisError("EXECABORT Transaction discarded because of: " + cause.sentence());
  }

  /** Takes the truth for each guess; true if one was wrong. */
  private boolean learn(AnswerReader answer) {
    long guessed = presentKeys;
    presentKeys = 0;
    for (int guess = 0; answer.next(); guess++) {
      presentKeys |= answer.isFound() ? 1L << guess : 0;
    }
    return presentKeys != guessed;
  }

  private void reply(AnswerReader answer) {
    RespWriter out = talk.port.out;
    out.array(commands.size());
    for (int i = 0; i < commands.size(); i++) {
      Part part = parts.get(i);
      if (part.error() != null) {
        out.error(part.error());
      } else if (part.form() != null) {
        answer.limit(part.results());
        part.form().write(answer, out);
      } else {
        runLocal(commands.get(i));
      }
    }
  }

  private void runLocal(MultiQueue.Queued queued) {
    try {
      LocalCommands.run(queued.command(), queued.words(), talk);
    } catch (RedisError invalid) {
      talk.port.out.error(invalid);
    }
  }
}
