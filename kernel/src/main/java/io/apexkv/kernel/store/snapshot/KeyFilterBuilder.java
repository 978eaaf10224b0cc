package io.apexkv.kernel.store.snapshot;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.store.Items;
import java.nio.ByteBuffer;

/**
 * Builds the {@link CountingKeyFilter} from a snapshot's payload, which may be split anywhere.
 * Without a manifest there are no older values to hide, so the filter stays empty.
 */
final class KeyFilterBuilder {

  final CountingKeyFilter filter = new CountingKeyFilter();

  /** The current item's header and key. A peer's payload is unverified, so any length must fit. */
  private final ByteBuffer item = ByteBuffer.allocate(Items.HEADER_BYTES + 2 * Items.MAX_KEY_BYTES);

  private long itemOffset = Long.MAX_VALUE;
  private long scannedBytes;
  private boolean hasManifest;

  /** Starts a new snapshot. */
  void reset() {
    filter.clear();
    item.clear();
    itemOffset = Long.MAX_VALUE;
    scannedBytes = 0;
    hasManifest = false;
  }

  /** Must be called before this payload offset is scanned. */
  void setFirstItem(long payloadOffset) {
    itemOffset = payloadOffset;
  }

  void scan(ByteBuffer buffer, int offset, int length) {
    scannedBytes += length;
    while (itemOffset + item.position() < scannedBytes) {
      int left = (int) (scannedBytes - itemOffset - item.position());
      int bytes = Math.min(left, missingBytes());
      Bytes.copy(buffer, offset + length - left, item, item.position(), bytes);
      item.position(item.position() + bytes);
      if (missingBytes() == 0) {
        endItem();
      }
    }
  }

  private int missingBytes() {
    int keyBytes = item.position() < Items.HEADER_BYTES ? 0 : Items.keyLength(item, 0);
    return Items.HEADER_BYTES + keyBytes - item.position();
  }

  private void endItem() {
    hasManifest |= Items.isRow(item, 0);
    if (hasManifest) {
      filter.add(CountingKeyFilter.hash(item, 0), 1);
      itemOffset += Math.max(item.position(), Items.bytes(item, 0));
    } else {
      itemOffset = Long.MAX_VALUE;
    }
    item.clear();
  }
}
