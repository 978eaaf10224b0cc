package io.apexkv.sim.feature.keyspaces;

/**
 * No read returns an older write than a read that ended before it began. That is promised if any
 * two reads have a copy in common, and neither is sloppy.
 */
final class NoGoingBack extends QuorumOracle {
  NoGoingBack() {
    super("no-going-back");
  }

  @Override
  void check(StampedHistory history) {
    if (2 * history.settings().read() <= history.settings().copies()) {
      return;
    }
    history.forEachPair(
        (first, second) -> {
          boolean isOwed =
              first.isRead() && first.isStrict() && second.isRead() && second.isStrict();
          // What may follow a read that found nothing is judged by NoReturn.
          if (isOwed
              && first.endedBefore(second)
              && !first.stamp.isAbsent()
              && history.misses(second.stamp, first)) {
            fail(history, second + " goes back behind " + first);
          }
        });
  }
}
