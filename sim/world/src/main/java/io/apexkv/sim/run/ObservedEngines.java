package io.apexkv.sim.run;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.DiskTier;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.EngineFactory;
import io.apexkv.kernel.store.ForwardingEngine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.MemoryEngine;
import io.apexkv.kernel.store.Slabs;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.HiddenKeys;
import io.apexkv.kernel.wire.RevisionKeys;
import io.apexkv.sim.disk.LsmImage;
import io.apexkv.sim.world.AppliedChange;
import io.apexkv.sim.world.StoredWrite;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;

/**
 * Engines that tell what is stored in them and removed from them. That is the truth by which
 * watches are judged: it comes from below the kernel's history, and shares no code with it. Hidden
 * and reserved keys are left out, so no watch may show one.
 */
final class ObservedEngines implements EngineFactory {
  private final EngineFactory factory;
  private @Nullable Consumer<AppliedChange> listener;
  private LongUnaryOperator appliedOfGroup = group -> 0;
  private Consumer<StoredWrite> writeListener = write -> {};
  private Consumer<StoredWrite> removalListener = write -> {};
  private @Nullable LocalEngine local;
  private final List<Observed> partitions = new ArrayList<>();
  private long keyOperations;
  private final LongLongMap lastWriteVersions = new LongLongMap(0);

  ObservedEngines(EngineFactory factory) {
    this.factory = factory;
  }

  /** Until this is called, the engines only forward. */
  void observe(Consumer<AppliedChange> newListener, LongUnaryOperator applied) {
    listener = newListener;
    appliedOfGroup = applied;
  }

  /** The same for the local group. */
  void observeWrites(Consumer<StoredWrite> newListener) {
    writeListener = newListener;
  }

  void observeRemovals(Consumer<StoredWrite> newListener) {
    removalListener = newListener;
  }

  /** The version of the last value without a TTL that was stored in a group; else 0. */
  long lastWriteVersion(long group) {
    return lastWriteVersions.get(group);
  }

  long visitedKeys() {
    return keyOperations + partitions.stream().mapToLong(Observed::scannedEntries).sum();
  }

  /** What the local group has. */
  List<StoredWrite> writes(Consumer<LsmImage> tables) {
    return local == null ? List.of() : local.writes(tables);
  }

  @Override
  public Engine create(long group, Slabs slabs, int maxValueBytes, long hashSeed) {
    return new Observed(group, factory.create(group, slabs, maxValueBytes, hashSeed));
  }

  @Override
  public Engine create(
      long group,
      Slabs slabs,
      int maxValueBytes,
      long hashSeed,
      Function<MemoryEngine, Engine> lsm) {
    return new Observed(group, factory.create(group, slabs, maxValueBytes, hashSeed, lsm));
  }

  @Override
  public Engine createInMemory(long group, Slabs slabs, int maxValueBytes, long hashSeed) {
    return factory.createInMemory(group, slabs, maxValueBytes, hashSeed);
  }

  @Override
  public Engine createLocal(
      Slabs slabs, int maxValueBytes, long hashSeed, Function<MemoryEngine, Engine> lsm) {
    MemoryEngine memtable = new MemoryEngine(slabs, maxValueBytes, hashSeed);
    local =
        new LocalEngine(
            lsm.apply(memtable),
            write -> writeListener.accept(write),
            write -> removalListener.accept(write));
    return local;
  }

  @Override
  public void time(long nowNanos) {
    factory.time(nowNanos);
  }

  @Override
  public long nextDeadlineNanos() {
    return factory.nextDeadlineNanos();
  }

  private final class Observed extends ForwardingEngine {
    private final long group;
    private final ValueRef item = new ValueRef();
    private long scannedEntries;

    Observed(long group, Engine engine) {
      super(engine);
      this.group = group;
      partitions.add(this);
    }

    long scannedEntries() {
      DiskTier tables = diskTier(); // null again when the last table is gone
      scannedEntries = tables == null ? scannedEntries : tables.visitedEntries();
      return scannedEntries;
    }

    @Override
    public boolean get(long hash, ByteBuffer key, int keyOffset, int keyLength, ValueRef value) {
      keyOperations++;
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
      keyOperations++;
      noteWrite(key, keyOffset, keyLength, index);
      engine.put(hash, key, keyOffset, keyLength, value, valueOffset, valueLength, index);
      if (listener != null && engine.get(hash, key, keyOffset, keyLength, item)) {
        tell(true);
      }
    }

    @Override
    public boolean delete(long hash, ByteBuffer key, int keyOffset, int keyLength) {
      if (listener != null && engine.get(hash, key, keyOffset, keyLength, item)) {
        tell(false);
      }
      keyOperations++;
      return engine.delete(hash, key, keyOffset, keyLength);
    }

    @Override
    public void store(long hash, ByteBuffer buffer, int offset) {
      int key = offset + Items.HEADER_BYTES;
      int keyLength = Items.keyLength(buffer, offset);
      boolean wasPresent = listener != null && engine.get(hash, buffer, key, keyLength, item);
      long oldVersion = wasPresent ? item.changed() : 0;
      if (wasPresent && item.created() != Items.created(buffer, offset)) {
        tell(false);
      }
      keyOperations++;
      engine.store(hash, buffer, offset);
      item.set(buffer, offset);
      if (item.expiresAtMillis() == Items.NEVER) {
        noteWrite(buffer, key, keyLength, item.changed());
      }
      if (item.changed() != oldVersion) {
        tell(true);
      }
    }

    @Override
    public void overwrite(long hash, ByteBuffer buffer, int offset) {
      keyOperations++;
      engine.overwrite(hash, buffer, offset);
      item.set(buffer, offset);
      tell(true);
    }

    private void noteWrite(ByteBuffer key, int offset, int length, long version) {
      if (!HiddenKeys.isHidden(key, offset, length)
          && !RevisionKeys.isReserved(key, offset, length)) {
        lastWriteVersions.put(group, Math.max(version, lastWriteVersions.get(group)));
      }
    }

    private void tell(boolean isStored) {
      if (listener != null
          && !HiddenKeys.isHidden(item.buffer(), item.keyOffset(), item.keyLength())
          && !RevisionKeys.isReserved(item.buffer(), item.keyOffset(), item.keyLength())) {
        listener.accept(
            new AppliedChange(
                (int) group,
                isStored ? item.changed() : appliedOfGroup.applyAsLong(group) + 1,
                text(item.keyOffset(), item.keyLength()),
                isStored ? text(item.offset(), item.length()) : null,
                item.expiresAtMillis() != Items.NEVER));
      }
    }

    private String text(int offset, int length) {
      byte[] bytes = new byte[length];
      item.buffer().get(offset, bytes);
      return new String(bytes, ISO_8859_1);
    }
  }
}
