package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;

/** The {@link LegacyBackup} of each group for which a client has recently asked. */
public final class LegacyBackups {

  /** An unused backup expires after this many election timeouts. */
  private static final int KEPT_TIMEOUTS = 32;

  private final Config config;
  private final KernelClock clock;
  private final Function<Long, @Nullable GroupSchedule> groups;
  private final BlockReader reads;
  private final Prng names;
  private final List<GroupSchedule> copied = new ArrayList<>();

  LegacyBackups(
      Config config,
      KernelClock clock,
      Function<Long, @Nullable GroupSchedule> groups,
      BlockReader reads,
      Prng names) {
    this.config = config;
    this.clock = clock;
    this.groups = groups;
    this.reads = reads;
    this.names = names;
  }

  /** A group's latest backup, which may have ended; null if there is none. */
  public @Nullable LegacyBackup find(long group) {
    GroupSchedule target = groups.apply(group);
    return target == null ? null : target.backup;
  }

  /**
   * Starts a backup, which replaces the group's previous one.
   *
   * @param present gives an empty header for the group's state; null inside an entry
   */
  public void begin(long group, Supplier<@Nullable SnapshotHeader> present) {
    end(group);
    GroupSchedule target = Objects.requireNonNull(groups.apply(group));
    target.backup =
        new LegacyBackup(target.engine, reads, config.memory().chunkBytes(), names.next(), present);
    keep(target.backup);
    if (!copied.contains(target)) {
      copied.add(target);
    }
  }

  /** Discards a group's backup. */
  public void end(long group) {
    GroupSchedule target = groups.apply(group);
    if (target != null && target.backup != null) {
      target.backup.end();
      target.backup = null;
    }
  }

  /** Extends the life of a backup, because its client is active. */
  public void keep(LegacyBackup copy) {
    copy.keepUntil(clock.nowNanos() + KEPT_TIMEOUTS * config.timing().electionTimeoutNanos());
  }

  void poll(long nowNanos) {
    for (int i = copied.size() - 1; i >= 0; i--) {
      LegacyBackup copy = copied.get(i).backup;
      if (copy == null || copy.hasEnded()) {
        copied.remove(i);
      } else if (copy.poll(nowNanos)) {
        clock.requestFlush();
      }
    }
  }
}
