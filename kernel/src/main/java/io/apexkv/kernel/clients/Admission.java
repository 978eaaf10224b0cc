package io.apexkv.kernel.clients;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.MemoryPools;
import io.apexkv.kernel.Principal;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Admission control: limits the bytes of pending requests per node and per connection, and the
 * frames buffered per connection. At the node limit, requests are rejected. At a connection limit,
 * reading pauses until usage halves. {@code Backpressure} slows clients before these limits.
 */
public final class Admission {

  /** An answer is slow if it takes the request timeout divided by this, or longer. */
  private static final int SLOW_PARTS = 8;

  private final LongMap<Connection> connections = new LongMap<>();
  private final Limits limits;
  private final Knobs knobs;
  private final KernelClock clock;
  private final Metrics metrics;
  private final ReplyQueue replies;
  private final ForwardLink link;

  /** The maximum bytes buffered for one connection. */
  private final int keptBound;

  private final MemoryPools pools;
  private long pendingBytes;
  private long pendingRequests;

  /** The part of {@link #pendingBytes} that peers have forwarded. */
  private long forwardedBytes;

  /** Bytes buffered for this node's own clients. */
  private long keptBytes;

  /** The part of {@link #keptBytes} used by held requests. */
  private long heldBytes;

  private final long timeoutNanos;

  public Admission(
      Config config, KernelClock clock, MemoryPools pools, ReplyQueue replies, ForwardLink link) {
    this.link = link;
    limits = config.limits();
    knobs = config.knobs();
    timeoutNanos = config.timing().patienceNanos();
    this.replies = replies;
    keptBound = config.memory().chunkBytes() / 2;
    this.pools = pools;
    this.clock = clock;
    metrics = new Metrics(clock);
  }

  /** Metrics of finished requests. */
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

  /**
   * When a request times out. A streamed one waits for the answers before it. A translated one also
   * waits for a slow link to a peer, because only the binary protocol promises a time.
   */
  public long deadlineNanos(Request request, int peer, long waitNanos) {
    Connection connection = connections.get(request.origin);
    if (connection == null) {
      return request.startedNanos + waitNanos;
    }
    long sinceNanos =
        Math.max(
            request.startedNanos, request.isStreamed ? connection.progressNanos : Long.MIN_VALUE);
    return connection.who.isTranslated()
        ? link.deadlineNanos(peer, sinceNanos, waitNanos)
        : sinceNanos + waitNanos;
  }

  /** The {@link Principal#quotaKey} of a client's request. */
  public int quotaKeyOf(Request request) {
    return Objects.requireNonNull(connection(request.origin)).who.quotaKey();
  }

  /**
   * Whether the node has capacity for a request. Its clients and its peers have separate limits.
   */
  public boolean hasRoom(Request request) {
    return request.forwarded() ? fits(forwardedBytes + request.bytes) : hasRoom(request.bytes);
  }

  /** Whether the node has capacity for a request of this size from its own clients. */
  public boolean hasRoom(int bytes) {
    return fits(pendingBytes - forwardedBytes + bytes);
  }

  /** The error for a request that exceeds the capacity. */
  public String refusal() {
    return "BUSY: requests of " + pendingBytes + " bytes wait for answers";
  }

  private boolean fits(long bytes) {
    return bytes <= limits.pendingBytes() && knobs.allows(Knob.PENDING_REQUESTS, pendingRequests);
  }

  /** Whether the node's own clients have used half of their capacity. */
  public boolean isHalfFull() {
    return hasUsed(2);
  }

  public boolean isQuarterFull() {
    return hasUsed(4);
  }

  private boolean hasUsed(int divisor) {
    return pendingBytes - forwardedBytes >= limits.pendingBytes() / divisor
        || pendingRequests >= knobs.get(Knob.PENDING_REQUESTS) / divisor;
  }

  /** Whether the backlog is large enough to stop reading from a client. */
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

  /** Counts a request as pending; it must be {@link #finish}ed once. */
  public void admit(Request request) {
    pendingBytes += request.bytes;
    pendingRequests++;
    forwardedBytes += request.forwarded() ? request.bytes : 0;
    Connection connection = connections.get(request.origin);
    if (connection != null) {
      connection.pendingBytes += request.bytes;
      connection.isAlone = connection.pendingRequests == 0;
      connection.pendingRequests++;
      if (request.wantsProgress) {
        connection.wantsProgress = true;
        connection.progressSequence = request.sequence;
      }
      connection.writesCopies = false;
      pauseOrResume(connection);
    }
  }

  /** Stops counting a request, because its answer is being sent. */
  public void finish(Request request) {
    Connection connection = withdraw(request);
    if (connection != null) {
      adjustWindow(connection, clock.nowNanos() - request.startedNanos);
    }
  }

  /**
   * Stops counting a request that will be admitted again; returns its connection, if it is open.
   */
  public @Nullable Connection withdraw(Request request) {
    pendingBytes -= request.bytes;
    pendingRequests--;
    forwardedBytes -= request.forwarded() ? request.bytes : 0;
    Connection connection = connections.get(request.origin);
    if (connection != null) {
      connection.pendingBytes -= request.bytes;
      connection.pendingRequests--;
      connection.wantsProgress &= connection.pendingRequests > 0;
      pauseOrResume(connection);
    }
    return connection;
  }

  /**
   * Shrinks the window while answers are slow, so that a queue drains before its requests time out.
   * Timeouts are ignored, because they indicate a failure rather than queueing. So is latency that
   * a lone request also has, as with distant servers.
   */
  private void adjustWindow(Connection connection, long tookNanos) {
    long minNanos = timeoutNanos / SLOW_PARTS;
    if (tookNanos < timeoutNanos
        && connection.pendingRequests == 0
        && (connection.isAlone || connection.window == 1 || tookNanos < minNanos)) {
      connection.aloneNanos = tookNanos;
    }
    if (tookNanos < Math.min(Math.max(minNanos, 2 * connection.aloneNanos), timeoutNanos / 2)) {
      connection.window = Math.min(Connection.MAX_WINDOW, connection.window + 1);
    } else if (tookNanos < timeoutNanos && !connection.isAlone) {
      connection.window = Math.max(1, Math.min(connection.window, connection.pendingRequests));
    }
  }

  /** Records the kind of a request for a group; {@code Backpressure} expects more of that kind. */
  public void noteArrival(Request request, boolean writesHere) {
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

  /** Counts a held request and its memory; negative bytes release it. */
  public void hold(long origin, int bytes) {
    Connection connection = connections.get(origin);
    if (connection != null) {
      connection.heldRequests += Integer.signum(bytes);
    }
    heldBytes += origin > 0 ? bytes : 0;
    keep(origin, bytes);
  }

  /** Counts bytes buffered for a connection; negative bytes release them. */
  public void keep(long origin, int bytes) {
    Connection connection = connections.get(origin);
    if (connection != null) {
      connection.keptBytes += bytes;
      keptBytes += origin > 0 ? bytes : 0;
      pauseOrResume(connection);
    }
  }

  /** The client connection with the most buffered bytes; null if none has any. */
  @Nullable
  Connection largestBufferUser() {
    Connection max = null;
    for (int i = connections.first(); i >= 0; i = connections.next(i)) {
      Connection each = connections.valueAt(i);
      if (each.id > 0 && each.keptBytes > (max == null ? 0 : max.keptBytes)) {
        max = each;
      }
    }
    return max;
  }

  /** Pauses reading from a client above a limit, until its usage halves. Peers are never paused. */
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

  /** Reports what is held for requests. */
  public void forEachHeldResource(BiConsumer<String, Long> visitor) {
    visitor.accept("pending requests", pendingRequests);
    visitor.accept("pending bytes", pendingBytes);
    visitor.accept("forwarded bytes", forwardedBytes);
    visitor.accept("buffered bytes", keptBytes);
    visitor.accept("held bytes", heldBytes);
  }

  public long heldBytes() {
    return heldBytes;
  }

  /**
   * Checks the totals against the connections, and each connection against its limits.
   *
   * @param queuedRequests admitted requests that the caller has found in queues
   */
  public void audit(long queuedRequests) {
    Check.that(queuedRequests <= pendingRequests, "each queued request is pending", queuedRequests);
    Check.that(
        Long.signum(pendingBytes) == Long.signum(pendingRequests)
            && forwardedBytes >= 0
            && forwardedBytes <= pendingBytes,
        "pending bytes belong to pending requests",
        pendingBytes);
    metrics.audit();
    long ofClients = 0;
    long requests = 0;
    for (int i = connections.first(); i >= 0; i = connections.next(i)) {
      Connection each = connections.valueAt(i);
      if (each.id > 0) {
        ofClients += each.keptBytes;
        requests += each.pendingRequests;
        int divisor = each.paused ? 2 : 1;
        boolean isAbove =
            each.pendingBytes > limits.connectionBytes() / divisor
                || each.keptBytes > keptBound / divisor;
        Check.that(each.paused == isAbove, "a client is paused exactly while it uses too much");
        Check.that(
            Integer.signum(each.pendingBytes) == Integer.signum(each.pendingRequests)
                && (each.pendingRequests > 0 || !each.wantsProgress)
                && each.heldRequests >= 0
                && each.heldRequests <= each.pendingRequests,
            "a connection's bytes and held requests belong to its pending requests");
      }
    }
    Check.that(ofClients == keptBytes, "buffered bytes add up", keptBytes);
    Check.that(requests <= pendingRequests, "pending requests add up", pendingRequests);
  }
}
