package io.apexkv.client;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/** TLS over a non-blocking socket. Handshake tasks run on the caller's thread. */
final class TlsChannel {

  /** Four maximum-size TLS records, plus the extra space that an SSLEngine requires. */
  private static final int BUFFER_BYTES = 104 << 10;

  private static final int RECORD_BUFFER_BYTES = 34 << 10;

  private final SSLEngine engine;
  private final SocketChannel channel;

  /** All three buffers are kept in read mode: data lies between position and limit. */
  private final ByteBuffer received = ByteBuffer.allocate(BUFFER_BYTES).flip();

  private final ByteBuffer decrypted = ByteBuffer.allocate(RECORD_BUFFER_BYTES).flip();
  private final ByteBuffer unsent = ByteBuffer.allocate(BUFFER_BYTES).flip();

  TlsChannel(SSLEngine engine, SocketChannel channel) throws SSLException {
    this.engine = engine;
    this.channel = channel;
    engine.beginHandshake();
  }

  /** Advances the handshake without blocking. Returns true once it is complete. */
  boolean handshake() throws IOException {
    try {
      while (flush()) {
        HandshakeStatus status = engine.getHandshakeStatus();
        if (status == HandshakeStatus.NOT_HANDSHAKING) {
          return true;
        } else if (status == HandshakeStatus.NEED_TASK) {
          engine.getDelegatedTask().run();
        } else if (status == HandshakeStatus.NEED_WRAP) {
          encrypt(ByteBuffer.allocate(0));
        } else if (!decrypt() && !receive()) {
          break;
        }
      }
      return false;
    } catch (SSLException | RuntimeException refused) {
      throw new SSLException("the TLS handshake failed: " + refused.getMessage(), refused);
    }
  }

  /** Reads the socket once. False if it had nothing. */
  boolean receive() throws IOException {
    int count = channel.read(received.compact());
    received.flip();
    if (count < 0) {
      throw new EOFException("it closed the connection");
    }
    return count > 0;
  }

  /** Moves received plaintext into a buffer with free space. False if no plaintext is left. */
  boolean take(ByteBuffer into) throws IOException {
    while (!decrypted.hasRemaining()) {
      if (!decrypt()) {
        return false;
      }
    }
    int count = Math.min(into.remaining(), decrypted.remaining());
    into.put(into.position(), decrypted, decrypted.position(), count);
    into.position(into.position() + count);
    decrypted.position(decrypted.position() + count);
    return true;
  }

  /** Decrypts one TLS record; false if no complete record has arrived. */
  private boolean decrypt() throws IOException {
    if (!received.hasRemaining()) {
      return false;
    }
    SSLEngineResult result = engine.unwrap(received, decrypted.clear());
    decrypted.flip();
    if (result.getStatus() == SSLEngineResult.Status.CLOSED) {
      throw new EOFException("it closed the connection");
    }
    return result.bytesConsumed() > 0;
  }

  /**
   * Encrypts and writes at most one batch of records. A cold JVM needs seconds for a long backlog,
   * and other connections must not wait for that.
   */
  void write(ByteBuffer plain) throws IOException {
    if (flush() && plain.hasRemaining()) {
      encrypt(plain);
      flush();
    }
  }

  private void encrypt(ByteBuffer plain) throws SSLException {
    unsent.clear();
    try {
      do {
        if (engine.wrap(plain, unsent).bytesProduced() == 0) {
          throw new SSLException("the connection has ended");
        }
      } while (plain.hasRemaining() && unsent.remaining() >= RECORD_BUFFER_BYTES);
    } finally {
      unsent.flip();
    }
  }

  private boolean flush() throws IOException {
    if (hasUnsent()) {
      channel.write(unsent);
    }
    return !hasUnsent();
  }

  boolean hasUnsent() {
    return unsent.hasRemaining();
  }
}
