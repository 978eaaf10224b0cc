package io.apexkv.kernel.store;

import java.nio.ByteBuffer;

/** An engine's tables at one moment. Flushes and compactions do not change what it reads. */
public interface TableSnapshot {
  /** As {@link Engine#read}, for a key that the memtable lacked at that moment. */
  void read(
      ByteBuffer key,
      int keyOffset,
      int keyLength,
      boolean needsValue,
      Engine.ReadCallback callback,
      int cookie);

  /** Releases the tables. Reads in flight still complete. */
  void close();
}
