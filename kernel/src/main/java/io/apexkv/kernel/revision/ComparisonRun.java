package io.apexkv.kernel.revision;

import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.RevisionClause;

/** Judges one comparison of a transaction, key by key. */
final class ComparisonRun {

  private final Workbench bench;
  private final Ledger ledger;
  private final KeyWriter writer;
  private final StoredVersion version = new StoredVersion();
  private boolean hasKey;
  private boolean holds;

  ComparisonRun(Workbench bench, Ledger ledger, KeyWriter writer) {
    this.bench = bench;
    this.ledger = ledger;
    this.writer = writer;
  }

  void begin(RevisionClause comparison) {
    hasKey = false;
    holds = true;
    if (!comparison.isOneKey()) {
      bench.cursor.beginHeads(ledger.id, comparison);
    }
  }

  /** Whether it has ended. */
  boolean goOn(RevisionClause comparison) {
    boolean hasEnded =
        comparison.isOneKey()
            ? writer.find(comparison.key()) && judge(comparison, writer.old)
            : judgeAll(comparison);
    if (hasEnded && !hasKey) {
      holds =
          comparison.kind() != RevisionClause.HAS_VALUE
              && allows(comparison, Long.compare(0, comparison.number()));
    }
    return hasEnded;
  }

  boolean holds() {
    return holds;
  }

  private boolean judgeAll(RevisionClause comparison) {
    for (; holds && bench.hasItem(); bench.cursor.advance()) {
      version.read(bench.cursor.item());
      if (!judge(comparison, version)) {
        return false;
      }
    }
    return !holds || bench.isAtEnd();
  }

  private boolean judge(RevisionClause comparison, StoredVersion newest) {
    if (newest.isLive() && comparison.kind() == RevisionClause.HAS_VALUE) {
      ByteRange value = writer.copyOfValue(newest);
      if (value == null) {
        return false;
      }
      holds = allows(comparison, value.compare(comparison.body()));
    } else if (newest.isLive()) {
      holds = allows(comparison, Long.compare(number(comparison, newest), comparison.number()));
    }
    hasKey |= newest.isLive();
    bench.endStep();
    return true;
  }

  private static long number(RevisionClause comparison, StoredVersion of) {
    return switch (comparison.kind()) {
      case RevisionClause.HAS_WRITES -> of.writes;
      case RevisionClause.HAS_CREATED -> of.created;
      case RevisionClause.HAS_REVISION -> of.place.revision;
      default -> of.lease;
    };
  }

  private static boolean allows(RevisionClause comparison, int order) {
    return comparison.has(
        order < 0
            ? RevisionClause.LESS
            : order == 0 ? RevisionClause.EQUAL : RevisionClause.GREATER);
  }
}
