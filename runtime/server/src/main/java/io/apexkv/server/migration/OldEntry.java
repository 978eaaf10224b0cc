package io.apexkv.server.migration;

import java.nio.ByteBuffer;

/** An entry of an old log. */
record OldEntry(
    int group, long index, long term, long logTimeMillis, int kind, ByteBuffer payload) {

  /** Takes the entry at the position of a buffer. */
  static OldEntry take(ByteBuffer entries, int group, long index) {
    int payloadBytes = entries.getInt();
    int kind = entries.getInt() >>> 24;
    long term = entries.getLong();
    long logTimeMillis = entries.getLong();
    return new OldEntry(group, index, term, logTimeMillis, kind, takeBytes(entries, payloadBytes));
  }

  /** Takes so many bytes at the position of a buffer, without a copy. */
  static ByteBuffer takeBytes(ByteBuffer buffer, int length) {
    ByteBuffer bytes = buffer.slice(buffer.position(), length);
    buffer.position(buffer.position() + length);
    return bytes;
  }
}
