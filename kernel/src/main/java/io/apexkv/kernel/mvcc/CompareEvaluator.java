package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.RevisionClause;

/** Evaluates one comparison of a transaction, over a key or a range, like etcd's Compare. */
final class CompareEvaluator {

  private final ApplyContext context;
  private final KeyspaceMetadata metadata;
  private final VersionWriter writer;
  private final VersionHeader version = new VersionHeader();
  private boolean hasKey;
  private boolean holds;

  CompareEvaluator(ApplyContext context, KeyspaceMetadata metadata, VersionWriter writer) {
    this.context = context;
    this.metadata = metadata;
    this.writer = writer;
  }

  void begin(RevisionClause comparison) {
    hasKey = false;
    holds = true;
    if (!comparison.isOneKey()) {
      context.cursor.beginHeads(metadata.id, comparison);
    }
  }

  /** Returns true when done. */
  boolean resume(RevisionClause comparison) {
    boolean hasEnded =
        comparison.isOneKey()
            ? writer.find(comparison.key()) && evaluate(comparison, writer.old)
            : evaluateRange(comparison);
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

  private boolean evaluateRange(RevisionClause comparison) {
    for (; holds && context.hasItem(); context.cursor.advance()) {
      version.read(context.cursor.item());
      if (!evaluate(comparison, version)) {
        return false;
      }
    }
    return !holds || context.isAtEnd();
  }

  private boolean evaluate(RevisionClause comparison, VersionHeader newest) {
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
    context.endStep();
    return true;
  }

  private static long number(RevisionClause comparison, VersionHeader of) {
    return switch (comparison.kind()) {
      case RevisionClause.HAS_WRITES -> of.writes;
      case RevisionClause.HAS_CREATED -> of.created;
      case RevisionClause.HAS_REVISION -> of.id.revision;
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
