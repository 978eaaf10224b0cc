package io.apexkv.sim.mutants;

import io.apexkv.sim.plan.FaultKind;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/** Kinds of faults that reveal the same sort of bug. */
@SuppressWarnings("ImmutableEnumChecker") // the list is a List.of
public enum FaultFamily {
  PARTITION(
      "P",
      FaultKind.PARTITION,
      FaultKind.ONE_WAY_PARTITION,
      FaultKind.DEPOSE,
      FaultKind.SWIZZLE,
      FaultKind.RING,
      FaultKind.GROUP_CUT),
  /** Changes of the cluster belong here too, because leaders hand over in them. */
  CRASH(
      "C",
      FaultKind.CRASH,
      FaultKind.CRASH_WRITING,
      FaultKind.CRASH_RECOVERING,
      FaultKind.CRASH_ELECTING,
      FaultKind.STOP,
      FaultKind.TRANSFER,
      FaultKind.OLD_DISK,
      FaultKind.RESTORE,
      FaultKind.STRANGER,
      FaultKind.DISK_ERROR,
      FaultKind.UNEVEN_MEMORY,
      FaultKind.JOIN,
      FaultKind.LEAVE,
      FaultKind.DESTROY,
      FaultKind.REPLACE,
      FaultKind.WIPE,
      FaultKind.ZONE,
      FaultKind.WEIGHT,
      FaultKind.COPIES,
      FaultKind.DEAD_AFTER,
      FaultKind.REFOUND,
      FaultKind.UPGRADE,
      FaultKind.DAMAGE,
      FaultKind.ALTER),
  /** When a process crashes in the simulator, by luck its machine loses power too. */
  POWER_LOSS(
      "L",
      FaultKind.POWER_LOSS,
      FaultKind.DOWNTIME,
      FaultKind.STRANGER,
      FaultKind.UPGRADE,
      FaultKind.DAMAGE,
      FaultKind.ALTER,
      FaultKind.CRASH,
      FaultKind.CRASH_WRITING,
      FaultKind.CRASH_RECOVERING,
      FaultKind.CRASH_ELECTING),
  NOISE(
      "R",
      FaultKind.DROP,
      FaultKind.DUPLICATE,
      FaultKind.DELAY,
      FaultKind.REORDER,
      FaultKind.BIT_FLIP,
      FaultKind.SLOW_LINK),
  DISK("D", FaultKind.SLOW_DISK, FaultKind.LATE_ENGINE, FaultKind.DISK_FULL, FaultKind.DISK_ERROR),
  CLOCK("T", FaultKind.CLOCK_DRIFT, FaultKind.CLOCK_STEP),
  PAUSE("G", FaultKind.PAUSE),
  /** What makes a client ask again, besides leaders that come and go. */
  CLIENT_RETRY("X", FaultKind.CLIENT_PARTITION, FaultKind.CONNECTION_RESET),
  /** Clients that take more than they need. */
  HOARD("H", FaultKind.HOARD_SESSIONS),
  MEMORY("M", FaultKind.UNEVEN_MEMORY),
  /** Disks that went back in time. */
  BACKUP("B", FaultKind.RESTORE, FaultKind.OLD_DISK),
  /** Sectors, files and bits of memory that go bad. */
  DAMAGE("F", FaultKind.DAMAGE, FaultKind.ALTER),
  /** Nodes of another cluster with the same id. */
  STRANGER("I", FaultKind.STRANGER),
  /** Servers that come and go, and replicas that move. */
  SERVERS(
      "S", Arrays.stream(FaultKind.values()).filter(FaultKind::isChange).toArray(FaultKind[]::new));

  /** All faults that can replace one leader by another. */
  static final Set<FaultFamily> LEADER_CHANGES =
      Set.of(PARTITION, CRASH, POWER_LOSS, NOISE, DISK, CLOCK, PAUSE, CLIENT_RETRY);

  private final String letter;
  private final List<FaultKind> kinds;

  FaultFamily(String letter, FaultKind... kinds) {
    this.letter = letter;
    this.kinds = List.of(kinds);
  }

  /** One letter, for tables. */
  public String letter() {
    return letter;
  }

  /** The kinds of faults; some belong to two families. */
  public List<FaultKind> kinds() {
    return kinds;
  }
}
