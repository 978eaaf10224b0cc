package io.apexkv.kernel.route;

import io.apexkv.kernel.KeptFrames;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.MemoryPools;
import io.apexkv.kernel.NodeState;
import io.apexkv.kernel.clients.Admission;
import io.apexkv.kernel.clients.Connection;
import io.apexkv.kernel.replica.LogPace;

/**
 * Tells the host from which clients to take a request now. The others' requests stay in their
 * sockets, so a client that is faster than the cluster is slowed down before it meets a bound.
 *
 * <p>It only advises. A host that does not ask gets refusals at the bounds instead.
 */
public final class Intake {

  private final KernelClock clock;
  private final Lifecycle life;
  private final LogPace pace;
  private final Admission admission;
  private final Forwards forwards;
  private final MemoryPools pools;

  public Intake(
      KernelClock clock,
      Lifecycle life,
      MemoryPools pools,
      Admission admission,
      Forwards forwards,
      LogPace pace) {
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
      return true; // such as a health check: one small request needs next to no room
    }
    return !connection.paused
        && (hasShortQueue(connection) || waitsTogether(connection))
        && !(connection.writesCopies && pace.isAhead(clock.nowNanos()))
        && !(connection.writesHere && wouldWaitLong())
        && !admission.isHalfFull()
        && hasRoomToWait(connection);
  }

  private static boolean hasShortQueue(Connection connection) {
    return connection.heldRequests == 0 && connection.pendingRequests < connection.window;
  }

  /** A library also counts the time in its socket. So its writes wait for the pace all at once. */
  private boolean waitsTogether(Connection connection) {
    return connection.isOfLibrary && pace.isAhead(clock.nowNanos());
  }

  /** A write that waits in the kernel runs out of time. One that waits in its socket does not. */
  private boolean wouldWaitLong() {
    return admission.holdsMuch() || pace.isInDebt(clock.nowNanos());
  }

  /**
   * The second half of the share is for clients that have nothing in it. Requests that wait for a
   * missing leader may fill all of it, and must not keep those clients from other groups.
   */
  private boolean hasRoomToWait(Connection connection) {
    long shareBytes = pools.keptShareBytes();
    return connection.keptBytes > 0
        ? admission.keptBytes() < shareBytes / 2
        : admission.keptBytes() < shareBytes
            || forwards.lacksLeader()
            || life.state() == NodeState.RECOVERING;
  }
}
