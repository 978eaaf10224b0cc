package io.apexkv.server.protocol.redis;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.kernel.wire.HiddenKeys;
import io.apexkv.server.protocol.redis.MultiQueue.Queued;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A pipelined command that cannot be sent as it comes, such as EXEC or INCRBYFLOAT, and the
 * commands after it. Each is its own request, so watches get every change. The requests of a
 * <em>round</em> are in flight together, so they share log writes.
 *
 * <p>A round begins with requests whose first answer is final, in any groups. The first request
 * that may need a retry begins a <em>chain</em>, which ends the round at the next change of group.
 * In a chain, each request compares and advances a hidden counter. So after a wrong guess no later
 * write runs, and the next round plans them all again.
 */
final class CommandBatch implements Errand {

  /** The size limit of each command after the first. */
  static final int MAX_BYTES = 4 << 10;

  private static final int MAX_COMMANDS = 256;

  /** After so many broken rounds in a row, commands that may need a retry run one by one. */
  private static final int MAX_STALLS = 6;

  /** A round learns no more values once it has this many bytes. */
  private static final int MAX_LEARNED_BYTES = 256 << 10;

  /** The TTL of the counter, for a chain that breaks. */
  private static final long COUNTER_MILLIS = 10_000;

  /**
   * A command, or the commands of an EXEC.
   *
   * @param unacknowledged the replies to MULTI and to queued commands that precede its reply
   */
  private record Unit(List<Queued> commands, boolean isExec, long group, int unacknowledged) {

    boolean writes() {
      return commands.stream().anyMatch(each -> each.command().family == RedisCommand.Family.WRITE);
    }

    boolean isCounter() {
      return !isExec && CounterErrand.isFor(commands.get(0).command(), commands.get(0).words());
    }
  }

  private record Sent(RedisTransaction transaction, boolean isFinal) {}

  private final Conversation talk;
  private final List<Unit> units = new ArrayList<>();
  private final SpeculativeReads.Known known = new SpeculativeReads.Known();
  private int commands;
  private int unacknowledged;
  private long heldBytes;
  private int replied;
  private int stalls;

  // The round. The ints are indexes of units.
  private final ArrayDeque<Sent> sent = new ArrayDeque<>();
  private int first;
  private int next;
  private int end;
  private int chainStart;
  private int lastWriter;
  private @Nullable RedisWords counter;
  private boolean isBroken;
  private int learnedBytes;

  /** In the place of a round: the oldest unit alone, or {@link KeyWatches}. */
  private @Nullable Errand running;

  private @Nullable RedisError failure;

  private CommandBatch(Conversation talk) {
    this.talk = talk;
  }

  /** Begins a batch; null if the connection does not pipeline, or the commands do not fit. */
  static @Nullable Errand begin(Conversation talk, List<Queued> commands, boolean isExec) {
    CommandBatch batch = talk.isPipelining ? new CommandBatch(talk) : null;
    return batch != null && batch.take(commands, isExec) ? batch : null;
  }

  /**
   * Takes the next command, if it fits. Only before the first step.
   *
   * @throws RedisError if it is invalid, or there is no room
   */
  boolean add(RedisWords words) {
    RedisCommand command = RedisCommands.allowed(words, talk);
    MultiQueue multi = talk.multi;
    if (++commands > MAX_COMMANDS || multi.isSpoiled() || !talk.account.hasSpare(2 * MAX_BYTES)) {
      return false;
    } else if (!multi.isOpen() && command.isAboutKeys()) {
      return take(List.of(new Queued(command, talk.keep(words))), /* isExec= */ false);
    } else if (command == RedisCommand.EXEC) {
      return take(multi.commands(), /* isExec= */ true);
    } else if (command.isAboutKeys()) {
      multi.add(command, words);
    } else if (command == RedisCommand.MULTI && !multi.isOpen()) {
      multi.open();
    } else {
      return false;
    }
    unacknowledged++;
    return true;
  }

  private boolean take(List<Queued> taken, boolean isExec) {
    long group = groupOf(taken);
    if (group == 0 || talk.isInQuorumKeyspace() || (isExec && !talk.multi.watched().isEmpty())) {
      return false;
    }
    if (isExec) {
      talk.takeOverQueue();
    }
    units.add(new Unit(taken, isExec, group, unacknowledged));
    unacknowledged = 0;
    heldBytes = talk.errandBytes();
    return true;
  }

  /** The group of all keys; 0 if there is none, or if no short transaction can have them. */
  private long groupOf(List<Queued> queue) {
    long group = 0;
    int keys = 0;
    for (Queued each : queue) {
      if (!each.command().isAboutKeys()) {
        return 0;
      }
      for (int key = 1; key <= each.command().lastKey(each.words()); key++) {
        if (each.command().isKey(key)) {
          long own = talk.port.plan.groupOf(each.words(), key);
          if (++keys > Clauses.MOST || (group != 0 && own != group)) {
            return 0;
          }
          group = own;
        }
      }
    }
    return group;
  }

  @Override
  public boolean step() {
    if (running != null) {
      return step(running);
    } else if (next >= end || isBroken) {
      return !talk.isOwed() && beginRound();
    }
    if (!send(units.get(next))) {
      end = next;
      running = next == first ? alone(units.get(next)) : null;
    }
    return true;
  }

  private boolean beginRound() {
    talk.releaseErrandTo(heldBytes);
    if (replied == units.size()) {
      acknowledge(unacknowledged);
      return false;
    }
    stalls = isBroken || stalls >= MAX_STALLS ? stalls + 1 : 0;
    known.forget(/* onlyPredictions= */ isBroken);
    first = replied;
    next = replied;
    end = units.size();
    counter = null;
    isBroken = false;
    learnedBytes = 0;
    return true;
  }

  /** False if the unit cannot be a request of this round. */
  private boolean send(Unit unit) {
    try {
      RedisTransaction transaction = transactionOf(unit);
      boolean isFinal =
          counter == null && transaction.planAtOnce(/* guesses= */ false) && transaction.isFinal();
      if ((next > first && !talk.account.hasSpare(0))
          || !(isFinal || chain(transaction, unit.group()))) {
        return false;
      }
      transaction.sendAtOnce(/* predicts= */ !isFinal);
      sent.addLast(new Sent(transaction, isFinal));
      next++;
      return true;
    } catch (RedisError invalid) {
      return false; // it gets the error when it runs alone
    }
  }

  private RedisTransaction transactionOf(Unit unit) {
    return RedisTransaction.of(talk, unit.commands(), unit.isExec(), known);
  }

  /** Plans the next unit as a part of the chain; false if it cannot be one. */
  private boolean chain(RedisTransaction transaction, long group) {
    if (stalls >= MAX_STALLS
        || !transaction.planAtOnce(/* guesses= */ true)
        || !transaction.unwatched().isEmpty()
        || transaction.plan().readsDate()) {
      return false;
    }
    if (counter == null) {
      long id = talk.port.random.nextLong();
      counter = RedisWords.copyOf(talk.port.hiddenKeys(group).name(HiddenKeys.CHAIN, id));
      chainStart = next;
      for (end = next; end < units.size() && units.get(end).group() == group; end++) {
        lastWriter = end == next || units.get(end).writes() ? end : lastWriter;
      }
    }
    ClausePlan plan = transaction.plan();
    if (next > chainStart && next <= lastWriter) {
      plan.ifValue(counter, 0, ByteBuffer.allocate(Integer.BYTES).putInt(next - 1).array());
    }
    if (next < lastWriter) {
      byte[] position = ByteBuffer.allocate(Integer.BYTES).putInt(next).array();
      plan.then(ClauseKind.PUT, counter, 0, COUNTER_MILLIS, position);
    } else if (next == lastWriter && next > chainStart) {
      plan.then(ClauseKind.DEL, counter, 0);
    }
    return true;
  }

  /** Watches the keys whose TTLs the next chain needs, if its first unit needs one. */
  private Errand alone(Unit unit) {
    Map<ByteBuffer, RedisWords> keys = new LinkedHashMap<>();
    for (int i = next; stalls < MAX_STALLS && i < units.size(); i++) {
      RedisTransaction probe = transactionOf(units.get(i));
      if (units.get(i).group() == unit.group() && probe.planAtOnce(/* guesses= */ true)) {
        probe.unwatched().forEach(key -> keys.put(key.slice(0), key));
      }
      if (keys.isEmpty() || units.get(i).group() != unit.group()) {
        break;
      }
    }
    if (!keys.isEmpty()) {
      return new KeyWatches(talk, List.copyOf(keys.values()));
    }
    known.forget(/* onlyPredictions= */ false);
    acknowledge(unit.unacknowledged());
    return unit.isCounter() ? new CounterErrand(talk, transactionOf(unit)) : transactionOf(unit);
  }

  private boolean step(Errand errand) {
    try {
      if (failure == null && errand.step()) {
        return true;
      }
    } catch (RedisError failed) {
      failure = failed;
    }
    if (talk.isOwed()) {
      return false;
    }
    if (errand instanceof KeyWatches watches) {
      watches.watched().forEach(known::watched);
      boolean lacksSpace = watches.watched().stream().anyMatch(KeyWatches.Watched::lacksSpace);
      stalls = failure != null || lacksSpace ? MAX_STALLS : stalls;
      isBroken = true;
    } else {
      replied++;
      if (failure != null) {
        talk.port.out.error(failure);
      }
    }
    running = null;
    failure = null;
    return true;
  }

  @Override
  public void answered(AnswerReader answer) {
    try {
      if (running == null) {
        answered(sent.removeFirst(), answer);
      } else if (failure == null) {
        running.answered(answer);
      }
    } catch (RedisError failed) {
      if (running == null) {
        talk.port.out.error(failed);
      } else {
        failure = failed;
      }
    }
  }

  /** Throws the unit's reply if that is an error. */
  private void answered(Sent request, AnswerReader answer) {
    if (!request.isFinal() && answer.ranElse()) {
      isBroken = true;
      if (learnedBytes < MAX_LEARNED_BYTES) {
        learnedBytes += answer.payloadBytes();
        request.transaction().learn(answer);
      }
    } else if (!request.isFinal() && answer.isError() && mayPassAlone(answer.failure())) {
      isBroken = true;
      stalls = MAX_STALLS;
    } else if (!isBroken) {
      Unit unit = units.get(replied++);
      acknowledge(unit.unacknowledged());
      if (answer.isError() && unit.isCounter()) {
        CounterErrand.fail(talk, answer.failure());
      } else {
        request.transaction().replyTo(answer);
      }
    }
  }

  private static boolean mayPassAlone(RedisError error) {
    return !error.isUnknown() && !error.is(ErrorWord.NO_LEADER);
  }

  /** Writes the replies to a MULTI and to the commands after it. */
  private void acknowledge(int replies) {
    for (int i = 0; i < replies; i++) {
      talk.port.out.status(i == 0 ? "OK" : "QUEUED");
    }
  }
}
