package io.apexkv.server.protocol;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.kernel.wire.LongTxn;
import io.apexkv.kernel.wire.ResultCodes;
import io.apexkv.server.protocol.ClausePlan.Clause;
import io.apexkv.server.protocol.MultiQueue.Queued;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * An EXEC, or one command that may need more than one request. It makes a {@link ClausePlan}, and
 * lets the group of its keys run it. After a wrong {@linkplain Guesses guess} it plans again.
 *
 * <p>With {@link RedisAtomicity#PARTITION}, several groups run their shares in turn. No command
 * depends on a key of another group. So a new plan is the same for the groups that are done.
 */
final class AtomicErrand implements Errand {

  /** Each wrong guess means that another client has changed the key, and so got on. */
  static final int MOST_PLANS = 4096;

  private static final int COMMANDS_OF_STEP = 256;

  /** Heap for a clause and its share of a reply, with a margin. */
  private static final int CLAUSE_BYTES = 96;

  /** How one command gets its reply. */
  private record Part(RedisReply reply, int results) {}

  private final Conversation talk;
  private final List<Queued> commands;
  private final List<KeyWatches.Watched> watched;
  private final boolean isExec;
  private final ClausePlan plan;
  private final Guesses guesses;
  private final KeyCommands keyCommands;
  private final ValueCommands valueCommands;
  private final List<Part> parts = new ArrayList<>();
  private final ArrayDeque<GroupRequest> requests = new ArrayDeque<>();

  /** The results of the groups that are done. */
  private final Map<Long, ByteBuffer> done = new HashMap<>();

  /** What the errand holds without a plan. */
  private long heldBytes;

  private int plans;
  private int countedClauses;
  private boolean hasReplied;
  private @Nullable KeyWatches watching;
  private @Nullable Errand keyByKey;

  private AtomicErrand(
      Conversation talk, List<Queued> commands, List<KeyWatches.Watched> watched, boolean isExec) {
    this.talk = talk;
    this.commands = commands;
    this.watched = watched;
    this.isExec = isExec;
    long nowMillis = talk.port.wallMillis.getAsLong();
    plan = new ClausePlan(talk.port.placement);
    guesses = new Guesses(plan);
    keyCommands = new KeyCommands(plan, () -> nowMillis);
    valueCommands = new ValueCommands(plan, guesses, nowMillis);
    heldBytes = talk.errandBytes();
    beginPlan();
  }

  /** Takes everything from the connection's queue. */
  static Errand exec(Conversation talk) {
    List<Queued> commands = talk.multi.commands();
    List<KeyWatches.Watched> watched = talk.multi.watched();
    talk.takeOverQueue();
    return new AtomicErrand(talk, commands, watched, /* isExec= */ true);
  }

  /** A command about keys, outside of MULTI. */
  static Errand alone(Conversation talk, RedisCommand command, RedisWords words) {
    List<Queued> one = List.of(new Queued(command, talk.keep(words)));
    return new AtomicErrand(talk, one, List.of(), /* isExec= */ false);
  }

  private void beginPlan() {
    if (++plans > MOST_PLANS) {
      throw RedisError.failed("BUSY: others change these keys too fast; try again");
    }
    talk.releaseErrandTo(heldBytes);
    parts.clear();
    requests.clear();
    countedClauses = 0;
    if (isExec || ValueCommands.has(commands.getFirst().command())) {
      guesses.beginPlan();
    } else {
      plan.beginAlone();
    }
    for (KeyWatches.Watched each : watched) {
      plan.ifVersion(each.key(), 0, each.version());
      if (each.mark() != null) {
        plan.ifVersion(each.mark(), 0, each.markVersion());
      }
    }
  }

  @Override
  public boolean step() {
    try {
      if (keyByKey != null) {
        return keyByKey.step();
      } else if (watching != null) {
        return watching.step();
      } else if (hasReplied) {
        return false;
      }
      return requests.isEmpty() ? planOn() : requests.getFirst().step();
    } catch (RedisError failure) {
      goOnOrThrow(failure);
      return true;
    }
  }

  private boolean planOn() {
    if (parts.isEmpty() && watched.stream().anyMatch(KeyWatches.Watched::lacksRoom)) {
      replyTouched();
      return false;
    }
    int end = Math.min(commands.size(), parts.size() + COMMANDS_OF_STEP);
    while (parts.size() < end) {
      parts.add(add(commands.get(parts.size())));
      talk.hold((long) (plan.count() - countedClauses) * CLAUSE_BYTES + guesses.takeHeapBytes());
      countedClauses = plan.count();
    }
    if (plan.hasTooMany()) {
      throw RedisError.failed(
          "TOO_LARGE: one atomic step has at most "
              + LongTxn.MOST_CLAUSES
              + " comparisons and operations; split it");
    }
    if (end < commands.size()) {
      return true;
    }
    plan.requireValid();
    if (!guesses.unwatched().isEmpty()) {
      watching = new KeyWatches(talk, guesses.unwatched());
      return true;
    }
    divide();
    if (requests.isEmpty()) {
      reply();
      return false;
    }
    return requests.getFirst().step();
  }

  /** As in Redis, a command with invalid arguments does not stop the others. */
  private Part add(Queued queued) {
    RedisCommand command = queued.command();
    RedisWords words = queued.words();
    if (!command.isAboutKeys()) {
      return new Part((results, out) -> runLocal(queued), 0);
    }
    for (int key = 2; command.isIndivisible() && key <= command.lastKey(words); key++) {
      if (command.isKey(key) && plan.groupOf(words, key) != plan.groupOf(words, 1)) {
        throw crossSlot();
      }
    }
    int before = plan.operations();
    try {
      RedisReply reply =
          ValueCommands.has(command)
              ? valueCommands.add(command, words)
              : keyCommands.add(command, words);
      return new Part(reply, plan.operations() - before);
    } catch (RedisError invalid) {
      return new Part(RedisReply.error(invalid), 0);
    }
  }

  /** Makes a request for each group that is not done. */
  private void divide() {
    Map<Long, List<Clause>> shares = new TreeMap<>();
    for (int i = 0; i < plan.count(); i++) {
      Clause clause = plan.get(i);
      long group = plan.groupOf(clause.keys, clause.key);
      shares.computeIfAbsent(group, each -> new ArrayList<>()).add(clause);
    }
    boolean mayDivide =
        talk.port.atomicity == RedisAtomicity.PARTITION && watched.isEmpty() && !maySplit();
    if (shares.size() > 1 && !mayDivide) {
      throw crossSlot();
    }
    shares.keySet().removeAll(done.keySet());
    shares.forEach(
        (group, clauses) -> {
          clauses.sort(Comparator.comparingInt(clause -> clause.section));
          requests.add(new GroupRequest(talk, group, clauses, maySplit()));
        });
  }

  private static RedisError crossSlot() {
    return new RedisError(RedisError.CROSSSLOT + "Keys in request don't hash to the same slot");
  }

  private boolean maySplit() {
    return !isExec && commands.getFirst().command().maySplit();
  }

  @Override
  public void answered(AnswerReader answer) {
    try {
      if (keyByKey != null) {
        keyByKey.answered(answer);
      } else if (watching != null) {
        watch(watching, answer);
      } else {
        requests.getFirst().answered(answer);
        ByteBuffer results = requests.getFirst().results();
        if (results != null) {
          ran(requests.removeFirst(), results);
        }
      }
    } catch (RedisError failure) {
      goOnOrThrow(failure);
    }
  }

  private void watch(KeyWatches watches, AnswerReader answer) {
    watches.answered(answer);
    if (watches.isDone()) {
      if (watches.watched().stream().anyMatch(KeyWatches.Watched::lacksRoom)) {
        throw RedisError.failed("BUSY: memory or disk is full; delete some keys, and try again");
      }
      watches.watched().forEach(guesses::watched);
      watching = null;
      beginPlan();
    }
  }

  private void ran(GroupRequest request, ByteBuffer results) {
    AnswerReader reader = AnswerReader.ofResults(results);
    if (reader.isFailure()) {
      throw isExec ? aborted(reader.failure()) : reader.failure();
    }
    if (!reader.ranElse() || plan.isAlone()) {
      done.put(request.group(), results);
      if (requests.isEmpty()) {
        reply();
      } else {
        talk.hold(results.capacity());
        heldBytes += results.capacity();
      }
    } else if (guesses.learn(request.clauses(), reader)) {
      beginPlan();
    } else {
      replyTouched(); // all guesses were right, so it was a watched key
    }
  }

  private void replyTouched() {
    talk.port.out.nilArray();
    hasReplied = true;
  }

  private static RedisError aborted(RedisError cause) {
    return new RedisError("EXECABORT Transaction discarded because of: " + cause.sentence());
  }

  /** A command that need not be atomic goes on key by key, unless the cluster is out of reach. */
  private void goOnOrThrow(RedisError failure) {
    if (!done.isEmpty()) {
      throw RedisError.unknown(
          "some partitions have run their share, but then: " + failure.sentence());
    }
    boolean isLong = plan.count() > Clauses.MOST;
    boolean lacksRoom = failure.is(ErrorWord.BUSY) || failure.is(ErrorWord.LOG_FULL);
    boolean doesNotFit =
        failure.is(ErrorWord.TOO_LARGE)
            || failure.line().startsWith(RedisError.CROSSSLOT)
            || (isLong && (lacksRoom || failure.is(ErrorWord.UNSUPPORTED)));
    if (keyByKey != null || !maySplit() || !doesNotFit) {
      throw failure;
    }
    talk.releaseErrandTo(heldBytes);
    keyByKey = new KeyByKey(talk, commands.getFirst().command(), commands.getFirst().words());
  }

  private void reply() {
    hasReplied = true;
    RespWriter out = talk.port.out;
    AnswerReader results =
        AnswerReader.ofResults(done.size() == 1 ? done.values().iterator().next() : merged());
    if (isExec) {
      out.array(commands.size());
    }
    for (Part part : parts) {
      results.limit(part.results());
      part.reply().write(results, out);
      while (results.next()) {
        // The reply has not needed this one.
      }
    }
  }

  /** The results of all groups, in the order of the plan. */
  private ByteBuffer merged() {
    Map<Long, AnswerReader> readers = new HashMap<>();
    done.forEach((group, results) -> readers.put(group, AnswerReader.ofResults(results)));
    int bytes = 1 + done.values().stream().mapToInt(results -> results.capacity() - 1).sum();
    ByteBuffer all = ByteBuffer.allocate(bytes).put((byte) ResultCodes.THEN_RAN);
    for (int i = 0; i < plan.count(); i++) {
      Clause clause = plan.get(i);
      AnswerReader reader = readers.get(plan.groupOf(clause.keys, clause.key));
      if (clause.section == Clauses.THEN && reader != null) {
        reader.copyNext(all);
      }
    }
    return all;
  }

  private void runLocal(Queued queued) {
    try {
      LocalCommands.run(queued.command(), queued.words(), talk);
    } catch (RedisError invalid) {
      talk.port.out.error(invalid);
    }
  }
}
