package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import java.nio.ByteBuffer;

/** Reads the start and the trailer of a large item, and joins them into a truncated item. */
final class TruncatedRead implements BlockReader.Waiter {
  private static final int HEAD_BYTES = Items.bytes(Items.MAX_KEY_BYTES, Items.VALUE_PREFIX_BYTES);

  private final BlockReader reads;
  private final SsTable table;
  private final int end;
  private final BlockReader.Waiter waiter;
  private final GrowingBuffer result = new GrowingBuffer();
  private int trailerBytes;

  private TruncatedRead(BlockReader reads, SsTable table, int end, BlockReader.Waiter waiter) {
    this.reads = reads;
    this.table = table;
    this.end = end;
    this.waiter = waiter;
  }

  static void start(
      BlockReader reads, SsTable table, int offset, int bytes, BlockReader.Waiter waiter) {
    reads.read(table, offset, HEAD_BYTES, new TruncatedRead(reads, table, offset + bytes, waiter));
  }

  @Override
  public void arrived(ByteBuffer buffer, int at) {
    if (result.length() > 0) {
      result.add(buffer, at, trailerBytes);
    } else {
      ValueRef item = new ValueRef();
      item.set(buffer, at);
      result.addTruncatedHead(item);
      trailerBytes = item.trailerBytes();
      if (trailerBytes > 0) {
        reads.read(table, end - trailerBytes, trailerBytes, this);
        return;
      }
    }
    waiter.arrived(result.buffer(), 0);
  }

  @Override
  public void failed() {
    waiter.failed();
  }
}
