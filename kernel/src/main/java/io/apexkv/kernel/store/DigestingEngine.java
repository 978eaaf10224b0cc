package io.apexkv.kernel.store;

import java.nio.ByteBuffer;

/**
 * An engine that keeps a digest of the contents of another one, so that replicas can be compared
 * after every entry. Tests and the simulator use it; a server does without, since each write costs
 * two more hashes of a value.
 *
 * <p>The digest is the sum, modulo 2^64, of one hash for each item. A sum does not depend on the
 * order, and an item is taken out by subtraction (an incremental multiset hash, after Clarke et
 * al., <i>Incremental Multiset Hash Functions</i>, ASIACRYPT 2003). It finds errors, not forgeries.
 */
public final class DigestingEngine extends ForwardingEngine {

  private final ValueRef item = new ValueRef();
  private long digest;

  /** Whether the snapshot that is loaded has told the digest of all its items. */
  private boolean hasSummary;

  /** Stands before an engine that is empty. */
  public DigestingEngine(Engine engine) {
    super(engine);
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
    digest -= stored(hash, key, keyOffset, keyLength);
    engine.put(hash, key, keyOffset, keyLength, value, valueOffset, valueLength, index);
    digest += stored(hash, key, keyOffset, keyLength);
  }

  @Override
  public boolean delete(long hash, ByteBuffer key, int keyOffset, int keyLength) {
    digest -= stored(hash, key, keyOffset, keyLength);
    return engine.delete(hash, key, keyOffset, keyLength);
  }

  @Override
  public void store(long hash, ByteBuffer buffer, int offset) {
    digest -= stored(hash, buffer, offset + Items.HEADER_BYTES, Items.keyLength(buffer, offset));
    engine.store(hash, buffer, offset);
    digest += Items.digest(buffer, offset);
  }

  @Override
  public void overwrite(long hash, ByteBuffer buffer, int offset) {
    digest -= stored(hash, buffer, offset + Items.HEADER_BYTES, Items.keyLength(buffer, offset));
    engine.overwrite(hash, buffer, offset);
    digest += Items.digest(buffer, offset);
  }

  @Override
  public void replaceExpiry(
      long hash, ByteBuffer key, int keyOffset, int keyLength, long expiresAtMillis) {
    digest -= stored(hash, key, keyOffset, keyLength);
    engine.replaceExpiry(hash, key, keyOffset, keyLength, expiresAtMillis);
    digest += stored(hash, key, keyOffset, keyLength);
  }

  @Override
  public void load(ByteBuffer buffer, int offset, int length) {
    engine.load(buffer, offset, length);
    if (ManifestHeader.is(buffer, offset)) {
      digest = ManifestHeader.digest(buffer, offset);
      hasSummary = true;
    }
    digest += !hasSummary ? Items.digest(buffer, offset) : 0;
  }

  /** Nobody reads the tables at a load, so their snapshot has to keep the digest. */
  @Override
  public void beginSweep(ItemSink sink) {
    long swept = digest;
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
    return engine.clear();
  }

  /** The part that a key has in the digest; 0 if it is absent. */
  private long stored(long hash, ByteBuffer key, int keyOffset, int keyLength) {
    return engine.get(hash, key, keyOffset, keyLength, item)
        ? Items.digest(item.buffer(), item.item())
        : 0;
  }

  @Override
  public void setTotals(long keys, long newItemBytes, long newDigest) {
    digest = newDigest;
    engine.setTotals(keys, newItemBytes, newDigest);
  }

  @Override
  public boolean needsOldValues() {
    return true;
  }
}
