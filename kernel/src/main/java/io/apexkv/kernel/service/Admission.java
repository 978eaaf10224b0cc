package io.apexkv.kernel.service;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.MemoryPools;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;

/**
 * Bounds what is pending: bytes of requests admitted and not answered, on the node and on each
 * connection, and of frames kept for one. A node at its bound refuses; a connection at its own is
 * not read from until half of it is left.
 */
final class Admission {

  /** Requests that may wait for answers, however small they are: each takes some heap. */
  private static final int MOST_REQUESTS = 1 << 17;

  private final LongMap<Connection> connections = new LongMap<>();
  private final Limits limits;
  private final ReplyQueue replies;

  /** Bytes that may be kept for one connection. */
  private final int keptBound;

  private final MemoryPools pools;
  private long acceptedBytes;
  private long pendingBytes;
  private long pendingRequests;

  Admission(Limits limits, MemoryPools pools, int chunkBytes, ReplyQueue replies) {
    this.limits = limits;
    this.replies = replies;
    keptBound = chunkBytes / 2;
    this.pools = pools;
  }

  void opened(long connection) {
    connections.put(connection, new Connection(connection));
  }

  void closed(long connection) {
    connections.remove(connection);
  }

  /**
   * The connection of a {@link Request#origin}, or null if it is closed. A peer has one too, which
   * is never closed.
   */
  @Nullable
  Connection connection(long origin) {
    Connection connection = connections.get(origin);
    if (connection == null && origin < 0) {
      connection = new Connection(origin);
      connections.put(origin, connection);
    }
    return connection;
  }

  /** Whether the node has room for a request of so many bytes. */
  boolean hasRoom(int bytes) {
    return pendingBytes + bytes <= limits.pendingBytes() && pendingRequests < MOST_REQUESTS;
  }

  /** Whether leaders here may accept values of so many bytes; {@link MemoryPools} says why. */
  boolean mayAccept(int bytes) {
    return acceptedBytes + bytes <= pools.acceptedBytes();
  }

  /** Counts bytes of values in that leaders accepted; negative when they are applied or void. */
  void accepted(int bytes) {
    acceptedBytes += bytes;
  }

  long pendingBytes() {
    return pendingBytes;
  }

  boolean isIdle() {
    return pendingRequests == 0;
  }

  /** Counts a request in; it must be {@link #finish}ed once. */
  void admit(Request request) {
    pendingBytes += request.bytes;
    pendingRequests++;
    Connection connection = connections.get(request.origin);
    if (connection != null) {
      connection.pendingBytes += request.bytes;
      pauseOrResume(connection);
    }
  }

  /** Counts a request out: its answer is on its way. */
  void finish(Request request) {
    pendingBytes -= request.bytes;
    pendingRequests--;
    Connection connection = connections.get(request.origin);
    if (connection != null) {
      connection.pendingBytes -= request.bytes;
      pauseOrResume(connection);
    }
  }

  /** Counts bytes of memory that are kept for a connection; negative if they are not any more. */
  void keep(long origin, int bytes) {
    Connection connection = connections.get(origin);
    if (connection != null) {
      connection.keptBytes += bytes;
      pauseOrResume(connection);
    }
  }

  /** The client for whose connection most memory is kept; null if none is kept for any. */
  @Nullable
  Connection keepsMost() {
    Connection most = null;
    for (int i = connections.first(); i >= 0; i = connections.next(i)) {
      Connection each = connections.valueAt(i);
      if (each.id > 0 && each.keptBytes > (most == null ? 0 : most.keptBytes)) {
        most = each;
      }
    }
    return most;
  }

  /** Beyond a bound a client is not read from until half of it is left; a peer always is. */
  private void pauseOrResume(Connection connection) {
    int pendingBound = limits.connectionBytes();
    if (connection.paused) {
      if (connection.pendingBytes <= pendingBound / 2 && connection.keptBytes <= keptBound / 2) {
        connection.paused = false;
        replies.resume(connection.id);
      }
    } else if (connection.id > 0
        && (connection.pendingBytes > pendingBound || connection.keptBytes > keptBound)) {
      connection.paused = true;
      replies.pause(connection.id);
    }
  }
}
