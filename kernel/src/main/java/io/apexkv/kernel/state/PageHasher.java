package io.apexkv.kernel.state;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.base.Mix;
import io.apexkv.kernel.store.Cursor.State;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.RangeCursor;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.EntryCodec;
import java.nio.ByteBuffer;

/** Computes the {@link PageDigest} of a CHECK entry, over several flushes if keys are on disk. */
final class PageHasher {
  private final Knobs knobs;
  private final long index;
  private final long term;
  private final boolean isDemanded;
  private final ByteBuffer firstKey;
  private final Crc crc = new Crc();
  private final RangeCursor cursor;
  private long digest;
  private int keys;
  private int bytes;
  private ByteBuffer nextKey = PageDigest.NO_KEY;

  PageHasher(Engine engine, long index, ByteBuffer buffer, int entry, Knobs knobs) {
    this.knobs = knobs;
    int payload = entry + EntryCodec.HEADER_BYTES;
    int keyBytes = Math.min(EntryCodec.payloadBytes(buffer, entry) - 1, Limits.MAX_KEY_BYTES);
    this.index = index;
    term = EntryCodec.term(buffer, entry);
    isDemanded = isDemanded(buffer, entry);
    firstKey = KeySpan.copyOf(buffer, payload + 1, keyBytes);
    // One page of the cursor usually covers the digest, its item headers, and the next key.
    cursor =
        RangeCursor.zeroCopy(
            engine,
            knobs.get(Knob.DIGEST_PAGE_KEYS) + 1,
            knobs.get(Knob.DIGEST_PAGE_BYTES) * 3 / 2);
    cursor.open(firstKey, keyBytes, KeySpan.OPEN, 0, true);
  }

  static boolean isDemanded(ByteBuffer buffer, int entry) {
    return buffer.get(entry + EntryCodec.HEADER_BYTES) != 0;
  }

  /** Goes on; {@link State#END} if the page is hashed. */
  State hash() {
    for (cursor.resume(); cursor.peek() == State.ITEM; cursor.advance()) {
      if (!add(cursor.item())) {
        return State.END;
      }
    }
    return cursor.peek();
  }

  /**
   * False if the item begins the next page. Not {@link Bytes#hash64}: some bytes make it forget its
   * seed, and so all earlier items.
   */
  private boolean add(ValueRef item) {
    if (!knobs.allows(Knob.DIGEST_PAGE_KEYS, keys)
        || !knobs.allows(Knob.DIGEST_PAGE_BYTES, bytes)) {
      nextKey = KeySpan.keyOf(item);
      return false;
    }
    long next = Mix.mix64(digest + crc.of(item.buffer(), item.keyOffset(), item.keyLength()));
    next = Mix.mix64(next + crc.of(item.buffer(), item.offset(), item.length()));
    next = Mix.mix64(Mix.mix64(next + item.created()) + item.changed());
    digest = Mix.mix64(Mix.mix64(next + item.expiresAtMillis()) + item.lease());
    keys++;
    bytes += item.keyLength() + item.length();
    return true;
  }

  /** What to wait for if {@link #hash} says so. */
  long ticket() {
    return cursor.suspend();
  }

  PageDigest page() {
    int workBytes = bytes + keys * PageDigest.KEY_WORK_BYTES;
    boolean isFirst = firstKey.capacity() == 0;
    return new PageDigest(index, term, digest, isFirst, isDemanded, nextKey, workBytes);
  }
}
