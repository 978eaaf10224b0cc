package io.apexkv.sim.plan;

import io.apexkv.kernel.map.KeyspaceSettings;

/**
 * A quorum keyspace of a run.
 *
 * @param dropNanos when the operator drops it; {@link #NEVER} if it stays
 */
public record PlannedKeyspace(KeyspaceSettings settings, long dropNanos) {
  public static final long NEVER = Long.MAX_VALUE;

  /** Whether one copy can answer some request alone. */
  public boolean hasQuorumOfOne() {
    return Math.min(settings.read(), settings.write()) == 1;
  }

  @Override
  public String toString() {
    return settings.name()
        + ", N/R/W "
        + (settings.copies() + "/" + settings.read() + "/" + settings.write())
        + (settings.isSloppy() ? ", sloppy" : "")
        + (", grace " + settings.graceMillis() + " ms")
        + (dropNanos == NEVER ? "" : ", dropped at " + Plan.seconds(dropNanos));
  }
}
