package io.apexkv.kernel.service;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ResultCodes;
import java.nio.ByteBuffer;

/**
 * What a transaction would do: its results, and the new item of each key that it changes. Making a
 * draft changes nothing. All groups of a node share one, so it is valid until the next is made.
 */
final class Draft {

  /** In the place of an item: the key is absent. */
  static final int ABSENT = -1;

  /** In the place of an item: the key is as the engine has it. */
  private static final int UNCHANGED = -2;

  private final Clauses clauses = new Clauses();
  private final long[] hashes = new long[Clauses.MOST];

  /** By clause: where its key's item is after it, in {@link #items}. */
  private final int[] itemAfter = new int[Clauses.MOST];

  /** By clause: the clause that made that item, or removed the key. */
  private final int[] writer = new int[Clauses.MOST];

  /** By clause: whether it is the last one that changes its key. */
  private final boolean[] isFinal = new boolean[Clauses.MOST];

  private final ValueRef current = new ValueRef();
  private ByteBuffer items = ByteBuffer.allocate(0);
  private ByteBuffer results = ByteBuffer.allocate(0);
  private int itemsEnd;
  private int entryEnd;
  private long index;
  private long logTimeMillis;
  private boolean isOutgrown;

  /** Takes up the payload of an entry that {@link TransactionEntry} has made. */
  Clauses parse(ByteBuffer entry, int payload, int length) {
    entryEnd = payload + length;
    int bytes = TransactionEntry.clausesBytes(entry, entryEnd);
    String refusal =
        clauses.parse(entry, payload + LogEntry.OPERATION_PARTS, bytes, Integer.MAX_VALUE);
    Check.that(refusal == null, "a transaction in the log is well formed");
    return clauses;
  }

  /**
   * Runs the parsed transaction as the entry with this index and log time. Its keys are resident.
   */
  void make(Engine engine, long entryIndex, long entryMillis) {
    index = entryIndex;
    logTimeMillis = entryMillis;
    begin(engine);
    boolean holds = true;
    for (int i = 0; holds && i < clauses.count() && clauses.section(i) == Clauses.IF; i++) {
      holds = holds(i, find(engine, i));
    }
    results.put((byte) (holds ? ResultCodes.THEN_RAN : ResultCodes.ELSE_RAN));
    int branch = holds ? Clauses.THEN : Clauses.ELSE;
    for (int i = 0; i < clauses.count(); i++) {
      if (clauses.section(i) == branch && !run(i, find(engine, i))) {
        forgetChanges();
        return;
      }
    }
  }

  private void begin(Engine engine) {
    int itemBytes = 0;
    for (int i = 0; i < clauses.count(); i++) {
      hashes[i] = engine.hash(clauses.buffer(), clauses.keyOffset(i), clauses.keyLength(i));
      itemBytes += clauses.kind(i).stores() ? promisedBytes(i) : 0;
    }
    items = atLeast(items, itemBytes);
    results = atLeast(results, resultsBound()).clear();
    itemsEnd = 0;
    isOutgrown = false;
    forgetChanges();
  }

  private static ByteBuffer atLeast(ByteBuffer buffer, int bytes) {
    return buffer.capacity() >= bytes ? buffer : ByteBuffer.allocate(bytes + bytes / 2);
  }

  private void forgetChanges() {
    for (int i = 0; i < clauses.count(); i++) {
      isFinal[i] = false;
    }
  }

  /**
   * Points {@link #current} at a clause's key as earlier clauses left it; false if it is absent.
   */
  private boolean find(Engine engine, int clause) {
    int previous = clauses.previous(clause, hashes);
    int item = previous < 0 ? UNCHANGED : itemAfter[previous];
    itemAfter[clause] = item;
    writer[clause] = previous < 0 ? clause : writer[previous];
    if (item == UNCHANGED) {
      int key = clauses.keyOffset(clause);
      return engine.get(hashes[clause], clauses.buffer(), key, clauses.keyLength(clause), current)
          && current.expiresAtMillis() > logTimeMillis;
    }
    if (item != ABSENT) {
      current.set(items, item);
    }
    return item != ABSENT;
  }

  private boolean holds(int clause, boolean isPresent) {
    return switch (clauses.kind(clause)) {
      case ABSENT -> !isPresent;
      case PRESENT -> isPresent;
      case VERSION -> isPresent && current.changed() == clauses.number(clause);
      case VALUE ->
          isPresent
              && current.length() == clauses.valueLength(clause)
              && Bytes.equal(
                  current.buffer(),
                  current.offset(),
                  clauses.buffer(),
                  clauses.valueOffset(clause),
                  current.length());
      default -> throw new IllegalStateException("clause " + clause + " is no comparison");
    };
  }

  /** Runs an operation; false if the transaction must not change anything. */
  private boolean run(int clause, boolean isPresent) {
    return switch (clauses.kind(clause)) {
      case GET -> isPresent ? addItem() : addFound(false);
      case PUT -> write(clause, isPresent, 0, newExpiry(clause));
      case APPEND ->
          write(clause, isPresent, isPresent ? current.length() : 0, keptExpiry(isPresent));
      case EXPIRE, PERSIST -> isPresent ? setExpiry(clause) : addFound(false);
      case TTL -> isPresent ? addTimeToLive() : addFound(false);
      case INCR -> increment(clause, isPresent);
      case DEL -> {
        change(clause, ABSENT);
        yield addFound(isPresent);
      }
      default -> throw new IllegalStateException("clause " + clause + " is no operation");
    };
  }

  /** The new value is so many bytes of the old one, and then the clause's. */
  private boolean write(int clause, boolean isPresent, int keptBytes, long expiresAtMillis) {
    int ownBytes = clauses.valueLength(clause);
    if (!newItem(clause, isPresent, keptBytes + ownBytes, expiresAtMillis)) {
      return false;
    }
    int value = Items.valueOffset(items, itemAfter[clause]);
    if (keptBytes > 0) {
      Bytes.copy(current.buffer(), current.offset(), items, value, keptBytes);
    }
    Bytes.copy(clauses.buffer(), clauses.valueOffset(clause), items, value + keptBytes, ownBytes);
    return addNumber(index, keptBytes + ownBytes);
  }

  private long newExpiry(int clause) {
    return clauses.number(clause) == 0 ? Items.NEVER : logTimeMillis + clauses.number(clause);
  }

  private long keptExpiry(boolean isPresent) {
    return isPresent ? current.expiresAtMillis() : Items.NEVER;
  }

  /** The value and its version stay. */
  private boolean setExpiry(int clause) {
    if (!newItem(clause, true, current.length(), newExpiry(clause))) {
      return false;
    }
    int item = itemAfter[clause];
    Items.setHistory(items, item, current.created(), current.changed());
    int value = Items.valueOffset(items, item);
    Bytes.copy(current.buffer(), current.offset(), items, value, current.length());
    return addFound(true);
  }

  private boolean addTimeToLive() {
    long expiresAtMillis = current.expiresAtMillis();
    return addNumber(
        current.changed(),
        expiresAtMillis == Items.NEVER ? ResultCodes.NO_EXPIRY : expiresAtMillis - logTimeMillis);
  }

  private boolean increment(int clause, boolean isPresent) {
    if (isPresent && !Decimal.isValid(current.buffer(), current.offset(), current.length())) {
      return abort(ResultCodes.NOT_A_NUMBER, clause);
    }
    long old = isPresent ? Decimal.parse(current.buffer(), current.offset(), current.length()) : 0;
    long sum = old + clauses.number(clause);
    if ((sum < old) != (clauses.number(clause) < 0)) {
      return abort(ResultCodes.OVERFLOW, clause);
    }
    if (!newItem(clause, isPresent, Decimal.length(sum), keptExpiry(isPresent))) {
      return false;
    }
    Decimal.write(sum, items, Items.valueOffset(items, itemAfter[clause]));
    return addNumber(index, sum);
  }

  /** Makes a clause's item, but for the bytes of its value; false if these are too many. */
  private boolean newItem(int clause, boolean isPresent, int valueLength, long expiresAtMillis) {
    isOutgrown = valueLength > valueBound(clause);
    if (isOutgrown) {
      return false;
    }
    int item = itemsEnd;
    int key = clauses.keyOffset(clause);
    Items.begin(items, item, clauses.buffer(), key, clauses.keyLength(clause), valueLength);
    Items.setHistory(items, item, isPresent ? current.created() : index, index);
    Items.setExpiry(items, item, expiresAtMillis);
    itemsEnd += Items.bytes(items, item);
    change(clause, item);
    return true;
  }

  private void change(int clause, int item) {
    isFinal[writer[clause]] = false;
    isFinal[clause] = true;
    writer[clause] = clause;
    itemAfter[clause] = item;
  }

  private boolean abort(int status, int clause) {
    results.clear().put((byte) status).put((byte) clause);
    return false;
  }

  private boolean addFound(boolean isFound) {
    if (resultFits(1)) {
      results.put((byte) (isFound ? ResultCodes.DONE : ResultCodes.NOT_FOUND));
    }
    return !isOutgrown;
  }

  private boolean addNumber(long version, long number) {
    if (resultFits(ResultCodes.NUMBER_BYTES)) {
      results.put((byte) ResultCodes.NUMBER).putLong(version).putLong(number);
    }
    return !isOutgrown;
  }

  private boolean addItem() {
    int length = current.length();
    if (resultFits(ResultCodes.ITEM_BYTES + length)) {
      results.put((byte) ResultCodes.ITEM).putLong(current.changed()).putLong(current.created());
      results.putInt(length);
      Bytes.copy(current.buffer(), current.offset(), results, results.position(), length);
      results.position(results.position() + length);
    }
    return !isOutgrown;
  }

  private boolean resultFits(int bytes) {
    isOutgrown = results.position() + bytes > resultsBound();
    return !isOutgrown;
  }

  private int valueBound(int clause) {
    return TransactionEntry.valueBound(clauses.buffer(), entryEnd, clause);
  }

  Clauses clauses() {
    return clauses;
  }

  /** Whether it would exceed a bound of its entry. Then it has no changes and no results. */
  boolean isOutgrown() {
    return isOutgrown;
  }

  /** Whether a clause makes the last change of its key. */
  boolean changes(int clause) {
    return isFinal[clause];
  }

  /** The engine's hash of a clause's key. */
  long hash(int clause) {
    return hashes[clause];
  }

  /** Where the item of a clause that {@link #changes} is in {@link #items}, or {@link #ABSENT}. */
  int item(int clause) {
    return itemAfter[clause];
  }

  ByteBuffer items() {
    return items;
  }

  /** The slot that the leader promised to a clause that stores. */
  int promisedBytes(int clause) {
    return TransactionEntry.promisedBytes(clauses, clause, valueBound(clause));
  }

  /** The payload of RESULTS, from 0 to {@link #resultsLength}. */
  ByteBuffer results() {
    return results;
  }

  int resultsLength() {
    return results.position();
  }

  int resultsBound() {
    return TransactionEntry.resultsBound(clauses.buffer(), entryEnd);
  }

  /** Bytes that were copied to make it. */
  int workBytes() {
    return itemsEnd + resultsLength();
  }
}
