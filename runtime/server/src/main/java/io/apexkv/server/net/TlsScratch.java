package io.apexkv.server.net;

import java.nio.ByteBuffer;

/**
 * Scratch buffers shared by all {@link TlsStream}s of an event loop, valid within one call. They
 * are on the heap, where the JDK's ciphers need no extra copy.
 */
final class TlsScratch {

  /** An SSLEngine requires space for a maximum-size record, even to write a short record. */
  static final int RECORD_BUFFER_BYTES = 40 << 10;

  /** Fits leftover bytes plus one read. A handshake may leave an entire read unconsumed. */
  final ByteBuffer received =
      ByteBuffer.allocate(2 * BufferPool.BUFFER_BYTES + RECORD_BUFFER_BYTES);

  final ByteBuffer plain = ByteBuffer.allocate(BufferPool.BUFFER_BYTES);
  final ByteBuffer encrypted = ByteBuffer.allocate(BufferPool.BUFFER_BYTES + RECORD_BUFFER_BYTES);
}
