package io.apexkv.sim.feature.keyspaces;

/**
 * A deleted key does not come back. No read that is not sloppy finds a value which is older than:
 *
 * <ul>
 *   <li>a DEL that a quorum of copies had acknowledged;
 *   <li>any acknowledged DEL, also a sloppy one, whose time some read has shown to be forgotten;
 *   <li>the forgotten time of an earlier read of the key that found nothing.
 * </ul>
 */
final class NoReturn extends QuorumOracle {
  NoReturn() {
    super("no-return");
  }

  @Override
  void check(StampedHistory history) {
    history.forEachPair(
        (earlier, read) -> {
          boolean findsValue = read.isRead() && read.isStrict() && !read.stamp.isEmpty();
          if (findsValue && earlier.endedBefore(read) && forbids(history, earlier, read)) {
            fail(history, read + " brings the key back after " + earlier);
          }
        });
  }

  private static boolean forbids(StampedHistory history, StampedCall earlier, StampedCall read) {
    if (earlier.stamp.isAbsent()) {
      return read.stamp.time() <= earlier.stamp.time();
    }
    return earlier.wish.verb() == StampedCall.Verb.DEL
        && history.misses(read.stamp, earlier)
        && (earlier.isStrict() || earlier.stamp.time() <= forgottenBefore(history, read));
  }

  private static long forgottenBefore(StampedHistory history, StampedCall read) {
    return history.keys().stream()
        .flatMap(key -> history.calls(key).stream())
        .filter(call -> call.endedBefore(read) && call.stamp.isAbsent())
        .mapToLong(call -> call.stamp.time())
        .max()
        .orElse(0);
  }
}
