package io.apexkv.server.net;

import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;

/**
 * TLS between a {@link Link}'s buffers and its socket. It decrypts all whole records that it reads,
 * so no bytes wait behind a quiet socket. It encrypts only as much as it writes at once.
 *
 * <p>Between calls it keeps an incomplete record, and what the socket did not take. Both count
 * against the budget of the link's buffers.
 */
final class TlsStream {

  /** Limits the output queued for a client that requests key updates but never reads. */
  private static final int MAX_UNSENT_BYTES = 1 << 20;

  /** The limit of consecutive reads during a large frame, as in {@link ReceiveBuffer}. */
  private static final int MAX_READS = 16;

  private final SSLEngine engine;
  private final SocketChannel channel;
  private final TlsScratch scratch;
  private final ReceiveBuffer undecrypted;
  private final SendQueue unsent;

  private boolean isEstablished;
  private boolean hasInputEnded;

  /** Whether the engine has a handshake or control record to send. */
  private boolean wantsWrap;

  /** Whether the {@link TlsHandshakeWorker} thread currently owns the engine. */
  private boolean isComputing;

  /** Why the handshake has failed, or null. From then on, input is dropped. */
  private @Nullable String problem;

  TlsStream(
      SSLEngine engine,
      SocketChannel channel,
      TlsScratch scratch,
      BufferPool.Holder holder,
      BufferPool pool) {
    this.engine = engine;
    this.channel = channel;
    this.scratch = scratch;
    undecrypted = new ReceiveBuffer(holder, pool);
    unsent = new SendQueue(holder, pool);
  }

  /** Takes the first bytes of a connection, which were read as if they were plain text. */
  void takeOver(ReceiveBuffer in) throws IOException {
    ByteBuffer records = scratch.received.clear();
    in.moveTo(records);
    decrypt(records.flip(), in);
  }

  /** Reads once, or more often in a large frame. */
  void read(ReceiveBuffer in) throws IOException {
    for (int reads = in.size() < BufferPool.BUFFER_BYTES ? 1 : MAX_READS; reads > 0; reads--) {
      if (isComputing || in.isFull()) {
        break;
      }
      ByteBuffer records = scratch.received.clear();
      undecrypted.moveTo(records);
      int count = channel.read(records.limit(records.position() + BufferPool.BUFFER_BYTES));
      decrypt(records.flip(), in);
      hasInputEnded |= count < 0 && !isComputing;
      if (count < BufferPool.BUFFER_BYTES) {
        break;
      }
    }
  }

  private void decrypt(ByteBuffer records, ReceiveBuffer in) throws IOException {
    if (problem != null) {
      return;
    }
    try {
      while (!isComputing && !hasInputEnded) {
        if (wantsWrap && !isEstablished) {
          wrapControlRecord();
        } else if (!records.hasRemaining() || !unwrap(records, in)) {
          break;
        }
      }
    } catch (SSLException | RuntimeException refused) { // client input must never crash the node
      if (isEstablished) {
        throw new IOException(refused.getMessage(), refused);
      }
      problem = String.valueOf(refused.getMessage());
      keep(lastRecord());
      return;
    }
    if (!hasInputEnded && !undecrypted.append(records)) {
      throw noBuffer();
    }
  }

  /** False if there is no whole record. */
  private boolean unwrap(ByteBuffer records, ReceiveBuffer in) throws IOException {
    SSLEngineResult result = engine.unwrap(records, scratch.plain.clear());
    if (!in.append(scratch.plain.flip())) {
      throw noBuffer();
    }
    hasInputEnded = result.getStatus() == SSLEngineResult.Status.CLOSED;
    updateState(result.getHandshakeStatus());
    if (result.bytesConsumed() == 0 && records.remaining() > TlsScratch.RECORD_BUFFER_BYTES) {
      throw new SSLException("its TLS records can't be read");
    }
    return result.bytesConsumed() > 0;
  }

  /** Queues one handshake or control record, if the engine has any. */
  private void wrapControlRecord() throws IOException {
    ByteBuffer record = scratch.encrypted.clear();
    updateState(engine.wrap(scratch.plain.clear().flip(), record).getHandshakeStatus());
    keep(record.flip());
    wantsWrap &= record.limit() > 0;
  }

  private void updateState(HandshakeStatus status) throws SSLException {
    if (isEstablished && status == HandshakeStatus.NEED_TASK) {
      throw new SSLException("it has sent a message that belongs into a handshake");
    }
    isEstablished |= status == HandshakeStatus.FINISHED;
    isComputing = status == HandshakeStatus.NEED_TASK;
    wantsWrap = status == HandshakeStatus.NEED_WRAP;
  }

  /**
   * Encrypts and writes until the queue is empty or the socket is full.
   *
   * @param gathered as for {@link SendQueue#write}
   * @return the bytes taken from the queue
   */
  int write(SendQueue out, @Nullable ByteBuffer[] gathered) throws IOException {
    while (isEstablished && wantsWrap) {
      wrapControlRecord();
    }
    unsent.write(channel, gathered);
    int taken = 0;
    while (isEstablished && out.pendingBytes() > 0 && unsent.pendingBytes() == 0) {
      ByteBuffer plain = scratch.plain.clear();
      taken += out.moveTo(plain);
      ByteBuffer records = scratch.encrypted.clear();
      encrypt(plain.flip(), records);
      channel.write(records.flip());
      keep(records);
    }
    return taken;
  }

  /**
   * Encrypts into a new buffer, for the {@link HeartbeatRepeater} while it holds the write lock.
   */
  ByteBuffer encrypted(ByteBuffer plain) throws SSLException {
    ByteBuffer records =
        ByteBuffer.allocate(2 * plain.remaining() + TlsScratch.RECORD_BUFFER_BYTES);
    encrypt(plain, records);
    return records.flip();
  }

  private void encrypt(ByteBuffer plain, ByteBuffer records) throws SSLException {
    while (plain.hasRemaining()) {
      SSLEngineResult result = engine.wrap(plain, records);
      if (result.bytesProduced() == 0) {
        throw new SSLException("nothing more can be encrypted: " + result.getStatus());
      }
    }
  }

  private void keep(ByteBuffer records) throws IOException {
    if (unsent.pendingBytes() > MAX_UNSENT_BYTES
        || !unsent.append(records, records.position(), records.remaining())) {
      throw noBuffer();
    }
  }

  private static IOException noBuffer() {
    return new IOException("no buffer is free for its TLS records");
  }

  /** Sends close_notify, after all other output. It is lost if the socket is full. */
  void sendCloseNotify() throws IOException {
    if (isEstablished) {
      channel.write(lastRecord());
    }
  }

  /** A fatal alert, or close_notify. */
  private ByteBuffer lastRecord() throws SSLException {
    wantsWrap = false;
    engine.closeOutbound();
    engine.wrap(scratch.plain.clear().flip(), scratch.encrypted.clear());
    return scratch.encrypted.flip();
  }

  /** Starts an outbound handshake, whose first step runs in {@link #compute}. */
  void begin() {
    isComputing = true;
  }

  boolean isComputing() {
    return isComputing;
  }

  /** The costly part of a handshake; on another thread, while {@link #isComputing}. */
  void compute() {
    try {
      if (engine.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING) {
        engine.beginHandshake();
      }
      for (Runnable task = engine.getDelegatedTask();
          task != null;
          task = engine.getDelegatedTask()) {
        task.run();
      }
    } catch (SSLException | RuntimeException failed) {
      engine.closeOutbound(); // the handshake will time out
    }
  }

  /** Continues after {@link #compute}. A failed task makes the next wrap throw. */
  void resume(ReceiveBuffer in) throws IOException {
    isComputing = false;
    wantsWrap = true;
    ByteBuffer records = scratch.received.clear();
    undecrypted.moveTo(records);
    decrypt(records.flip(), in);
  }

  boolean isEstablished() {
    return isEstablished;
  }

  boolean hasInputEnded() {
    return hasInputEnded;
  }

  @Nullable
  String problem() {
    return problem;
  }

  /** Only once it {@link #isEstablished}. */
  SSLSession session() {
    return engine.getSession();
  }

  int undecryptedBytes() {
    return undecrypted.size();
  }

  /** Encrypted bytes that wait for the socket. */
  int unsentBytes() {
    return unsent.pendingBytes();
  }

  /** Whether {@link #write} has something to do. */
  boolean hasOutput(SendQueue out) {
    return unsent.pendingBytes() > 0 || (isEstablished && (wantsWrap || out.pendingBytes() > 0));
  }

  void useBuffersOf(BufferPool pool) {
    undecrypted.useBuffersOf(pool);
    unsent.useBuffersOf(pool);
  }

  void release() {
    undecrypted.release();
    unsent.release();
  }
}
