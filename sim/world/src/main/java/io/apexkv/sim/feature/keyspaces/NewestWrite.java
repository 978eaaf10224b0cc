package io.apexkv.sim.feature.keyspaces;

/**
 * A read returns the newest write that was acknowledged before it began, or a newer one. That need
 * not hold if either answer is sloppy, and only a sloppy keyspace gives such answers.
 */
final class NewestWrite extends QuorumOracle {
  NewestWrite() {
    super("newest");
  }

  @Override
  void check(StampedHistory history) {
    for (String key : history.keys()) {
      for (StampedCall call : history.calls(key)) {
        if (call.isSloppy && !history.settings().isSloppy()) {
          fail(history, call + " is sloppy, but the keyspace is not");
        }
      }
    }
    history.forEachPair(
        (write, read) -> {
          boolean isOwed = !write.isRead() && write.isStrict() && read.isRead() && read.isStrict();
          if (isOwed && write.endedBefore(read) && history.misses(read.stamp, write)) {
            fail(history, read + " misses " + write + ", which was acknowledged before");
          }
        });
  }
}
