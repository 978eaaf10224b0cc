package io.apexkv.kernel.quorum;

import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceSettings;

/** The errors with which calls end. A write has failed only if it was never sent. */
final class CallErrors {
  static final String WRONG_CLOCK =
      "NO_QUORUM: this node's clock differs from the others by more than a minute, so it stamps no"
          + " writes; set its clock, or ask another node";

  static final String NO_ROOM = "BUSY: too many requests wait for their copies; try again";

  private CallErrors() {}

  static String unplaced(Keyspace keyspace) {
    return "BUSY: keyspace '" + keyspace.name() + "' is new, and has no copies yet; try again";
  }

  static String dropped(QuorumCall call) {
    return (mayBeStored(call) ? "UNKNOWN" : "REFUSED") + ": the keyspace was dropped";
  }

  /** A call has waited for its turn until half of its time was over. */
  static String neverRan() {
    return "BUSY: the request waited too long behind others for the same key, or for large values;"
        + " pipeline fewer";
  }

  static String noQuorum(QuorumCall call, PreferenceLists lists) {
    if (call.refuser != 0 && call.refusal == CopyAnswer.BEHIND) {
      return "UNKNOWN: server "
          + call.refuser
          + " "
          + call.refusal.refusal()
          + ". Writes of this key lose until the clocks have reached that stamp";
    }
    KeyspaceSettings settings = lists.keyspace.settings();
    long old = lists.old(call.partition);
    String sentence =
        (call.isRead() ? "a read in '" : "a write in '")
            + settings.name()
            + "' needs "
            + call.needed(settings)
            + " of "
            + settings.copies()
            + (lists.keyspace.isMoving() ? " old copies and as many new ones" : " copies")
            + "; this node reaches "
            + Long.bitCount(old & lists.reachable)
            + (call.copies.asked == 0
                ? ""
                : ", and " + Long.bitCount(old & call.copies.answered) + " answered in time")
            + (call.refuser == 0 ? "" : "; server " + call.refuser + " " + call.refusal.refusal());
    if (call.isRead() && call.refuser != 0 && call.refusal == CopyAnswer.NO_ROOM) {
      return "BUSY: too many values are on their way; read again";
    }
    return mayBeStored(call)
        ? "UNKNOWN: " + sentence + ". The write may still take effect"
        : "NO_QUORUM: " + sentence + ". Try again, or ask another node";
  }

  private static boolean mayBeStored(QuorumCall call) {
    return call.isSent && !call.isRead();
  }
}
