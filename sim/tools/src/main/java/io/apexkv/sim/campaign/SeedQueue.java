package io.apexkv.sim.campaign;

import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/** A thread-safe queue that yields each seed of a range once, in ascending order. */
public final class SeedQueue {

  private final SeedSet done = new SeedSet();
  private final TreeSet<Long> inFlight = new TreeSet<>();
  private final BooleanSupplier isPastDeadline;
  private long next;
  private long left;
  private boolean hasBegun;

  /**
   * @param done seeds that have already run, and are skipped
   * @param isPastDeadline whether no more seeds may start. The first seed starts anyway, because
   *     workers may be slow to start.
   */
  public SeedQueue(long first, long last, SeedSet done, BooleanSupplier isPastDeadline) {
    this.done.addAll(done);
    this.isPastDeadline = isPastDeadline;
    SeedSet range = SeedSet.of(first, last);
    next = first;
    left = range.size() - done.intersection(range).size();
  }

  /** Takes up to {@code limit} seeds. Empty if no seed is left, or the deadline has passed. */
  public synchronized SeedSet take(int limit) {
    SeedSet taken = new SeedSet();
    while (taken.size() < limit && left > 0 && !(hasBegun && isPastDeadline.getAsBoolean())) {
      hasBegun = true;
      long seed = done.firstAbsentFrom(next);
      taken.add(seed, seed);
      inFlight.add(seed);
      next = seed + 1;
      left--;
    }
    return taken;
  }

  /** Records that the results of these seeds are counted. */
  synchronized void ended(SeedSet seeds) {
    seeds.stream().forEach(inFlight::remove);
  }

  /** The seeds that were taken, and whose results are not counted yet. */
  public synchronized SeedSet inFlight() {
    SeedSet seeds = new SeedSet();
    inFlight.forEach(seed -> seeds.add(seed, seed));
    return seeds;
  }

  /** How many seeds nobody has taken yet. */
  public synchronized long left() {
    return left;
  }
}
