package io.apexkv.cli.backup;

import io.apexkv.kernel.backup.client.BackupStorage;
import io.apexkv.kernel.store.KeyHash;
import io.apexkv.kernel.store.SipHash;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.server.disk.FileWrites;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;
import java.security.SecureRandom;

/**
 * A key set in a memory-mapped temporary file, because a memtable may be larger than the heap. It
 * stores two keyed 64-bit hashes per key: with 2^40 keys, the collision probability is 2^-48.
 */
public final class MappedKeySet implements BackupStorage.SeenKeys {
  private static final int MAX_UNMAPPED_BYTES = 1 << 20;

  private final KeyHash first;
  private final KeyHash second;
  private final Arena arena = Arena.ofConfined();
  private final long slots;
  private final MemorySegment table;

  /** Creates a set with capacity for {@code keys} keys. The file is unlinked immediately. */
  public MappedKeySet(Path directory, long keys) throws IOException {
    SecureRandom random = new SecureRandom();
    first = SipHash.of(random.nextLong());
    second = SipHash.of(random.nextLong());
    slots = keys + keys / 2 + 1;
    long bytes = slots * 2 * Long.BYTES;
    table =
        bytes <= MAX_UNMAPPED_BYTES
            ? arena.allocate(bytes, Long.BYTES)
            : FileWrites.mapTemporary(directory, bytes, arena);
  }

  @Override
  public void add(ValueRef item) {
    find(item, true);
  }

  @Override
  public boolean has(ValueRef item) {
    return find(item, false);
  }

  private boolean find(ValueRef item, boolean adds) {
    long one = first.of(item.buffer(), item.keyOffset(), item.keyLength()) | 1;
    long two = second.of(item.buffer(), item.keyOffset(), item.keyLength());
    long slot = Math.floorMod(two, slots);
    for (; word(2 * slot) != 0; slot = (slot + 1) % slots) {
      if (word(2 * slot) == one && word(2 * slot + 1) == two) {
        return true;
      }
    }
    if (adds) {
      table.setAtIndex(ValueLayout.JAVA_LONG, 2 * slot, one);
      table.setAtIndex(ValueLayout.JAVA_LONG, 2 * slot + 1, two);
    }
    return false;
  }

  private long word(long index) {
    return table.getAtIndex(ValueLayout.JAVA_LONG, index);
  }

  @Override
  public void close() {
    arena.close();
  }
}
