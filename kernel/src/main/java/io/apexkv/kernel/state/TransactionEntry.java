package io.apexkv.kernel.state;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.raft.log.Proposal;
import io.apexkv.kernel.session.KeptResults;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.MemoryDemand;
import io.apexkv.kernel.store.Presence;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.EntryCodec;
import io.apexkv.kernel.wire.ExpiryDate;
import io.apexkv.kernel.wire.LockQueue;
import io.apexkv.kernel.wire.ResultCodes;
import java.nio.ByteBuffer;

/**
 * Makes the log entry of a transaction, on the leader.
 *
 * <p>A leader must know the memory that an entry may need. But the length of an appended value, and
 * that of the results, depend on entries that are not applied yet. So the leader sets <i>bounds</i>
 * from its present state, with some slack, and writes them into the entry. A transaction that would
 * exceed a bound changes nothing on any replica, and is sent again.
 *
 * <p>The entry is padded to the memory that it will take. Then no client fills memory faster than
 * it fills the log. A RENEW is padded for each of its keys, so that a log of renewals takes no
 * longer to read again than any other.
 *
 * <pre>
 *   the head of a COMMAND · clauses · attachment · zeros
 *   for each clause, the last one first: the bound of its key's value after it, u32
 *   the bound of the results u32 · bytes of the clauses u32
 * </pre>
 */
public final class TransactionEntry {

  /** A value may grow by a quarter and so many bytes while a transaction waits in the log. */
  private static final int SLACK_BYTES = 256;

  /** So many more APPENDs of the same length may come first. */
  private static final int SLACK_APPENDS = 16;

  /** What a key takes besides its item: its places in the table and in the tree, and padding. */
  private static final int KEY_BYTES = 60;

  private static final int LAST_FIELDS_BYTES = 8;

  /** The most that is assumed of a value on disk. An entry is padded to what it may return. */
  private static final int MOST_GUESSED_BYTES = 16 << 10;

  private final int maxValueBytes;
  private final Clauses clauses = new Clauses();
  private long[] hashes = new long[Clauses.MOST];
  private int[] storedLengths = new int[Clauses.MOST];

  /** By clause: what its value may have if it is on disk; else 0. */
  private int[] guessedLengths = new int[Clauses.MOST];

  private int[] bounds = new int[Clauses.MOST];

  /** By clause: the one whose slot its key has after it; -1 if no clause has stored the key. */
  private int[] slotOwners = new int[Clauses.MOST];

  /** By slot owner: the longest value that its slot may get. */
  private int[] slotBounds = new int[Clauses.MOST];

  private final ValueRef value = new ValueRef();
  private ByteBuffer payload = ByteBuffer.allocate(0);
  private int clausesOffset;
  private int clausesBytes;
  private int attachmentBytes;
  private int resultsBound;

  /** The work that a RENEW would do now. */
  private int renewalBytes;

  /** The sizes of the slots that the transaction may need. */
  private int[] slotBytes = new int[Clauses.MOST + 1];

  private int slots;

  /** Whether it is upkeep: it replaces items by ones that are no longer. */
  private boolean isUpkeep;

  /** See {@link #forbidOutgrowing}. */
  private boolean isUnbounded;

  /** See {@link #countKeysOnce}. */
  private boolean countsKeysOnce;

  public TransactionEntry(Limits limits) {
    maxValueBytes = limits.maxValueBytes();
  }

  /** The limit on the results of any transaction that is answered in one frame. */
  public static int maxResultBytes(int maxValueBytes) {
    return Limits.MAX_KEY_BYTES + maxValueBytes + Clauses.MOST * ResultCodes.ITEM_BYTES + 1;
  }

  /** Bytes of the clauses of the entry whose payload ends here. */
  static int clausesBytes(ByteBuffer entry, int end) {
    return entry.getInt(end - 4);
  }

  static int resultsBound(ByteBuffer entry, int end) {
    return entry.getInt(end - LAST_FIELDS_BYTES);
  }

  static int valueBound(ByteBuffer entry, int end, int clause) {
    return entry.getInt(boundAt(end, clause));
  }

  /** A copy of a payload without its padding, after some free bytes. */
  static ByteBuffer withoutPadding(ByteBuffer payload, int clauseCount, int freeBytes) {
    int end = payload.capacity();
    int headBytes = LogEntry.OPERATION_PARTS + clausesBytes(payload, end);
    int tail = boundAt(end, clauseCount - 1);
    return ByteBuffer.allocate(freeBytes + headBytes + end - tail)
        .put(freeBytes, payload, 0, headBytes)
        .put(freeBytes + headBytes, payload, tail, end - tail);
  }

  private static int boundAt(int end, int clause) {
    return end - LAST_FIELDS_BYTES - 4 * (clause + 1);
  }

  /** Takes up a client's transaction; returns the error for the client, or null. */
  public @Nullable String parse(ByteBuffer frame, int offset, int length) {
    clausesOffset = offset;
    clausesBytes = length;
    attachmentBytes = 0;
    isUnbounded = false;
    String refusal = clauses.parse(frame, offset, length, maxValueBytes);
    if (refusal != null) {
      return refusal;
    }
    if (hashes.length < clauses.capacity()) {
      hashes = new long[clauses.capacity()];
      storedLengths = new int[hashes.length];
      guessedLengths = new int[hashes.length];
      bounds = new int[hashes.length];
      slotOwners = new int[hashes.length];
      slotBounds = new int[hashes.length];
      slotBytes = new int[hashes.length + 1];
    }
    // More clauses reach the log only as intents, which are shorter.
    int excessBytes =
        unpaddedBytes(Math.min(clauses.count(), Clauses.MOST), length) - mostPayloadBytes();
    if (excessBytes > 0) {
      return "TOO_LARGE: this transaction may have "
          + (length - excessBytes)
          + " bytes, but has "
          + length
          + "; split it";
    }
    return null;
  }

  /** Copies so many bytes that follow the parsed clauses into the entry too. */
  public void attach(int bytes) {
    attachmentBytes = bytes;
  }

  /**
   * Lets the parsed transaction's value grow to the longest one, if it stores one value and returns
   * at most one. The memory for that is the earlier entries', whose value it replaces.
   */
  public void forbidOutgrowing() {
    ClauseKind first = clauses.kind(0);
    isUnbounded =
        (clauses.count() == 1 || (clauses.count() == 2 && first.isRead()))
            && clauses.kind(clauses.count() - 1).stores()
            && clauses.kind(clauses.count() - 1).keepsValue();
  }

  /**
   * Counts only the longest value that a branch gives each key. All replicas must have level 5,
   * whose {@link Draft} changes items in place.
   */
  public void countKeysOnce(boolean isOn) {
    countsKeysOnce = isOn;
  }

  /** The most bytes that the results of the transaction may have, after {@link #bound}. */
  public int resultsBound() {
    return resultsBound;
  }

  /** The clauses that were parsed last. */
  public Clauses clauses() {
    return clauses;
  }

  /** The size of the intent that would store the parsed clauses. */
  public int intentBytes() {
    return TxnRecords.INTENT_HEAD_BYTES + unpaddedBytes();
  }

  /** The size of the intent that would store so many clauses of this total size. */
  public static long intentBytes(int count, long bytes) {
    return TxnRecords.INTENT_HEAD_BYTES + unpaddedBytes(count, 0) + bytes;
  }

  private int unpaddedBytes() {
    return unpaddedBytes(clauses.count(), bodyBytes());
  }

  private static int unpaddedBytes(int count, int bodyBytes) {
    return LogEntry.OPERATION_PARTS + bodyBytes + 4 * count + LAST_FIELDS_BYTES;
  }

  private int bodyBytes() {
    return clausesBytes + attachmentBytes;
  }

  /** No entry is longer than the longest compare-and-set, for which all buffers are made. */
  private int mostPayloadBytes() {
    return 2 * maxValueBytes + Limits.MAX_KEY_BYTES + 128 - EntryCodec.HEADER_BYTES;
  }

  /** What a transaction may store and return: no more than the longest PUT stores. */
  private int mostBytes() {
    return Limits.MAX_KEY_BYTES + maxValueBytes;
  }

  /**
   * Sets the bounds from a group's present state; returns the error for the client, or null.
   *
   * @param keepsResults whether a session will keep the results
   */
  public @Nullable String bound(Engine engine, boolean keepsResults) {
    boolean mayGrow = false;
    boolean stores = false;
    for (int i = 0; i < clauses.count(); i++) {
      ClauseKind kind = clauses.kind(i);
      hashes[i] = engine.hash(clauses.buffer(), clauses.keyOffset(i), clauses.keyLength(i));
      guessedLengths[i] = 0;
      boolean isFound = kind.keepsValue() && find(engine, i);
      storedLengths[i] = isFound ? value.fullLength() : 0;
      mayGrow |=
          mayGrow(
              kind, guessedLengths[i] > 0 || (isFound && value.expiresAtMillis() == Items.NEVER));
      stores |= kind.stores();
    }
    isUpkeep = stores && !mayGrow;
    int last = clauses.count() - 1;
    boolean renews = clauses.kind(last) == ClauseKind.RENEW && find(engine, last);
    renewalBytes = renews ? LeaseKeys.workBytes(engine, value.lease(), value) : 0;
    long leastBytes = measure(false);
    for (int i = 0; i < clauses.count(); i++) {
      if (bounds[i] > maxValueBytes && !isUnbounded) {
        return "TOO_LARGE: a value has at most "
            + maxValueBytes
            + " bytes, the transaction would make one of "
            + bounds[i];
      }
    }
    if (leastBytes > mostBytes() && !isUnbounded) {
      return "TOO_LARGE: a transaction stores and returns at most "
          + mostBytes()
          + " bytes in both branches together, this one "
          + leastBytes
          + "; split it";
    }
    if (measure(true) > mostBytes() && !isUnbounded) {
      measure(false);
    }
    listSlots(keepsResults);
    if (!keepsResults) {
      resultsBound = maxResultBytes(maxValueBytes); // it costs nothing
    }
    return null;
  }

  /** Whether a clause may take memory for good: for its item, or for a long result. */
  private boolean mayGrow(ClauseKind kind, boolean mayLackExpiry) {
    return switch (kind) {
      case RENEW_LOCK, UNLOCK, PERSIST -> false;
      case EXPIRE, EXPIRE_IF -> mayLackExpiry;
      default -> kind.stores() || kind == ClauseKind.GET;
    };
  }

  /** Nobody waits for a key here. If the guess is too low, the key is at hand the next time. */
  private boolean find(Engine engine, int clause) {
    ByteBuffer frame = clauses.buffer();
    int key = clauses.keyOffset(clause);
    int keyLength = clauses.keyLength(clause);
    Presence presence =
        clauses.kind(clause) == ClauseKind.TTL
            ? engine.peekMetadata(hashes[clause], frame, key, keyLength, value)
            : engine.peek(hashes[clause], frame, key, keyLength, value);
    if (presence == Presence.UNKNOWN) {
      guessedLengths[clause] =
          Math.clamp(engine.maxValueBytes(frame, key, keyLength), 1, MOST_GUESSED_BYTES);
    }
    return presence == Presence.PRESENT;
  }

  /** Sets the bounds; returns the bytes of all keys and values that are stored or returned. */
  private long measure(boolean withSlack) {
    long bytes = 0;
    int thenBytes = 1;
    int elseBytes = 1;
    for (int i = 0; i < clauses.count(); i++) {
      ClauseKind kind = clauses.kind(i);
      bounds[i] = valueBound(i, withSlack);
      bytes += addedSlotBytes(i);
      bytes += kind == ClauseKind.GET ? bounds[i] : 0;
      thenBytes += clauses.section(i) == Clauses.THEN ? resultBytes(i) : 0;
      elseBytes += clauses.section(i) == Clauses.ELSE ? resultBytes(i) : 0;
    }
    resultsBound = Math.max(thenBytes, elseBytes);
    return bytes;
  }

  /** Gives a clause its slot; returns the bytes of key and value that this adds. */
  private int addedSlotBytes(int clause) {
    int previous = countsKeysOnce ? clauses.previous(clause, hashes) : -1;
    int owner = previous < 0 ? -1 : slotOwners[previous];
    slotOwners[clause] = owner;
    if (!clauses.kind(clause).stores()) {
      return 0;
    }
    if (owner < 0) {
      slotOwners[clause] = clause;
      slotBounds[clause] = bounds[clause];
      return clauses.keyLength(clause) + bounds[clause];
    }
    int addedBytes = Math.max(0, bounds[clause] - slotBounds[owner]);
    slotBounds[owner] += addedBytes;
    return addedBytes;
  }

  private int valueBound(int clause, boolean withSlack) {
    int own = ownBytes(clauses, clause);
    if (!clauses.kind(clause).keepsValue()) {
      return Math.min(own, maxValueBytes);
    }
    int previous = clauses.previous(clause, hashes);
    int stored = storedLengths[clause];
    int slack =
        withSlack ? guessedLengths[clause] + stored / 4 + SLACK_BYTES + SLACK_APPENDS * own : 0;
    int bound = (previous < 0 ? stored + slack : bounds[previous]) + own;
    return withSlack ? Math.min(bound, maxValueBytes) : bound;
  }

  /** The most bytes that a clause itself adds to a value. */
  public static int ownBytes(Clauses clauses, int clause) {
    return switch (clauses.kind(clause)) {
      case LOCK -> LockQueue.GROWTH_BYTES;
      case INCR -> Decimal.MOST_BYTES;
      default -> clauses.valueLength(clause);
    };
  }

  private int resultBytes(int clause) {
    return switch (clauses.kind(clause)) {
      case ABSENT, VALUE, VERSION, PRESENT, FENCE, LEASE -> 0;
      case GET -> ResultCodes.ITEM_BYTES + bounds[clause];
      case DEL, EXPIRE, EXPIRE_IF, PERSIST, RENEW, REVOKE, UNLOCK -> 1;
      case PUT, PUT_KEEP_TTL, INCR, APPEND, TTL, GRANT, PUT_LEASED, LOCK, RENEW_LOCK ->
          ResultCodes.NUMBER_BYTES;
    };
  }

  private void listSlots(boolean keepsResults) {
    int count = clauses.count();
    for (int i = 0; i < count; i++) {
      slotBytes[i] = 0;
      if (clauses.kind(i).stores()) {
        int owner = slotOwners[i];
        slotBytes[owner] = Math.max(slotBytes[owner], mostSlotBytes(clauses, i, bounds[i]));
      }
    }
    slots = 0;
    for (int i = 0; i < count; i++) {
      if (slotOwners[i] == i) {
        slotBytes[slots++] = slotBytes[i];
      }
    }
    if (keepsResults && KeptResults.slotBytes(resultsBound) > 0) {
      slotBytes[slots++] = KeptResults.slotBytes(resultsBound);
    }
  }

  /** The largest slot of a clause that stores. */
  static int mostSlotBytes(Clauses clauses, int clause, int valueBound) {
    boolean mayExpire = clauses.kind(clause) != ClauseKind.PUT || clauses.number(clause) != 0;
    int expiryBytes = mayExpire ? Items.EXPIRY_SLOT_BYTES : 0;
    int leaseBytes = clauses.kind(clause).mayLease() ? Items.LEASE_SLOT_BYTES : 0;
    return Items.bytes(clauses.keyLength(clause), valueBound) + expiryBytes + leaseBytes;
  }

  /** Sets the memory that it may need. */
  public MemoryDemand growth(MemoryDemand out) {
    int bytes = 0;
    int largestBytes = 0;
    for (int i = 0; i < slots; i++) {
      bytes += slotBytes[i] + (i == 0 ? 0 : KEY_BYTES);
      largestBytes = Math.max(largestBytes, slotBytes[i]);
    }
    MemoryDemand.Kind kind =
        slots == 0 || isUpkeep ? MemoryDemand.Kind.UPKEEP : MemoryDemand.Kind.VALUE;
    return out.set(kind, Math.min(bytes, mostBytes()), largestBytes);
  }

  /** Memory that it may take for good. A value that is copied, as by APPEND, is freed. */
  private int growthBytes() {
    int bytes = 0;
    for (int i = 0; i < slots; i++) {
      bytes += slotBytes[i] + KEY_BYTES;
    }
    for (int i = 0; i < clauses.count(); i++) {
      ClauseKind kind = clauses.kind(i);
      bytes -= slotOwners[i] == i && kind.keepsValue() ? bounds[i] - ownBytes(clauses, i) : 0;
    }
    return bytes;
  }

  /** Makes the entry, behind the head of a COMMAND that begins at an offset. */
  public void propose(ByteBuffer head, int offset, Proposal proposal) {
    int end = unpaddedBytes();
    if (payload.capacity() < end) {
      payload = ByteBuffer.allocate(Math.min(2 * end, mostPayloadBytes()));
    }
    Bytes.copy(head, offset, payload, 0, LogEntry.OPERATION_PARTS);
    Bytes.copy(clauses.buffer(), clausesOffset, payload, LogEntry.OPERATION_PARTS, bodyBytes());
    for (int i = 0; i < clauses.count(); i++) {
      payload.putInt(boundAt(end, i), isUnbounded ? maxValueBytes : bounds[i]);
    }
    payload.putInt(end - LAST_FIELDS_BYTES, resultsBound).putInt(end - 4, clausesBytes);
    int paddedBytes = Math.max(growthBytes(), renewalBytes);
    int zeros = Math.clamp(paddedBytes, end, mostPayloadBytes()) - end;
    proposal
        .set(EntryCodec.COMMAND, payload, 0, end)
        .pad(LogEntry.OPERATION_PARTS + bodyBytes(), zeros);
  }

  /** After {@link #propose}: replaces each {@link ExpiryDate} by the time from the entry's date. */
  public void convertDates(long nowMillis) {
    for (int i = 0; i < clauses.count(); i++) {
      payload.putLong(
          LogEntry.OPERATION_PARTS + clauses.numberOffset(i) - clausesOffset,
          ExpiryDate.relative(clauses.kind(i), clauses.number(i), nowMillis));
    }
  }
}
