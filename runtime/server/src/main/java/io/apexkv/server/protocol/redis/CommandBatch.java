package io.apexkv.server.protocol.redis;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.server.protocol.redis.MultiQueue.Queued;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A pipelined command that needs several requests, such as INCRBYFLOAT, and the commands after it.
 * They run as one transaction, so that they share log writes. If that fails without an effect, they
 * run one by one, so that none fails because of another.
 *
 * <p>All keys are in one group. No key is written twice, because a watch would miss the first
 * change.
 */
final class CommandBatch implements Errand {

  /** The size limit of each command after the first. */
  static final int MAX_BYTES = 4 << 10;

  /** A key takes up to four clauses, so these fit into a short transaction. */
  private static final int MAX_KEYS = Clauses.MOST / 4;

  private final Conversation talk;
  private final long group;
  private final List<Queued> commands = new ArrayList<>();
  private final Set<ByteBuffer> written = new HashSet<>();
  private int keys;
  private boolean hasFallenBack;
  private @Nullable Errand running;
  private @Nullable RedisError failure;
  private long heldBytes;

  CommandBatch(Conversation talk, Queued first) {
    this.talk = talk;
    group = talk.port.plan.groupOf(first.words(), 1);
    keep(first);
  }

  /** Scripts have their own errors, and a transaction refuses some conditions of EXPIRE. */
  static boolean mayHave(Queued queued, Conversation talk) {
    RedisCommand command = queued.command();
    RedisWords words = queued.words();
    boolean mayHave =
        command.isAboutKeys()
            && !command.isScript()
            && !talk.isInQuorumKeyspace()
            && !(command.isExpire() && words.count() > -command.arity);
    for (int key = 2; mayHave && key <= command.lastKey(words); key++) {
      ClausePlan plan = talk.port.plan;
      mayHave = !command.isKey(key) || plan.groupOf(words, key) == plan.groupOf(words, 1);
    }
    return mayHave;
  }

  /**
   * Takes the next command, if it fits. Only before the first step.
   *
   * @throws RedisError if it is invalid, or there is no room
   */
  boolean add(RedisWords words) {
    Queued next = new Queued(RedisCommands.allowed(words, talk), words.copy());
    if (keys + keysOf(next) > MAX_KEYS
        || !mayHave(next, talk)
        || talk.port.plan.groupOf(words, 1) != group
        || writtenKeys(next).stream().anyMatch(written::contains)) {
      return false;
    }
    talk.hold(words.copyBytes());
    keep(next);
    return true;
  }

  private void keep(Queued queued) {
    commands.add(queued);
    keys += keysOf(queued);
    written.addAll(writtenKeys(queued));
    heldBytes = talk.errandBytes();
  }

  private static int keysOf(Queued queued) {
    return queued.command().lastKey(queued.words()) / Math.max(1, queued.command().keyStep);
  }

  private static List<ByteBuffer> writtenKeys(Queued queued) {
    RedisCommand command = queued.command();
    List<ByteBuffer> keys = new ArrayList<>();
    for (int key = 1; key <= command.lastKey(queued.words()); key++) {
      if (command.family == RedisCommand.Family.WRITE && command.isKey(key)) {
        keys.add(queued.words().slice(key));
      }
    }
    return keys;
  }

  @Override
  public boolean step() {
    List<Queued> current = hasFallenBack ? commands.subList(0, 1) : commands;
    try {
      running = running == null ? RedisTransaction.of(talk, List.copyOf(current)) : running;
      if (failure == null && running.step()) {
        return true;
      }
    } catch (RedisError failed) {
      failure = failed;
    }
    if (talk.isOwed()) {
      return false;
    }
    end(current);
    return !commands.isEmpty();
  }

  private void end(List<Queued> current) {
    boolean hitsAll = failure != null && (failure.isUnknown() || failure.is(ErrorWord.NO_LEADER));
    if (failure != null && !hitsAll && current.size() > 1) {
      hasFallenBack = true;
    } else {
      for (int i = 0; failure != null && i < current.size(); i++) {
        talk.port.out.error(failure);
      }
      current.clear();
    }
    running = null;
    failure = null;
    talk.releaseErrandTo(heldBytes);
  }

  @Override
  public void answered(AnswerReader answer) {
    try {
      if (running != null && failure == null) {
        running.answered(answer);
      }
    } catch (RedisError failed) {
      failure = failed;
    }
  }
}
