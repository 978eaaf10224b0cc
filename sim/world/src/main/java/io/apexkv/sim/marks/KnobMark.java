package io.apexkv.sim.marks;

import io.apexkv.kernel.Knob;
import io.apexkv.sim.plan.CorruptionSite;
import io.apexkv.sim.plan.ExtraWorkload;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.KnobOverride;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.PlannedDamage;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The mark that a run hits when a kernel reaches the limit of a lowered {@link Knob}. */
public record KnobMark(Knob knob) implements Mark {

  public static final List<KnobMark> ALL = Stream.of(Knob.values()).map(KnobMark::new).toList();

  private static final String PREFIX = "limit ";

  /** The knob that a mark's label names, if any. A stored campaign may name a removed knob. */
  public static Optional<String> knobLabel(String markLabel) {
    return markLabel.startsWith(PREFIX)
        ? Optional.of(markLabel.substring(PREFIX.length()))
        : Optional.empty();
  }

  @Override
  public String label() {
    return PREFIX + KnobOverride.label(knob);
  }

  @Override
  public String story() {
    return "a node reached this lowered limit; its default is " + knob.defaultValue();
  }

  @Override
  public boolean isEnabledBy(Plan plan) {
    return isUsedIn(plan) && plan.cluster().lowers(knob);
  }

  @Override
  public int withinSeeds() {
    return switch (knob) {
      case REPAIR_LARGE_LOSS_BYTES,
          NODE_WATCHES,
          QUORUM_RESPONSE_QUEUE,
          TTL_RESET_OUTAGES,
          MVCC_EXPIRED_KEYS,
          LEARNER_REPLAY_BYTES,
          MVCC_COUNT_CACHE_BYTES,
          QUORUM_CONCURRENT_SCANS,
          QUORUM_LIST_QUEUE,
          QUORUM_DISK_READS,
          ANTI_ENTROPY_FETCH_BYTES,
          REPAIR_ROUND_GROUPS,
          INDEX_SEARCH_TABLES,
          REPAIR_PATCH_BYTES,
          REPAIR_CONCURRENT_GAPS,
          REPAIR_CONCURRENT_PAGES,
          INDEX_INLINE_BYTES,
          INDEX_SEARCH_BLOCKS,
          MULTI_GET_LOOKUPS,
          READ_TXN_BYTES,
          TXN_PREFETCH_BYTES,
          LEASE_BATCH_KEYS,
          EXPIRY_AHEAD_KEYS,
          LEASE_AHEAD_KEYS,
          RANGE_GARBAGE_RANGES,
          MVCC_COUNT_RECENT_KEYS,
          MVCC_JOIN_LOOKUPS,
          SNAPSHOT_TRIM_BYTES,
          SCAN_RECORDING_MILLIS,
          APPLY_AHEAD_KEYS,
          TXN_PREFETCH_WAIT_BYTES ->
          300;
      // Too rare to be required of a campaign.
      case BACKUP_BACKLOG_BYTES, REPAIR_UNFILTERED_BYTES, PENDING_REQUESTS -> Integer.MAX_VALUE;
      default -> 50;
    };
  }

  /** Whether a plan runs the code that the knob limits. */
  public boolean isUsedIn(Plan plan) {
    return needs().test(plan);
  }

  private Predicate<Plan> needs() {
    Predicate<Plan> quorum = plan -> plan.workload().keyspaceClients() > 0;
    return switch (knob) {
      case APPLY_BYTES,
          PENDING_REQUESTS,
          APPLY_BACKLOG_ENTRIES,
          APPLY_READ_BYTES,
          READ_BURST_BYTES,
          READ_TURN_BYTES,
          READ_CHECKED_ENTRIES,
          SNAPSHOT_SAVE_BYTES,
          SNAPSHOT_LOAD_BYTES ->
          Needs.NOTHING;
      case REPAIR_LARGE_LOSS_BYTES ->
          Needs.RANGE_REPAIRS.and(quorum).and(KnobMark::hasOnlyRepairableTables);
      case BACKUP_BACKLOG_BYTES -> Needs.any(FaultKind.RESTORE);
      // The watches of tenants may be refused, but those of the watch clients must begin.
      case NODE_WATCHES -> Needs.clients(ExtraWorkload.WATCHES).negate().and(Plan::hasUsers);
      case SNAPSHOT_TRIM_BYTES -> Needs.SNAPSHOTS;
      case MVCC_JOIN_LOOKUPS -> Needs.HISTORY.and(Needs.TABLES);
      case LEARNER_REPLAY_BYTES -> Needs.MOVES;
      case INFLIGHT_APPENDS, LOG_RETENTION_CHUNKS, SNAPSHOT_FETCH_QUEUE -> Needs.PEERS;
      case EXPIRY_BATCH_KEYS, WATCH_FLUSH_BYTES, WATCH_TURN_BYTES -> Needs.TRANSACTIONS;
      // An atomic scan needs the changes since its first page.
      case SCAN_RECORDING_MILLIS ->
          Needs.clients(ExtraWorkload.SCANS)
              .and(Needs.clients(ExtraWorkload.ATOMIC_SCANS).negate());
      case SCAN_PAGE_BYTES -> Needs.TRANSACTIONS.or(quorum);
      case DIGEST_PAGE_KEYS, DIGEST_PAGE_BYTES, SCRUB_READ_BLOCKS, REPAIR_ROUND_GROUPS ->
          Needs.any(FaultKind.DAMAGE, FaultKind.ALTER);
      case APPLY_AHEAD_KEYS,
          MEMTABLE_FLUSH_BYTES,
          MEMTABLE_EVICTIONS,
          COMPACTION_BYTES,
          COMPACTION_URGENT_RUNS,
          TABLE_SECTION_KEYS,
          TABLE_SECTION_BLOCKS,
          INFLIGHT_BLOCK_READS,
          BLOCK_DELIVERY_BYTES,
          LOOKUP_BYTES,
          PINNED_BYTES,
          PINNED_VALUE_BYTES,
          CONCURRENT_RANGE_READS,
          RANGE_PAGE_KEYS,
          RANGE_PAGE_BLOCKS,
          RANGE_PAGE_PASSES,
          BACKGROUND_SLICE_BYTES,
          RANGE_PASS_SKIPS,
          RANGE_COMPACTION_SKIPS,
          RANGE_GARBAGE_RANGES,
          TOMBSTONE_EVICTION_QUEUE,
          REPAIR_EVICTED_TOMBSTONES,
          RANGE_TOMBSTONE_BYTES ->
          Needs.TABLES;
      case INDEX_SEARCH_TABLES, INDEX_SEARCH_BLOCKS ->
          Needs.TABLES.and(Needs.TRANSACTIONS.or(quorum));
      case REPAIR_PAGE_BYTES,
          REPAIR_UNFILTERED_BYTES,
          REPAIR_PATCH_BYTES,
          REPAIR_CONCURRENT_GAPS,
          REPAIR_CONCURRENT_PAGES ->
          Needs.RANGE_REPAIRS;
      case INDEX_INLINE_BYTES -> Needs.TABLES.and(Needs.TRANSACTIONS);
      case TTL_RESET_OUTAGES -> Needs.clients(ExtraWorkload.LOCKS);
      case EXPIRY_BATCH_BYTES -> Needs.TRANSACTIONS;
      case TXN_PREFETCH_BYTES, TXN_PREFETCH_WAIT_BYTES ->
          Needs.TABLES.and(Needs.clients(ExtraWorkload.HIDDEN_KEYS));
      case EXPIRY_CHECK_KEYS,
          MULTI_GET_LOOKUPS,
          READ_TXN_BYTES,
          LEASE_BATCH_KEYS,
          EXPIRY_AHEAD_KEYS,
          LEASE_AHEAD_KEYS ->
          Needs.TABLES.and(Needs.TRANSACTIONS);
      case MVCC_CONCURRENT_READS,
          MVCC_PAGE_BYTES,
          MVCC_INLINE_BYTES,
          MVCC_PAGE_VISITS,
          MVCC_CURSOR_BYTES,
          MVCC_SEGMENT_KEYS,
          MVCC_COUNT_CACHE_BYTES,
          MVCC_COUNT_RECENT_KEYS,
          MVCC_GC_CHANGES,
          MVCC_DROP_ITEMS,
          MVCC_EXPIRED_LEASES,
          MVCC_EXPIRED_KEYS ->
          Needs.HISTORY;
      // These limits often end the check of hot keys, so few plans have them.
      case READ_PLAN_BYTES, TXN_COORDINATOR_BYTES ->
          Needs.clients(ExtraWorkload.CROSS_PARTITION).and(plan -> plan.seed() % 5 == 0);
      case READ_PAGE_BYTES, TXN_SLICE_CLAUSES -> Needs.clients(ExtraWorkload.CROSS_PARTITION);
      case QUORUM_DISK_READS -> Needs.TABLES.and(quorum);
      case QUORUM_READ_BYTES,
          QUORUM_RESPONSE_QUEUE,
          QUORUM_CONCURRENT_SCANS,
          QUORUM_LIST_QUEUE,
          QUORUM_SORT_KEYS,
          QUORUM_SORTED_WINDOWS,
          QUORUM_GC_ITEMS,
          INFLIGHT_HINTS,
          INFLIGHT_HINT_BYTES,
          ANTI_ENTROPY_FETCH_BYTES ->
          quorum;
      // The smaller disk lacks hundreds of keys, and each list reads a whole page from SSTables.
      // With one key in a list, its pulls would miss the deadline for freeing that disk.
      case ANTI_ENTROPY_LIST_BYTES -> quorum.and(Needs.UNEQUAL_DISKS.and(Needs.TABLES).negate());
    };
  }

  /**
   * After a large loss, a server without an intact peer waits for an operator. So a plan that may
   * corrupt the tables of several servers must not count one sector as a large loss.
   */
  private static boolean hasOnlyRepairableTables(Plan plan) {
    return plan.faults().stream()
        .filter(fault -> fault.kind() == FaultKind.DAMAGE)
        .map(fault -> PlannedDamage.of(fault.magnitude()))
        .allMatch(damage -> damage.site() != CorruptionSite.TABLE || damage.isRepairable());
  }
}
