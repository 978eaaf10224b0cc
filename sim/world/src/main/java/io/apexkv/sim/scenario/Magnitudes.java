package io.apexkv.sim.scenario;

import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.sim.event.Luck;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Moment;
import io.apexkv.sim.plan.Program;

/**
 * How hard faults of a kind may strike, in the unit of the kind (see {@link Fault#magnitude}).
 * Magnitudes that are impossible or have no effect are refused.
 *
 * @param least the smallest
 * @param most the largest
 * @param unit what is counted
 */
record Magnitudes(int least, int most, String unit) {

  private static final String WORD = "magnitude";

  /** More makes delays that no time can hold. */
  private static final int SLOWEST_DISK = 100;

  private static final Magnitudes NONE = new Magnitudes(0, 0, "");

  /** Those of a kind, in a cluster of so many nodes. */
  private static Magnitudes of(FaultKind kind, int nodes) {
    return switch (kind) {
      case DROP, DUPLICATE, DELAY, REORDER, BIT_FLIP ->
          new Magnitudes(1, Luck.MILLION, "frames in a million");
      case PARTITION, ONE_WAY_PARTITION ->
          new Magnitudes(0, nodes, "the node that reaches both sides, or 0");
      case CRASH, POWER_LOSS ->
          new Magnitudes(0, Moment.values().length - 1, "the number of a moment");
      case PAUSE -> new Magnitudes(0, 1, "1: within a batch");
      case DISK_ERROR -> new Magnitudes(0, 2, "1: only a sync fails; 2: a snapshot is misread");
      case CLOCK_DRIFT ->
          new Magnitudes(
              -Fault.MAX_DRIFT_PER_MILLION, Fault.MAX_DRIFT_PER_MILLION, "parts in a million");
      case CLOCK_STEP -> new Magnitudes(-Integer.MAX_VALUE, Integer.MAX_VALUE, "milliseconds");
      case SLOW_DISK -> new Magnitudes(0, SLOWEST_DISK, "a factor; 0: it completes nothing");
      case LATE_ENGINE, CRASH_RECOVERING, SLOW_LINK ->
          new Magnitudes(1, Integer.MAX_VALUE, "microseconds");
      case HOARD_SESSIONS -> new Magnitudes(1, 1000, "sessions at once; 1: each is used once");
      case DEPOSE, CRASH_ELECTING -> new Magnitudes(0, Integer.MAX_VALUE, "microseconds");
      case CLIENT_PARTITION, CONNECTION_RESET, CRASH_WRITING, STOP, SWIZZLE, RING -> NONE;
      case DISK_FULL -> new Magnitudes(0, Integer.MAX_VALUE, "the size of the disk in KiB, or 0");
      case UPGRADE ->
          new Magnitudes(
              Program.HELD.allowedLevel(),
              Program.CURRENT.allowedLevel(),
              "the highest level that the new process allows");
      case UNEVEN_MEMORY, TRANSFER, DAMAGE, GROUP_CUT, ALTER -> NONE;
      case RESTORE, LEAVE, DESTROY, REPLACE, WIPE, REFOUND -> NONE;
      case JOIN, ZONE -> new Magnitudes(0, 9, "the number of a zone, or 0");
      case WEIGHT -> new Magnitudes(1, ServerRow.MAX_VIRTUAL_NODES, "points on the ring");
      case COPIES -> new Magnitudes(1, ClusterMap.Policy.MAX_COPIES, "replicas of a partition");
      case DEAD_AFTER ->
          new Magnitudes(
              (int) ClusterMap.Policy.MIN_DEAD_AFTER_MILLIS, Integer.MAX_VALUE, "milliseconds");
      case STRANGER ->
          new Magnitudes(
              0,
              2,
              "0 for a stranger with an identity, 1 for one without, 2 for one that never ran");
      case DOWNTIME -> new Magnitudes(1, Integer.MAX_VALUE, "milliseconds");
      case OLD_DISK -> new Magnitudes(0, Integer.MAX_VALUE, "milliseconds");
    };
  }

  /** Reads {@code magnitude N}, which may be missing where 0 is a magnitude. Damage has words. */
  static int read(WordReader words, FaultKind kind, int nodes) {
    if (kind == FaultKind.DAMAGE) {
      return DamageParser.read(words).magnitude();
    }
    Magnitudes allowed = of(kind, nodes);
    if (!words.take(WORD)) {
      if (allowed.least > 0) {
        throw words.wrongNext("'" + WORD + "' and " + allowed.expected());
      }
      return 0;
    }
    if (allowed.equals(NONE)) {
      throw words.wrong(WORD, "none: " + ValueFormats.label(kind) + " has no magnitude");
    }
    return readNumber(words, kind, nodes);
  }

  /** Reads the number alone. */
  static int readNumber(WordReader words, FaultKind kind, int nodes) {
    Magnitudes allowed = of(kind, nodes);
    return ValueFormats.wide(allowed.least, allowed.most, allowed.expected())
        .read(words)
        .intValue();
  }

  private String expected() {
    return "a whole number from " + least + " to " + most + " (" + unit + ")";
  }
}
