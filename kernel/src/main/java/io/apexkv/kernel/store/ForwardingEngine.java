package io.apexkv.kernel.store;

import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;

/** An engine that stands before another one: a subclass changes what it is there for. */
public abstract class ForwardingEngine implements Engine {

  /** The engine that has the data. */
  protected final Engine engine;

  /** Stands before this engine. */
  protected ForwardingEngine(Engine engine) {
    this.engine = engine;
  }

  @Override
  public void onReady(ReadyListener listener) {
    engine.onReady(listener);
  }

  @Override
  public long prefetch(ByteBuffer key, int keyOffset, int keyLength) {
    return engine.prefetch(key, keyOffset, keyLength);
  }

  @Override
  public MemoryEngine memtable() {
    return engine.memtable();
  }

  @Override
  public @Nullable DiskTier diskTier() {
    return engine.diskTier();
  }

  @Override
  public void setTotals(long keys, long newItemBytes, long newDigest) {
    engine.setTotals(keys, newItemBytes, newDigest);
  }

  @Override
  public long hash(ByteBuffer key, int keyOffset, int keyLength) {
    return engine.hash(key, keyOffset, keyLength);
  }

  @Override
  public void touch(long[] hashes, int count) {
    engine.touch(hashes, count);
  }

  @Override
  public boolean get(long hash, ByteBuffer key, int keyOffset, int keyLength, ValueRef value) {
    return engine.get(hash, key, keyOffset, keyLength, value);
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
    engine.put(hash, key, keyOffset, keyLength, value, valueOffset, valueLength, index);
  }

  @Override
  public boolean delete(long hash, ByteBuffer key, int keyOffset, int keyLength) {
    return engine.delete(hash, key, keyOffset, keyLength);
  }

  @Override
  public void store(long hash, ByteBuffer buffer, int item) {
    engine.store(hash, buffer, item);
  }

  @Override
  public void giveToSweep(long hash, ByteBuffer key, int keyOffset, int keyLength) {
    engine.giveToSweep(hash, key, keyOffset, keyLength);
  }

  @Override
  public long firstExpiryMillis() {
    return engine.firstExpiryMillis();
  }

  @Override
  public void overwrite(long hash, ByteBuffer buffer, int item) {
    engine.overwrite(hash, buffer, item);
  }

  @Override
  public void replaceExpiry(
      long hash, ByteBuffer key, int keyOffset, int keyLength, long expiresAtMillis) {
    engine.replaceExpiry(hash, key, keyOffset, keyLength, expiresAtMillis);
  }

  @Override
  public void addChangeSink(ItemSink sink) {
    engine.addChangeSink(sink);
  }

  @Override
  public void removeChangeSink(ItemSink sink) {
    engine.removeChangeSink(sink);
  }

  @Override
  public void beginSweep(ItemSink sink) {
    engine.beginSweep(sink);
  }

  @Override
  public boolean sweep(int budgetBytes) {
    return engine.sweep(budgetBytes);
  }

  @Override
  public void endSweep() {
    engine.endSweep();
  }

  @Override
  public boolean isSweeping() {
    return engine.isSweeping();
  }

  @Override
  public void load(ByteBuffer buffer, int offset, int length) {
    engine.load(buffer, offset, length);
  }

  @Override
  public boolean clear() {
    return engine.clear();
  }

  @Override
  public long size() {
    return engine.size();
  }

  @Override
  public long bytes() {
    return engine.bytes();
  }

  @Override
  public boolean needsOldValues() {
    return engine.needsOldValues();
  }

  @Override
  public void applied(long index) {
    engine.applied(index);
  }
}
