package io.apexkv.server.migration;

import java.nio.ByteBuffer;

/** A Raft log entry in disk format 1. */
record V1Entry(int group, long index, long term, long logTimeMillis, int kind, ByteBuffer payload) {

  /** Decodes and consumes the entry at a buffer's position. */
  static V1Entry take(ByteBuffer entries, int group, long index) {
    int payloadBytes = entries.getInt();
    int kind = entries.getInt() >>> 24;
    long term = entries.getLong();
    long logTimeMillis = entries.getLong();
    return new V1Entry(group, index, term, logTimeMillis, kind, takeBytes(entries, payloadBytes));
  }

  /** Consumes {@code length} bytes at a buffer's position, without copying. */
  static ByteBuffer takeBytes(ByteBuffer buffer, int length) {
    ByteBuffer bytes = buffer.slice(buffer.position(), length);
    buffer.position(buffer.position() + length);
    return bytes;
  }
}
