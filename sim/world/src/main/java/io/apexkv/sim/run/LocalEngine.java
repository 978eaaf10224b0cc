package io.apexkv.sim.run;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.store.DiskTier;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.ForwardingEngine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.MemoryEngine;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.sim.disk.LsmImage;
import io.apexkv.sim.world.StoredWrite;
import io.apexkv.sim.world.WriteStamp;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The engine of a server's local group, which tells what it has of the quorum keyspaces. It reads
 * the items by {@code docs/reference/peer-protocol.md}, and uses no digest or count of the kernel.
 */
final class LocalEngine extends ForwardingEngine {
  private static final int PREFIX_BYTES = 6;
  private static final int HINT = 1;
  private static final int NOTE = 2;

  private final Consumer<StoredWrite> listener;
  private final Consumer<StoredWrite> removals;
  private final ValueRef item = new ValueRef();

  /**
   * @param listener hears of each write that is stored
   */
  LocalEngine(Engine engine, Consumer<StoredWrite> listener, Consumer<StoredWrite> removals) {
    super(engine);
    this.removals = removals;
    this.listener = listener;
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
    if (engine.get(hash, key, keyOffset, keyLength, item)) {
      tell(listener);
    }
  }

  @Override
  public boolean delete(long hash, ByteBuffer key, int keyOffset, int keyLength) {
    if (engine.get(hash, key, keyOffset, keyLength, item)) {
      tell(removals);
    }
    return engine.delete(hash, key, keyOffset, keyLength);
  }

  /** See {@link io.apexkv.sim.world.Subject#writes}. */
  List<StoredWrite> writes(Consumer<LsmImage> tables) {
    MemoryEngine memtable = memtable();
    DiskTier cold = engine.diskTier();
    ByteBuffer rows = cold == null ? ByteBuffer.allocate(0) : cold.manifest();
    long bytes = rows.capacity() + memtable.bytes() + memtable.size() * Items.HEADER_BYTES;
    ByteBuffer saved = ByteBuffer.allocate((int) bytes).put(rows);
    boolean hasItem = memtable.firstFrom(ByteBuffer.allocate(1), 0, 1, item);
    for (; hasItem; hasItem = memtable.step(false, item)) {
      saved.put(item.buffer().slice(item.item(), item.itemBytes()));
    }
    LsmImage image = new LsmImage(Config.LOCAL_GROUP, saved.flip());
    tables.accept(image);
    ByteBuffer items = image.items();
    List<StoredWrite> writes = new ArrayList<>();
    for (int at = 0; at < items.limit(); at += item.itemBytes()) {
      item.set(items, at);
      tell(writes::add);
    }
    return writes;
  }

  private void tell(Consumer<StoredWrite> to) {
    ByteBuffer buffer = item.buffer();
    int area = buffer.getChar(item.keyOffset() + 2);
    if (area != NOTE) {
      to.accept(
          new StoredWrite(
              buffer.getChar(item.keyOffset()),
              area == HINT,
              text(item.keyOffset() + PREFIX_BYTES, item.keyLength() - PREFIX_BYTES),
              new WriteStamp(item.changed(), buffer.getInt(item.offset())),
              text(item.offset() + Integer.BYTES, item.length() - Integer.BYTES)));
    }
  }

  private String text(int offset, int length) {
    byte[] bytes = new byte[length];
    item.buffer().get(offset, bytes);
    return new String(bytes, ISO_8859_1);
  }
}
