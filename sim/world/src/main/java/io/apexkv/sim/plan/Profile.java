package io.apexkv.sim.plan;

import static io.apexkv.sim.plan.ExtraWorkload.HIDDEN_KEYS;
import static io.apexkv.sim.plan.ExtraWorkload.INSPECTIONS;
import static io.apexkv.sim.plan.ExtraWorkload.LOCKS;
import static io.apexkv.sim.plan.ExtraWorkload.REDIS_CLAUSES;
import static io.apexkv.sim.plan.ExtraWorkload.REPLICA_READS;
import static io.apexkv.sim.plan.ExtraWorkload.SCANS;
import static io.apexkv.sim.plan.FaultKind.CLIENT_PARTITION;
import static io.apexkv.sim.plan.FaultKind.CLOCK_DRIFT;
import static io.apexkv.sim.plan.FaultKind.CLOCK_STEP;
import static io.apexkv.sim.plan.FaultKind.CRASH;
import static io.apexkv.sim.plan.FaultKind.CRASH_ELECTING;
import static io.apexkv.sim.plan.FaultKind.CRASH_RECOVERING;
import static io.apexkv.sim.plan.FaultKind.CRASH_WRITING;
import static io.apexkv.sim.plan.FaultKind.DELAY;
import static io.apexkv.sim.plan.FaultKind.DEPOSE;
import static io.apexkv.sim.plan.FaultKind.DISK_ERROR;
import static io.apexkv.sim.plan.FaultKind.DISK_FULL;
import static io.apexkv.sim.plan.FaultKind.DOWNTIME;
import static io.apexkv.sim.plan.FaultKind.DROP;
import static io.apexkv.sim.plan.FaultKind.DUPLICATE;
import static io.apexkv.sim.plan.FaultKind.HOARD_SESSIONS;
import static io.apexkv.sim.plan.FaultKind.LATE_ENGINE;
import static io.apexkv.sim.plan.FaultKind.OLD_DISK;
import static io.apexkv.sim.plan.FaultKind.ONE_WAY_PARTITION;
import static io.apexkv.sim.plan.FaultKind.PARTITION;
import static io.apexkv.sim.plan.FaultKind.POWER_LOSS;
import static io.apexkv.sim.plan.FaultKind.REORDER;
import static io.apexkv.sim.plan.FaultKind.RESTORE;
import static io.apexkv.sim.plan.FaultKind.RING;
import static io.apexkv.sim.plan.FaultKind.SLOW_DISK;
import static io.apexkv.sim.plan.FaultKind.SLOW_LINK;
import static io.apexkv.sim.plan.FaultKind.STOP;
import static io.apexkv.sim.plan.FaultKind.STRANGER;
import static io.apexkv.sim.plan.FaultKind.SWIZZLE;
import static io.apexkv.sim.plan.FaultKind.TRANSFER;
import static io.apexkv.sim.plan.FaultTrigger.ANTI_ENTROPY;
import static io.apexkv.sim.plan.FaultTrigger.BACKUP_REQUEST;
import static io.apexkv.sim.plan.FaultTrigger.CAMPAIGNING;
import static io.apexkv.sim.plan.FaultTrigger.CATCHING_UP;
import static io.apexkv.sim.plan.FaultTrigger.COMMITTING;
import static io.apexkv.sim.plan.FaultTrigger.COMPACTED;
import static io.apexkv.sim.plan.FaultTrigger.COORDINATING;
import static io.apexkv.sim.plan.FaultTrigger.DROPPING;
import static io.apexkv.sim.plan.FaultTrigger.ELECTED;
import static io.apexkv.sim.plan.FaultTrigger.FETCHING;
import static io.apexkv.sim.plan.FaultTrigger.FLUSHING;
import static io.apexkv.sim.plan.FaultTrigger.FORWARDING;
import static io.apexkv.sim.plan.FaultTrigger.FULL;
import static io.apexkv.sim.plan.FaultTrigger.HANDING_OVER;
import static io.apexkv.sim.plan.FaultTrigger.HISTORY_REQUEST;
import static io.apexkv.sim.plan.FaultTrigger.INSTALLED;
import static io.apexkv.sim.plan.FaultTrigger.MID_JOB;
import static io.apexkv.sim.plan.FaultTrigger.OFFERED;
import static io.apexkv.sim.plan.FaultTrigger.PATCHING;
import static io.apexkv.sim.plan.FaultTrigger.PURGING;
import static io.apexkv.sim.plan.FaultTrigger.READ_COLLECT;
import static io.apexkv.sim.plan.FaultTrigger.READ_VALIDATE;
import static io.apexkv.sim.plan.FaultTrigger.RECONFIGURING;
import static io.apexkv.sim.plan.FaultTrigger.RECOVERED;
import static io.apexkv.sim.plan.FaultTrigger.REPAIRING;
import static io.apexkv.sim.plan.FaultTrigger.REPLICATING;
import static io.apexkv.sim.plan.FaultTrigger.SCRUBBING;
import static io.apexkv.sim.plan.FaultTrigger.SESSION_CHANGE;
import static io.apexkv.sim.plan.FaultTrigger.SNAPSHOTTING;
import static io.apexkv.sim.plan.FaultTrigger.SUSPECTING;
import static io.apexkv.sim.plan.FaultTrigger.SYNCING;
import static io.apexkv.sim.plan.FaultTrigger.TRUNCATING;
import static io.apexkv.sim.plan.FaultTrigger.TXN_CLEANUP;
import static io.apexkv.sim.plan.FaultTrigger.TXN_COMMIT;
import static io.apexkv.sim.plan.FaultTrigger.TXN_PREPARE;
import static io.apexkv.sim.plan.FaultTrigger.USER_REQUEST;
import static io.apexkv.sim.plan.FaultTrigger.VOTING;
import static io.apexkv.sim.plan.FaultTrigger.WATCH_REQUEST;
import static io.apexkv.sim.plan.SwarmOption.CHOSEN_KEYS;
import static io.apexkv.sim.plan.SwarmOption.COST;
import static io.apexkv.sim.plan.SwarmOption.DAMAGE;
import static io.apexkv.sim.plan.SwarmOption.FULL_MEMORY;
import static io.apexkv.sim.plan.SwarmOption.GOSSIP;
import static io.apexkv.sim.plan.SwarmOption.KEYSPACES;
import static io.apexkv.sim.plan.SwarmOption.LOST_MAJORITY;
import static io.apexkv.sim.plan.SwarmOption.READ_LEASES;
import static io.apexkv.sim.plan.SwarmOption.SALVAGE;
import static io.apexkv.sim.plan.SwarmOption.SMALL_DISKS;
import static io.apexkv.sim.plan.SwarmOption.SMALL_LOG;
import static io.apexkv.sim.plan.SwarmOption.UNEVEN_MEMORY;
import static io.apexkv.sim.plan.SwarmOption.UNSAFE;
import static io.apexkv.sim.plan.SwarmOption.UPGRADE;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.Prng;
import java.util.List;
import java.util.stream.Stream;

/**
 * The subsystem on which a plan concentrates: a small cluster, a dense workload, and short faults
 * that the subsystem's own steps trigger. A profile only chooses the planner's inputs, so {@link
 * Exclusions} and all checks apply as in any plan.
 */
public enum Profile {
  /** Draws all options independently, so it also finds bugs between subsystems. */
  MIXED(new Focus()),
  HISTORY(
      new Focus()
          .always(SwarmOption.HISTORY)
          .sometimes(LOST_MAJORITY, COST)
          .groups(1, 1)
          .alwaysFault(TRANSFER)
          .faults(LATE_ENGINE, DOWNTIME, RESTORE, CLOCK_STEP)
          .aimsAt("feed at the floor", "stream full")
          .steps(HISTORY_REQUEST, COMMITTING, ELECTED, SNAPSHOTTING, FLUSHING, MID_JOB)),
  TABLES(
      new Focus()
          .always(SwarmOption.TABLES, SwarmOption.TRANSACTIONS)
          .sometimes(COST)
          .clients(SCANS, LOCKS)
          .someClients(HIDDEN_KEYS, REDIS_CLAUSES)
          .groups(1, 1)
          .faults(LATE_ENGINE, CRASH_WRITING, POWER_LOSS, DISK_ERROR, TRANSFER)
          .aimsAt("spilled", "merged", "scan continued")
          .steps(FLUSHING, COMPACTED, SNAPSHOTTING, FETCHING)),
  QUORUM(
      new Focus()
          .always(KEYSPACES)
          .sometimes(GOSSIP, DAMAGE)
          .groups(1, 1)
          .fiveNodesPercent(70)
          .alwaysFault(DROP)
          .faults(DELAY, REORDER, DUPLICATE, CLOCK_STEP, ONE_WAY_PARTITION, POWER_LOSS)
          .aimsAt("read repair", "hints delivered")
          .steps(COORDINATING, ANTI_ENTROPY, PURGING, CATCHING_UP)),
  ELECTIONS(
      new Focus()
          .sometimes(UNSAFE, GOSSIP)
          .plainRate(1_200)
          .fiveNodesPercent(50)
          .singleEntries()
          .alwaysFault(DEPOSE, CRASH_ELECTING)
          .faults(ONE_WAY_PARTITION, SWIZZLE, RING, TRANSFER)
          .faults(DROP, DUPLICATE, REORDER, DELAY, OLD_DISK, STRANGER)
          .aimsAt("leader gone before first commit")
          .steps(CAMPAIGNING, VOTING, ELECTED, REPLICATING, TRUNCATING)),
  CROSS_PARTITION(
      new Focus()
          .always(SwarmOption.CROSS_PARTITION)
          .sometimes(FULL_MEMORY)
          .groups(2, 3)
          .faults(DROP, DELAY, DUPLICATE, ONE_WAY_PARTITION, TRANSFER, DEPOSE, RESTORE)
          .aimsAt("transaction inherited")
          .steps(TXN_PREPARE, TXN_COMMIT, TXN_CLEANUP, READ_COLLECT, READ_VALIDATE, REPLICATING)),
  REPAIR(
      new Focus()
          .always(DAMAGE)
          .often(SALVAGE)
          .inHalf(KEYSPACES)
          .anyData()
          .faults(DELAY, DROP, CRASH_RECOVERING, POWER_LOSS)
          .aimsAt("damage found", "damage repaired")
          .steps(REPAIRING, PATCHING, SCRUBBING, FETCHING)),
  USERS(
      new Focus()
          .inHalf(SwarmOption.HISTORY, KEYSPACES)
          .clients(ExtraWorkload.USERS, INSPECTIONS)
          .limits(Profile::withFewSessionsInHalf)
          .alwaysFault(CRASH, POWER_LOSS)
          .faults(ONE_WAY_PARTITION, SLOW_LINK, DELAY)
          .aimsAt("request beyond rights")
          .steps(USER_REQUEST, FORWARDING, RECOVERED)),
  TRANSACTIONS(
      new Focus()
          .always(SwarmOption.TRANSACTIONS)
          .clients(HIDDEN_KEYS, REDIS_CLAUSES, LOCKS)
          .knobs(Knob.EXPIRY_BATCH_KEYS, Knob.LOG_RETENTION_CHUNKS)
          .limits(Profile::withManySnapshots)
          .alwaysFault(DOWNTIME, POWER_LOSS, PARTITION)
          .faults(CLOCK_STEP, CLOCK_DRIFT, LATE_ENGINE, DEPOSE, TRANSFER)
          .aimsAt("long transaction", "write fenced", "lease ended")
          .steps(REPLICATING, COMMITTING, ELECTED, SNAPSHOTTING, MID_JOB)),
  SNAPSHOTS(
      new Focus()
          .sometimes(SMALL_LOG, CHOSEN_KEYS)
          .anyData()
          .limits(Profile::withManySnapshots)
          .knobs(
              Knob.EXPIRY_BATCH_KEYS,
              Knob.MVCC_GC_CHANGES,
              Knob.LOG_RETENTION_CHUNKS,
              Knob.SNAPSHOT_FETCH_QUEUE)
          .faults(CRASH_WRITING, POWER_LOSS, DISK_ERROR, DROP, DUPLICATE, REORDER, DEPOSE)
          .aimsAt("snapshot loaded", "snapshot fetched")
          .steps(SNAPSHOTTING, OFFERED, FETCHING, INSTALLED)),
  READS(
      new Focus()
          .often(READ_LEASES)
          .sometimes(SwarmOption.HISTORY)
          .often(SwarmOption.TRANSACTIONS)
          .clients(SCANS)
          .someClients(REPLICA_READS)
          .plainRate(1_200)
          .faults(SLOW_LINK, DEPOSE, CLOCK_DRIFT, TRANSFER, ONE_WAY_PARTITION, DELAY, STOP)
          .aimsAt("scan continued")
          .steps(FORWARDING, HANDING_OVER, ELECTED, COMMITTING)),
  MEMBERSHIP(
      new Focus()
          .always(SwarmOption.MEMBERSHIP)
          .sometimes(LOST_MAJORITY)
          .longFaultPhase()
          .alwaysFault(PARTITION)
          .faults(DEPOSE, ONE_WAY_PARTITION, DROP, DELAY, POWER_LOSS, STOP)
          .aimsAt("configuration", "replica created")
          .steps(RECONFIGURING, DROPPING, SUSPECTING, HANDING_OVER, FETCHING)),
  LOG(
      new Focus()
          .sometimes(UNSAFE)
          .oneNodePercent(20)
          .plainRate(1_200)
          .groups(2, 3)
          .alwaysFault(SLOW_DISK, PARTITION)
          .faults(CRASH_WRITING, CRASH_RECOVERING, POWER_LOSS, DISK_ERROR, DEPOSE, DISK_FULL)
          .aimsAt("leader died before quorum", "disk hangs")
          .steps(SYNCING, TRUNCATING, RECOVERED, REPLICATING)),
  WATCHES(
      new Focus()
          .always(SwarmOption.TRANSACTIONS)
          .sometimes(SwarmOption.MEMBERSHIP)
          .clients(ExtraWorkload.WATCHES)
          .someClients(LOCKS, HIDDEN_KEYS)
          .faults(CLIENT_PARTITION, DEPOSE, DELAY, STOP)
          .aimsAt("watch refused")
          .steps(WATCH_REQUEST, COMMITTING, INSTALLED)),
  SESSIONS(
      new Focus()
          .often(SwarmOption.TRANSACTIONS)
          .clients(INSPECTIONS)
          .plainRate(600)
          .floods()
          .limits((limits, prng) -> limits.but().sessionMillis(300 + prng.below(500)).build())
          .faults(HOARD_SESSIONS, CLIENT_PARTITION, DEPOSE, DELAY, CLOCK_STEP)
          .aimsAt("session expired")
          .steps(SESSION_CHANGE, COMMITTING, SNAPSHOTTING)),
  MEMORY(
      new Focus()
          .always(UNEVEN_MEMORY)
          .often(FULL_MEMORY)
          .alsoInPercent(25, SMALL_DISKS)
          .anyData()
          .plainRate(1_200)
          .faults(LATE_ENGINE, HOARD_SESSIONS, POWER_LOSS)
          .aimsAt("memory full")
          .steps(FULL, RECOVERED, FETCHING, FLUSHING)),
  BACKUPS(
      new Focus()
          .anyData()
          .oneNodePercent(20)
          .alwaysFault(RESTORE)
          .faults(TRANSFER, LATE_ENGINE, DOWNTIME)
          .aimsAt("snapshot written")
          .steps(BACKUP_REQUEST, SNAPSHOTTING, COMPACTED)),
  DISK_SPACE(
      new Focus()
          .always(SMALL_DISKS)
          .alsoInPercent(12, FULL_MEMORY, UNEVEN_MEMORY)
          .oneNodePercent(20)
          .sometimes(SMALL_LOG, KEYSPACES)
          .anyData()
          .faults(DISK_FULL, CRASH_WRITING, POWER_LOSS)
          .aimsAt("snapshot written")
          .steps(FULL, SNAPSHOTTING, FLUSHING, FETCHING)),
  FULL_LOG(
      new Focus()
          .always(SMALL_LOG, KEYSPACES)
          .sometimes(DAMAGE)
          .plainRate(1_200)
          .groups(2, 3)
          .alwaysFault(DISK_FULL, CRASH)
          .faults(POWER_LOSS, DEPOSE)
          .aimsAt("read repair")
          .steps(FULL, SNAPSHOTTING, SYNCING)),
  QUORUM_MOVES(
      new Focus()
          .always(KEYSPACES, SwarmOption.MEMBERSHIP)
          .longFaultPhase()
          .groups(1, 1)
          .alwaysFault(PARTITION)
          .faults(DROP, DELAY, REORDER, ONE_WAY_PARTITION, CLOCK_STEP)
          .aimsAt("map changed", "hints delivered")
          .steps(RECONFIGURING, ANTI_ENTROPY, COORDINATING, PURGING)),
  UPGRADES(
      new Focus()
          .always(UPGRADE)
          .sometimes(KEYSPACES, SwarmOption.MEMBERSHIP)
          .anyData()
          .faults(POWER_LOSS, CRASH_WRITING, STOP, DEPOSE)
          .aimsAt("level rose")
          .steps(RECONFIGURING, RECOVERED, SNAPSHOTTING));

  /**
   * A mixed plan costs more, so this gives mixed plans about a third of the CPU time. Some clients
   * choose by the seed modulo 2 or 3, so this is a multiple of neither.
   */
  private static final int MIXED_EVERY = 7;

  /** The largest subsystems have two turns. */
  private static final List<Profile> ROTATION =
      Stream.concat(
              Stream.of(values()).filter(profile -> profile != MIXED),
              Stream.of(HISTORY, TABLES, REPAIR, ELECTIONS, CROSS_PARTITION))
          .toList();

  private final Focus focus;

  Profile(Focus focus) {
    this.focus = focus;
  }

  /** The profile of a plain seed. Seeds take turns, so even a short range has every profile. */
  public static Profile of(long seed) {
    long turn = seed - 1 - Math.floorDiv(seed, MIXED_EVERY);
    return seed % MIXED_EVERY == 0 ? MIXED : ROTATION.get(Math.floorMod(turn, ROTATION.size()));
  }

  /** The planner's input for a seed with this profile. */
  public SwarmConfig config(long seed) {
    return this == MIXED ? SwarmConfig.drawn(seed) : focus.draw(seed, this);
  }

  private static Limits withManySnapshots(Limits limits, Prng unused) {
    return limits.but().keptLogBytes(Planner.MANY_SNAPSHOTS_BYTES).build();
  }

  /** A user's quota is a share of the session limit. */
  private static Limits withFewSessionsInHalf(Limits limits, Prng prng) {
    return prng.chance(1, 2) ? limits.but().sessions(4 + (int) prng.below(4)).build() : limits;
  }

  /** The labels of the marks that show whether its plans reach their subsystem. */
  public List<String> marks() {
    return focus.marks();
  }

  Focus focus() {
    return focus;
  }

  /** The name on the command line: {@code cross-partition}. */
  public String label() {
    return FaultKind.labelOf(name());
  }
}
