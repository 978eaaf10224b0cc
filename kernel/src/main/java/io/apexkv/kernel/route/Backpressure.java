package io.apexkv.kernel.route;

import io.apexkv.kernel.KeptFrames;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.MemoryPools;
import io.apexkv.kernel.NodeState;
import io.apexkv.kernel.clients.Admission;
import io.apexkv.kernel.clients.Connection;
import io.apexkv.kernel.replica.LogThrottle;
import io.apexkv.kernel.wire.WindowStep;

/**
 * Advises the host which client connections to read from. Other requests stay in their sockets, so
 * a client that outpaces the cluster is slowed down before it hits a limit.
 *
 * <p>A host that does not ask gets rejections at the limits instead.
 */
public final class Backpressure {

  private final KernelClock clock;
  private final Lifecycle life;
  private final LogThrottle pace;
  private final Admission admission;
  private final Forwards forwards;
  private final MemoryPools pools;

  public Backpressure(
      KernelClock clock,
      Lifecycle life,
      MemoryPools pools,
      Admission admission,
      Forwards forwards,
      LogThrottle pace) {
    this.clock = clock;
    this.life = life;
    this.pools = pools;
    this.admission = admission;
    this.forwards = forwards;
    this.pace = pace;
  }

  /** See {@link io.apexkv.kernel.Inputs#takesRequest}. */
  public boolean takesRequest(long id, int unreadBytes) {
    Connection connection = admission.connection(id);
    if (connection == null) {
      return true;
    }
    if (connection.pendingRequests == 0 && unreadBytes <= KeptFrames.BLOCK_BYTES) {
      return true; // such as a health check: one small request needs almost no memory
    }
    return !connection.paused
        && (hasShortQueue(connection) || waitsTogether(connection))
        && !(connection.writesCopies && pace.isAhead(clock.nowNanos()))
        && !(connection.writesHere && wouldWaitLong())
        && !admission.isHalfFull()
        && hasBufferSpace(connection);
  }

  /** Pipelines that are queued behind a missing leader must leave capacity for other clients. */
  private boolean hasShortQueue(Connection connection) {
    return connection.heldRequests == 0
        && connection.pendingRequests < connection.window
        && connection.queuedRequests < 2 * WindowStep.MAX_REQUESTS
        && (connection.queuedRequests == 0 || !admission.isQuarterFull());
  }

  /**
   * A client library's timeout includes time in the socket, so its writes are throttled together.
   */
  private boolean waitsTogether(Connection connection) {
    return connection.isOfLibrary && pace.isAhead(clock.nowNanos());
  }

  /** A write that waits in the kernel runs out of time. One that waits in its socket does not. */
  private boolean wouldWaitLong() {
    return admission.holdsMuch() || pace.isInDebt(clock.nowNanos());
  }

  /**
   * Half of the buffer quota is reserved for clients with nothing buffered. Requests that wait for
   * a missing leader may fill the quota, and must not block those clients from other groups.
   */
  private boolean hasBufferSpace(Connection connection) {
    long shareBytes = pools.keptShareBytes();
    return connection.keptBytes > 0
        ? admission.keptBytes() < shareBytes / 2
        : admission.keptBytes() < shareBytes
            || forwards.lacksLeader()
            || life.state() == NodeState.RECOVERING;
  }
}
