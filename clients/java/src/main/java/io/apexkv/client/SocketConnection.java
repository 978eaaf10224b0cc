package io.apexkv.client;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientFrame;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import javax.net.ssl.SSLEngine;

/**
 * One TCP connection: whole frames in, a backlog of bytes out. The backlog is bounded by what the
 * core lets be pending.
 */
final class SocketConnection {

  /** Where whole frames go. */
  interface Frames {
    void frame(SocketConnection connection, ByteBuffer buffer, int offset, int length);

    /** A read has ended inside a frame. */
    void partOfFrame(SocketConnection connection);
  }

  private static final int BUFFER_BYTES = 64 << 10;

  /** A backlog buffer that grew beyond this is let go when it is empty. */
  private static final int KEPT_BUFFER_BYTES = 1 << 20;

  final long number;
  private final SocketChannel channel;
  private final SelectionKey key;

  /** Bytes that came and are no whole frame yet, from 0 to the position. */
  private ByteBuffer in = ByteBuffer.allocate(0);

  /** Bytes to be sent, from the position to the limit. */
  private ByteBuffer out = ByteBuffer.allocate(0);

  /** Both are null for plain text; the second also until the socket is connected. */
  private final @Nullable SSLEngine engine;

  private @Nullable TlsChannel tls;

  private boolean isReady;
  private boolean closed;

  /** Whether it stands in the transport's list of connections to flush. */
  boolean flushing;

  /** Begins to connect. */
  SocketConnection(
      long number, InetSocketAddress address, @Nullable SSLEngine engine, Selector selector)
      throws IOException {
    this.number = number;
    this.engine = engine;
    channel = SocketChannel.open();
    try {
      channel.configureBlocking(false);
      channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
      channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
      boolean connected = channel.connect(address);
      int interest = connected ? SelectionKey.OP_WRITE : SelectionKey.OP_CONNECT;
      key = channel.register(selector, interest, this);
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  /** Whether {@link #finishConnect} has succeeded. */
  boolean isReady() {
    return isReady;
  }

  /** Completes connecting, if it can be completed; from then on it is read. */
  boolean finishConnect() throws IOException {
    if (!channel.finishConnect()) {
      return false;
    }
    if (engine != null && tls == null) {
      tls = new TlsChannel(engine, channel);
    }
    if (tls != null && !tls.handshake()) {
      key.interestOps(tls.hasUnsent() ? SelectionKey.OP_WRITE : SelectionKey.OP_READ);
      return false;
    }
    isReady = true;
    key.interestOps(SelectionKey.OP_READ);
    // Not earlier: only a garbage collection frees direct memory, and refused attempts cause none.
    in = ByteBuffer.allocateDirect(BUFFER_BYTES);
    return true;
  }

  /** Adds a frame to the backlog. */
  void add(ByteBuffer buffer, int offset, int length) {
    if (out.capacity() - out.limit() < length) {
      makeRoom(length);
    }
    int end = out.limit();
    out.limit(end + length).put(end, buffer, offset, length);
  }

  /** Leaves as much room as the backlog has bytes, so that a long one is seldom moved. */
  private void makeRoom(int length) {
    long wanted = Math.max(BUFFER_BYTES, 2L * out.remaining() + length);
    if (wanted <= out.capacity()) {
      out.compact().flip();
    } else {
      out = ByteBuffer.allocateDirect((int) Math.min(wanted, Integer.MAX_VALUE)).put(out).flip();
    }
  }

  /** Sends as much of the backlog as the socket takes; the rest when it takes more. */
  void flush() throws IOException {
    if (!hasBacklog()) {
      return;
    }
    if (tls == null) {
      channel.write(out);
    } else {
      tls.write(out);
    }
    if (!out.hasRemaining()) {
      out.limit(0);
    }
    boolean empty = !hasBacklog();
    int interest = empty ? SelectionKey.OP_READ : SelectionKey.OP_READ | SelectionKey.OP_WRITE;
    if (key.interestOps() != interest) {
      key.interestOps(interest);
    }
    if (empty && out.capacity() > KEPT_BUFFER_BYTES) {
      out = ByteBuffer.allocateDirect(BUFFER_BYTES).limit(0);
    }
  }

  boolean hasBacklog() {
    return !closed && isReady && (out.hasRemaining() || (tls != null && tls.hasUnsent()));
  }

  /**
   * Reads what has come and hands on every whole frame.
   *
   * @throws IOException if the connection is lost, or what came is no frame
   */
  void read(Frames frames) throws IOException {
    if (tls != null) {
      tls.receive();
      while (!closed && tls.take(in)) {
        handOn(frames);
      }
    } else if (channel.read(in) < 0) {
      throw new EOFException("it closed the connection");
    } else {
      handOn(frames);
    }
  }

  private void handOn(Frames frames) throws ProtocolException {
    int offset = 0;
    int available = in.position();
    int frameBytes = ClientFrame.INCOMPLETE;
    while (!closed && available > 0) {
      frameBytes = ClientFrame.lengthOf(in, offset, available);
      if (frameBytes == ClientFrame.WRONG_MAGIC || frameBytes == ClientFrame.OVERSIZED) {
        throw new ProtocolException("it sent bytes that are not a frame of this protocol");
      }
      if (frameBytes == ClientFrame.INCOMPLETE || frameBytes > available) {
        break;
      }
      requireNoFarewell(offset, frameBytes);
      frames.frame(this, in, offset, frameBytes);
      offset += frameBytes;
      available -= frameBytes;
    }
    keep(offset, available, frameBytes);
    if (available > 0) {
      frames.partOfFrame(this);
    }
  }

  /** An ERROR that answers no request tells why the node closes the connection. */
  private void requireNoFarewell(int offset, int frameBytes) throws ProtocolException {
    if (ClientFrame.sequence(in, offset) == 0
        && ClientFrame.command(in, offset) == ClientAnswer.ERROR) {
      int head = Math.min(ClientFrame.HEADER_BYTES + Integer.BYTES, frameBytes);
      ByteBuffer text = in.slice(offset + head, frameBytes - head);
      throw new ProtocolException(StandardCharsets.US_ASCII.decode(text).toString());
    }
  }

  /** Moves the beginning of an incomplete frame to the front, where the whole of it has room. */
  private void keep(int offset, int available, int frameBytes) {
    int capacity = in.capacity();
    if (available > 0 && frameBytes > capacity) {
      capacity = frameBytes;
    } else if (available == 0 && capacity > KEPT_BUFFER_BYTES) {
      capacity = BUFFER_BYTES;
    }
    if (capacity != in.capacity()) {
      in = ByteBuffer.allocateDirect(capacity).put(0, in, offset, available);
    } else if (offset > 0) {
      in.put(0, in, offset, available);
    }
    in.clear().position(available);
  }

  void close() {
    closed = true;
    key.cancel();
    try {
      channel.close();
    } catch (IOException e) {
      // Closed either way: nothing is left to be done with it.
    }
  }
}
