package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.lsm.sstable.SecondaryIndex;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Assembles a block of an indirect secondary index from the items that it references. */
final class IndirectIndexRead implements BlockReader.Waiter {
  private final BlockReader reads;
  private final SsTable table;
  private final BlockReader.Waiter waiter;
  private final List<Entry> entries = new ArrayList<>();
  private int completed;
  private boolean hasFailed;

  private IndirectIndexRead(BlockReader reads, SsTable table, BlockReader.Waiter waiter) {
    this.reads = reads;
    this.table = table;
    this.waiter = waiter;
  }

  static void start(BlockReader reads, SsTable table, int block, BlockReader.Waiter waiter) {
    reads.read(
        table,
        table.secondaryIndex().referencesOffset(block),
        SecondaryIndex.INDIRECT_BLOCK_BYTES,
        new IndirectIndexRead(reads, table, waiter));
  }

  @Override
  public void arrived(ByteBuffer references, int start) {
    int end = start + SecondaryIndex.INDIRECT_BLOCK_BYTES;
    for (int at = start;
        at < end && references.getLong(at) != 0;
        at += SecondaryIndex.REFERENCE_BYTES) {
      int offset = references.getInt(at);
      int bytes = references.getInt(at + Integer.BYTES);
      entries.add(new Entry());
      if (bytes > SsTable.MAX_SHARED_BLOCK_BYTES) {
        reads.keyBlock(table, offset, bytes, entries.getLast());
      } else {
        reads.read(table, offset, bytes, entries.getLast());
      }
    }
  }

  @Override
  public void failed() {
    waiter.failed();
  }

  private void entryCompleted() {
    if (++completed < entries.size()) {
      return;
    }
    if (hasFailed) {
      waiter.failed();
      return;
    }
    ByteBuffer block = ByteBuffer.allocate(SecondaryIndex.BLOCK_BYTES);
    Items.beginRow(block, 0, KeySpan.OPEN, block.capacity() - Items.HEADER_BYTES);
    block.position(Items.HEADER_BYTES);
    entries.forEach(entry -> block.put(entry.bytes.buffer().flip()));
    waiter.arrived(block, 0);
  }

  private final class Entry implements BlockReader.Waiter {
    final GrowingBuffer bytes = new GrowingBuffer();

    @Override
    public void arrived(ByteBuffer buffer, int at) {
      ValueRef item = new ValueRef();
      item.set(buffer, at);
      bytes.addWithoutValue(item);
      entryCompleted();
    }

    @Override
    public void failed() {
      hasFailed = true;
      entryCompleted();
    }
  }
}
