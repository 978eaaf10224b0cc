package io.apexkv.server.protocol.redis;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.kernel.wire.FeatureGate;
import io.apexkv.kernel.wire.LongTxn;
import io.apexkv.kernel.wire.ResultCodes;
import io.apexkv.server.protocol.redis.ClausePlan.Clause;
import io.apexkv.server.protocol.redis.MultiQueue.Queued;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Runs a Redis EXEC, or a command that may need several requests, with optimistic concurrency
 * control. It builds a {@link ClausePlan} for the Raft group of its keys, and plans again if a
 * {@linkplain SpeculativeReads speculative read} was wrong.
 *
 * <p>Keys of several groups need a cross-partition transaction. The kernel does not order it with
 * other requests, but an errand is alone on its connection. It locks only the keys that it names,
 * so a plan that compares a WATCH mark also compares the mark's key.
 *
 * <p>If no such transaction is possible, {@link RedisAtomicity#PARTITION} lets the groups run their
 * clauses in turn. No command depends on a key of another group, so replanning changes nothing for
 * completed groups.
 */
final class RedisTransaction implements Errand {

  /** The retry limit. Each conflict means that another client has made progress on the key. */
  static final int MAX_PLANS = 4096;

  /** Heap for an instance that waits for its answer in a {@link CommandBatch}. */
  private static final int INSTANCE_BYTES = 1024;

  private static final int COMMANDS_PER_STEP = 256;

  /** Heap for a clause and its share of a reply, with a margin. */
  private static final int CLAUSE_BYTES = 96;

  /** How one command gets its reply. */
  private record Part(RedisReply reply, int results) {}

  private final Conversation conversation;
  private final List<Queued> commands;
  private final List<KeyWatches.Watched> watched;
  private final boolean isExec;
  private final ClausePlan plan;
  private final SpeculativeReads.Known known;
  private final SpeculativeReads reads;
  private final KeyCommands keyCommands;
  private final ValueCommands valueCommands;
  private final ScriptCommands scriptCommands;
  private final PolicyWait policy;
  private final List<Part> parts = new ArrayList<>();
  private final ArrayDeque<GroupRequest> requests = new ArrayDeque<>();

  /** The results of the groups that are done. */
  private final Map<Long, ByteBuffer> done = new HashMap<>();

  /** The memory held in addition to the plan. */
  private long heldBytes;

  /** Whether a command such as RENAME has keys in several groups. */
  private boolean isIndivisible;

  /** Why a cross-partition transaction was ruled out. This holds for all later plans. */
  private @Nullable RedisError crossSlot;

  private int plans;
  private int countedClauses;
  private boolean hasReplied;
  private @Nullable KeyWatches watching;
  private @Nullable Errand keyByKey;

  private RedisTransaction(
      Conversation conversation,
      List<Queued> commands,
      List<KeyWatches.Watched> watched,
      boolean isExec,
      SpeculativeReads.Known known) {
    this.conversation = conversation;
    this.known = known;
    this.commands = commands;
    this.watched = watched;
    this.isExec = isExec;
    long nowMillis = conversation.port.wallMillis.getAsLong();
    plan = new ClausePlan(conversation.port.placement);
    reads = new SpeculativeReads(plan, known);
    keyCommands = new KeyCommands(plan, () -> nowMillis);
    valueCommands = new ValueCommands(plan, reads, nowMillis);
    scriptCommands = new ScriptCommands(plan, reads);
    policy = new PolicyWait(conversation);
    heldBytes = conversation.errandBytes();
    beginPlan();
  }

  /** Runs the commands queued since MULTI. */
  static Errand exec(Conversation conversation) {
    List<Queued> commands = conversation.multi.commands();
    List<KeyWatches.Watched> watched = conversation.multi.watched();
    conversation.takeOverQueue();
    return new RedisTransaction(
        conversation, commands, watched, /* isExec= */ true, new SpeculativeReads.Known());
  }

  /** One command about keys, or an EXEC without WATCH. The errand's memory already counts it. */
  static RedisTransaction of(
      Conversation conversation,
      List<Queued> commands,
      boolean isExec,
      SpeculativeReads.Known known) {
    return new RedisTransaction(conversation, commands, List.of(), isExec, known);
  }

  private void beginPlan() {
    if (++plans > MAX_PLANS) {
      throw RedisError.failed("BUSY: others change these keys too fast; try again");
    }
    conversation.releaseErrandTo(heldBytes);
    parts.clear();
    requests.clear();
    countedClauses = 0;
    if (isExec || readsFirst(commands.getFirst())) {
      reads.beginPlan();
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

  private static boolean readsFirst(Queued queued) {
    return queued.command().isScript()
        ? ScriptCommands.readsFirst(
            KnownScript.require(queued.command(), queued.words()), queued.words())
        : ValueCommands.has(queued.command());
  }

  /**
   * Plans all commands for a {@link CommandBatch}, which then takes the place of {@link #step}.
   *
   * @param guesses whether to plan again, with all conditions as speculative reads
   * @return whether they make a short request, with space for the two clauses of a chain
   */
  boolean planAtOnce(boolean guesses) {
    if (guesses) {
      parts.clear();
      reads.beginPlan();
    }
    commands.forEach(each -> parts.add(add(each)));
    return plan.count() > 0
        && plan.count() <= Clauses.MOST - (guesses ? 2 : 0)
        && GroupRequest.bytesOf(plan.clauses()) <= ClausePlan.MOST_VALUE_BYTES;
  }

  /** Whether the plan guesses nothing, and no stored value can make its request fail. */
  boolean isFinal() {
    boolean hasSeveral = commands.size() > 1 || commands.getFirst().command() == RedisCommand.MGET;
    return !reads.hasAssumptions()
        && plan.isOneRequest()
        && (hasSeveral
            ? plan.usesOnlyOwnValues()
            : !plan.copiesValue() || conversation.port.has(FeatureGate.PIPELINES));
  }

  ClausePlan plan() {
    return plan;
  }

  List<RedisWords> unwatched() {
    return reads.unwatched();
  }

  /** Sends the plan, although earlier requests may be in flight. */
  void sendAtOnce(boolean predicts) {
    plan.build(conversation.port.frame);
    if (plan.get(0).wantsLength || plan.get(0).wantsPresence) {
      conversation.port.frame.omitValue();
    }
    boolean copiesValue = plan.copiesValue() && conversation.port.has(FeatureGate.PIPELINES);
    if (predicts) {
      reads.predict();
    }
    conversation.hold(INSTANCE_BYTES + (long) plan.count() * CLAUSE_BYTES + reads.takeHeapBytes());
    conversation.pipeline(ReplyForm.OK, copiesValue);
  }

  /** Reads the else branch of that request. */
  void learn(AnswerReader answer) {
    reads.learn(plan.clauses(), answer);
  }

  /** Writes the reply for any other answer to that request, or throws it. */
  void replyTo(AnswerReader answer) {
    if (answer.isFailure()) {
      throw isExec && !answer.isError() ? aborted(answer.failure()) : answer.pipelinedFailure();
    }
    write(answer);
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
      return requests.isEmpty() ? continuePlanning() : requests.getFirst().step();
    } catch (RedisError failure) {
      fallBackOrThrow(failure);
      return true;
    }
  }

  private boolean continuePlanning() {
    if (parts.isEmpty() && watched.stream().anyMatch(KeyWatches.Watched::lacksSpace)) {
      replyWatchConflict();
      return false;
    }
    int end = Math.min(commands.size(), parts.size() + COMMANDS_PER_STEP);
    while (parts.size() < end) {
      parts.add(add(commands.get(parts.size())));
      conversation.hold(
          (long) (plan.count() - countedClauses) * CLAUSE_BYTES + reads.takeHeapBytes());
      countedClauses = plan.count();
    }
    if (plan.hasTooMany()) {
      throw RedisError.failed(
          "TOO_LARGE: one atomic step has at most "
              + LongTxn.MAX_CLAUSES
              + " comparisons and operations; split it");
    }
    if (end < commands.size()) {
      return true;
    }
    return sendPlan();
  }

  private boolean sendPlan() {
    Map<Long, List<Clause>> clausesByGroup = clausesByGroup();
    if (crossSlot == null && (isIndivisible || clausesByGroup.size() > 1)) {
      boolean writes = isIndivisible || !GroupRequest.isRead(plan.clauses());
      if (writes && policy.mustWait()) {
        return true;
      } else if (writes && !policy.isEnabled()) {
        crossSlot = crossSlot("see 'apex server policy --cross-partition-transactions'");
      } else if (!GroupRequest.fitsAcross(plan.clauses())) {
        crossSlot = crossSlot("across partitions, the limit is 16384 clauses and 2 MiB; split it");
      }
    }
    if (crossSlot != null && (isIndivisible || (clausesByGroup.size() > 1 && !mayDivide()))) {
      throw crossSlot;
    }
    plan.requireValid();
    if (!reads.unwatched().isEmpty()) {
      watching = new KeyWatches(conversation, reads.unwatched());
      return true;
    }
    if (clausesByGroup.size() > 1 && crossSlot == null) {
      addRequest(GroupRequest.SEVERAL_GROUPS, new ArrayList<>(plan.clauses()));
    } else {
      divide(clausesByGroup);
    }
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
      isIndivisible |= command.isKey(key) && plan.groupOf(words, key) != plan.groupOf(words, 1);
    }
    int before = plan.operations();
    try {
      RedisReply reply =
          command.isScript()
              ? scriptCommands.add(KnownScript.require(command, words), words)
              : ValueCommands.has(command)
                  ? valueCommands.add(command, words)
                  : keyCommands.add(command, words);
      return new Part(reply, plan.operations() - before);
    } catch (RedisError invalid) {
      return new Part(RedisReply.error(invalid), 0);
    }
  }

  private Map<Long, List<Clause>> clausesByGroup() {
    Map<Long, List<Clause>> clausesByGroup = new TreeMap<>();
    for (int i = 0; i < plan.count(); i++) {
      Clause clause = plan.get(i);
      long group = plan.groupOf(clause.keys, clause.key);
      clausesByGroup.computeIfAbsent(group, each -> new ArrayList<>()).add(clause);
    }
    return clausesByGroup;
  }

  /** Makes a request for each group that is not done. */
  private void divide(Map<Long, List<Clause>> clausesByGroup) {
    clausesByGroup.keySet().removeAll(done.keySet());
    clausesByGroup.forEach(this::addRequest);
  }

  private void addRequest(long group, List<Clause> clauses) {
    clauses.sort(Comparator.comparingInt(clause -> clause.section));
    requests.add(new GroupRequest(conversation, group, clauses, maySplit()));
  }

  private boolean mayDivide() {
    return conversation.port.atomicity == RedisAtomicity.PARTITION
        && watched.isEmpty()
        && !maySplit();
  }

  private static RedisError crossSlot(String remedy) {
    return new RedisError(
        RedisError.CROSSSLOT + "Keys in request don't hash to the same slot: " + remedy);
  }

  private boolean maySplit() {
    if (isExec) {
      return false;
    }
    RedisCommand command = commands.getFirst().command();
    return (command.maySplit() && conversation.port.maySplit())
        || (command.isDeletion() && conversation.port.lacksTransactions());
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
      fallBackOrThrow(failure);
    }
  }

  private void watch(KeyWatches watches, AnswerReader answer) {
    watches.answered(answer);
    if (watches.isDone()) {
      if (watches.watched().stream().anyMatch(KeyWatches.Watched::lacksSpace)) {
        throw RedisError.failed("BUSY: memory or disk is full; delete some keys, and try again");
      }
      watches.watched().forEach(known::watched);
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
        conversation.hold(results.capacity());
        heldBytes += results.capacity();
      }
    } else if (reads.learn(request.clauses(), reader)) {
      beginPlan();
    } else {
      replyWatchConflict(); // all speculative reads held, so a watched key has changed
    }
  }

  private void replyWatchConflict() {
    conversation.port.out.nilArray();
    hasReplied = true;
  }

  private static RedisError aborted(RedisError cause) {
    return new RedisError("EXECABORT Transaction discarded because of: " + cause.sentence());
  }

  /** A command that is too large to be atomic may fall back to single keys. */
  private void fallBackOrThrow(RedisError failure) {
    if (!done.isEmpty()) {
      throw RedisError.unknown(
          "some partitions have run their share, but then: " + failure.sentence());
    }
    if (!requests.isEmpty() && requests.getFirst().isCrossPartition() && exceedsLimit(failure)) {
      crossSlot = crossSlot(failure.sentence());
      requests.clear();
      return;
    }
    boolean isLong =
        plan.count() > Clauses.MOST
            && (requests.isEmpty() ? !mayBeLongRead() : requests.getFirst().isLong());
    boolean isLocked = failure.is(ErrorCause.TXN_CONFLICT) || failure.is(ErrorCause.KEY_BLOCKED);
    boolean lacksSpace =
        (failure.is(ErrorWord.BUSY) && !isLocked) || failure.is(ErrorWord.LOG_FULL);
    boolean doesNotFit =
        failure.is(ErrorWord.TOO_LARGE)
            || failure.line().startsWith(RedisError.CROSSSLOT)
            || (isLong && lacksSpace);
    if (keyByKey != null || !maySplit() || !doesNotFit) {
      boolean deletes = !isExec && commands.getFirst().command().isDeletion();
      throw deletes && failure.isOutOfSpace() && plan.count() > 1
          ? RedisError.failed(
              failure.sentence() + "; delete at most 64 keys of one partition, or use FLUSHDB")
          : failure;
    }
    conversation.releaseErrandTo(heldBytes);
    conversation.port.onSplit.run();
    keyByKey =
        new KeyByKey(conversation, commands.getFirst().command(), commands.getFirst().words());
  }

  /** A read within these limits is atomic or fails, also if the node has no heap for its plan. */
  private boolean mayBeLongRead() {
    return GroupRequest.fitsReadTxn(plan.clauses())
        && (clausesByGroup().size() == 1 || GroupRequest.fitsAcross(plan.clauses()));
  }

  /** Whether a cross-partition transaction is too large, or needs a higher level. */
  private static boolean exceedsLimit(RedisError failure) {
    return failure.is(ErrorWord.TOO_LARGE)
        || failure.is(ErrorCause.LEVEL_TOO_LOW)
        || failure.is(ErrorCause.LEASE_ACROSS_PARTITIONS);
  }

  private void reply() {
    if (done.size() > 1) {
      conversation.port.onSplit.run();
    }
    hasReplied = true;
    write(AnswerReader.ofResults(done.size() == 1 ? done.values().iterator().next() : merged()));
  }

  private void write(AnswerReader results) {
    RespWriter out = conversation.port.out;
    if (isExec) {
      out.array(commands.size());
    }
    for (Part part : parts) {
      results.limit(part.results());
      part.reply().write(results, out);
      while (results.next()) {
        // Skip the results that the reply did not use.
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
      LocalCommands.run(queued.command(), queued.words(), conversation);
    } catch (RedisError invalid) {
      conversation.port.out.error(invalid);
    }
  }
}
