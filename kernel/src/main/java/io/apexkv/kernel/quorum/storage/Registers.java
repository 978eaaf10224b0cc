package io.apexkv.kernel.quorum.storage;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.store.Ahead;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.ForwardingEngine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySchema;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.Presence;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * The state machine of the local group: for each stored key, the write with the highest stamp. It
 * follows from the log alone, so a restart gives every operation the answer that it had, except in
 * {@link DamagedLeaves}.
 */
public final class Registers {
  /** About what the engine needs for an item, besides its key and value. */
  private static final int ITEM_BYTES = 80;

  /** Hears a stored key, in a range of a buffer. */
  public interface KeyListener {
    void added(ByteBuffer buffer, int key, int keyLength);
  }

  private final Engine engine;
  private final Ahead ahead;
  private final ValueRef item = new ValueRef();

  private final KeyspaceSummaries shelves = new KeyspaceSummaries();

  /** Hears the time of each write that is stored. */
  private final LongConsumer times;

  /** See {@link LocalLog#isReady}. */
  private final BooleanSupplier isReady;

  private KeyListener newKeys = (buffer, key, keyLength) -> {};
  private long hintBytes;
  private long absentKeyTombstoneBytes;
  private boolean isRefilling;
  private boolean isSuspended;

  /** The count in progress, if any. */
  private @Nullable CopyCount count;

  /** Whether the snapshot that is loaded has rows, which have counted all copies. */
  private boolean areCopiesCounted;

  public Registers(Function<KeySchema, Engine> empty, LongConsumer times, BooleanSupplier isReady) {
    this.isReady = isReady;
    this.times = times;
    engine =
        new ForwardingEngine(empty.apply(shelves)) {
          @Override
          public void load(ByteBuffer buffer, int offset, int length) {
            super.load(buffer, offset, length);
            item.set(buffer, offset);
            areCopiesCounted |= Items.isRow(buffer, offset);
            if (!isCounted(item)) {
              countIn(item);
            }
          }

          @Override
          public boolean clear() {
            shelves.clear();
            count = null;
            hintBytes = 0;
            areCopiesCounted = false;
            return super.clear();
          }
        };
    ahead = new Ahead(engine);
  }

  private boolean isCounted(ValueRef loaded) {
    return areCopiesCounted
        && (Items.isRow(loaded.buffer(), loaded.item())
            || !shelves.staysInMemory(loaded.buffer(), loaded.keyOffset(), loaded.keyLength()));
  }

  /** Sets who hears of each key that an entry adds. */
  public void onNewKey(KeyListener listener) {
    newKeys = listener;
  }

  /** Where the items are. A snapshot may load into it; nobody else changes it. */
  public Engine engine() {
    return engine;
  }

  /** What there is of a keyspace; null if nothing. */
  public @Nullable Shelf shelf(int keyspace) {
    return shelves.find(keyspace);
  }

  /** Whether this server has lost writes, and has not got them back from other copies yet. */
  public boolean isRefilling() {
    return isRefilling;
  }

  public void setRefilling(boolean refills) {
    isRefilling = refills;
  }

  public boolean isReady() {
    return isReady.getAsBoolean();
  }

  public void setSuspended(boolean suspended) {
    isSuspended = suspended;
  }

  /** Whether others may rely on a keyspace here. If not, this server is away for them. */
  public boolean counts(int keyspace) {
    return !isSuspended && !note(keyspace).isLost() && isReady.getAsBoolean() && !isRefilling;
  }

  /** A keyspace's shelf, if it has one and this server {@link #counts}; else null. */
  public @Nullable Shelf served(int keyspace) {
    return counts(keyspace) ? shelf(keyspace) : null;
  }

  /**
   * The shelf for this server's own work: if the log is ready, in the epoch of these lists, fenced,
   * and not lost.
   */
  public @Nullable Shelf served(Keyspace keyspace) {
    Shelf shelf = isReady.getAsBoolean() ? shelf(keyspace.id()) : null;
    return shelf == null
            || shelf.note.isLost()
            || !shelf.isFenced()
            || shelf.note.epoch() != keyspace.epoch()
        ? null
        : shelf;
  }

  /** Whether any keyspace has damaged leaves or stale counts. */
  public boolean hasLosses() {
    return shelves.hasLosses();
  }

  /** Whether a keyspace has damaged leaves. */
  public boolean isDamaged(int keyspace) {
    Shelf shelf = shelf(keyspace);
    return shelf != null && !shelf.damaged.isEmpty();
  }

  /** See {@link DamagedLeaves#untrustedUpTo}. */
  public long untrustedUpTo(ByteBuffer buffer, int op) {
    Shelf shelf = shelf(StoredKey.keyspace(buffer, RegisterOp.key(op)));
    return shelf == null ? Long.MIN_VALUE : shelf.damaged.untrustedUpTo(copyLeaf(buffer, op));
  }

  /** See {@link Shelf#mayResurrect}. */
  public boolean mayResurrect(ByteBuffer buffer, int op) {
    Shelf shelf = shelf(StoredKey.keyspace(buffer, RegisterOp.key(op)));
    return shelf != null && shelf.mayResurrect(copyLeaf(buffer, op), RegisterOp.time(buffer, op));
  }

  /** The leaf of an operation's key; -1 for hints and notes, which are never in tables. */
  private static int copyLeaf(ByteBuffer buffer, int op) {
    int key = RegisterOp.key(op);
    return StoredKey.area(buffer, key) == StoredKey.COPY ? StoredKey.leaf(buffer, key) : -1;
  }

  /** Returns the count of this range. Any other count is abandoned. */
  public CopyCount count(KeySpan span, long listedTime) {
    if (count == null || !count.isOf(span, listedTime)) {
      engine.unpin(); // a pin may hold a lost item
      count = new CopyCount(engine, span, listedTime);
    }
    return count;
  }

  public void endCount() {
    count = null;
  }

  /** Takes the result of a count of all keys. */
  public void correctCounts(CopyCount all) {
    engine.setTotals(all.items(), all.itemBytes(), 0);
    for (long keyspace : keyspaces()) {
      shelves.of((int) keyspace).correctCounts(all.of((int) keyspace));
    }
  }

  public void removeIfEmpty(int keyspace) {
    shelves.removeIfEmpty(keyspace);
  }

  /** Checks the summaries against the items. Copies count only while all are in memory. */
  public void audit() {
    if (!isReady()) {
      return; // the engine may be half cleared or loaded
    }
    KeyspaceSummaries recounted = new KeyspaceSummaries();
    long[] residentItems = {0};
    engine.audit(
        each -> {
          ByteBuffer in = each.buffer();
          int key = each.keyOffset();
          residentItems[0] += each.isTombstone() ? 0 : 1;
          if (!each.isTombstone() && StoredKey.area(in, key) != StoredKey.NOTE) {
            Shelf summary = shelf(StoredKey.keyspace(in, key));
            boolean isDeletedCopy =
                StoredKey.area(in, key) == StoredKey.COPY
                    && Stamp.isTombstone(RegisterOp.origin(each));
            Check.that(
                summary != null
                    && each.changed() <= summary.newestTime()
                    && (!isDeletedCopy || each.changed() >= summary.oldestTombstone()),
                "a summary's times bound those of its items");
            recounted
                .of(StoredKey.keyspace(in, key))
                .count(1, in, key, each.keyLength(), each.changed(), RegisterOp.origin(each));
          }
        });
    for (long id : keyspaces()) {
      shelves.of((int) id).audit(recounted.of((int) id), residentItems[0] == engine.size());
    }
  }

  /** Takes the hashes of the keys that will soon be read. */
  public Ahead ahead() {
    return ahead;
  }

  /** The keyspaces of which there is anything, ascending. */
  public long[] keyspaces() {
    return shelves.keyspaces();
  }

  /** About the memory that the hints of all keyspaces take. */
  public long hintBytes() {
    return hintBytes;
  }

  /** The size of all tombstones since the boot that replaced no item. */
  public long absentKeyTombstoneBytes() {
    return absentKeyTombstoneBytes;
  }

  public Note note(int keyspace) {
    Shelf shelf = shelves.find(keyspace);
    return shelf == null ? Note.NONE : shelf.note;
  }

  /** The engine's hash of an operation's key. */
  public long hash(ByteBuffer buffer, int op) {
    return engine.hash(buffer, RegisterOp.key(op), RegisterOp.keyLength(buffer, op));
  }

  /**
   * Points {@code found} at the item with an operation's key, if there is one. If only the disk can
   * tell, it begins to fetch it. Unless the value is needed, a large item may be truncated.
   */
  public Presence find(ByteBuffer buffer, int op, boolean needsValue, ValueRef found) {
    int key = RegisterOp.key(op);
    int keyLength = RegisterOp.keyLength(buffer, op);
    long hash = hash(buffer, op);
    return needsValue
        ? engine.peek(hash, buffer, key, keyLength, found)
        : engine.peekMetadata(hash, buffer, key, keyLength, found);
  }

  /**
   * Reads a key that {@link #find} does not know, as it is now. A later flush tells the result.
   *
   * @param found gets the item, or null if there is none
   * @param failed hears that a table is damaged
   */
  public void read(
      ByteBuffer buffer,
      int op,
      boolean needsValue,
      Consumer<@Nullable ValueRef> found,
      Runnable failed) {
    Engine.ReadCallback reader =
        new Engine.ReadCallback() {
          @Override
          public void found(int cookie, @Nullable ValueRef result) {
            found.accept(result);
          }

          @Override
          public void failed(int cookie) {
            failed.run();
          }
        };
    int keyLength = RegisterOp.keyLength(buffer, op);
    if (needsValue) {
      engine.read(buffer, RegisterOp.key(op), keyLength, Long.MIN_VALUE, reader, 0);
    } else {
      engine.readMetadata(buffer, RegisterOp.key(op), keyLength, Long.MIN_VALUE, reader, 0);
    }
  }

  /** Whether an operation's key has a value here, or may have one on disk. */
  public boolean mayHaveValue(ByteBuffer buffer, int op) {
    Presence presence = find(buffer, op, false, item);
    return presence == Presence.UNKNOWN
        || (presence == Presence.PRESENT && !Stamp.isTombstone(RegisterOp.origin(item)));
  }

  /** Whether a write that some server has stored would change nothing here. */
  public boolean isKnown(ByteBuffer buffer, int op) {
    Note note = note(StoredKey.keyspace(buffer, RegisterOp.key(op)));
    return note.refusal(
                RegisterOp.kind(buffer, op),
                RegisterOp.epoch(buffer, op),
                RegisterOp.time(buffer, op))
            == null
        && find(buffer, op, false, item) == Presence.PRESENT
        && RegisterOp.compare(buffer, op, item) <= 0;
  }

  /** Applies an entry. Returns null if it skips a write, which a replay might still store. */
  public @Nullable CopyAnswer apply(ByteBuffer buffer, int op) {
    RegisterOp.Kind kind = RegisterOp.kind(buffer, op);
    Note note = note(StoredKey.keyspace(buffer, RegisterOp.key(op)));
    if (kind != RegisterOp.Kind.NOTE) {
      CopyAnswer refusal =
          note.refusal(kind, RegisterOp.epoch(buffer, op), RegisterOp.time(buffer, op));
      if (refusal != null) {
        return refusal;
      }
    }
    if (kind == RegisterOp.Kind.REMOVE) {
      remove(buffer, op);
    } else if (!isForgotten(note, buffer, op)) {
      Shelf shelf = shelves.of(StoredKey.keyspace(buffer, RegisterOp.key(op)));
      return shelf.damaged.mayPrecedeLoss(copyLeaf(buffer, op), RegisterOp.time(buffer, op))
          ? restore(shelf, buffer, op)
          : keepNewer(note, buffer, op);
    }
    return CopyAnswer.HAS;
  }

  /**
   * Whether a write of another copy is as good as stored. This copy has had it, or a newer one. If
   * that was a tombstone which is gone by now, to store the write would bring its key back.
   */
  public static boolean isForgotten(Note note, ByteBuffer buffer, int op) {
    RegisterOp.Kind kind = RegisterOp.kind(buffer, op);
    boolean mayBeGone =
        kind == RegisterOp.Kind.REPAIR
            || (kind == RegisterOp.Kind.FILL && Stamp.isTombstone(RegisterOp.origin(buffer, op)));
    return mayBeGone && RegisterOp.time(buffer, op) <= note.horizons().forgotten();
  }

  /** Applies a write that is not newer than all lost writes of its leaf. */
  private @Nullable CopyAnswer restore(Shelf shelf, ByteBuffer buffer, int op) {
    int key = RegisterOp.key(op);
    int keyLength = RegisterOp.keyLength(buffer, op);
    int leaf = StoredKey.leaf(buffer, key);
    if (!shelf.isFenced() && !engine.get(hash(buffer, op), buffer, key, keyLength, item)) {
      long time = RegisterOp.time(buffer, op);
      shelf.recordLostWrite(KeySpan.copyOf(buffer, key, keyLength), time);
      shelf.damaged.skipped(
          leaf, Shelf.digestOf(buffer, key, keyLength, time, RegisterOp.origin(buffer, op)));
      return null;
    }
    long before = shelf.leafDigest(leaf);
    CopyAnswer answer = keepNewer(shelf.note, buffer, op);
    if (shelf.isFenced() && answer == CopyAnswer.HAS) {
      shelf.lostWrites.supersede(
          KeySpan.copyOf(buffer, key, keyLength), RegisterOp.time(buffer, op));
    }
    if (shelf.isFenced() && shelf.leafDigest(leaf) != before) {
      if (!Stamp.isTombstone(RegisterOp.origin(buffer, op))) {
        shelf.damaged.restoringValue(leaf, RegisterOp.time(buffer, op));
      }
      shelf.damaged.restored(leaf, shelf.leafDigest(leaf) - before);
    }
    return answer;
  }

  private CopyAnswer keepNewer(Note note, ByteBuffer buffer, int op) {
    int key = RegisterOp.key(op);
    int keyLength = RegisterOp.keyLength(buffer, op);
    long hash = engine.hash(buffer, key, keyLength);
    if (engine.get(hash, buffer, key, keyLength, item)) {
      if (RegisterOp.compare(buffer, op, item) <= 0) {
        return isFarBehind(buffer, op) ? CopyAnswer.BEHIND : CopyAnswer.HAS;
      }
      countOut(item);
    } else if (note.excludes(buffer, op)) {
      return CopyAnswer.TOO_OLD;
    } else {
      newKeys.added(buffer, key, keyLength);
      if (Stamp.isTombstone(RegisterOp.origin(buffer, op))) {
        absentKeyTombstoneBytes += RegisterOp.bytes(buffer, op);
      }
    }
    long time = RegisterOp.time(buffer, op);
    int value = RegisterOp.value(buffer, op);
    int valueLength = RegisterOp.valueLength(buffer, op);
    engine.put(hash, buffer, key, keyLength, buffer, value, valueLength, time);
    countIn(buffer, key, keyLength, valueLength, time);
    return CopyAnswer.HAS;
  }

  /** Whether a client's write loses against the item by more than concurrency can explain. */
  private boolean isFarBehind(ByteBuffer buffer, int op) {
    return RegisterOp.kind(buffer, op).isNew()
        && Stamp.isAhead(item.changed(), Stamp.millis(RegisterOp.time(buffer, op)));
  }

  private void remove(ByteBuffer buffer, int op) {
    int key = RegisterOp.key(op);
    int keyLength = RegisterOp.keyLength(buffer, op);
    long hash = engine.hash(buffer, key, keyLength);
    if (engine.get(hash, buffer, key, keyLength, item)
        && RegisterOp.compare(buffer, op, item) == 0) {
      int keyspace = StoredKey.keyspace(buffer, key);
      countOut(item);
      engine.delete(hash, buffer, key, keyLength);
      shelves.removeIfEmpty(keyspace);
    }
  }

  private void countIn(ValueRef added) {
    countIn(added.buffer(), added.keyOffset(), added.keyLength(), added.length(), added.changed());
  }

  /** The value follows the key, in an operation as in an item. */
  private void countIn(ByteBuffer buffer, int key, int keyLength, int valueLength, long time) {
    if (count != null) {
      ByteBuffer copy = KeySpan.copyOf(buffer, key, keyLength);
      count.changed(
          new CopyCount.Change(1, copy, valueLength, time, buffer.getInt(key + keyLength)));
    }
    hintBytes += hintBytes(buffer, key, keyLength + valueLength);
    Shelf shelf = shelves.of(StoredKey.keyspace(buffer, key));
    if (StoredKey.area(buffer, key) == StoredKey.NOTE) {
      shelf.note = Note.of(buffer, key + keyLength);
      shelf.noteVersion = time;
      times.accept(shelf.note.horizons().sealed());
    } else {
      shelf.count(1, buffer, key, keyLength, time, buffer.getInt(key + keyLength));
      times.accept(time);
    }
  }

  private void countOut(ValueRef old) {
    if (count != null) {
      count.changed(CopyCount.Change.of(-1, old));
    }
    ByteBuffer buffer = old.buffer();
    hintBytes -= hintBytes(buffer, old.keyOffset(), old.keyLength() + old.length());
    Shelf shelf = shelves.of(StoredKey.keyspace(buffer, old.keyOffset()));
    if (StoredKey.area(buffer, old.keyOffset()) == StoredKey.NOTE) {
      shelf.note = Note.NONE;
    } else {
      shelf.count(
          -1, buffer, old.keyOffset(), old.keyLength(), old.changed(), RegisterOp.origin(old));
    }
  }

  private static int hintBytes(ByteBuffer buffer, int key, int bytes) {
    return StoredKey.area(buffer, key) == StoredKey.HINT ? ITEM_BYTES + bytes : 0;
  }
}
