package io.apexkv.kernel.node;

import io.apexkv.kernel.AdminOrder;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.raft.NodeClock;
import io.apexkv.kernel.store.superblock.Superblock.HardState;
import io.apexkv.kernel.store.wal.Wal;
import java.util.ArrayList;
import java.util.List;

/**
 * Persists each group's offset between log time and this node's wall clock. After a boot, the
 * offset gives the group its {@linkplain io.apexkv.kernel.raft.LogTimeSync dated reading}, and so
 * the downtime.
 *
 * <p>Offsets change only if the wall clock jumps, clocks drift, or a new leader continues from
 * another time, so they rarely cause a superblock write.
 */
final class ClockOffsetSaver {

  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final long CHECK_NANOS = 1_000_000_000;

  /**
   * Offsets are saved this much too low, and kept until they are more than twice as much too low.
   */
  private static final long MARGIN_MILLIS = 50;

  /** The two clocks are not read at the same moment, and each is rounded. */
  private static final long ROUNDING_MILLIS = 2;

  private final Groups groups;
  private final NodeClock clock;
  private final Wal wal;
  private boolean skipsDowntime;
  private long checkAtNanos = TimerQueue.NONE;

  /** Wall clock minus monotonic clock, at the last check. */
  private long skewMillis;

  ClockOffsetSaver(Groups groups, Wal wal) {
    this.groups = groups;
    clock = groups.clock();
    this.wal = wal;
  }

  /** See {@link AdminOrder#SKIP_DOWNTIME}. */
  void skipDowntime() {
    skipsDowntime = true;
  }

  /** Passes the saved offsets to the groups. */
  void recovered(long nowNanos) {
    for (HardState row : wal.notes().hardStates()) {
      Group group = groups.find(row.group());
      if (group != null && row.clockMillis() != HardState.NO_CLOCK && !skipsDowntime) {
        group.time().booted(nowNanos, row.clockMillis());
      }
    }
  }

  /** Saves changed offsets. Runs before the log is staged. */
  void flush(long nowNanos) {
    long skewNowMillis = clock.wallMillis() - nowNanos / NANOS_PER_MILLI;
    boolean hasJumped = Math.abs(skewNowMillis - skewMillis) > MARGIN_MILLIS / 2;
    boolean hasNews = clock.takeNewLeader();
    if (hasNews || hasJumped || nowNanos >= checkAtNanos) {
      skewMillis = skewNowMillis;
      checkAtNanos = nowNanos + CHECK_NANOS;
      save(nowNanos, hasNews);
    }
  }

  long nextDeadlineNanos() {
    return checkAtNanos;
  }

  /**
   * @param hasNewLeader if true, a lowered offset must be durable before the new leader's keys are,
   *     or they could expire early after a crash
   */
  private void save(long nowNanos, boolean hasNewLeader) {
    List<HardState> saved = wal.notes().hardStates();
    List<HardState> rows = null;
    boolean hasFallen = false;
    for (int i = 0; i < saved.size(); i++) {
      HardState row = saved.get(i);
      long millis = toSave(nowNanos, row);
      if (millis != row.clockMillis()) {
        rows = rows == null ? new ArrayList<>(saved) : rows;
        rows.set(i, row.withClock(millis));
        hasFallen |= millis < row.clockMillis();
      }
    }
    if (rows != null) {
      wal.notes().clocks(rows, hasNewLeader && hasFallen);
    }
  }

  private long toSave(long nowNanos, HardState row) {
    Group group = groups.find(row.group());
    long offsetMillis = group == null ? NodeClock.NO_OFFSET : group.time().offsetMillis(nowNanos);
    if (offsetMillis == NodeClock.NO_OFFSET) {
      return HardState.NO_CLOCK;
    }
    long lowByMillis = offsetMillis - row.clockMillis();
    boolean stays = lowByMillis >= -ROUNDING_MILLIS && lowByMillis <= 2 * MARGIN_MILLIS;
    return stays ? row.clockMillis() : offsetMillis - MARGIN_MILLIS;
  }
}
