package io.apexkv.kernel.service;

import io.apexkv.kernel.KeptFrames;
import io.apexkv.kernel.MemoryPools;

/**
 * Tells the host from which clients to take a request now. The others' requests stay in their
 * sockets, so a client that is faster than the cluster is slowed down before it meets a bound.
 *
 * <p>It only advises. A host that does not ask gets refusals at the bounds instead.
 */
final class Intake {

  private final ServiceContext context;
  private final Admission admission;
  private final Forwards forwards;
  private final MemoryPools pools;

  Intake(ServiceContext context, Forwards forwards, MemoryPools pools) {
    this.context = context;
    this.forwards = forwards;
    this.pools = pools;
    admission = context.admission;
  }

  /** See {@link io.apexkv.kernel.Inputs#takesRequest}. */
  boolean takesRequest(long id, int unreadBytes) {
    Connection connection = admission.connection(id);
    if (connection == null) {
      return true;
    }
    if (connection.pendingRequests == 0 && unreadBytes <= KeptFrames.BLOCK_BYTES) {
      return true; // such as a health check: one small request needs next to no room
    }
    return !connection.paused
        && (hasShortQueue(connection) || waitsTogether(connection))
        && !(connection.writesCopies && context.pace.isAhead(context.nowNanos))
        && !(connection.writesHere && wouldWaitLong())
        && !admission.isHalfFull()
        && hasRoomToWait(connection);
  }

  private static boolean hasShortQueue(Connection connection) {
    return connection.heldRequests == 0 && connection.pendingRequests < connection.window;
  }

  /** A library also counts the time in its socket. So its writes wait for the pace all at once. */
  private boolean waitsTogether(Connection connection) {
    return connection.isOfLibrary && context.pace.isAhead(context.nowNanos);
  }

  /** A write that waits in the kernel runs out of time. One that waits in its socket does not. */
  private boolean wouldWaitLong() {
    return admission.holdsMuch() || context.pace.isInDebt(context.nowNanos);
  }

  /**
   * The second half of the share is for clients that have nothing in it. Requests that wait for a
   * missing leader may fill all of it, and must not keep those clients from other groups.
   */
  private boolean hasRoomToWait(Connection connection) {
    long shareBytes = pools.keptShareBytes();
    return connection.keptBytes > 0
        ? admission.keptBytes() < shareBytes / 2
        : admission.keptBytes() < shareBytes || forwards.lacksLeader();
  }
}
