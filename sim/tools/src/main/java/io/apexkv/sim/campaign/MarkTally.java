package io.apexkv.sim.campaign;

import io.apexkv.sim.marks.Mark;
import java.io.Serializable;

/**
 * Coverage counts of one {@link Mark}, a named rare code path. It copies the mark's description, so
 * that a later build without that mark can still report it.
 *
 * @param requiredFrom if this many seeds enable the path, one must reach it
 * @param enabled the seeds whose plan enables the path
 * @param runs the enabled seeds that reached the path
 * @param hits the total hits in those runs
 */
public record MarkTally(
    String label, String story, int requiredFrom, long enabled, long runs, long hits)
    implements Serializable {

  /** The tally of one seed. Hits are ignored if its plan does not enable the path. */
  static MarkTally of(Mark mark, boolean isEnabled, long hits) {
    long counted = isEnabled ? hits : 0;
    return new MarkTally(
        mark.label(),
        mark.story(),
        mark.withinSeeds(),
        isEnabled ? 1 : 0,
        counted > 0 ? 1 : 0,
        counted);
  }

  MarkTally plus(MarkTally other) {
    return new MarkTally(
        label, story, requiredFrom, enabled + other.enabled, runs + other.runs, hits + other.hits);
  }

  /** Whether enough seeds enabled the path, and none reached it. */
  public boolean isMissing() {
    return hits == 0 && enabled >= requiredFrom;
  }
}
