package io.apexkv.kernel.state;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.session.SessionTable;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.WriteBackpressure;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.EntryCodec;
import io.apexkv.kernel.wire.HiddenKeys;
import io.apexkv.kernel.wire.LongTxn;
import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * Applies a {@link LongTxn} entry over as many flushes as it needs. First a {@link
 * LongTxnEvaluator} decides all changes. Then the keys change one by one. Meanwhile the group
 * serves no read, and starts no watch or snapshot. So partial state is never visible, and a crash
 * replays the entry.
 *
 * <p>A leader accepts the entry even with full memory, because the parts that it removes are as
 * large as all that it stores.
 *
 * <pre>
 *   the head of a COMMAND · the payload of LONG_TXN · the longest value u32
 * </pre>
 */
public final class LongTransaction {

  private static final int MAX_VALUE = LogEntry.OPERATION_PARTS + LongTxn.BYTES;

  private static final int PAYLOAD_BYTES = MAX_VALUE + Integer.BYTES;

  /** The size of a part with results. With its key, it fits a slot of 256 KiB. */
  private static final int RESULTS_PART_BYTES = (256 << 10) - 128;

  /** The state that the transaction changes. */
  record Target(long group, Engine engine, SessionTable sessions, TransactionWorkspace drafts) {}

  private final Target target;
  private final Engine engine;
  private final TransactionWorkspace drafts;
  private final ByteBuffer entry = ByteBuffer.allocate(EntryCodec.HEADER_BYTES + PAYLOAD_BYTES);
  private final LongTxnEvaluator.Parameters parameters;

  /** Null while it waits for its turn. */
  private @Nullable LongTxnEvaluator evaluator;

  private int nextClause;
  private int removedParts;
  private int resultParts;
  private int storedResultBytes;

  private boolean isChanging;
  private boolean isDone;

  /** Copies the entry that begins at an offset. */
  LongTransaction(Target target, long version, ByteBuffer buffer, int offset) {
    this.target = target;

    engine = target.engine;
    drafts = target.drafts;
    Bytes.copy(buffer, offset, entry, 0, entry.capacity());
    int fields = EntryCodec.HEADER_BYTES + LogEntry.OPERATION_PARTS;
    parameters =
        new LongTxnEvaluator.Parameters(
            HiddenKeys.id(entry, fields + LongTxn.KEY),
            entry.getInt(fields + LongTxn.PARTS),
            entry.getInt(fields + LongTxn.CLAUSES_BYTES),
            entry.getInt(EntryCodec.HEADER_BYTES + MAX_VALUE),
            version,
            EntryCodec.logTimeMillis(entry, 0),
            (EntryCodec.flags(entry, 0) & EntryCodec.REUSES_ITEMS) != 0);
  }

  /** The payload of the entry for a client's well-formed payload. */
  public static ByteBuffer payloadOf(ByteBuffer frame, int offset, int maxValueBytes) {
    ByteBuffer payload = ByteBuffer.allocate(PAYLOAD_BYTES).putInt(MAX_VALUE, maxValueBytes);
    LogEntry.putSessionless(payload, 0, ClientCommand.LONG_TXN);
    Bytes.copy(frame, offset, payload, LogEntry.OPERATION_PARTS, LongTxn.BYTES);
    return payload;
  }

  /** Runs until it is done, has to wait, or has used the budget; returns the bytes used. */
  int run(int budgetBytes, WriteBackpressure snapshot) {
    LongTransaction holder = drafts.holder;
    if (evaluator == null) {
      if (holder != null) {
        drafts.isWanted = true;
        return 0;
      }
      drafts.holder = this;
      evaluator = new LongTxnEvaluator(engine, drafts, target.group, parameters);
    }
    int usedBytes = 0;
    while (usedBytes < budgetBytes && !isDone) {
      int bytes = evaluator.isEvaluated() ? change(evaluator, snapshot) : evaluator.step();
      if (bytes == 0) {
        return usedBytes;
      }
      usedBytes += bytes;
    }
    return isDone && drafts.isWanted ? Math.max(usedBytes, budgetBytes) : usedBytes;
  }

  /** Changes at most one key; returns the work, or 0 if it has to wait. */
  private int change(LongTxnEvaluator decided, WriteBackpressure snapshot) {
    if (!snapshot.mayChange()) {
      return 0;
    }
    if (!isChanging) {
      isChanging = true;
      target.sessions.expire(parameters.logTimeMillis());
    }
    if (removedParts < parameters.parts()) {
      return removePart(decided);
    }
    Draft draft = decided.draft();
    if (decided.changes() && nextClause < draft.clauses().count()) {
      return changeKey(decided, draft);
    }
    if (hasResultsToStore(decided)) {
      return storeResults(decided, draft);
    }
    isDone = true;
    return 1;
  }

  private int changeKey(LongTxnEvaluator decided, Draft draft) {
    int clause = nextClause;
    if (!draft.changes(clause)) {
      nextClause++;
      return 1;
    }
    if (!decided.pin(clause)) {
      return 0;
    }
    Clauses clauses = draft.clauses();
    int item = draft.item(clause);
    int workBytes = LongTxnEvaluator.KEY_WORK_BYTES;
    if (item == Draft.ABSENT) {
      engine.delete(
          draft.hash(clause),
          clauses.buffer(),
          clauses.keyOffset(clause),
          clauses.keyLength(clause));
    } else {
      engine.store(draft.hash(clause), draft.items(), item);
      workBytes += Items.bytes(draft.items(), item);
    }
    decided.unpin();
    nextClause++;
    return workBytes;
  }

  private boolean hasResultsToStore(LongTxnEvaluator decided) {
    return decided.changes()
        && decided.hasLongResults()
        && storedResultBytes < decided.draft().resultsLength();
  }

  private int storeResults(LongTxnEvaluator decided, Draft draft) {
    int maxBytes = Math.clamp(parameters.maxValueBytes(), 1, RESULTS_PART_BYTES);
    int bytes = Math.min(maxBytes, draft.resultsLength() - storedResultBytes);
    ByteBuffer key = decided.partKey(parameters.parts() + resultParts);
    ByteBuffer item = ByteBuffer.allocate(Items.bytes(HiddenKeys.BYTES, bytes) + Long.BYTES);
    Items.begin(item, 0, key, 0, HiddenKeys.BYTES, bytes);
    Items.setHistory(item, 0, parameters.version(), parameters.version());
    Items.setExpiry(item, 0, parameters.logTimeMillis() + LongTxn.PART_MILLIS);
    Bytes.copy(draft.results(), storedResultBytes, item, Items.valueOffset(item, 0), bytes);
    engine.store(engine.hash(key, 0, HiddenKeys.BYTES), item, 0);
    storedResultBytes += bytes;
    resultParts++;
    return LongTxnEvaluator.KEY_WORK_BYTES + bytes;
  }

  private int removePart(LongTxnEvaluator decided) {
    ByteBuffer key = decided.partKey(removedParts++);
    engine.delete(engine.hash(key, 0, HiddenKeys.BYTES), key, 0, HiddenKeys.BYTES);
    return LongTxnEvaluator.KEY_WORK_BYTES;
  }

  /** When it {@linkplain #isDone is done}: the error for the client, or null. */
  @Nullable
  String refusal() {
    return Objects.requireNonNull(evaluator).refusal();
  }

  /** If there is no error: the payload of RESULTS, from 0 to its position. */
  ByteBuffer results() {
    LongTxnEvaluator decided = Objects.requireNonNull(evaluator);
    ByteBuffer status = ByteBuffer.allocate(1 + Integer.BYTES);
    if (decided.needsPadding()) {
      return status.put((byte) LongTxn.NEEDS_PADDING);
    }
    return resultParts > 0
        ? status.put((byte) LongTxn.RESULTS_IN_PARTS).putInt(resultParts)
        : decided.draft().results();
  }

  /** Releases the workspace: the transaction is done, or its state is discarded. */
  void end() {
    if (evaluator != null) {
      Check.that(equals(drafts.holder), "long transactions run one at a time");
      evaluator.close();
      drafts.holder = null;
      drafts.isWanted = false;
      evaluator = null;
    }
  }

  /** A copy of the entry, at offset 0. */
  ByteBuffer entry() {
    return entry;
  }

  /** {@link Engine#READY}, or what it waits for. */
  long ticket() {
    return evaluator == null ? Engine.READY : evaluator.ticket();
  }

  /** Whether the entry is partially applied. */
  boolean isChanging() {
    return isChanging && !isDone;
  }

  boolean isDone() {
    return isDone;
  }
}
