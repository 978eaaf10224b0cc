package io.apexkv.bench;

import io.apexkv.bench.load.Measurement;
import io.apexkv.bench.load.ReadBack;
import io.apexkv.kernel.base.Nullable;

/**
 * The result of one load.
 *
 * @param system the system under load, as shown to people
 * @param floors null where none were measured
 * @param readBack null if nobody wanted to know whether a write was lost
 */
public record BenchResult(
    String system, Measurement measured, @Nullable Floors floors, @Nullable ReadBack readBack) {

  /** The result of a load alone. */
  public static BenchResult of(String system, Measurement measured) {
    return new BenchResult(system, measured, null, null);
  }

  /**
   * Operations a second, of those that the echo gave; 0 without floors, if it gave none, or if the
   * load had a rate: floors go as fast as they can.
   */
  public double ofEcho() {
    if (floors == null || floors.echo().operations() == 0 || measured.load().rate() > 0) {
      return 0;
    }
    return measured.perSecond() / floors.echo().perSecond();
  }

  /** PUTs a second, of those that synced writes alone would give; 0 without such a share. */
  public double ofWrites() {
    Floors.Writes writes = floors == null ? null : floors.writes();
    if (writes == null || measured.load().rate() > 0) {
      return 0;
    }
    double puts = measured.perSecond() * (100 - measured.load().readPercent()) / 100;
    return puts / Math.max(1e-9, writes.putsPerSecond());
  }

  /** Whether every request was answered well, those to the echo too: else it is no floor. */
  public boolean isClean() {
    return isClean(measured)
        && (floors == null || isClean(floors.echo()))
        && (readBack == null || readBack.isClean());
  }

  private static boolean isClean(Measurement measurement) {
    return measurement.errors() == 0 && measurement.operations() > 0;
  }
}
