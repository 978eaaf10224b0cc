package io.apexkv.client.core;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ScanRange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * One answer of an atomic scan. Apply the rows of all pages to a map, in order. After the last
 * page, the map shows the scan's keys at one moment.
 *
 * @param restarts whether the rows of all earlier pages are void
 * @param rows in no order of keys; a later row of a key replaces an earlier one
 * @param continuation for the next request; empty in the last page
 */
public record AtomicPage(boolean restarts, List<Row> rows, byte[] continuation) {

  /**
   * A key's state.
   *
   * @param timeToLiveMillis -1 if the key has no TTL, and -2 if it was removed. Without values, it
   *     may be outdated
   */
  public record Row(KeyValue item, long timeToLiveMillis) {
    public boolean isRemoved() {
      return timeToLiveMillis == ScanRange.REMOVED;
    }
  }

  /** Decodes the answer to {@link ClientRequest#scanAtomic}; null if it is malformed. */
  public static @Nullable AtomicPage decode(byte[] answer) {
    ByteBuffer payload = ByteBuffer.wrap(answer).position(Long.BYTES);
    int options = payload.get();
    List<Row> rows = new ArrayList<>();
    for (long left = Integer.toUnsignedLong(payload.getInt()); left > 0; left--) {
      KeyValue item = PageCodec.item(payload, (options & ScanRange.VALUES) != 0);
      if (item == null || payload.remaining() < Long.BYTES) {
        return null;
      }
      rows.add(new Row(item, payload.getLong()));
    }
    byte[] rest = PageCodec.string(payload);
    return rest == null || payload.hasRemaining() || (rest.length > 0 && rest.length < Long.BYTES)
        ? null
        : new AtomicPage(
            (options & ScanRange.RESTART) != 0, Collections.unmodifiableList(rows), rest);
  }

  /** An empty map for {@link #applyTo}, in the order of keys. */
  public static NavigableMap<byte[], KeyValue> newMap() {
    return new TreeMap<>(Arrays::compareUnsigned);
  }

  /** Applies the rows to a map that compares keys by their content. */
  public void applyTo(Map<byte[], KeyValue> items) {
    if (restarts) {
      items.clear();
    }
    for (Row row : rows) {
      if (row.isRemoved()) {
        items.remove(row.item.key());
      } else {
        items.put(row.item.key(), row.item);
      }
    }
  }

  public boolean isLast() {
    return continuation.length == 0;
  }
}
