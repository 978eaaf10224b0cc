package io.apexkv.kernel.state;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.store.Engine;
import java.nio.ByteBuffer;

/**
 * The result of a CHECK entry: the hash of one page of items, for replica consistency checks.
 * Replicas with equal contents get equal digests. The entry changes nothing, and its payload is
 * {@code isDemanded u8 · key}.
 *
 * @param isFirst whether the page begins with the lowest key
 * @param isDemanded whether the pass runs on demand, without pauses
 * @param nextKey where the next page begins; empty after the last page
 * @param workBytes the work, in equivalent entry bytes
 */
public record PageDigest(
    long index,
    long term,
    long digest,
    boolean isFirst,
    boolean isDemanded,
    ByteBuffer nextKey,
    int workBytes) {

  /** Notified of each CHECK that a replica applies. */
  @FunctionalInterface
  public interface Listener {
    void hashed(long group, PageDigest page);
  }

  /** The key with which a pass begins, and ends. */
  public static final ByteBuffer NO_KEY = ByteBuffer.allocate(0);

  static final int KEY_WORK_BYTES = 256;

  /** An approximate upper bound on the engine's page count. */
  public static long pages(Engine engine, Knobs knobs) {
    return 1
        + engine.size() / knobs.get(Knob.DIGEST_PAGE_KEYS)
        + engine.bytes() / knobs.get(Knob.DIGEST_PAGE_BYTES);
  }

  /** The payload of a CHECK. */
  public static ByteBuffer payload(boolean isDemanded, ByteBuffer key) {
    ByteBuffer payload = ByteBuffer.allocate(1 + key.capacity());
    payload.put(0, (byte) (isDemanded ? 1 : 0)).put(1, key, 0, key.capacity());
    return payload;
  }

  public boolean isLast() {
    return nextKey.capacity() == 0;
  }
}
