package io.apexkv.kernel.state;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ResultCodes;
import java.nio.ByteBuffer;

/**
 * Builds the RESULTS payload of a transaction's {@link Draft}. Adding fails beyond the size limit.
 */
final class DraftResults {

  private ByteBuffer buffer = ByteBuffer.allocate(2);
  private int boundBytes;
  private boolean isOutgrown;

  /** A buffer with the same content and position, and at least this capacity. */
  static ByteBuffer atLeast(ByteBuffer buffer, int bytes) {
    if (buffer.capacity() >= bytes) {
      return buffer;
    }
    ByteBuffer larger = ByteBuffer.allocate(bytes + bytes / 2);
    return larger.put(0, buffer, 0, buffer.capacity()).position(buffer.position());
  }

  /** Clears the results, and reserves the status byte. */
  void begin(int maxBytes) {
    buffer.clear().position(1);
    boundBytes = maxBytes;
    isOutgrown = false;
  }

  void setBranch(boolean isThen) {
    buffer.put(0, (byte) (isThen ? ResultCodes.THEN_RAN : ResultCodes.ELSE_RAN));
  }

  /** Replaces all results with a failure status. */
  void abort(int status, int clause) {
    buffer.clear().put((byte) status).put((byte) clause);
  }

  boolean addFound(boolean isFound) {
    if (fits(1)) {
      buffer.put((byte) (isFound ? ResultCodes.DONE : ResultCodes.NOT_FOUND));
    }
    return !isOutgrown;
  }

  boolean addNumber(long version, long number) {
    if (fits(ResultCodes.NUMBER_BYTES)) {
      buffer.put((byte) ResultCodes.NUMBER).putLong(version).putLong(number);
    }
    return !isOutgrown;
  }

  boolean addItem(ValueRef item) {
    int length = item.length();
    if (fits(ResultCodes.ITEM_BYTES + length)) {
      buffer.put((byte) ResultCodes.ITEM).putLong(item.changed()).putLong(item.created());
      buffer.putInt(length);
      Bytes.copy(item.buffer(), item.offset(), buffer, buffer.position(), length);
      buffer.position(buffer.position() + length);
    }
    return !isOutgrown;
  }

  private boolean fits(int bytes) {
    isOutgrown = buffer.position() + bytes > boundBytes;
    buffer = isOutgrown ? buffer : atLeast(buffer, buffer.position() + bytes);
    return !isOutgrown;
  }

  boolean isOutgrown() {
    return isOutgrown;
  }

  ByteBuffer buffer() {
    return buffer;
  }

  int length() {
    return buffer.position();
  }
}
