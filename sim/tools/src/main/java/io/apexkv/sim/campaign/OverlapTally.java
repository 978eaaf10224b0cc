package io.apexkv.sim.campaign;

/**
 * How often one fault kind overlapped with one feature's operations in a campaign.
 *
 * @param seeds the seeds whose plan has both
 * @param runs the seeds in which they overlapped
 * @param overlaps the total number of overlapping faults
 */
public record OverlapTally(String feature, String fault, long seeds, long runs, long overlaps) {

  /**
   * A backup is so short that an instantaneous fault overlaps it in only a few percent of seeds.
   */
  public static final long REQUIRED_FROM = 300;

  /** Whether enough seeds had both the feature and the fault, and they never overlapped. */
  boolean isMissing() {
    return runs == 0 && seeds >= REQUIRED_FROM;
  }
}
