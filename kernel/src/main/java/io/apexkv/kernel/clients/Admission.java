package io.apexkv.kernel.clients;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.MemoryPools;
import io.apexkv.kernel.Principal;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Bounds what is pending: bytes of requests admitted and not answered, on the node and on each
 * connection, and of frames kept for one. A node at its bound refuses; a connection at its own is
 * not read from until half of it is left. The {@code Intake} keeps clients away from these bounds.
 */
public final class Admission {

  /** Requests that may wait for answers, however small they are: each takes some heap. */
  private static final int MOST_REQUESTS = 1 << 17;

  /** An answer is slow after one part in so many of the time that its request may take. */
  private static final int SLOW_PARTS = 8;

  private final LongMap<Connection> connections = new LongMap<>();
  private final Limits limits;
  private final KernelClock clock;
  private final Metrics metrics;
  private final ReplyQueue replies;

  /** Bytes that may be kept for one connection. */
  private final int keptBound;

  private final MemoryPools pools;
  private long pendingBytes;
  private long pendingRequests;

  /** The part of {@link #pendingBytes} that peers have forwarded. */
  private long forwardedBytes;

  /** Bytes of memory that are kept for this node's own clients. */
  private long keptBytes;

  /** The part of them for held requests. */
  private long heldBytes;

  private final long patienceNanos;

  public Admission(Config config, KernelClock clock, MemoryPools pools, ReplyQueue replies) {
    limits = config.limits();
    patienceNanos = config.timing().patienceNanos();
    this.replies = replies;
    keptBound = config.memory().chunkBytes() / 2;
    this.pools = pools;
    this.clock = clock;
    metrics = new Metrics(clock);
  }

  /** Of the requests that were counted out. */
  public Metrics metrics() {
    return metrics;
  }

  public void opened(long connection) {
    connections.put(connection, new Connection(connection));
  }

  public void closed(long connection) {
    Connection closed = connections.remove(connection);
    if (closed != null) {
      keptBytes -= closed.keptBytes;
    }
  }

  /**
   * The connection of a {@link Request#origin}, or null if it is closed. A peer has one too, which
   * is never closed.
   */
  public @Nullable Connection connection(long origin) {
    Connection connection = connections.get(origin);
    if (connection == null && origin < 0) {
      connection = new Connection(origin);
      connections.put(origin, connection);
    }
    return connection;
  }

  /** Visits the connections of this node's own clients. */
  public void forEachClient(Consumer<Connection> visitor) {
    for (int i = connections.first(); i >= 0; i = connections.next(i)) {
      if (connections.valueAt(i).id > 0) {
        visitor.accept(connections.valueAt(i));
      }
    }
  }

  /** Whether nobody waits for the requests of an origin any more. */
  public boolean hasLeft(long origin) {
    Connection connection = connection(origin);
    return connection == null || connection.isRevoked;
  }

  /** The {@link Principal#share} for which a request of a client counts. */
  public int shareOf(Request request) {
    return Objects.requireNonNull(connection(request.origin)).who.share();
  }

  /** Whether the node has room for a request. Its own clients and its peers each have a bound. */
  public boolean hasRoom(Request request) {
    return request.forwarded() ? fits(forwardedBytes + request.bytes) : hasRoom(request.bytes);
  }

  /** The same for a request of its own clients that has so many bytes. */
  public boolean hasRoom(int bytes) {
    return fits(pendingBytes - forwardedBytes + bytes);
  }

  /** The error for a request that finds no room. */
  public String refusal() {
    return "BUSY: requests of " + pendingBytes + " bytes wait for answers";
  }

  private boolean fits(long bytes) {
    return bytes <= limits.pendingBytes() && pendingRequests < MOST_REQUESTS;
  }

  /** Whether the node's own clients have used half of their room. */
  public boolean isHalfFull() {
    return pendingBytes - forwardedBytes >= limits.pendingBytes() / 2
        || pendingRequests >= MOST_REQUESTS / 2;
  }

  /** Whether so much waits that a client is not read from. */
  public boolean isCrowded(long origin) {
    Connection connection = connections.get(origin);
    return connection != null && (connection.paused || keptBytes >= pools.keptShareBytes() / 2);
  }

  public long keptBytes() {
    return keptBytes;
  }

  public long pendingBytes() {
    return pendingBytes;
  }

  public boolean isIdle() {
    return pendingRequests == 0;
  }

  /** Counts a request in; it must be {@link #finish}ed once. */
  public void admit(Request request) {
    pendingBytes += request.bytes;
    pendingRequests++;
    forwardedBytes += request.forwarded() ? request.bytes : 0;
    Connection connection = connections.get(request.origin);
    if (connection != null) {
      connection.pendingBytes += request.bytes;
      connection.isAlone = connection.pendingRequests == 0;
      connection.pendingRequests++;
      connection.writesCopies = false;
      pauseOrResume(connection);
    }
  }

  /** Counts a request out: its answer is on its way. */
  public void finish(Request request) {
    pendingBytes -= request.bytes;
    pendingRequests--;
    forwardedBytes -= request.forwarded() ? request.bytes : 0;
    Connection connection = connections.get(request.origin);
    if (connection != null) {
      connection.pendingBytes -= request.bytes;
      connection.pendingRequests--;
      adjustWindow(connection, clock.nowNanos() - request.startedNanos);
      pauseOrResume(connection);
    }
  }

  /**
   * While answers are slow, no request takes the place of one that ends. So a queue gets shorter
   * before its requests run out of time. One that has run out tells of a failure, not of a queue.
   * Nor is it a queue if a request takes as long alone, as with distant servers.
   */
  private void adjustWindow(Connection connection, long tookNanos) {
    long leastNanos = patienceNanos / SLOW_PARTS;
    if (tookNanos < patienceNanos
        && connection.pendingRequests == 0
        && (connection.isAlone || connection.window == 1 || tookNanos < leastNanos)) {
      connection.aloneNanos = tookNanos;
    }
    if (tookNanos < Math.min(Math.max(leastNanos, 2 * connection.aloneNanos), patienceNanos / 2)) {
      connection.window = Math.min(Connection.MOST_WINDOW, connection.window + 1);
    } else if (tookNanos < patienceNanos && !connection.isAlone) {
      connection.window = Math.max(1, Math.min(connection.window, connection.pendingRequests));
    }
  }

  /** A request for a group has come; the {@code Intake} expects more of its kind. */
  public void comes(Request request, boolean writesHere) {
    Connection connection = request.ordered() ? connections.get(request.origin) : null;
    if (connection != null) {
      connection.writesHere = writesHere;
    }
  }

  /** Whether the held requests of this node's own clients take as much as a long value. */
  public boolean holdsMuch() {
    return heldBytes >= limits.maxValueBytes();
  }

  /** The request that was admitted last is a write to a quorum keyspace. */
  public void writesCopies(long origin) {
    Connection connection = connections.get(origin);
    if (connection != null) {
      connection.writesCopies = true;
    }
  }

  /** Counts one of the held requests in, with its memory; negative bytes count it out. */
  public void hold(long origin, int bytes) {
    Connection connection = connections.get(origin);
    if (connection != null) {
      connection.heldRequests += Integer.signum(bytes);
    }
    heldBytes += origin > 0 ? bytes : 0;
    keep(origin, bytes);
  }

  /** Counts bytes of memory that are kept for a connection; negative if they are not any more. */
  public void keep(long origin, int bytes) {
    Connection connection = connections.get(origin);
    if (connection != null) {
      connection.keptBytes += bytes;
      keptBytes += origin > 0 ? bytes : 0;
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
