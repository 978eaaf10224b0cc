package io.apexkv.kernel.watch;

import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeyCounter;
import io.apexkv.kernel.store.LeaseEnd;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.HiddenKeys;
import io.apexkv.kernel.wire.Placement;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * An engine decorator that keeps {@link HiddenKeys} out of a group's watch history. Every other
 * change is recorded, and removes its key's mark (for Redis WATCH). So a mark with an unchanged
 * version proves that the key is untouched, which the key's own version cannot. All changes are
 * also reported to the {@link ReadSets}.
 *
 * <p>While the group has no hidden key, a change costs two more comparisons.
 */
public final class HiddenKeyEngine extends RecordingEngine {
  private final GroupHistory history;
  private final Placement placement;
  private final ReadSets readSets;
  private final ValueRef old = new ValueRef();

  /** Created lazily. */
  private @Nullable HiddenKeys names;

  private long hiddenKeys;

  /** Null until a client needs it. */
  private @Nullable KeyCounter counter;

  /** Wraps the engine of the history's group. */
  public HiddenKeyEngine(
      Engine engine, GroupHistory history, Placement placement, ReadSets readSets) {
    super(engine, history);
    this.readSets = readSets;
    this.history = history;
    this.placement = placement;
  }

  @Override
  public void put(
      long hash,
      ByteBuffer key,
      int keyOffset,
      int keyLength,
      ByteBuffer value,
      int valueOffset,
      int valueLength,
      long index) {
    readSets.changed(hash, /* isRemoved= */ false);
    if (!HiddenKeys.isHidden(key, keyOffset, keyLength)) {
      readSets.written(history.group(), key, keyOffset, keyLength);
      unmark(key, keyOffset, keyLength);
      long before = sizeIfCounting();
      super.put(hash, key, keyOffset, keyLength, value, valueOffset, valueLength, index);
      count(key, keyOffset, keyLength, before);
      return;
    }
    long before = engine.size();
    engine.put(hash, key, keyOffset, keyLength, value, valueOffset, valueLength, index);
    hiddenKeys += engine.size() - before;
  }

  /** An expired key is already absent, so removing it keeps its mark, and is no write. */
  @Override
  public boolean delete(long hash, ByteBuffer key, int keyOffset, int keyLength) {
    readSets.changed(hash, /* isRemoved= */ true);
    if (HiddenKeys.isHidden(key, keyOffset, keyLength)) {
      boolean wasPresent = engine.delete(hash, key, keyOffset, keyLength);
      hiddenKeys -= wasPresent ? 1 : 0;
      return wasPresent;
    }
    if ((hiddenKeys > 0 || readSets.hasSpans(history.group()))
        && engine.get(hash, key, keyOffset, keyLength, old)
        && old.expiresAtMillis() > history.logTimeMillis()) {
      readSets.written(history.group(), key, keyOffset, keyLength);
      unmark(key, keyOffset, keyLength);
    }
    long before = sizeIfCounting();
    boolean wasPresent = super.delete(hash, key, keyOffset, keyLength);
    count(key, keyOffset, keyLength, before);
    return wasPresent;
  }

  @Override
  public void store(long hash, ByteBuffer buffer, int item) {
    readSets.changed(hash, /* isRemoved= */ false);
    int key = item + Items.HEADER_BYTES;
    int keyLength = Items.keyLength(buffer, item);
    if (HiddenKeys.isHidden(buffer, key, keyLength)) {
      long before = engine.size();
      engine.store(hash, buffer, item);
      hiddenKeys += engine.size() - before;
      return;
    }
    readSets.written(history.group(), buffer, key, keyLength);
    if (hiddenKeys > 0 && !isUnchanged(hash, buffer, item)) {
      unmark(buffer, key, keyLength);
    }
    long before = sizeIfCounting();
    super.store(hash, buffer, item);
    count(buffer, key, keyLength, before);
  }

  @Override
  public void overwrite(long hash, ByteBuffer buffer, int item) {
    readSets.changed(hash, /* isRemoved= */ false);
    if (Items.changed(buffer, item) > history.applied()) { // else only its TTL is new
      readSets.written(
          history.group(), buffer, item + Items.HEADER_BYTES, Items.keyLength(buffer, item));
    }
    super.overwrite(hash, buffer, item);
  }

  private long sizeIfCounting() {
    return counter == null ? 0 : engine.size();
  }

  private void count(ByteBuffer key, int keyOffset, int keyLength, long sizeBefore) {
    if (counter != null) {
      counter.changed(key, keyOffset, keyLength, engine.size() - sizeBefore);
    }
  }

  /** Whether storing the item changes nothing, as with PERSIST of a key without a TTL. */
  private boolean isUnchanged(long hash, ByteBuffer buffer, int item) {
    return Items.expiresAtMillis(buffer, item) == Items.NEVER
        && Items.changed(buffer, item) <= history.applied()
        && engine.get(hash, buffer, item + Items.HEADER_BYTES, Items.keyLength(buffer, item), old)
        && old.expiresAtMillis() == Items.NEVER;
  }

  @Override
  public void replaceExpiry(
      long hash, ByteBuffer key, int keyOffset, int keyLength, long expiresAtMillis) {
    readSets.renewed(hash, LeaseEnd.expiresAtMillis(expiresAtMillis));
    unmark(key, keyOffset, keyLength);
    engine.replaceExpiry(hash, key, keyOffset, keyLength, expiresAtMillis);
  }

  /** Also saves the key's mark, which the change will remove. */
  @Override
  public void giveToSweep(long hash, ByteBuffer key, int keyOffset, int keyLength) {
    engine.giveToSweep(hash, key, keyOffset, keyLength);
    ByteBuffer mark = markOf(key, keyOffset, keyLength);
    if (mark != null) {
      engine.giveToSweep(engine.hash(mark, 0, HiddenKeys.BYTES), mark, 0, HiddenKeys.BYTES);
    }
  }

  private void unmark(ByteBuffer key, int keyOffset, int keyLength) {
    ByteBuffer mark = markOf(key, keyOffset, keyLength);
    if (mark != null) {
      delete(engine.hash(mark, 0, HiddenKeys.BYTES), mark, 0, HiddenKeys.BYTES);
    }
  }

  /**
   * The key's mark, or null. Snapshots reserve space only for marks that are empty and unleased.
   */
  private @Nullable ByteBuffer markOf(ByteBuffer key, int keyOffset, int keyLength) {
    if (hiddenKeys == 0) {
      return null;
    }
    if (names == null) {
      names = new HiddenKeys(placement, history.group());
    }
    ByteBuffer mark = names.markOf(key, keyOffset, keyLength);
    long hash = engine.hash(mark, 0, HiddenKeys.BYTES);
    boolean isPresent = engine.get(hash, mark, 0, HiddenKeys.BYTES, old);
    return isPresent && old.length() == 0 && old.lease() == Items.NO_LEASE ? mark : null;
  }

  @Override
  public void load(ByteBuffer buffer, int offset, int length) {
    engine.load(buffer, offset, length);
    int keyLength = Items.keyLength(buffer, offset);
    if (HiddenKeys.isHidden(buffer, offset + Items.HEADER_BYTES, keyLength)) {
      hiddenKeys++;
    }
  }

  @Override
  public boolean clear() {
    hiddenKeys = 0;
    counter = null;
    return engine.clear();
  }

  @Override
  public void setTotals(long keys, long itemBytes, long digest) {
    counter = null;
    super.setTotals(keys, itemBytes, digest);
  }

  @Override
  public void audit(Consumer<ValueRef> visitor) {
    super.audit(visitor);
    if (counter != null) {
      counter.audit();
    }
  }

  @Override
  public KeyCounter keyCounter(Knobs knobs) {
    counter = counter == null ? new KeyCounter(engine, knobs) : counter;
    return counter;
  }

  @Override
  public long visibleSize() {
    return size() - hiddenKeys;
  }
}
