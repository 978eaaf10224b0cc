package io.apexkv.kernel.state;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.KeySpan;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeMap;

/** An ordered map from locked keys to their owners. */
public final class LockTable<T> {

  private final TreeMap<ByteBuffer, T> owners = new TreeMap<>(KeySpan::compare);

  public void lock(List<ByteBuffer> keys, T owner) {
    keys.forEach(key -> owners.put(key, owner));
  }

  public void unlock(List<ByteBuffer> keys) {
    keys.forEach(owners::remove);
  }

  public void clear() {
    owners.clear();
  }

  /** The number of locked keys. */
  public int size() {
    return owners.size();
  }

  /** The lowest of these keys that is locked, or null. */
  public @Nullable ByteBuffer lowestOf(KeySet wanted) {
    if (wanted.span() != null) {
      return ownerOf(wanted) == null ? null : owners.ceilingKey(wanted.span().lower());
    }
    ByteBuffer lowest = null;
    for (ByteBuffer key : wanted.keys()) {
      boolean isLower = lowest == null || KeySpan.compare(key, lowest) < 0;
      lowest = isLower && owners.containsKey(key) ? key : lowest;
    }
    return lowest;
  }

  /** The owner of any of these keys, or null. */
  public @Nullable T ownerOf(KeySet wanted) {
    KeySpan span = wanted.span();
    if (span != null) {
      ByteBuffer first = owners.ceilingKey(span.lower());
      return first != null && span.contains(first, 0, first.capacity()) ? owners.get(first) : null;
    }
    for (ByteBuffer key : wanted.keys()) {
      T owner = owners.get(key);
      if (owner != null) {
        return owner;
      }
    }
    return null;
  }
}
