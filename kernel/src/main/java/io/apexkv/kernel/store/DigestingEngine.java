package io.apexkv.kernel.store;

import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Mix;
import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;

/**
 * An engine that keeps a digest of the contents of another one, so that replicas can be compared
 * after every entry. Tests and the simulator use it; a server does without, since each write costs
 * two more hashes of a value.
 *
 * <p>The digest is the sum, modulo 2^64, of one hash for each item. A sum does not depend on the
 * order, and an item is taken out by subtraction (an incremental multiset hash, after Clarke et
 * al., <i>Incremental Multiset Hash Functions</i>, ASIACRYPT 2003). It finds errors, not forgeries.
 *
 * <p>A server replaces a large item in an SSTable without reading its value. So that tests do the
 * same, the hashes of large items are cached. Old values are read only while the cache is
 * incomplete: after a salvage, or after loading tables that no engine of the test has saved.
 */
public final class DigestingEngine extends ForwardingEngine {

  private final LongMap<long[]> savedHashes;

  /** By key hash: the hash of each item that a read may truncate. Null if some are unknown. */
  private @Nullable LongLongMap largeHashes = new LongLongMap(0);

  private final ValueRef item = new ValueRef();
  private long digest;

  /** Whether the snapshot that is loaded has told the digest of all its items. */
  private boolean hasSummary;

  /** Stands before an engine that is empty. */
  public DigestingEngine(Engine engine) {
    this(engine, new LongMap<>());
  }

  /**
   * @param savedHashes by a snapshot's digest: the hashes of its large items
   */
  DigestingEngine(Engine engine, LongMap<long[]> savedHashes) {
    super(engine);
    this.savedHashes = savedHashes;
  }

  /** Equal for equal contents, whatever the operations that led there and whatever the engine. */
  public long digest() {
    return digest;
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
    subtract(hash, key, keyOffset, keyLength);
    engine.put(hash, key, keyOffset, keyLength, value, valueOffset, valueLength, index);
    addStored(hash, key, keyOffset, keyLength);
  }

  @Override
  public boolean delete(long hash, ByteBuffer key, int keyOffset, int keyLength) {
    subtract(hash, key, keyOffset, keyLength);
    return engine.delete(hash, key, keyOffset, keyLength);
  }

  @Override
  public void store(long hash, ByteBuffer buffer, int offset) {
    subtract(hash, buffer, offset + Items.HEADER_BYTES, Items.keyLength(buffer, offset));
    engine.store(hash, buffer, offset);
    add(buffer, offset);
  }

  @Override
  public void overwrite(long hash, ByteBuffer buffer, int offset) {
    subtract(hash, buffer, offset + Items.HEADER_BYTES, Items.keyLength(buffer, offset));
    engine.overwrite(hash, buffer, offset);
    add(buffer, offset);
  }

  @Override
  public void replaceExpiry(
      long hash, ByteBuffer key, int keyOffset, int keyLength, long expiresAtMillis) {
    subtract(hash, key, keyOffset, keyLength);
    engine.replaceExpiry(hash, key, keyOffset, keyLength, expiresAtMillis);
    addStored(hash, key, keyOffset, keyLength);
  }

  @Override
  public void load(ByteBuffer buffer, int offset, int length) {
    engine.load(buffer, offset, length);
    if (ManifestHeader.is(buffer, offset)) {
      digest = ManifestHeader.digest(buffer, offset);
      hasSummary = true;
      long[] saved = savedHashes.get(digest);
      largeHashes = saved == null ? null : unpack(saved);
    } else if (!hasSummary) {
      add(buffer, offset);
    }
  }

  /** Nobody reads the tables at a load, so their snapshot has to keep the digest. */
  @Override
  public void beginSweep(ItemSink sink) {
    long swept = digest;
    if (largeHashes != null && diskTier() != null) {
      savedHashes.put(swept, pack(largeHashes));
    }
    engine.beginSweep(
        (buffer, offset, length) -> {
          if (ManifestHeader.is(buffer, offset)) {
            ManifestHeader.setDigest(buffer, offset, swept);
          }
          sink.item(buffer, offset, length);
        });
  }

  /** The digest is right again when all keys are gone. */
  @Override
  public boolean clear() {
    digest = 0;
    hasSummary = false;
    largeHashes = new LongLongMap(0);
    return engine.clear();
  }

  private void addStored(long hash, ByteBuffer key, int keyOffset, int keyLength) {
    if (engine.get(hash, key, keyOffset, keyLength, item)) {
      add(item.buffer(), item.item());
    }
  }

  private void add(ByteBuffer buffer, int offset) {
    long itemHash = Items.digest(buffer, offset);
    digest += itemHash;
    item.set(buffer, offset);
    if (largeHashes != null && isLarge(item)) {
      largeHashes.put(keyHash(item), itemHash);
    }
  }

  private void subtract(long hash, ByteBuffer key, int keyOffset, int keyLength) {
    if (engine.get(hash, key, keyOffset, keyLength, item)) {
      long cached = largeHashes != null && isLarge(item) ? largeHashes.remove(keyHash(item)) : 0;
      digest -= item.isTruncated() ? cached : Items.digest(item.buffer(), item.item());
    }
  }

  @Override
  public void setTotals(long keys, long newItemBytes, long newDigest) {
    digest = newDigest;
    largeHashes = null;
    engine.setTotals(keys, newItemBytes, newDigest);
  }

  @Override
  public boolean needsOldValues() {
    return largeHashes == null;
  }

  private static boolean isLarge(ValueRef of) {
    return of.fullLength() > Items.TRUNCATED_VALUE_BYTES;
  }

  /** Unlike an engine's hash, it is the same on all nodes. */
  private static long keyHash(ValueRef of) {
    long hash = of.keyLength();
    for (int i = 0; i < of.keyLength(); i++) {
      hash = Mix.mix64(hash) + of.buffer().get(of.keyOffset() + i);
    }
    return hash;
  }

  private static long[] pack(LongLongMap map) {
    long[] pairs = new long[2 * map.size()];
    for (int entry = map.first(), at = 0; entry >= 0; entry = map.next(entry)) {
      pairs[at++] = map.keyAt(entry);
      pairs[at++] = map.valueAt(entry);
    }
    return pairs;
  }

  private static LongLongMap unpack(long[] pairs) {
    LongLongMap map = new LongLongMap(0);
    for (int at = 0; at < pairs.length; at += 2) {
      map.put(pairs[at], pairs[at + 1]);
    }
    return map;
  }
}
