package io.apexkv.kernel.state;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.TableSnapshot;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * Reads the keys of a transaction's clauses outside the apply path, with parallel lookups, and
 * keeps copies of their items on the heap. Entries are applied meanwhile.
 */
public final class MultiGet implements Engine.ReadCallback {
  /** The resources that several instances share. */
  public static final class Pool {
    private final Knobs knobs;
    private final Knob heapLimit;
    private long heapBytes;
    private int lookups;

    /** The instance that may exceed the heap limit, so that some read always succeeds. */
    private @Nullable MultiGet unlimited;

    public Pool(Knobs knobs, Knob heapLimit) {
      this.knobs = knobs;
      this.heapLimit = heapLimit;
    }

    public boolean admitsLookup() {
      return knobs.allows(Knob.MULTI_GET_LOOKUPS, lookups);
    }

    boolean isHalfFull() {
      return heapBytes >= knobs.get(heapLimit) / 2;
    }

    boolean hasHeap() {
      return knobs.allows(heapLimit, heapBytes);
    }
  }

  /** In all states but the first, no further item arrives. */
  public enum State {
    READING,
    DONE,
    TOO_LARGE,
    OUT_OF_MEMORY,
    CORRUPT,
    CLOSED
  }

  /** The heap for a parsed clause and its item, besides their bytes. */
  private static final int CLAUSE_BYTES = 48;

  private static final byte[] ABSENT = new byte[0];

  private final Engine engine;
  private final Clauses clauses;
  private final Pool pool;
  private final GrowingBuffer metadata = new GrowingBuffer();

  /** By clause; null while unknown. */
  private final byte[] @Nullable [] items;

  private @Nullable TableSnapshot tables;
  private State state = State.READING;
  private int nextClause;
  private int lookups;
  private long heapBytes;
  private long valueBytesLeft = Long.MAX_VALUE;

  /** Reads only the keys that are on disk, each as of its own lookup. */
  MultiGet(Engine engine, Clauses clauses, Pool pool) {
    this.engine = engine;
    this.clauses = clauses;
    this.pool = pool;
    items = new byte[clauses.count()][];
  }

  /** Counts the clauses as part of its heap. */
  MultiGet owningClauses() {
    charge(clauses.buffer().capacity() + (long) items.length * CLAUSE_BYTES);
    return this;
  }

  /**
   * Reads all keys as of this call: copies the items in memory, and retains the tables.
   *
   * @param maxValueBytes the limit on the values of all GET clauses
   */
  public static MultiGet ofSnapshot(Engine engine, Clauses clauses, Pool pool, int maxValueBytes) {
    MultiGet read = new MultiGet(engine, clauses, pool).owningClauses();
    read.tables = engine.tableSnapshot();
    read.valueBytesLeft = maxValueBytes;
    ByteBuffer keys = clauses.buffer();
    ValueRef item = new ValueRef();
    for (int i = 0; i < clauses.count() && read.mayGrow(); i++) {
      int key = clauses.keyOffset(i);
      long hash = engine.hash(keys, key, clauses.keyLength(i));
      if (!engine.mayWait(hash, keys, key, clauses.keyLength(i))) {
        read.keep(i, engine.get(hash, keys, key, clauses.keyLength(i), item) ? item : null);
      }
    }
    return read;
  }

  /** Whether any key may have to wait for the disk. */
  public static boolean mayWait(Engine engine, Clauses clauses) {
    for (int i = 0; engine.mayWait() && i < clauses.count(); i++) {
      if (mayWait(engine, clauses, i)) {
        return true;
      }
    }
    return false;
  }

  private static boolean mayWait(Engine engine, Clauses clauses, int clause) {
    int key = clauses.keyOffset(clause);
    int length = clauses.keyLength(clause);
    return engine.mayWait(
        engine.hash(clauses.buffer(), key, length), clauses.buffer(), key, length);
  }

  public State state() {
    return state == State.READING && nextClause == items.length && lookups == 0
        ? State.DONE
        : state;
  }

  /** Whether some lookups have not started yet. */
  public boolean hasKeysLeft() {
    return state == State.READING && nextClause < items.length;
  }

  /** Starts the lookups of one round-robin turn; returns the work, in equivalent entry bytes. */
  public long resume() {
    if (state == State.READING && !mayGrow()) {
      state = State.OUT_OF_MEMORY;
    }
    long heapBefore = heapBytes;
    int keys = 0;
    for (; keys < Clauses.MOST && hasKeysLeft() && pool.admitsLookup(); keys++) {
      fetch(nextClause++);
    }
    return (long) keys * Engine.LOOKUP_WORK_BYTES + heapBytes - heapBefore;
  }

  /** Starts no further lookup. */
  public void stop() {
    nextClause = items.length;
  }

  /** Starts the lookup of a key, unless its item is known or in memory. */
  void fetch(int clause) {
    if (has(clause) || (tables == null && !mayWait(engine, clauses, clause))) {
      return;
    }
    int key = clauses.keyOffset(clause);
    int length = clauses.keyLength(clause);
    lookups++;
    pool.lookups++;
    if (tables != null) {
      tables.read(clauses.buffer(), key, length, needsValue(clause), this, clause);
    } else if (needsValue(clause)) {
      engine.read(clauses.buffer(), key, length, Long.MIN_VALUE, this, clause);
    } else {
      engine.readMetadata(clauses.buffer(), key, length, Long.MIN_VALUE, this, clause);
    }
  }

  private boolean needsValue(int clause) {
    return Draft.needsValue(engine, clauses.kind(clause));
  }

  @Override
  public void found(int clause, @Nullable ValueRef item) {
    lookups--;
    pool.lookups--;
    if (mayGrow()) {
      keep(clause, item);
    }
  }

  @Override
  public void failed(int clause) {
    lookups--;
    pool.lookups--;
    state = state == State.READING ? State.CORRUPT : state;
  }

  /** Only a snapshot read may exceed the heap limit, because a partial prefetch is useful too. */
  private boolean mayGrow() {
    if (state == State.READING && !pool.hasHeap()) {
      if (tables == null) {
        return false;
      }
      pool.unlimited = pool.unlimited == null ? this : pool.unlimited;
      state = equals(pool.unlimited) ? state : State.OUT_OF_MEMORY;
    }
    return state == State.READING;
  }

  private void keep(int clause, @Nullable ValueRef item) {
    if (item == null) {
      items[clause] = ABSENT;
      return;
    }
    if (needsValue(clause)) {
      keep(clause, item.buffer(), item.item(), item.itemBytes());
    } else {
      metadata.clear();
      metadata.addTruncated(item);
      keep(clause, metadata.buffer(), 0, metadata.length());
    }
    valueBytesLeft -= clauses.kind(clause) == ClauseKind.GET ? item.length() : 0;
    state = valueBytesLeft < 0 ? State.TOO_LARGE : state;
  }

  private void keep(int clause, ByteBuffer source, int offset, int bytes) {
    byte[] copy = new byte[bytes];
    source.get(offset, copy);
    forget(clause);
    items[clause] = copy;
    charge(bytes);
  }

  private void charge(long bytes) {
    heapBytes += bytes;
    pool.heapBytes += bytes;
  }

  Clauses clauses() {
    return clauses;
  }

  /** Whether a clause's key was read. */
  boolean has(int clause) {
    return items[clause] != null;
  }

  /** Points {@code item} at the item of a clause that it {@link #has}; false if that is absent. */
  boolean get(int clause, ValueRef item) {
    byte[] copy = Objects.requireNonNull(items[clause]);
    item.set(ByteBuffer.wrap(copy), 0);
    return copy.length > 0;
  }

  /** Releases the copy of a clause's item, if there is one. */
  void forget(int clause) {
    charge(-Objects.requireNonNullElse(items[clause], ABSENT).length);
    items[clause] = null;
  }

  /** Releases the heap and the tables. Call it once. */
  public void close() {
    state = State.CLOSED;
    charge(-heapBytes);
    pool.unlimited = equals(pool.unlimited) ? null : pool.unlimited;
    if (tables != null) {
      tables.close();
    }
  }
}
