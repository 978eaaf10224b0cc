package io.apexkv.sim.feature.keyspaces;

/**
 * On one connection, the requests for one key take effect in their order, also if they are
 * pipelined. A read sees the writes before it and none after it, and a later write is newer.
 */
final class KeyOrder extends QuorumOracle {
  KeyOrder() {
    super("key-order");
  }

  @Override
  void check(StampedHistory history) {
    history.forEachPair(
        (first, second) -> {
          if (first.connection == second.connection && isOvertaken(history, first, second)) {
            fail(history, second + " overtook " + first + " on their connection");
          }
        });
  }

  private static boolean isOvertaken(
      StampedHistory history, StampedCall first, StampedCall second) {
    if (first.isRead()) {
      return !second.isRead() && first.stamp.equals(second.stamp);
    }
    if (second.isRead()) {
      return first.isStrict() && second.isStrict() && history.misses(second.stamp, first);
    }
    // A server takes another number for its origins when its clock was set back by over a minute.
    boolean isSameEra = (first.stamp.origin() | 1) == (second.stamp.origin() | 1);
    return isSameEra && !first.stamp.isOlderThan(second.stamp);
  }
}
