package io.apexkv.bench.load;

import io.apexkv.admin.NodeDialer;
import io.apexkv.client.ClientTls;
import io.apexkv.client.LoadTls;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.SocketChannel;
import java.util.Arrays;

/** One connection with its requests under way. Used by one thread, but for {@link #close}. */
final class LoadConnection implements Wire.Answers, AutoCloseable {

  private static final int READ_BYTES = 256 << 10;
  private static final int PROTOCOL_BYTES = 16 << 10;

  /** What the read buffers of all connections take together. */
  private static final int ALL_READ_BYTES = 128 << 20;

  private static final int NOTHING = -1;

  final SocketChannel channel;

  /** The channel, or TLS on it. */
  private final ByteChannel stream;

  private final Wire wire;
  private final Operations operations;
  private final Tally tally;
  private final int valueBytes;
  private final int index;
  private final @Nullable AcknowledgedWrites writes;

  /** By slot: when its request was or should have been sent. */
  private final long[] startedNanos;

  /** By slot: the request that is under way, or {@link #NOTHING}. */
  private final int[] asked;

  /** By slot: what the value of its PUT carries, if {@link #writes} are noted. */
  private final long[] times;

  private long lastTime;

  /** Slots without a request. */
  private final int[] free;

  private int freeCount;
  private final ByteBuffer in;
  private final ByteBuffer out;
  private long nowNanos;
  private int batch;

  LoadConnection(Target target, int index, Load load, Operations operations, Tally tally)
      throws IOException {
    this.wire = target.wire(load);
    this.operations = operations;
    this.tally = tally;
    this.valueBytes = load.valueBytes();
    this.index = index;
    this.writes = target.writes();
    int depth = load.depth();
    startedNanos = new long[depth];
    asked = new int[depth];
    times = new long[depth];
    Arrays.fill(asked, NOTHING);
    free = new int[depth];
    for (int slot = 0; slot < depth; slot++) {
      free[freeCount++] = depth - 1 - slot;
    }
    int readBytes = Math.min(READ_BYTES, ALL_READ_BYTES / load.connections());
    in = ByteBuffer.allocateDirect(Math.max(readBytes, 2 * wire.answerBytes()));
    out = ByteBuffer.allocateDirect(depth * wire.requestBytes() + PROTOCOL_BYTES);
    InetSocketAddress address = target.address(index);
    NodeDialer dialer = target.dialer(address.getHostString() + ":" + address.getPort());
    ClientTls tls = dialer.tls();
    dialer.requirePrivate(address);
    channel = connect(address);
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    try {
      stream = tls == null ? channel : new LoadTls(tls, address, channel, wire::offer);
      wire.logIn(stream, dialer);
      wire.open(stream);
    } catch (IOException refused) {
      channel.close();
      throw refused;
    }
  }

  private static SocketChannel connect(InetSocketAddress address) throws IOException {
    try {
      return SocketChannel.open(address);
    } catch (ConnectException refused) {
      throw new ConnectException(
          "no server answers at " + address.getHostString() + ":" + address.getPort());
    }
  }

  int depth() {
    return free.length;
  }

  boolean isIdle() {
    return freeCount == free.length;
  }

  boolean mayAsk() {
    return freeCount > 0 && wire.mayAsk();
  }

  /** Puts the next request into the buffer; its latency counts from {@code started} on. */
  void ask(long started) {
    int slot = free[--freeCount];
    int operation = operations.next(index);
    startedNanos[slot] = started;
    asked[slot] = operation;
    if (Operations.isRead(operation)) {
      wire.get(out, slot, Operations.key(operation));
    } else {
      wire.put(out, slot, Operations.key(operation));
      if (writes != null) {
        lastTime = Math.max(lastTime + 1, writes.time(started));
        times[slot] = lastTime;
        out.putLong(out.position() - valueBytes + Load.KEY_BYTES, lastTime); // it ends the request
      }
    }
  }

  /**
   * Sends what is in the buffer.
   *
   * @return whether all of it went
   */
  boolean send() throws IOException {
    wire.endPipeline(out);
    if (isSent()) {
      return true;
    }
    out.flip();
    stream.write(out);
    out.compact();
    return isSent();
  }

  private boolean isSent() {
    return out.position() == 0 && !(stream instanceof LoadTls tls && tls.hasUnsent());
  }

  /**
   * Takes the answers that have come.
   *
   * @return how many
   * @throws IOException also if the server has closed the connection
   */
  int receive() throws IOException {
    batch = 0;
    boolean mayHaveMore = true;
    while (mayHaveMore) {
      if (stream.read(in) < 0) {
        throw new IOException("the server closed the connection");
      }
      mayHaveMore = stream instanceof LoadTls && !in.hasRemaining();
      nowNanos = System.nanoTime();
      in.flip();
      wire.read(in, out, this);
      mayHaveMore &= in.compact().hasRemaining();
    }
    tally.publish(batch);
    return batch;
  }

  @Override
  public void done(int slot) {
    if (Operations.isRead(asked(slot))) {
      failed(slot, "a GET was answered like a PUT");
    } else {
      if (writes != null) {
        writes.acknowledged(Operations.key(asked[slot]), times[slot]);
      }
      end(slot);
    }
  }

  @Override
  public void value(int slot, ByteBuffer buffer, int offset, int length) {
    if (!Operations.isRead(asked(slot))) {
      failed(slot, "a PUT was answered with a value");
    } else if (length != valueBytes || buffer.getLong(offset) != Operations.key(asked[slot])) {
      failed(slot, "a GET got another value than the one that was written");
    } else if (writes != null) {
      found(slot, writes, buffer.getLong(offset + Load.KEY_BYTES));
    } else {
      end(slot);
    }
  }

  @Override
  public void absent(int slot) {
    if (writes != null && Operations.isRead(asked(slot))) {
      found(slot, writes, 0);
    } else {
      Wire.Answers.super.absent(slot);
    }
  }

  private void found(int slot, AcknowledgedWrites expected, long time) {
    int key = Operations.key(asked[slot]);
    if (expected.isLost(key, time)) {
      tally.lost(expected.loss(key, time));
      release(slot);
    } else {
      end(slot);
    }
  }

  @Override
  public void failed(int slot, String why) {
    tally.refusedKeys.set(Operations.key(asked(slot)));
    tally.failed(why);
    release(slot);
  }

  /** The request of a slot that is answered now. */
  private int asked(int slot) {
    if (slot < 0 || slot >= asked.length || asked[slot] == NOTHING) {
      throw new IllegalStateException("an answer came that belongs to no open request");
    }
    return asked[slot];
  }

  private void end(int slot) {
    tally.answered(startedNanos[slot], nowNanos);
    release(slot);
  }

  private void release(int slot) {
    asked[slot] = NOTHING;
    free[freeCount++] = slot;
    batch++;
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
