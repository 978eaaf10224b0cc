package io.apexkv.kernel.quorum;

import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.Recount;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeMap;

/**
 * What the quorum keyspaces do while the gaps of a corrupt table are patched. A patch may hold
 * other writes than the lost block. So the server counts as down and applies no entry, until it has
 * recomputed its summaries.
 */
public final class CopyPatching {
  /** What entries wait for meanwhile. */
  public static final long TICKET = 1;

  private final Knobs knobs;
  private final PlacementView copyMap;
  private final Registers registers;
  private final Copies copies;
  private final LocalLog log;

  CopyPatching(
      Knobs knobs, PlacementView copyMap, Registers registers, Copies copies, LocalLog log) {
    this.knobs = knobs;
    this.copyMap = copyMap;
    this.registers = registers;
    this.copies = copies;
    this.log = log;
  }

  public boolean isActive() {
    return registers.isPatching();
  }

  public void begin() {
    registers.setPatching(true);
    copies.forgetWrites();
  }

  public void end() {
    registers.setPatching(false);
    registers.engine().unpin();
    log.ready(TICKET);
  }

  /** Whether this server has every write that it has acknowledged, outside its gaps. */
  public boolean isComplete() {
    return !registers.isRefilling();
  }

  /** Merges the items of all other servers: the newest write of each key that this server holds. */
  public ByteBuffer merge(List<ValueRef> theirs, List<ValueRef> ours) {
    TreeMap<ByteBuffer, ValueRef> newest = new TreeMap<>(KeySpan::compare);
    for (ValueRef item : theirs) {
      if (isHeld(item)) {
        newest.merge(
            KeySpan.keyOf(item), item, (one, other) -> compare(one, other) >= 0 ? one : other);
      }
    }
    for (ValueRef item :
        ours) { // equal writes may differ in their bytes, which would enlarge the patch
      newest.computeIfPresent(
          KeySpan.keyOf(item), (_, best) -> compare(item, best) == 0 ? item : best);
    }
    GrowingBuffer items = new GrowingBuffer();
    newest.values().forEach(items::add);
    newest.values().forEach(registers::mayAdd);
    return items.buffer().slice(0, items.length());
  }

  private boolean isHeld(ValueRef item) {
    if (item.keyLength() <= StoredKey.PREFIX_BYTES || item.length() < RegisterOp.ORIGIN_BYTES) {
      return false;
    }
    PreferenceLists lists =
        copyMap.placed().get(StoredKey.keyspace(item.buffer(), item.keyOffset()));
    return lists != null
        && (lists.held & 1L << StoredKey.partition(item.buffer(), item.keyOffset())) != 0;
  }

  private static int compare(ValueRef one, ValueRef other) {
    return Stamp.compare(
        one.changed(), RegisterOp.origin(one), other.changed(), RegisterOp.origin(other));
  }

  /** Starts to recompute the summaries and the engine's totals. */
  public Recount recount() {
    return registers.recount(knobs);
  }
}
