package io.apexkv.server.protocol;

import io.apexkv.kernel.wire.ClusterLevel;
import io.apexkv.kernel.wire.HiddenKeys;

/**
 * Finds out for an errand whether the cluster's level allows {@link HiddenKeys}. A new cluster may
 * serve keys a moment before it has agreed on its level. Then the errand waits for that.
 */
final class LevelWait {

  /** About four seconds, as long as a request waits for a leader. */
  private static final int MOST_NAPS = 800;

  private final Conversation talk;
  private boolean isOver;
  private boolean hasHiddenKeys;
  private int naps;

  LevelWait(Conversation talk) {
    this.talk = talk;
  }

  /** Whether the errand's step is to wait. After false, {@link #hasHiddenKeys} is known. */
  boolean goesOn() {
    if (!isOver) {
      NodeFacts facts = talk.port.facts();
      hasHiddenKeys = facts.level() >= ClusterLevel.TWO;
      isOver = hasHiddenKeys || !facts.awaitsLevel() || ++naps > MOST_NAPS || !talk.sink().nap();
    }
    return !isOver;
  }

  boolean hasHiddenKeys() {
    return hasHiddenKeys;
  }
}
