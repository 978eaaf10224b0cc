package io.apexkv.kernel.ring;

import static io.apexkv.kernel.ring.ServerSets.first;
import static io.apexkv.kernel.ring.ServerSets.has;
import static io.apexkv.kernel.ring.ServerSets.only;
import static io.apexkv.kernel.ring.ServerSets.rest;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;

/**
 * Finds the next step that brings servers within one of their shares, be it of replicas or of
 * leaderships. It takes no step if all are less than one away.
 *
 * <p>A server may have nothing that the other one can take. Then a third one passes something on:
 * this is a shortest augmenting path in a flow network, taken one step at a time. Each step lessens
 * the imbalance or shortens the shortest path, so the steps end.
 */
final class Balance {

  /** One thing goes from a place to another. */
  record Step(int from, int to) {}

  private final long[] excess;

  /** By place: the servers that can take something from it. */
  private final long[] takers;

  /** At least one above the share, and at least one below. */
  private long over;

  private long under;

  /** Above the share, and below it, by however little. */
  private long above;

  private long below;

  /**
   * Begins without any possible step.
   *
   * @param excess by place: what a server has, minus its share
   * @param one the unit of the excess
   */
  Balance(long[] excess, long one) {
    this.excess = excess;
    this.takers = new long[excess.length];
    for (int place = 0; place < excess.length; place++) {
      over |= excess[place] >= one ? only(place) : 0;
      under |= excess[place] <= -one ? only(place) : 0;
      above |= excess[place] > 0 ? only(place) : 0;
      below |= excess[place] < 0 ? only(place) : 0;
    }
  }

  boolean isEven() {
    return (over | under) == 0;
  }

  /** Notes that some servers can take something from a server. */
  void allow(int from, long to) {
    takers[from] |= to;
  }

  /** A step that helps both of its servers, or null. No other step can make it needless. */
  @Nullable
  Step direct() {
    return widest(over, under);
  }

  /** The best step, or null if none helps. */
  @Nullable
  Step any() {
    Step step = direct();
    long reached = below;
    for (int length = 0; step == null && length < excess.length; length++) {
      step = widest(over, reached);
      reached |= giversTo(reached);
    }
    reached = above;
    for (int length = 0; step == null && length < excess.length; length++) {
      step = widest(reached, under);
      reached |= takersFrom(reached);
    }
    Check.that(
        step == null || has(over, step.from) || has(under, step.to),
        "a step helps a server that is off its share");
    return step;
  }

  private long giversTo(long targets) {
    long givers = 0;
    for (int place = 0; place < takers.length; place++) {
      givers |= (takers[place] & targets) != 0 ? only(place) : 0;
    }
    return givers;
  }

  private long takersFrom(long sources) {
    long all = 0;
    for (int place = 0; place < takers.length; place++) {
      all |= has(sources, place) ? takers[place] : 0;
    }
    return all;
  }

  /** Of the steps from one set to another, the one across the widest gap; null if there is none. */
  private @Nullable Step widest(long sources, long targets) {
    Step best = null;
    for (long set = sources; set != 0; set = rest(set)) {
      int from = first(set);
      for (long to = takers[from] & targets; to != 0; to = rest(to)) {
        if (best == null
            || excess[from] - excess[first(to)] > excess[best.from] - excess[best.to]) {
          best = new Step(from, first(to));
        }
      }
    }
    return best;
  }
}
