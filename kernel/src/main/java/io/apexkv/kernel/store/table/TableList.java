package io.apexkv.kernel.store.table;

import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.TierRules;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;

/**
 * Where a table has its <i>list</i>: the heads of some items, in a second order ({@link
 * TierRules}). It consists of <i>pieces</i>. Each is a row, which heads and then zeros fill.
 *
 * @param offset of the first piece
 * @param end of the last one, which may be shorter
 * @param front where the first head may be whose item is not known to be outdated
 * @param frontMillis no such item expires earlier
 * @param renewFromMillis and {@code renewToMillis} enclose the times of the renewable items
 */
public record TableList(
    int offset, int end, int front, long frontMillis, long renewFromMillis, long renewToMillis) {

  static final TableList NONE = new TableList(0, 0, 0, Items.NEVER, Items.NEVER, 0);

  /** The longest head fits. */
  static final int PIECE_BYTES = 2 * SortedTable.PAGE_BYTES;

  int pieces() {
    return Math.ceilDiv(end - offset, PIECE_BYTES);
  }

  /** The number of the piece that an offset is in. */
  int pieceOf(int at) {
    return (at - offset) / PIECE_BYTES;
  }

  int pieceOffset(int piece) {
    return offset + piece * PIECE_BYTES;
  }

  int pieceBytes(int piece) {
    return Math.min(PIECE_BYTES, end - pieceOffset(piece));
  }

  /** Whether a head begins at a place of a buffer, in a piece that ends at another. */
  static boolean hasHead(ByteBuffer buffer, int at, int pieceEnd) {
    return pieceEnd - at >= Items.HEADER_BYTES && buffer.getShort(at) != 0;
  }

  TableList from(int newFront, long newFrontMillis) {
    return new TableList(offset, end, newFront, newFrontMillis, renewFromMillis, renewToMillis);
  }

  boolean mayHaveRenewables(long fromMillis, long toMillis) {
    return Math.max(fromMillis, renewFromMillis) <= Math.min(toMillis, renewToMillis);
  }

  static boolean isRenewable(ValueRef head) {
    return head.created() == 1;
  }
}
