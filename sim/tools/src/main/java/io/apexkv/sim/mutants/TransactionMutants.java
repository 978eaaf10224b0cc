package io.apexkv.sim.mutants;

import java.util.List;
import java.util.Set;

/** Bugs of transactions. Their clients lose answers by themselves, so most need no fault. */
final class TransactionMutants {

  private static final String DRAFT = "io.apexkv.kernel.state.Draft";
  private static final String TRANSACTIONS = "io.apexkv.kernel.state.Transactions";

  private static final Mutant HALF_A_TRANSACTION =
      new Mutant(
          110,
          "half-a-transaction",
          "If an INCR fails, the operations before it take effect all the same.",
          "A transaction is applied completely or not at all (transactions.md).",
          List.of(
              new Edit(
                  DRAFT,
                  "        forgetChanges();\n        return;",
                  "if (isOutgrown()) { forgetChanges(); } return;")),
          Set.of(),
          Checker.SERIALIZABLE);

  private static final Mutant LAST_COMPARISON_DECIDES =
      new Mutant(
          111,
          "last-comparison-decides",
          "Only the last comparison of a transaction chooses its branch.",
          "The then-operations run only if all comparisons hold (transactions.md).",
          List.of(new Edit(DRAFT, "holds && i < clauses.count()", "i < clauses.count()")),
          Set.of(),
          Checker.SERIALIZABLE);

  private static final Mutant RETRY_RUNS_AGAIN =
      new Mutant(
          112,
          "retry-runs-again",
          "A session does not keep long results, so a retry runs the transaction again.",
          "Under a session, a retry gets the first result (thesis, 6.3).",
          List.of(
              new Edit(
                  TRANSACTIONS,
                  "    if (session != 0) {\n",
                  "if (session != 0 &&"
                      + " io.apexkv.kernel.session.KeptResults.slotBytes(draft.resultsLength()) =="
                      + " 0) {\n")),
          Set.of(),
          Checker.SERIALIZABLE);

  private static final Mutant OUTGROWN_IS_HALF_APPLIED =
      new Mutant(
          113,
          "outgrown-is-half-applied",
          "A transaction that exceeds the bounds of its entry is refused, but keeps the changes"
              + " that it has made until then.",
          "After BUSY, the frame was not applied and never will be (wire-protocol.md).",
          List.of(
              new Edit(
                  DRAFT,
                  "        forgetChanges();\n        return;",
                  "if (!isOutgrown()) { forgetChanges(); } return;"),
              new Edit(TRANSACTIONS, "    if (draft.isOutgrown()) {\n", "    if (false) {\n"),
              new Edit(
                  TRANSACTIONS,
                  "    if (session != 0) {\n",
                  "if (draft.isOutgrown()) { return StateMachine.Outcome.OUTGROWN; } if (session !="
                      + " 0) {\n")),
          Set.of(),
          Checker.SERIALIZABLE);

  private static final Mutant SNAPSHOT_SEES_TRANSACTION =
      new Mutant(
          114,
          "snapshot-sees-transaction",
          "A transaction replaces items that a running snapshot has not saved yet.",
          "A snapshot is the exact state after one log entry (memory-and-log.md).",
          List.of(
              new Edit(TRANSACTIONS, "engine.isSweeping() &&", "false &&"),
              new Edit(
                  "io.apexkv.kernel.store.MemoryEngine",
                  "    } else {\n      sweep.beforeChange(location);",
                  "    } else {"),
              new Edit(SnapshotMutants.SAVE, "items == begun.items()", "true"),
              new Edit(SnapshotMutants.SAVE, "itemBytes == begun.itemBytes()", "true")),
          Set.of(),
          Checker.SNAPSHOT_IMAGE);

  private static final Mutant READ_OMITS_MEMTABLE =
      new Mutant(
              330,
              "read-omits-memtable",
              "A read-only transaction with a key on disk reads all its keys from the tables.",
              "It copies its keys from the memtable first (tables.md, Reads and writes).",
              List.of(new Edit("io.apexkv.kernel.state.MultiGet", "&& read.mayGrow()", "&& false")),
              Set.of(),
              Checker.SERIALIZABLE)
          .alsoIn("transactions-read-ahead");

  private static final Mutant PREFETCH_IGNORES_CHANGES =
      new Mutant(
              331,
              "prefetch-ignores-changes",
              "A long transaction uses a prefetched item whose key has changed since.",
              "The entry reads changed keys again (tables.md, Reads and writes).",
              List.of(
                  new Edit(
                      "io.apexkv.kernel.state.TxnPrefetcher",
                      "&& !changes.mayHaveChanged(hash)",
                      "")),
              Set.of(),
              Checker.STATE_DIGEST)
          .alsoIn("transactions-read-ahead");

  private static final Mutant TTL_READ_WITHOUT_TICK =
      new Mutant(
          332,
          "ttl-read-without-tick",
          "A read-only transaction counts a TTL from the last entry, however old that is.",
          "A TTL clause waits for an entry that sets the time (wire-protocol.md).",
          List.of(
              new Edit(
                  "io.apexkv.kernel.replica.ExpiryTicks",
                  "== ClauseKind.TTL",
                  "== ClauseKind.DEL")),
          Set.of(),
          Checker.TIME_TO_LIVE);

  private static final Mutant LONG_TXN_REJECTED =
      new Mutant(
          461,
          "long-txn-rejected",
          "A long transaction rejects plain clauses as unsupported.",
          "LONG_TXN runs all clauses except those of locks and leases (wire-protocol.md).",
          List.of(
              new Edit("io.apexkv.kernel.state.LongTxnEvaluator", "if (!isPlain(", "if (isPlain(")),
          Set.of(),
          Checker.VALIDATION);

  private static final Mutant LENGTH_OF_ITEM =
      new Mutant(
          462,
          "length-of-item",
          "A length clause returns the size of the whole stored item.",
          "A length clause reads the length of the value (wire-protocol.md).",
          List.of(
              new Edit(
                  "io.apexkv.kernel.state.Draft",
                  "current.changed(), current.fullLength())",
                  "current.changed(), current.fullItemBytes())")),
          Set.of(),
          Checker.SERIALIZABLE);

  static final List<Mutant> ALL =
      List.of(
          HALF_A_TRANSACTION,
          LAST_COMPARISON_DECIDES,
          RETRY_RUNS_AGAIN,
          OUTGROWN_IS_HALF_APPLIED,
          SNAPSHOT_SEES_TRANSACTION,
          READ_OMITS_MEMTABLE,
          PREFETCH_IGNORES_CHANGES,
          TTL_READ_WITHOUT_TICK,
          LONG_TXN_REJECTED,
          LENGTH_OF_ITEM);

  private TransactionMutants() {}
}
