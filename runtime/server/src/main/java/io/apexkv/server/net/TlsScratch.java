package io.apexkv.server.net;

import java.nio.ByteBuffer;

/**
 * The buffers that all {@link TlsStream}s of a loop use within one call. They are on the heap,
 * where the platform's ciphers need no copy of their own.
 */
final class TlsScratch {

  /** An engine wants room for a largest record, even if it writes a short one. */
  static final int RECORD_ROOM_BYTES = 40 << 10;

  /** What was left over, and one read. A handshake may leave a whole read over. */
  final ByteBuffer received = ByteBuffer.allocate(2 * BufferPool.BUFFER_BYTES + RECORD_ROOM_BYTES);

  final ByteBuffer plain = ByteBuffer.allocate(BufferPool.BUFFER_BYTES);
  final ByteBuffer sealed = ByteBuffer.allocate(BufferPool.BUFFER_BYTES + RECORD_ROOM_BYTES);
}
