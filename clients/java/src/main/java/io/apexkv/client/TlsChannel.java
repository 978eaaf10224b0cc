package io.apexkv.client;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/** TLS on a socket that does not block. The handshake computes on the caller's thread. */
final class TlsChannel {

  /** Four largest records, and the room that an engine asks for besides. */
  private static final int BUFFER_BYTES = 104 << 10;

  private static final int RECORD_ROOM_BYTES = 34 << 10;

  private final SSLEngine engine;
  private final SocketChannel channel;

  /** Each has its bytes from the position to the limit. */
  private final ByteBuffer received = ByteBuffer.allocate(BUFFER_BYTES).flip();

  private final ByteBuffer decrypted = ByteBuffer.allocate(RECORD_ROOM_BYTES).flip();
  private final ByteBuffer unsent = ByteBuffer.allocate(BUFFER_BYTES).flip();

  TlsChannel(SSLEngine engine, SocketChannel channel) throws SSLException {
    this.engine = engine;
    this.channel = channel;
    engine.beginHandshake();
  }

  /** Goes on with the handshake as far as it can. True if it has ended. */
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

  /** Moves received plain text into a buffer with room. False if there is none left. */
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

  /** One record; false if no whole one has come. */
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

  /** Takes as much of a buffer as the socket does, and one batch of records more. */
  void write(ByteBuffer plain) throws IOException {
    while (flush() && plain.hasRemaining()) {
      encrypt(plain);
    }
  }

  private void encrypt(ByteBuffer plain) throws SSLException {
    unsent.clear();
    try {
      do {
        if (engine.wrap(plain, unsent).bytesProduced() == 0) {
          throw new SSLException("the connection has ended");
        }
      } while (plain.hasRemaining() && unsent.remaining() >= RECORD_ROOM_BYTES);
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
