package io.apexkv.client.core;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ScanRange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Decodes the payload of PAGE. */
final class PageCodec {

  private static final byte[] NO_VALUE = new byte[0];

  private PageCodec() {}

  /** The page; null if the payload is malformed. */
  static @Nullable Page decode(ByteBuffer buffer, int offset, int length) {
    if (length < ScanRange.PAGE_HEAD_BYTES) {
      return null;
    }
    ByteBuffer payload = buffer.slice(offset, length);
    long index = payload.getLong();
    boolean hasValues = (payload.get() & ScanRange.VALUES) != 0;
    List<KeyValue> items = new ArrayList<>();
    for (long left = Integer.toUnsignedLong(payload.getInt()); left > 0; left--) {
      KeyValue item = item(payload, hasValues);
      if (item == null) {
        return null;
      }
      items.add(item);
    }
    byte[] rest = string(payload);
    return rest == null || payload.hasRemaining()
        ? null
        : new Page(Collections.unmodifiableList(items), index, rest);
  }

  static @Nullable KeyValue item(ByteBuffer payload, boolean hasValue) {
    byte[] key = string(payload);
    if (key == null || (hasValue && payload.remaining() < 2 * Long.BYTES)) {
      return null;
    }
    if (!hasValue) {
      return new KeyValue(key, NO_VALUE, 0, 0);
    }
    long version = payload.getLong();
    long created = payload.getLong();
    byte[] value = string(payload);
    return value == null ? null : new KeyValue(key, value, version, created);
  }

  /** The next string of a payload; null if it is not whole. */
  static byte @Nullable [] string(ByteBuffer payload) {
    int length = payload.remaining() < Integer.BYTES ? -1 : payload.getInt();
    if (length < 0 || length > payload.remaining()) {
      return null;
    }
    byte[] bytes = new byte[length];
    payload.get(bytes);
    return bytes;
  }
}
