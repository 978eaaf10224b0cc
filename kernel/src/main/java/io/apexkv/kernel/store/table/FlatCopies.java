package io.apexkv.kernel.store.table;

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

/** The {@link FlatCopy} of each group for which a client has asked lately. */
public final class FlatCopies {

  /** Election timeouts. */
  private static final int KEPT_TIMEOUTS = 32;

  private final Config config;
  private final KernelClock clock;
  private final Function<Long, @Nullable TieredGroup> groups;
  private final BlockReads reads;
  private final Prng names;
  private final List<TieredGroup> copied = new ArrayList<>();

  FlatCopies(
      Config config,
      KernelClock clock,
      Function<Long, @Nullable TieredGroup> groups,
      BlockReads reads,
      Prng names) {
    this.config = config;
    this.clock = clock;
    this.groups = groups;
    this.reads = reads;
    this.names = names;
  }

  /** The last one of a group, which may have ended; null if there is none. */
  public @Nullable FlatCopy find(long group) {
    TieredGroup of = groups.apply(group);
    return of == null ? null : of.flat;
  }

  /**
   * Begins one in the place of the last.
   *
   * @param present gives an empty header for the group's state; null inside an entry
   */
  public void begin(long group, Supplier<@Nullable SnapshotHeader> present) {
    end(group);
    TieredGroup of = Objects.requireNonNull(groups.apply(group));
    of.flat = new FlatCopy(of.engine, reads, config.memory().chunkBytes(), names.next(), present);
    keep(of.flat);
    if (!copied.contains(of)) {
      copied.add(of);
    }
  }

  /** Forgets the last one. */
  public void end(long group) {
    TieredGroup of = groups.apply(group);
    if (of != null && of.flat != null) {
      of.flat.end();
      of.flat = null;
    }
  }

  /** Its client is still there. */
  public void keep(FlatCopy copy) {
    copy.keepUntil(clock.nowNanos() + KEPT_TIMEOUTS * config.timing().electionTimeoutNanos());
  }

  /** Returns whether any has more to do at once. */
  boolean flush(long nowNanos) {
    boolean hasMore = false;
    for (int i = copied.size() - 1; i >= 0; i--) {
      FlatCopy copy = copied.get(i).flat;
      if (copy == null || copy.hasEnded()) {
        copied.remove(i);
      } else {
        hasMore |= copy.flush(nowNanos);
      }
    }
    return hasMore;
  }
}
