package io.apexkv.sim.mutants;

import java.util.List;
import java.util.Set;

/** Mutants of MVCC keyspaces: in the kernel, the Java client, and the watch hub. */
final class RevisionMutants {
  private static final String KERNEL = "io.apexkv.kernel.";
  private static final String CLIENT = "io.apexkv.client.history.";

  private static final Mutant FAILED_COMPARISON_COUNTS =
      new Mutant(
          290,
          "failed-comparison-counts",
          "A transaction without a change makes a revision.",
          "Each revision has a change (history-format.md).",
          List.of(new Edit(KERNEL + "mvcc.VersionWriter", "changes > 0 ? 1 : 0", "1")),
          Set.of(),
          Checker.REVISIONS);

  private static final Mutant SNAPSHOT_OMITS_REVISION =
      new Mutant(
          291,
          "snapshot-omits-revision",
          "A replica that loads a snapshot counts its revisions from the floor again.",
          "All numbers of a keyspace are in its items (history-format.md).",
          List.of(
              new Edit(
                  KERNEL + "store.lsm.LsmEngine",
                  "memtable.load(buffer, offset, length);",
                  "ByteBuffer copy = KeySpan.copyOf(buffer, offset, length); int value ="
                      + " Items.valueOffset(copy, 0); if (Items.keyLength(copy, 0) == 17 &&"
                      + " io.apexkv.kernel.wire.RevisionKeys.isResident(copy, Items.HEADER_BYTES,"
                      + " 17)) copy.putLong(value + 14, Math.max(1, copy.getLong(value + 22)));"
                      + " memtable.load(copy, 0, length);")),
          Set.of(),
          Checker.REVISIONS);

  private static final Mutant RETRY_MAKES_A_REVISION =
      new Mutant(
          292,
          "retry-makes-a-revision",
          "A session keeps no results of a write with history, so a retry runs again.",
          "A write of a session is applied once (history-format.md).",
          List.of(
              new Edit(
                  KERNEL + "state.RevisionEntries",
                  "admission == SessionTable.NEW && session != 0",
                  "false")),
          Set.of(),
          Checker.REVISIONS);

  private static final Mutant REVISIONS_REPEAT_AFTER_RESTORE =
      new Mutant(
          293,
          "revisions-repeat-after-restore",
          "A jump leaves the revision as it is.",
          "No revision is given twice (history-format.md).",
          List.of(new Edit(KERNEL + "mvcc.MvccMaintenance", "jumpVersion != 0", "false")),
          Set.of(FaultFamily.BACKUP, FaultFamily.SERVERS),
          Checker.REVISIONS);

  private static final Mutant VERSION_AT_FLOOR_FREED =
      new Mutant(
          294,
          "version-at-floor-freed",
          "A compaction also frees what the revision after the floor has replaced.",
          "The state at the floor can be read (history-format.md).",
          List.of(
              new Edit(
                  KERNEL + "mvcc.VersionCollector",
                  "metadata.gcProgress, metadata.gcRevision)",
                  "metadata.gcProgress, metadata.gcRevision + 1)")),
          Set.of(),
          Checker.PAST_READS);

  private static final Mutant SHORTCUT_OVERSHOOTS =
      new Mutant(
          295,
          "shortcut-overshoots",
          "A read of the past takes a shortcut that leads beyond its revision.",
          "A read finds the last version up to its revision (history-format.md).",
          List.of(
              new Edit(
                  KERNEL + "mvcc.VersionChain",
                  "version.skip.isBefore(bound)",
                  "version.skip.isNone()")),
          Set.of(),
          Checker.PAST_READS);

  private static final Mutant PAGES_OF_TWO_REVISIONS =
      new Mutant(
          296,
          "pages-of-two-revisions",
          "Each page of a read shows the newest revision, so half of a deletion may show.",
          "The first page fixes the revision of all (history-format.md).",
          List.of(
              new Edit(
                  CLIENT + "RangePaginator",
                  "pinRevision(page.revision(), RevisionClause.WHOLE);",
                  "revision = page.revision();")),
          Set.of(),
          Checker.PAST_READS);

  private static final Mutant DELETION_AT_FLOOR_LOST =
      new Mutant(
          297,
          "deletion-at-floor-lost",
          "A compaction frees the deletions of its own revision.",
          "A watch may begin at the floor (history-format.md).",
          List.of(
              new Edit(
                  KERNEL + "mvcc.VersionCollector",
                  "change.id.revision >= metadata.gcRevision",
                  "change.id.revision > metadata.gcRevision")),
          Set.of(),
          Checker.DURABLE_WATCHES);

  private static final Mutant REVISION_IS_SPLIT =
      new Mutant(
          298,
          "revision-is-split",
          "A feed gives the changes of a page, though their revision continues in the next.",
          "All changes of a revision come together (history-format.md).",
          List.of(
              new Edit(CLIENT + "ChangeFeed", ".revision() < revision", ".revision() <= revision")),
          Set.of(),
          Checker.DURABLE_WATCHES);

  private static final Mutant FULL_STREAM_SKIPS_CHANGES =
      new Mutant(
          299,
          "full-stream-skips-changes",
          "A watch whose stream is full resumes one revision too late.",
          "A watch gets each change once (etcd.md).",
          List.of(
              new Edit(
                  CLIENT + "HubWatch",
                  "next = Math.max(next, hub.complete() + 1);",
                  "next = Math.max(next, hub.complete() + 2);")),
          Set.of(),
          Checker.DURABLE_WATCHES);

  private static final Mutant PROGRESS_OVERTAKES =
      new Mutant(
          300,
          "progress-overtakes",
          "A quiet watch is told how far the hub is, though it still catches up.",
          "Progress comes after all earlier changes (etcd.md).",
          List.of(
              new Edit(
                  CLIENT + "HubWatch",
                  "isIdle && isAtTail()",
                  "isIdle && next <= hub.complete() + 1")),
          Set.of(),
          Checker.PROGRESS);

  private static final Mutant SLOW_WATCH_IGNORED =
      new Mutant(
          301,
          "slow-watch-ignored",
          "A stream is told of progress while one of its watches is behind.",
          "Progress holds for all watches of a stream (etcd.md).",
          List.of(
              new Edit(
                  CLIENT + "HubStream", "!watch.isAtTail()", "watch.next() > hub.complete() + 1")),
          Set.of(),
          Checker.PROGRESS);

  private static final Mutant KEY_STAYS_IN_FORMER_LEASE =
      new Mutant(
          302,
          "key-stays-in-former-lease",
          "A key that is written without its lease still goes with that.",
          "A lease ends only its present keys (history-format.md).",
          List.of(
              new Edit(
                  KERNEL + "mvcc.VersionWriter",
                  "return old.lease != 0 && old.lease != next.lease;",
                  "return old.lease != 0 && !next.isLive();")),
          Set.of(),
          Checker.LEASE_ENDS);

  private static final Mutant ELECTION_GIVES_NO_TIME =
      new Mutant(
          303,
          "election-gives-no-time",
          "A new leader leaves the ends of leases with history as they are.",
          "A lease has its whole time again after an election (history-format.md).",
          List.of(
              new Edit(
                  KERNEL + "mvcc.MvccMaintenance", "metadata.outageEndMillis = nowMillis;", "")),
          Set.of(),
          Checker.LEASE_ENDS);

  private static final Mutant DELETION_NEEDS_ROOM =
      new Mutant(
          304,
          "deletion-needs-room",
          "A deletion with history is admitted like a value, so a full store refuses it.",
          "Deletion and compaction free a full store (history-format.md).",
          List.of(
              new Edit(
                  KERNEL + "commands.RevisionRequests",
                  "step.kind() == RevisionClause.PUT",
                  "step.kind() == RevisionClause.PUT || step.kind() == RevisionClause.DELETE")),
          Set.of(),
          Checker.CONVERGENCE);

  private static final Mutant HEADS_LEAK =
      new Mutant(
          305,
          "heads-leak",
          "A compaction leaves the heads of deleted keys.",
          "A deleted key takes no space after a compaction (history-format.md).",
          List.of(new Edit(KERNEL + "mvcc.VersionCollector", "context.delete(item);", "")),
          Set.of(),
          Checker.CONVERGENCE);

  private static final Mutant SWEEP_TAKES_EARLIER_WATCH =
      new Mutant(
          306,
          "sweep-takes-earlier-watch",
          "A read for all late watches also moves one on that needs an earlier revision.",
          "A watch gets each change once (etcd.md).",
          List.of(new Edit(CLIENT + "SharedCatchUpScan", "watch.next() >= first && ", "")),
          Set.of(),
          Checker.DURABLE_WATCHES);

  private static final Mutant READ_PASSES_EARLIER_TERMS =
      new Mutant(
          307,
          "read-passes-earlier-terms",
          "A new leader reads versions before it has applied what earlier leaders have answered.",
          "A read waits for the entries of earlier terms (history-format.md).",
          List.of(new Edit(KERNEL + "replica.GroupReads", "&& raft.leadsUpToDate()", "")),
          Set.of(),
          Checker.REVISIONS);

  private static final Mutant SHORT_VALUE_LEAKS_INTO_KEY =
      new Mutant(
          308,
          "short-value-leaks-into-key",
          "The key of a change is taken to reach to the end of its item.",
          "A short value follows the key of its change (history-format.md).",
          List.of(new Edit(KERNEL + "mvcc.VersionHeader", " - inlineBytes", "")),
          Set.of(),
          Checker.DURABLE_WATCHES);

  private static final Mutant TALLY_MISSES_CHANGES =
      new Mutant(
          340,
          "tally-misses-changes",
          "A transaction trusts a tally, and ignores the changes since.",
          "A comparison sees the state just before its transaction (history-format.md).",
          List.of(new Edit(KERNEL + "mvcc.CompareEvaluator", "bound.set(since);", "")),
          Set.of(),
          Checker.REVISIONS);

  private static final Mutant COUNT_OF_A_LATER_REVISION =
      new Mutant(
          341,
          "count-of-a-later-revision",
          "A read of the past uses a cached key count, although keys were created or deleted"
              + " since.",
          "A read sees exactly one revision (history-format.md).",
          List.of(
              new Edit(
                  KERNEL + "mvcc.KeyCountCache", "revision <= bound.lastWholeRevision()", "true")),
          Set.of(),
          Checker.PAST_READS);

  private static final Mutant CACHED_COUNT_MISSES_DELETION =
      new Mutant(
          342,
          "cached-count-misses-deletion",
          "A deletion leaves the cached key count unchanged.",
          "A count is exact (history-format.md).",
          List.of(
              new Edit(KERNEL + "mvcc.KeyCountCache", "isCreated ? 1 : -1", "isCreated ? 1 : 0")),
          Set.of(),
          Checker.PAST_READS);

  private static final Mutant WATCH_SEEKS_TOO_FAR =
      new Mutant(
          343,
          "watch-seeks-too-far",
          "A watch of one key that is far behind starts at the key's newest version.",
          "A watch gets each change once (history-format.md).",
          List.of(
              new Edit(
                  KERNEL + "mvcc.VersionChain",
                  "successor.set(version.id);",
                  "if (successor.isNone()) successor.set(version.id);")),
          Set.of(),
          Checker.DURABLE_WATCHES);

  private static final Mutant STALE_READ_MISLABELLED =
      new Mutant(
          490,
          "stale-read-mislabelled",
          "A follower labels a stale read with the revision before the one that it has read.",
          "A stale read has exactly the keys of its revision (history-format.md).",
          List.of(
              new Edit(
                  KERNEL + "mvcc.MvccReader",
                  "long revision = metadata.revision;",
                  "long revision = metadata.revision - (nowMillis == 0 ? 1 : 0);")),
          Set.of(),
          Checker.PAST_READS);

  private static final Mutant INLINE_READ_SEES_LATER_STEPS =
      new Mutant(
          491,
          "inline-read-sees-later-steps",
          "A transaction's inline READ sees the changes of its later steps.",
          "A READ sees only the changes before it (history-format.md).",
          List.of(new Edit(KERNEL + "mvcc.TxnReads", "position = changesBefore;", "")),
          Set.of(),
          Checker.PAST_READS);

  static final List<Mutant> ALL =
      List.of(
          FAILED_COMPARISON_COUNTS,
          SNAPSHOT_OMITS_REVISION,
          RETRY_MAKES_A_REVISION,
          REVISIONS_REPEAT_AFTER_RESTORE,
          VERSION_AT_FLOOR_FREED,
          SHORTCUT_OVERSHOOTS,
          PAGES_OF_TWO_REVISIONS,
          DELETION_AT_FLOOR_LOST,
          REVISION_IS_SPLIT,
          FULL_STREAM_SKIPS_CHANGES,
          PROGRESS_OVERTAKES,
          SLOW_WATCH_IGNORED,
          KEY_STAYS_IN_FORMER_LEASE,
          ELECTION_GIVES_NO_TIME,
          DELETION_NEEDS_ROOM,
          HEADS_LEAK,
          SWEEP_TAKES_EARLIER_WATCH,
          READ_PASSES_EARLIER_TERMS,
          SHORT_VALUE_LEAKS_INTO_KEY,
          TALLY_MISSES_CHANGES,
          COUNT_OF_A_LATER_REVISION,
          CACHED_COUNT_MISSES_DELETION,
          WATCH_SEEKS_TOO_FAR,
          STALE_READ_MISLABELLED,
          INLINE_READ_SEES_LATER_STEPS);

  private RevisionMutants() {}
}
