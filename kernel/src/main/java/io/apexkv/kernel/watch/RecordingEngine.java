package io.apexkv.kernel.watch;

import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.ForwardingEngine;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ChangeRow;
import java.nio.ByteBuffer;

/**
 * Tells a group's history of every change that entries make, whatever their command. It does so
 * before the change, while the previous value is still there. While the history does not record, a
 * change costs one comparison and one store.
 */
public class RecordingEngine extends ForwardingEngine {
  private final GroupHistory history;
  private final ValueRef old = new ValueRef();
  private final ValueRef next = new ValueRef();

  /** Stands before the engine of a history's group. */
  public RecordingEngine(Engine engine, GroupHistory history) {
    super(engine);
    this.history = history;
  }

  /** An entry is applied only if there is room, so the put does not fail. */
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
    if (history.isRecording()) {
      ValueRef previous = engine.get(hash, key, keyOffset, keyLength, old) ? old : null;
      history.record(
          ChangeRow.PUT,
          key,
          keyOffset,
          keyLength,
          value,
          valueOffset,
          valueLength,
          previous,
          null);
    } else {
      history.miss(index);
    }
    engine.put(hash, key, keyOffset, keyLength, value, valueOffset, valueLength, index);
  }

  @Override
  public boolean delete(long hash, ByteBuffer key, int keyOffset, int keyLength) {
    if (history.isRecording() && engine.get(hash, key, keyOffset, keyLength, old)) {
      recordRemoval();
    }
    boolean wasPresent = engine.delete(hash, key, keyOffset, keyLength);
    if (wasPresent && !history.isRecording()) {
      history.miss(history.applied() + 1);
    }
    return wasPresent;
  }

  @Override
  public void store(long hash, ByteBuffer buffer, int item) {
    record(hash, buffer, item);
    engine.store(hash, buffer, item);
  }

  @Override
  public void overwrite(long hash, ByteBuffer buffer, int item) {
    record(hash, buffer, item);
    engine.overwrite(hash, buffer, item);
  }

  /** If an item keeps its version, only its time to live is new. */
  private void record(long hash, ByteBuffer buffer, int item) {
    next.set(buffer, item);
    if (next.changed() <= history.applied()) {
      history.retimes(next);
    } else if (history.isRecording()) {
      recordNext(hash);
    } else {
      history.miss(next.changed());
    }
  }

  /** If the key is created anew, the old one has expired, or the transaction has deleted it. */
  private void recordNext(long hash) {
    ByteBuffer buffer = next.buffer();
    boolean isPresent = engine.get(hash, buffer, next.keyOffset(), next.keyLength(), old);
    boolean isCreated = next.created() == next.changed();
    if (isPresent && isCreated) {
      recordRemoval();
    }
    history.stores(ChangeRow.PUT, next, isPresent && !isCreated ? old : null);
  }

  private void recordRemoval() {
    history.removes(old, old.expiresAtMillis() <= history.logTimeMillis());
  }

  @Override
  public boolean needsOldValues() {
    return history.isRecording() || engine.needsOldValues();
  }
}
