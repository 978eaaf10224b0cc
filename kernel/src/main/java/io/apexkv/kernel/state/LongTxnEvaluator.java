package io.apexkv.kernel.state;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.HiddenKeys;
import io.apexkv.kernel.wire.LongTxn;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.kernel.wire.ResultCodes;
import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * Evaluates a {@link LongTxn} incrementally: reads its parts, builds a {@link Draft} from their
 * clauses, and checks that the parts free enough memory for it. It changes no state, so replicas
 * may pause at different points.
 */
final class LongTxnEvaluator {

  /** A step for one key takes about as long as to apply an entry of this size. */
  static final int KEY_WORK_BYTES = 2048;

  private static final int PARSE_WORK_BYTES = 32;

  private enum Phase {
    READING,
    DRAFTING,
    MEASURING,
    MADE
  }

  /** The fields of the log entry. */
  record Parameters(
      long firstPart,
      int parts,
      int clausesBytes,
      int maxValueBytes,
      long version,
      long logTimeMillis,
      boolean reusesItems) {}

  private final Engine engine;
  private final Placement placement;
  private final long group;
  private final HiddenKeys names;
  private final Parameters parameters;
  private final ByteBuffer text;
  private final Draft draft;
  private final Clauses clauses;
  private final TransactionWorkspace workspace;

  /** By clause: the slot size of its key's stored item; 0 if there is none. */
  private final int[] storedSlotBytes;

  /** Null until the clauses are parsed. */
  private @Nullable ClausePins pins;

  private final ValueRef item = new ValueRef();
  private Phase phase = Phase.READING;

  /** The part or clause that is next in this phase. */
  private int next;

  private long partsBytes;
  private long neededBytes;
  private long ticket = Engine.READY;
  private boolean holds = true;
  private boolean changes;
  private boolean needsPadding;
  private @Nullable String refusal;

  LongTxnEvaluator(
      Engine engine, TransactionWorkspace workspace, long group, Parameters parameters) {
    this.engine = engine;
    placement = workspace.placement;
    this.workspace = workspace;
    this.group = group;
    this.parameters = parameters;
    names = new HiddenKeys(placement, group);
    text = ByteBuffer.allocate(parameters.clausesBytes);
    clauses = Clauses.forBytes(parameters.clausesBytes);
    storedSlotBytes = new int[clauses.capacity()];
    draft = new Draft(clauses);
    draft.beginLong(parameters.version, parameters.logTimeMillis, parameters.maxValueBytes);
  }

  /** Takes one step, unless it has to wait for a {@link #ticket}; returns the work, in bytes. */
  int step() {
    return switch (phase) {
      case READING -> next < parameters.parts ? readPart() : parse();
      case DRAFTING -> next < clauses.count() ? takeClause() : beginMeasuring();
      case MEASURING -> next < clauses.count() ? measureClause() : end();
      case MADE -> 0;
    };
  }

  private int readPart() {
    ByteBuffer key = partKey(next);
    ticket = engine.prefetch(key, 0, HiddenKeys.BYTES);
    if (ticket != Engine.READY) {
      return 0;
    }
    if (!engine.get(engine.hash(key, 0, HiddenKeys.BYTES), key, 0, HiddenKeys.BYTES, item)) {
      return refuse("REFUSED: a part of the transaction is absent, or has expired; send it again");
    }
    int bytes = appendPart(item, text);
    partsBytes += item.length();
    next++;
    return KEY_WORK_BYTES + bytes;
  }

  /** Appends a part without its padding; returns the bytes appended. */
  static int appendPart(ValueRef part, ByteBuffer text) {
    int bytes = Math.min(part.length(), text.remaining());
    Bytes.copy(part.buffer(), part.offset(), text, text.position(), bytes);
    text.position(text.position() + bytes);
    return bytes;
  }

  private int parse() {
    String problem =
        text.hasRemaining()
            ? "MALFORMED: the parts are shorter than the clauses"
            : clauses.parse(text, 0, parameters.clausesBytes, parameters.maxValueBytes);
    if (problem != null) {
      return refuse(problem);
    }
    if (clauses.readsLength()) {
      return refuse("UNSUPPORTED: a LONG_TXN reads no lengths; use GET");
    }
    if (parameters.reusesItems) {
      draft.reuseItems();
    }
    pins =
        new ClausePins(
            engine,
            clauses,
            workspace.readAhead,
            workspace.prefetcher.take(engine, parameters.firstPart, text));
    phase = Phase.DRAFTING;
    next = 0;
    return clauses.count() * PARSE_WORK_BYTES;
  }

  private int takeClause() {
    int key = clauses.keyOffset(next);
    int section = clauses.section(next);
    if (!isPlain(clauses.kind(next))) {
      return refuse("UNSUPPORTED: a LONG_TXN has no clauses about locks and leases");
    }
    if (placement.partitions() > 1
        && placement.groupOf(text, key, clauses.keyLength(next)) != group) {
      return refuse("REFUSED: all keys of a transaction must be in the group of its parts");
    }
    if (section == (holds ? Clauses.ELSE : Clauses.THEN)) {
      next++;
      return PARSE_WORK_BYTES;
    }
    if (!pin(next)) {
      return 0;
    }
    int before = draft.workBytes();
    boolean succeeded = draft.take(engine, next);
    if (clauses.kind(next).stores()
        && engine.get(draft.hash(next), text, key, clauses.keyLength(next), item)) {
      storedSlotBytes[next] = item.slotBytes() + item.fullItemBytes() - item.itemBytes();
    }
    next++;
    unpin();
    if (section == Clauses.IF) {
      holds &= succeeded;
    } else if (!succeeded || draft.workBytes() > LongTxn.MAX_OUTPUT_BYTES) {
      stop(succeeded);
    } else if (hasLongResults() && draft.resultsLength() > partsBytes) {
      needsPadding = true;
      phase = Phase.MADE;
    }
    return KEY_WORK_BYTES + Math.max(0, draft.workBytes() - before);
  }

  private static boolean isPlain(ClauseKind kind) {
    return switch (kind) {
      case FENCE, LEASE, GRANT, PUT_LEASED, RENEW, REVOKE, LOCK, RENEW_LOCK, UNLOCK -> false;
      default -> true;
    };
  }

  /** After a failed INCR, the draft's results hold the reason. */
  private void stop(boolean hasMadeTooMuch) {
    phase = Phase.MADE;
    if (hasMadeTooMuch) {
      refuse("TOO_LARGE: a long transaction stores and returns at most 24 MiB; split it");
    } else if (draft.isOutgrown()) {
      refuse("TOO_LARGE: a value has at most " + parameters.maxValueBytes + " bytes");
    }
  }

  private int beginMeasuring() {
    draft.results().put(0, (byte) (holds ? ResultCodes.THEN_RAN : ResultCodes.ELSE_RAN));
    phase = Phase.MEASURING;
    next = 0;
    return PARSE_WORK_BYTES;
  }

  /** A longer item needs a whole new slot, and the old slot may free no memory. */
  private int measureClause() {
    int clause = next++;
    if (draft.changes(clause) && draft.item(clause) != Draft.ABSENT) {
      int bytes = Items.slotBytes(draft.items(), draft.item(clause));
      neededBytes += bytes <= storedSlotBytes[clause] ? 0 : LongTxn.partBytesFor(bytes);
    }
    return PARSE_WORK_BYTES;
  }

  /** Pins a clause's key in memory; false if it has to wait for a {@link #ticket}. */
  boolean pin(int clause) {
    ticket = Objects.requireNonNull(pins).pin(clause);
    return ticket == Engine.READY;
  }

  /** All keys together may not fit into memory, so each is unpinned at once. */
  void unpin() {
    engine.unpin();
  }

  /** Releases the prefetched items. */
  void close() {
    if (pins != null) {
      pins.close();
    }
  }

  private int end() {
    neededBytes += hasLongResults() ? LongTxn.partBytesFor(draft.resultsLength()) : 0;
    needsPadding = neededBytes > partsBytes;
    changes = !needsPadding;
    phase = Phase.MADE;
    return PARSE_WORK_BYTES;
  }

  private int refuse(String message) {
    refusal = message;
    phase = Phase.MADE;
    return KEY_WORK_BYTES;
  }

  /** The key of a part, from 0; valid until the next call. */
  ByteBuffer partKey(int part) {
    return names.name(HiddenKeys.PART, parameters.firstPart + part);
  }

  /** {@link Engine#READY}, or what the last step waits for. */
  long ticket() {
    return ticket;
  }

  boolean isEvaluated() {
    return phase == Phase.MADE;
  }

  /** Whether the {@link #draft} takes effect. */
  boolean changes() {
    return changes;
  }

  /** Whether the results are too long for an answer. */
  boolean hasLongResults() {
    return draft.resultsLength() > parameters.maxValueBytes;
  }

  boolean needsPadding() {
    return needsPadding;
  }

  /** The error for the client, or null. */
  @Nullable
  String refusal() {
    return refusal;
  }

  Draft draft() {
    return draft;
  }
}
