package io.apexkv.sim.mutants;

import java.util.List;
import java.util.Set;

/** Mutants that give correct answers, but at an unbounded cost. */
final class CostMutants {

  private static final String KERNEL = "io.apexkv.kernel.";
  private static final String COST_RULE =
      "Cost follows the request and its answer (simulation.md).";
  private static final String STALL_RULE = "Long work does not hold the log (simulation.md).";

  static final List<Mutant> ALL =
      List.of(
          mutant(
              312,
              "yield-waits-for-heartbeat",
              "After an entry yields, the log waits for the next input.",
              STALL_RULE,
              new Edit(KERNEL + "replica.Applier", "isApplied || canResume()", "false")),
          mutant(
              360,
              "keys-read-values",
              "A key-only scan reads large values.",
              COST_RULE,
              new Edit(
                  KERNEL + "store.lsm.PageBuilder",
                  "withValues && item.isTruncated()",
                  "item.isTruncated()")),
          mutant(
              361,
              "tombstones-stay",
              "Tombstones that scans keep skipping are not compacted.",
              COST_RULE,
              new Edit(
                  KERNEL + "store.lsm.ScanStatistics",
                  "skips * SKIP_WORK_BYTES >= costBytes",
                  "false")),
          mutant(
              362,
              "serial-lookups",
              "A long transaction reads its cold keys one at a time.",
              STALL_RULE,
              new Edit(
                  KERNEL + "state.MultiGet",
                  "knobs.allows(Knob.MULTI_GET_LOOKUPS, lookups)",
                  "lookups == 0")),
          mutant(
              363,
              "leases-end-in-one-entry",
              "One entry expires all due MVCC leases.",
              STALL_RULE,
              new Edit(KERNEL + "mvcc.MvccMaintenance", "!isBounded ||", "true ||")),
          mutant(
              364,
              "comparison-holds-the-log",
              "A range comparison scans inside its log entry.",
              STALL_RULE,
              new Edit(
                  "io.apexkv.client.history.TransactionCall", "clause.comparesRange()", "false")),
          mutant(
              365,
              "unbounded-collection",
              "One entry collects all compacted revisions.",
              STALL_RULE,
              new Edit(
                  KERNEL + "mvcc.VersionCollector",
                  "!context.knobs.hasLeft(Knob.MVCC_GC_CHANGES, left)",
                  "false")),
          mutant(
              366,
              "quorum-keys-read-values",
              "A key-only quorum scan reads large values.",
              COST_RULE,
              new Edit(KERNEL + "quorum.RegisterOp", "needsValue ? 0 : STAMP_ONLY", "0")),
          mutant(
              367,
              "unbounded-expiry",
              "One entry deletes all expired keys.",
              STALL_RULE,
              new Edit(KERNEL + "state.DueKeys", "isWithinBatch(keys)", "true")),
          mutant(
              368,
              "apply-lag-expires-leases",
              "Leases expire while their renewals wait behind a long entry.",
              STALL_RULE,
              new Edit(
                  KERNEL + "raft.OutageTracker",
                  "appliedIndex < commitIndex && !isResetting",
                  "false")),
          mutant(
              369,
              "counts-are-not-cached",
              "Each Range with a limit counts all keys again.",
              COST_RULE,
              new Edit(
                  KERNEL + "mvcc.HeadScan",
                  "isInGap && KeySpan.compare(position, end) < 0",
                  "false")),
          mutant(
              430,
              "length-reads-value",
              "A request for a value's length reads the value.",
              COST_RULE,
              new Edit(KERNEL + "replica.AsyncReads", "engine.readMetadata(", "engine.read(")),
          mutant(
              431,
              "key-count-misses-writes",
              "A cached key count ignores later writes.",
              COST_RULE,
              new Edit(KERNEL + "store.KeyCounter", "keys += addedKeys;", "")));

  private CostMutants() {}

  private static Mutant mutant(int number, String name, String bug, String rule, Edit edit) {
    return new Mutant(number, name, bug, rule, List.of(edit), Set.of(), Checker.COST);
  }
}
