package io.apexkv.kernel.store;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.RevisionKeys;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Counts the visible keys of an engine whose size also includes MVCC items. It scans them once,
 * page by page while entries are applied, and from then on only follows their changes.
 */
public final class KeyCounter {

  private record Change(ByteBuffer key, long addedKeys) {}

  private final Engine engine;
  private final Knobs knobs;

  /** The changes that the page in flight does not reflect. */
  private final List<Change> lateChanges = new ArrayList<>();

  /** The lowest key that is not counted yet; null after the last page. */
  private @Nullable ByteBuffer next = KeySpan.OPEN;

  private long keys;
  private boolean isReading;
  private boolean hasFailed;

  public KeyCounter(Engine engine, Knobs knobs) {
    this.engine = engine;
    this.knobs = knobs;
  }

  /** Starts the next page, if any. Returns END once {@link #keys} is valid; else WAIT or FAILED. */
  public Cursor.State poll() {
    if (hasFailed) {
      hasFailed = false;
      return Cursor.State.FAILED;
    }
    if (next != null && !isReading) {
      boolean isBelowMvcc = KeySpan.compare(next, RevisionKeys.prefixEnd()) < 0;
      isReading = true;
      engine.scan(
          new KeySpan(next, isBelowMvcc ? RevisionKeys.prefix() : KeySpan.OPEN, false),
          knobs.get(Knob.RANGE_PAGE_KEYS),
          knobs.get(Knob.LOOKUP_BYTES),
          Long.MIN_VALUE,
          /* withValues= */ false,
          page -> endPage(page, isBelowMvcc ? RevisionKeys.prefixEnd() : null));
    }
    return next == null ? Cursor.State.END : Cursor.State.WAIT;
  }

  private void endPage(@Nullable ItemPage page, @Nullable ByteBuffer nextRange) {
    isReading = false;
    hasFailed = page == null;
    if (page != null) {
      ValueRef item = new ValueRef();
      boolean hasItem = page.first(item);
      for (int i = 0; hasItem && knobs.allows(Knob.RANGE_PAGE_KEYS, i); i++) {
        keys++;
        hasItem = page.step(item);
      }
      ByteBuffer rest = hasItem ? KeySpan.keyOf(item) : page.rest();
      next = rest.capacity() == 0 ? nextRange : rest;
    }
    lateChanges.forEach(late -> changed(late.key, 0, late.key.capacity(), late.addedKeys));
    lateChanges.clear();
  }

  /** Records a write that has created (1), deleted (-1) or only updated (0) a visible key. */
  public void changed(ByteBuffer key, int offset, int length, long addedKeys) {
    if (next == null || Bytes.compare(key, offset, length, next, 0, next.capacity()) < 0) {
      keys += addedKeys;
    } else if (isReading && addedKeys != 0) {
      lateChanges.add(new Change(KeySpan.copyOf(key, offset, length), addedKeys));
    }
  }

  public long keys() {
    return keys;
  }

  /** Recounts the keys, if all are counted and in memory. */
  public void audit() {
    if (next == null && !engine.mayWait()) {
      ValueRef item = new ValueRef();
      long recounted = 0;
      for (boolean has = ResidentKeys.seek(engine, KeySpan.OPEN, 0, item);
          has;
          has = ResidentKeys.step(engine, false, item)) {
        recounted +=
            RevisionKeys.isReserved(item.buffer(), item.keyOffset(), item.keyLength()) ? 0 : 1;
      }
      Check.that(recounted == keys, "the visible keys add up", keys);
    }
  }
}
