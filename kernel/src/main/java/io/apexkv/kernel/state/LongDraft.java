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

/**
 * Finds out, step by step, what one {@link LongTxn} would do: it reads the parts, makes a {@link
 * Draft} of their clauses, and checks that the parts pay for its memory. It changes nothing. So it
 * does not matter where a replica pauses.
 */
final class LongDraft {

  /** A step for one key takes about as long as to apply an entry of this size. */
  static final int KEY_WORK_BYTES = 2048;

  private static final int PARSE_WORK_BYTES = 32;

  private enum Phase {
    READING,
    DRAFTING,
    MEASURING,
    MADE
  }

  /** What the entry says. */
  record Order(
      long firstPart,
      int parts,
      int clausesBytes,
      int maxValueBytes,
      long version,
      long logTimeMillis) {}

  private final Engine engine;
  private final Placement placement;
  private final long group;
  private final HiddenKeys names;
  private final Order order;
  private final ByteBuffer text;
  private final Draft draft;
  private final Clauses clauses;
  private final ValueRef item = new ValueRef();
  private Phase phase = Phase.READING;

  /** The part or clause that is next in this phase. */
  private int next;

  private long partsBytes;
  private long neededBytes;
  private long ticket = Engine.READY;
  private boolean holds = true;
  private boolean changes;
  private boolean needsRoom;
  private @Nullable String refusal;

  LongDraft(Engine engine, Placement placement, long group, Order order) {
    this.engine = engine;
    this.placement = placement;
    this.group = group;
    this.order = order;
    names = new HiddenKeys(placement, group);
    text = ByteBuffer.allocate(order.clausesBytes);
    int mostClauses = order.clausesBytes / Clauses.FIXED_BYTES + 1;
    clauses = new Clauses(Math.min(mostClauses, LongTxn.MOST_CLAUSES));
    draft = new Draft(clauses);
    draft.beginLong(order.version, order.logTimeMillis, order.maxValueBytes);
  }

  /** Takes one step, unless it has to wait for a {@link #ticket}; returns the work, in bytes. */
  int step() {
    return switch (phase) {
      case READING -> next < order.parts ? readPart() : parse();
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
    int bytes = Math.min(item.length(), text.remaining());
    Bytes.copy(item.buffer(), item.offset(), text, text.position(), bytes);
    text.position(text.position() + bytes);
    partsBytes += item.length();
    next++;
    return KEY_WORK_BYTES + bytes;
  }

  private int parse() {
    String problem =
        text.hasRemaining()
            ? "MALFORMED: the parts are shorter than the clauses"
            : clauses.parse(text, 0, order.clausesBytes, order.maxValueBytes);
    if (problem != null) {
      return refuse(problem);
    }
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
    ticket = engine.prefetch(text, key, clauses.keyLength(next));
    if (ticket != Engine.READY) {
      return 0;
    }
    int before = draft.workBytes();
    boolean goesOn = draft.take(engine, next++);
    unpin();
    if (section == Clauses.IF) {
      holds &= goesOn;
    } else if (!goesOn || draft.workBytes() > LongTxn.MOST_MADE_BYTES) {
      stop(goesOn);
    } else if (hasLongResults() && draft.resultsLength() > partsBytes) {
      needsRoom = true;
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

  /** After a failed INCR, the draft's results tell why. */
  private void stop(boolean hasMadeTooMuch) {
    phase = Phase.MADE;
    if (hasMadeTooMuch) {
      refuse("TOO_LARGE: a long transaction stores and returns at most 24 MiB; split it");
    } else if (draft.isOutgrown()) {
      refuse("TOO_LARGE: a value has at most " + order.maxValueBytes + " bytes");
    }
  }

  private int beginMeasuring() {
    draft.results().put(0, (byte) (holds ? ResultCodes.THEN_RAN : ResultCodes.ELSE_RAN));
    phase = Phase.MEASURING;
    next = 0;
    return PARSE_WORK_BYTES;
  }

  private int measureClause() {
    int clause = next;
    if (!draft.changes(clause) || draft.item(clause) == Draft.ABSENT) {
      next++;
      return PARSE_WORK_BYTES;
    }
    if (!pin(clause)) {
      return 0;
    }
    next++;
    neededBytes += growthBytes(draft.hash(clause), draft.items(), draft.item(clause));
    unpin();
    return KEY_WORK_BYTES / 2;
  }

  /** Brings a clause's key within reach again; false if that has to wait for a {@link #ticket}. */
  boolean pin(int clause) {
    ticket = engine.pin(text, clauses.keyOffset(clause), clauses.keyLength(clause));
    return ticket == Engine.READY;
  }

  /** All keys together may be larger than memory, so each is let go at once. */
  void unpin() {
    engine.unpin();
  }

  /**
   * The bytes of parts that pay for storing an item in the place of the present one. A longer item
   * needs a whole new slot, and the old one may free no memory.
   */
  private long growthBytes(long hash, ByteBuffer buffer, int newItem) {
    int keyLength = Items.keyLength(buffer, newItem);
    int bytes = Items.slotBytes(buffer, newItem);
    boolean fitsOldSlot =
        engine.get(hash, buffer, newItem + Items.HEADER_BYTES, keyLength, item)
            && bytes <= item.slotBytes();
    return fitsOldSlot ? 0 : LongTxn.roomOf(bytes);
  }

  private int end() {
    neededBytes += hasLongResults() ? LongTxn.roomOf(draft.resultsLength()) : 0;
    needsRoom = neededBytes > partsBytes;
    changes = !needsRoom;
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
    return names.name(HiddenKeys.PART, order.firstPart + part);
  }

  /** {@link Engine#READY}, or what the last step waits for. */
  long ticket() {
    return ticket;
  }

  boolean isMade() {
    return phase == Phase.MADE;
  }

  /** Whether the {@link #draft} takes effect. */
  boolean changes() {
    return changes;
  }

  /** Whether the results are too long for an answer. */
  boolean hasLongResults() {
    return draft.resultsLength() > order.maxValueBytes;
  }

  boolean needsRoom() {
    return needsRoom;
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
