package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.lsm.sstable.IndexBlock;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * The asynchronous descent through an SSTable that lookups and scans share: top index, section
 * index, data block. It needs one block at a time, and suspends on a cache miss.
 */
abstract class TableSearch implements BlockReader.Waiter {
  /** The kind of the next block. */
  enum BlockKind {
    TOP,
    SECTION,
    DATA,
    /** The search has ended. */
    DONE
  }

  private final BlockReader reads;
  private final IndexBlock index = new IndexBlock();
  private @Nullable SsTable table;
  private BlockKind kind = BlockKind.DONE;
  private int offset;
  private int bytes;

  TableSearch(BlockReader reads) {
    this.reads = reads;
  }

  /** Chooses an entry of an index block. Returns -1 after entering another table, or ending. */
  abstract int choose(BlockKind of, IndexBlock blocks);

  /** Consumes a data block, and then enters a table or ends the search. */
  abstract void takeItems(ByteBuffer buffer, int from, int to);

  /** Whether to read a block after a cache miss. If not, this method must end the search. */
  boolean waitsFor(BlockKind of) {
    return true;
  }

  /** Whether a large item must be read whole. If not, it arrives truncated. */
  abstract boolean needsValue();

  /** Called after a disk read, when the search has ended or waits again. */
  void resumed() {}

  final boolean isSearching() {
    return kind != BlockKind.DONE;
  }

  /** Continues with a data block whose location is known. */
  final void enterBlock(SsTable of, int blockOffset, int blockBytes) {
    table = of;
    kind = BlockKind.DATA;
    offset = blockOffset;
    bytes = blockBytes;
  }

  private boolean isTruncating() {
    return kind == BlockKind.DATA && bytes > SsTable.MAX_SHARED_BLOCK_BYTES && !needsValue();
  }

  final SsTable table() {
    return Objects.requireNonNull(table);
  }

  final int blockOffset() {
    return offset;
  }

  final void enter(SsTable next) {
    table = next;
    kind = BlockKind.TOP;
    offset = next.topOffset();
    bytes = next.payloadBytes() - offset;
  }

  final void end() {
    table = null;
    kind = BlockKind.DONE;
  }

  /** Continues through cached blocks, until the search ends or waits for the disk. */
  final void proceed() {
    BlockCache cache = reads.cache();
    while (kind != BlockKind.DONE) {
      long address =
          isTruncating()
              ? reads.findKeyBlock(table(), offset, bytes)
              : cache.find(table().sequence(), offset);
      if (address != BlockCache.NONE) {
        if (kind != BlockKind.DATA) {
          cache.prioritize(address);
        }
        take(cache.buffer(address), BlockCache.offset(address));
      } else if (waitsFor(kind)) {
        if (isTruncating()) {
          reads.keyBlock(table(), offset, bytes, this);
        } else {
          reads.block(table(), offset, bytes, this);
        }
        return;
      }
    }
  }

  @Override
  public final void arrived(ByteBuffer buffer, int at) {
    take(buffer, at);
    proceed();
    resumed();
  }

  private void take(ByteBuffer buffer, int at) {
    if (kind == BlockKind.DATA) {
      takeItems(buffer, at, at + (isTruncating() ? Items.bytes(buffer, at) : bytes));
      return;
    }
    index.wrap(buffer, at);
    int block = choose(kind, index);
    if (block >= 0) {
      kind = kind == BlockKind.TOP ? BlockKind.SECTION : BlockKind.DATA;
      offset = index.offset(block);
      bytes = index.bytes(block);
    }
  }
}
