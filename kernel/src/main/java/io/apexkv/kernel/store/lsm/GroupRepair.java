package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.BucketDigests;
import io.apexkv.kernel.store.CopiedPage;
import io.apexkv.kernel.store.DamagedRange;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.SalvagePolicy;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import io.apexkv.kernel.store.lsm.version.ApplyPosition;
import io.apexkv.kernel.store.lsm.version.LsmVersion;
import io.apexkv.kernel.store.lsm.version.SortedRun;
import io.apexkv.kernel.store.lsm.version.VersionSet;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/**
 * The repairs of one group's corrupt tables, and the log entry that waits for them. It also reads
 * the pages that other replicas need for their repairs.
 */
public final class GroupRepair {
  private final LsmEngine engine;
  private final LsmDiskTier diskTier;
  private final RangePageReader pages;
  private final VersionSet versions;
  private final ReadScheduler scheduler;
  private final Knobs knobs;
  private final int chunkBytes;

  /** Oldest run first, because a patch depends on the older runs. */
  private final List<TableRepair> tables = new ArrayList<>();

  private final List<Runnable> blocked = new ArrayList<>();
  private final List<KeySpan> givenUp = new ArrayList<>();
  private @Nullable GapDrop drop;
  private long givenUpIndex;
  private @Nullable SalvagePolicy policy;
  private List<Integer> peers = List.of();
  private boolean hasCorruptTables;
  private boolean isStuck;

  /**
   * Whether a table was replaced since an entry last failed. Its next failure may be a late read of
   * that table.
   */
  private boolean hasRewritten;

  private boolean mayBeStale;
  private long progress;
  private long peerRepairsUntilNanos = Long.MIN_VALUE;

  GroupRepair(LsmEngine engine, LsmDiskTier diskTier, ReadScheduler scheduler, int chunkBytes) {
    this.engine = engine;

    this.diskTier = diskTier;
    this.scheduler = scheduler;
    this.chunkBytes = chunkBytes;
    versions = engine.versions();
    knobs = scheduler.reads().knobs();
    pages = new RangePageReader(engine, diskTier, tables, knobs, chunkBytes);
  }

  public long group() {
    return versions.group();
  }

  public LsmVersion version() {
    return versions.current();
  }

  public ApplyPosition position() {
    return engine.position();
  }

  /** Starts, advances and ends repairs; returns whether more work is ready. */
  boolean poll() {
    long before = progress;
    boolean hasEnded = tables.removeIf(TableRepair::hasEnded);
    hasRewritten |= hasEnded;
    startRepairs();
    for (TableRepair table : tables) {
      if (!table.isSurveyed()) {
        table.survey();
        break;
      }
    }
    for (GapPatch patch : openPatches()) {
      if (hasGivenUp() && !patch.awaitsAnyOf(peers)) {
        givenUp.forEach(span -> patch.giveUp(span, policy));
      }
      progress += patch.advance() ? 1 : 0;
    }
    if (hasEnded || !hasCorruptTables || mayBeStale) {
      mayBeStale = false;
      progress++;
      List<Runnable> retries = List.copyOf(blocked);
      blocked.clear();
      retries.forEach(Runnable::run);
    }
    if (!hasCorruptTables) {
      isStuck = false;
    }
    return progress > before;
  }

  private void startRepairs() {
    hasCorruptTables = false;
    LsmVersion current =
        versions.isInvalid() || engine.isDropped() ? LsmVersion.none() : versions.current();
    for (SortedRun run : current.runs()) {
      for (int i = 0; i < run.tables().size(); i++) {
        if (versions.isDamaged(run.tables().get(i).file())) {
          hasCorruptTables = true;
          if (!hasRepair(run.tables().get(i)) && engine.isSettled(run)) {
            tables.add(new TableRepair(engine, run, i, scheduler.reads(), chunkBytes));
          }
        }
      }
    }
    tables.sort(Comparator.comparingInt(table -> -current.positionOf(table.run)));
  }

  private boolean hasRepair(SsTable table) {
    for (TableRepair each : tables) {
      if (each.table.sequence() == table.sequence()) {
        return true;
      }
    }
    return false;
  }

  /** Called when a table of the current version is found to be corrupt. */
  void corruptionFound() {
    hasCorruptTables = true;
    progress++;
  }

  /** Whether it needs to be polled. */
  public boolean isActive() {
    return hasCorruptTables || isBlocked();
  }

  /** The patches that are being fetched. */
  public List<GapPatch> openPatches() {
    List<GapPatch> open = new ArrayList<>();
    int busy = 0;
    for (TableRepair table : admitted()) {
      for (GapPatch patch : table.patches) {
        if (patch.rest() != null && knobs.allows(Knob.REPAIR_CONCURRENT_GAPS, busy)) {
          open.add(patch);
          busy += patch.isBackedOff() ? 0 : 1;
        }
      }
    }
    return open;
  }

  /** The first repairs, until those that still advance could take too much heap. */
  private List<TableRepair> admitted() {
    List<TableRepair> admitted = new ArrayList<>();
    long bytes = 0;
    for (TableRepair table : tables) {
      if (!table.hasEnded() && knobs.allows(Knob.REPAIR_PATCH_BYTES, bytes)) {
        admitted.add(table);
        bytes += table.isBackedOff() ? 0 : table.table.itemBytes();
      }
    }
    return admitted;
  }

  /** A repair that only needs its table to be rewritten; null if there is none. */
  @Nullable
  TableRepair patched() {
    for (TableRepair table : tables) {
      if (table.isPatched()) {
        return table;
      }
    }
    return null;
  }

  /** Restarts the repairs of newer runs, whose local pages may have cached blocks of this table. */
  void rewritten(TableRepair done) {
    for (TableRepair newer : tables.subList(tables.indexOf(done), tables.size())) {
      if (newer.run != done.run && !done.patches.isEmpty()) {
        newer.restartPatches();
      }
    }
    done.cancel();
  }

  // Progress.

  /** A counter that grows with each step of a repair. */
  public long progress() {
    return progress;
  }

  void progressed() {
    progress++;
  }

  /** Whether some repair advances without a further page from a peer. */
  public boolean hasLocalWork() {
    return isSurveying() || (hasHeldPage() && !isBlocked());
  }

  private boolean isSurveying() {
    boolean isSurveying = tables.isEmpty();
    for (TableRepair table : tables) {
      isSurveying |= !table.isSurveyed();
    }
    return isSurveying;
  }

  /** Whether a peer that is ahead has an intact copy of some gap. */
  public boolean hasHeldPage() {
    for (GapPatch patch : openPatches()) {
      if (patch.hasHeldPage()) {
        return true;
      }
    }
    return false;
  }

  public void dropHeldPages() {
    tables.forEach(table -> table.patches.forEach(GapPatch::dropHeldPage));
  }

  public void setStuck(boolean stuck) {
    isStuck = stuck;
  }

  public boolean isStuck() {
    return isStuck;
  }

  /** See {@link DiskTier#awaitRepair}. */
  void await(Runnable retry) {
    blocked.add(retry);
    mayBeStale |= hasRewritten;
    hasRewritten = false;
  }

  /** Whether the group's next entry waits for a repair. */
  public boolean isBlocked() {
    return !blocked.isEmpty();
  }

  // Damaged ranges.

  boolean isInGap(ByteBuffer key, int offset, int length) {
    for (int i = 0; i < tables.size(); i++) {
      for (GapPatch patch : tables.get(i).patches) {
        if (patch.gap().mayContain(key, offset, length)) {
          return true;
        }
      }
    }
    return false;
  }

  List<DamagedRange> damagedRanges() {
    List<DamagedRange> ranges = new ArrayList<>();
    boolean isLost = isLost();
    for (TableRepair table : tables) {
      for (GapPatch patch : table.patches) {
        KeySpan rest = patch.rest();
        if (rest != null) {
          ranges.add(new DamagedRange(group(), rest, isStuck, isLost));
        }
      }
    }
    return ranges;
  }

  /** Takes a peer's partial page. */
  public void offerPartial(int peer, RangePage page) {
    splitPatchesAt(page.gapEnd());
    openPatches().forEach(patch -> patch.offerPartial(peer, page));
  }

  /** Sets the servers that may have an intact copy. No key is lost before all have responded. */
  public void setPeers(List<Integer> servers) {
    peers = servers;
  }

  private boolean isLost() {
    boolean isLost = isStuck && !isBlockedBehindPeer();
    for (GapPatch patch : openPatches()) {
      isLost &= !patch.awaitsAnyOf(peers);
    }
    return isLost;
  }

  /** Whether a peer has applied the entry that is blocked here. Its results must not change. */
  public boolean isBlockedBehindPeer() {
    boolean isBehind = false;
    for (GapPatch patch : openPatches()) {
      isBehind |= patch.isBehindAnyOf(peers);
    }
    return isBehind && isBlocked() && !hasGivenUp();
  }

  /** A peer's gap ends at this key, so the keys from there on are fetched independently. */
  private void splitPatchesAt(ByteBuffer key) {
    for (TableRepair table : tables) {
      for (int i = 0; i < table.patches.size(); i++) {
        GapPatch upper = table.patches.get(i).split(key);
        if (upper != null) {
          table.patches.add(i + 1, upper);
        }
      }
    }
  }

  boolean isSalvagingSnapshot() {
    return policy != null && hasGivenUp();
  }

  void giveUpAll(long index, SalvagePolicy newPolicy) {
    giveUp(KeySpan.ALL, index);
    policy = newPolicy;
  }

  /** See {@link io.apexkv.kernel.store.Engine#giveUp}. */
  void giveUp(KeySpan span, long index) {
    if (!hasGivenUp()) {
      givenUp.clear();
      policy = null;
    }
    givenUpIndex = Math.max(givenUpIndex, index);
    if (!givenUp.contains(span)) {
      givenUp.add(span);
    }
  }

  /**
   * Does a step of a {@link GapDrop} for the first open gap.
   *
   * @return false if that would take too much heap
   */
  public boolean dropGaps(BucketDigests digests) {
    if (patched() != null) {
      return true; // its rewrite frees heap first
    }
    for (TableRepair table : tables) {
      for (GapPatch patch : table.patches) {
        if (patch.rest() != null && !table.hasEnded()) {
          drop = drop != null && drop.isOf(patch) ? drop : new GapDrop(table, patch, digests);
          return drop.step();
        }
      }
    }
    drop = null;
    return true;
  }

  /** Whether a table is missing, truncated, or has lost far more than a block. */
  public boolean hasLargeLoss() {
    for (TableRepair each : tables) {
      if (each.isLargeLoss() || versions.isTruncated(each.table)) {
        return true;
      }
    }
    return false;
  }

  /** Reads the first page of a range, in which values may be truncated. */
  void scanKeys(KeySpan span, LsmVersion runs, Consumer<@Nullable CopiedPage> then) {
    int maxKeys = knobs.get(Knob.QUORUM_GC_ITEMS);
    LsmVersion files = versions.current();
    files.retain();
    diskTier.scan(
        runs,
        new PageBuilder(span, maxKeys, chunkBytes / 8, Long.MIN_VALUE, false, knobs),
        page -> {
          files.release();
          then.accept(page);
        });
  }

  /** Visits the secondary index of a table. */
  @SuppressWarnings("ReferenceEquality") // the indexes of two tables may have equal offsets
  void scanIndex(SsTable table, Engine.IndexVisitor visitor) {
    new SecondaryIndexScan(
            scheduler, versions.current(), index -> index == table.secondaryIndex(), false, visitor)
        .resume();
  }

  boolean hasGivenUp() {
    return position().index() < givenUpIndex;
  }

  // Pages.

  /** Records that a peer is repairing. If it is blocked, it may be this replica's only source. */
  public void peerRepairsUntil(long nanos) {
    peerRepairsUntilNanos = nanos;
  }

  void expirePeerRepairs(long nowNanos) {
    peerRepairsUntilNanos =
        nowNanos < peerRepairsUntilNanos ? peerRepairsUntilNanos : Long.MIN_VALUE;
  }

  boolean isPeerRepairing() {
    return peerRepairsUntilNanos != Long.MIN_VALUE;
  }

  /** Reads the first page of a range for a peer. The callback gets null if the peer must retry. */
  public void read(KeySpan span, Consumer<@Nullable RangePage> then) {
    long generation = versions.generation();
    long corruptions = versions.corruptions();
    LsmVersion runs = versions.current();
    Consumer<@Nullable RangePage> orUnavailable =
        page ->
            then.accept(
                page == null
                        && corruptions == versions.corruptions()
                        && runs.equals(versions.current())
                    ? RangePage.unavailable(position().index(), span)
                    : page);
    read(
        span,
        runs,
        page -> {
          if (page != null
              || isSurveying()
              || hasGivenUp()
              || generation != versions.generation()) {
            then.accept(page);
          } else {
            pages.readAroundGaps(span, orUnavailable);
          }
        });
  }

  void read(KeySpan span, LsmVersion runs, Consumer<@Nullable RangePage> then) {
    pages.read(span, runs, null, then);
  }
}
