package io.apexkv.kernel.state;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.base.Mix;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.EntryCodec;
import java.nio.ByteBuffer;

/**
 * What a CHECK entry does: it hashes one page of the items, and changes nothing. Replicas with
 * equal contents get equal digests. The entry's payload is {@code isDemanded u8 · key}.
 *
 * @param isFirst whether the page begins with the lowest key
 * @param isDemanded whether the pass goes on without pauses
 * @param nextKey where the next page begins; empty behind the last one
 * @param workBytes the work, in bytes of entries that would take as long
 */
public record PageDigest(
    long index,
    long term,
    long digest,
    boolean isFirst,
    boolean isDemanded,
    ByteBuffer nextKey,
    int workBytes) {

  /** Hears of each CHECK that a replica applies. */
  @FunctionalInterface
  public interface Listener {
    void hashed(long group, PageDigest page);
  }

  /** The key with which a pass begins, and ends. */
  public static final ByteBuffer NO_KEY = ByteBuffer.allocate(0);

  private static final int MOST_KEYS = 1024;
  private static final int MOST_BYTES = 256 << 10;
  private static final int KEY_WORK_BYTES = 256;

  /** How many pages these contents have at most, about. */
  public static long pages(Engine engine) {
    return 1 + engine.size() / MOST_KEYS + engine.bytes() / MOST_BYTES;
  }

  /** The payload of a CHECK. */
  public static ByteBuffer payload(boolean isDemanded, ByteBuffer key) {
    ByteBuffer payload = ByteBuffer.allocate(1 + key.capacity());
    payload.put(0, (byte) (isDemanded ? 1 : 0)).put(1, key, 0, key.capacity());
    return payload;
  }

  static PageDigest of(Engine engine, long index, ByteBuffer buffer, int entry) {
    int payload = entry + EntryCodec.HEADER_BYTES;
    int keyBytes = Math.min(EntryCodec.payloadBytes(buffer, entry) - 1, Limits.MAX_KEY_BYTES);
    ValueRef item = new ValueRef();
    Crc crc = new Crc();
    long digest = 0;
    int keys = 0;
    int bytes = 0;
    boolean hasMore = engine.firstFrom(buffer, payload + 1, keyBytes, item);
    while (hasMore && keys < MOST_KEYS && bytes < MOST_BYTES) {
      digest = with(digest, item, crc);
      keys++;
      bytes += item.keyLength() + item.length();
      hasMore = engine.step(false, item);
    }
    ByteBuffer nextKey = hasMore ? ByteBuffer.allocate(item.keyLength()) : NO_KEY;
    if (hasMore) {
      Bytes.copy(item.buffer(), item.keyOffset(), nextKey, 0, item.keyLength());
    }
    long term = EntryCodec.term(buffer, entry);
    boolean isDemanded = buffer.get(payload) != 0;
    int workBytes = bytes + keys * KEY_WORK_BYTES;
    return new PageDigest(index, term, digest, keyBytes == 0, isDemanded, nextKey, workBytes);
  }

  /** Not {@link Bytes#hash64}: some bytes make it forget its seed, and so all earlier items. */
  private static long with(long digest, ValueRef item, Crc crc) {
    long next = Mix.mix64(digest + crc.of(item.buffer(), item.keyOffset(), item.keyLength()));
    next = Mix.mix64(next + crc.of(item.buffer(), item.offset(), item.length()));
    next = Mix.mix64(Mix.mix64(next + item.created()) + item.changed());
    return Mix.mix64(Mix.mix64(next + item.expiresAtMillis()) + item.lease());
  }

  public boolean isLast() {
    return nextKey.capacity() == 0;
  }
}
