package io.apexkv.server.protocol.redis;

import io.apexkv.kernel.wire.FeatureGate;
import io.apexkv.kernel.wire.HiddenKeys;

/**
 * Determines for a Redis command whether the cluster level supports {@link HiddenKeys}. A new
 * cluster may serve keys shortly before it has agreed on its level, so the command may have to
 * wait.
 */
final class ClusterLevelWait {

  /** About four seconds, as long as a request waits for a leader. */
  static final int MAX_POLLS = 800;

  private final Conversation conversation;
  private boolean isOver;
  private boolean hasHiddenKeys;
  private int polls;

  ClusterLevelWait(Conversation conversation) {
    this.conversation = conversation;
  }

  /** Whether the command must keep waiting. After false, {@link #hasHiddenKeys} is known. */
  boolean mustWait() {
    if (!isOver) {
      RedisNodeInfo facts = conversation.port.facts();
      hasHiddenKeys = FeatureGate.LONG_TRANSACTIONS.isOpenAt(facts.level());
      isOver =
          hasHiddenKeys
              || !facts.awaitsLevel()
              || ++polls > MAX_POLLS
              || !conversation.sink().nap();
    }
    return !isOver;
  }

  boolean hasHiddenKeys() {
    return hasHiddenKeys;
  }
}
