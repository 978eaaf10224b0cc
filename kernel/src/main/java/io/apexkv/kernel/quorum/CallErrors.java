package io.apexkv.kernel.quorum;

import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.KeyspaceTable;
import io.apexkv.kernel.quorum.storage.CopyAnswer;

/**
 * The errors with which calls end. A write has failed only if it was never sent, or always refused.
 */
final class CallErrors {
  static final String WRONG_CLOCK =
      "NO_QUORUM: this node's clock differs from the others by more than a minute, so it stamps no"
          + " writes; set its clock, or ask another node";

  static final String NO_ROOM = "BUSY: too many requests wait for their copies; try again";

  private CallErrors() {}

  static String unplaced(Keyspace keyspace, KeyspaceTable table) {
    if (table.droppedNames().contains(keyspace.name())) {
      return "BUSY: keyspace '"
          + keyspace.name()
          + "' waits until all servers know that the earlier one of this name was dropped; see"
          + " 'apex server list'";
    }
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
    if (call.isSent && !mayBeStored(call) && !call.isRead() && call.refusal == CopyAnswer.NO_ROOM) {
      return "LOG_FULL: "
          + sentence
          + ". Nothing was written; delete keys, or give the servers more room";
    }
    return mayBeStored(call)
        ? "UNKNOWN: " + sentence + ". The write may still take effect"
        : "NO_QUORUM: " + sentence + ". Try again, or ask another node";
  }

  private static boolean mayBeStored(QuorumCall call) {
    return call.unrefused > 0 && !call.isRead();
  }
}
