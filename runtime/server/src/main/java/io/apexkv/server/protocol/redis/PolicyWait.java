package io.apexkv.server.protocol.redis;

import io.apexkv.kernel.wire.ErrorCause;

/**
 * Determines for a Redis command whether the cluster allows cross-partition transactions, or has
 * the level for a read of one moment. A node that has just started may not know yet. The command
 * then waits, or it could lose its atomicity.
 */
final class PolicyWait {

  /** About four seconds, as long as a request waits for a leader. */
  private static final int MAX_POLLS = 800;

  /** Each waits for up to a second, and a turn and its rest take about four. */
  private static final int MAX_TURN_REQUESTS = 16;

  private final Conversation conversation;
  private boolean isOver;
  private boolean isEnabled;
  private int polls;
  private int turnRequests;

  PolicyWait(Conversation conversation) {
    this.conversation = conversation;
  }

  /**
   * Whether the command must keep waiting. After false, {@link #isEnabled} does not change.
   *
   * @throws RedisError after a timeout
   */
  boolean mustWait() {
    if (!isOver) {
      RedisNodeInfo facts = conversation.port.facts();
      isEnabled = facts.crossPartitionTransactions();
      isOver = isEnabled || !facts.awaitsPolicy();
      if (!isOver && (++polls > MAX_POLLS || !conversation.sink().nap())) {
        throw RedisError.failed("NO_LEADER: this node still reads the cluster's map; try again");
      }
    }
    return !isOver;
  }

  /**
   * Whether a read of one moment was refused because the cluster is held at level 4. If the node
   * does not know the level yet, or the read awaits its turn, the connection naps, and the command
   * must ask again.
   *
   * @throws RedisError any other failure, and that one after a timeout
   */
  boolean isLevelTooLow(RedisError failure) {
    if (failure.is(ErrorCause.LEVEL_TOO_LOW)) {
      return true;
    }
    boolean mayRetry =
        failure.is(ErrorCause.AWAITS_TURN)
            ? ++turnRequests <= MAX_TURN_REQUESTS
            : failure.is(ErrorCause.MAP_LOADING) && ++polls <= MAX_POLLS;
    if (!mayRetry) {
      throw failure;
    }
    conversation.sink().nap();
    return false;
  }

  boolean isEnabled() {
    return isEnabled;
  }
}
