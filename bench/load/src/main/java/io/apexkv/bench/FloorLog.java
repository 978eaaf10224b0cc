package io.apexkv.bench;

import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** The leader's side of the replication floor: it streams bytes to three {@link FloorReplica}s. */
final class FloorLog {

  private static final long FULL_SOCKET_PAUSE_NANOS = 50_000;

  private final ByteBuffer batch = ByteBuffer.allocateDirect(4 << 20);
  private final List<SocketChannel> replicas = new ArrayList<>();
  private final long[] syncedBytes = new long[3];
  private long appendedBytes;

  /** Registers each replica's socket, with a {@link Runnable} to run when it is readable. */
  FloorLog(Selector selector, List<Integer> ports) throws IOException {
    for (int port : ports) {
      SocketChannel channel =
          SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      channel.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false);
      int replica = replicas.size();
      ByteBuffer in = ByteBuffer.allocateDirect(1024);
      channel.register(selector, SelectionKey.OP_READ, (Runnable) () -> readAnswers(replica, in));
      replicas.add(channel);
    }
  }

  /** Returns the log's new length. */
  long append(ByteBuffer source, int offset, int length) throws IOException {
    if (batch.remaining() < length) {
      forward();
    }
    batch.put(batch.position(), source, offset, length).position(batch.position() + length);
    appendedBytes += length;
    return appendedBytes;
  }

  void forward() throws IOException {
    batch.flip();
    for (SocketChannel replica : replicas) {
      for (batch.rewind(); batch.hasRemaining(); ) {
        if (replica.write(batch) == 0) {
          LockSupport.parkNanos(FULL_SOCKET_PAUSE_NANOS);
        }
      }
    }
    batch.clear();
  }

  /** The length that a majority has synced: the median of the three. */
  long committedBytes() {
    return Math.clamp(
        syncedBytes[0],
        Math.min(syncedBytes[1], syncedBytes[2]),
        Math.max(syncedBytes[1], syncedBytes[2]));
  }

  private void readAnswers(int replica, ByteBuffer in) {
    try {
      if (replicas.get(replica).read(in) < 0) {
        throw new EOFException("a replica has exited");
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    for (in.flip(); in.remaining() >= Integer.BYTES; ) {
      syncedBytes[replica] += in.getInt();
    }
    in.compact();
  }
}
