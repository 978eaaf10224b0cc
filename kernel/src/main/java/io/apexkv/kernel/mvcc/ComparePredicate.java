package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.RevisionClause;

/** Tests one live version against a comparison. It reads only as much of the value as it needs. */
final class ComparePredicate {

  private final ItemSource source;
  private final KeyspaceMetadata metadata;
  private final MvccKey item = new MvccKey();
  private final ByteRange piece = new ByteRange();

  /** The next part of the value. All earlier parts equal the operand. */
  private int part;

  private boolean matches;

  ComparePredicate(ItemSource source, KeyspaceMetadata metadata) {
    this.source = source;
    this.metadata = metadata;
  }

  /** The result of a comparison that covers no key. */
  static boolean holdsWithoutKeys(RevisionClause comparison) {
    return comparison.kind() != RevisionClause.HAS_VALUE
        && allows(comparison, Long.compare(0, comparison.number()));
  }

  /** A test for equality needs no value if the lengths differ. */
  static boolean needsValue(RevisionClause comparison, VersionHeader version) {
    return comparison.kind() == RevisionClause.HAS_VALUE
        && (comparison.has(RevisionClause.LESS) != comparison.has(RevisionClause.GREATER)
            || version.valueBytes == comparison.body().length());
  }

  void reset() {
    part = 0;
  }

  /** A step that computes {@link #matches}. */
  boolean test(RevisionClause comparison, VersionHeader version) {
    ByteRange operand = comparison.body();
    int commonBytes =
        needsValue(comparison, version) ? Math.min(version.valueBytes, operand.length()) : 0;
    int order = 0;
    for (; order == 0 && part * metadata.partBytes < commonBytes; part++) {
      if (!source.fetch(item.part(metadata.id, version, part))) {
        return false;
      }
      ValueRef stored = source.item();
      if (stored == null) {
        reset();
        matches = false;
        return !source.failMissing();
      }
      int done = part * metadata.partBytes;
      int bytes = Math.min(version.partIn(stored, piece).length(), commonBytes - done);
      order =
          Bytes.compare(
              piece.buffer(),
              piece.offset(),
              bytes,
              operand.buffer(),
              operand.offset() + done,
              bytes);
    }
    reset();
    matches = allows(comparison, order != 0 ? order : compareHeader(comparison, version));
    return true;
  }

  boolean matches() {
    return matches;
  }

  private static int compareHeader(RevisionClause comparison, VersionHeader version) {
    return switch (comparison.kind()) {
      case RevisionClause.HAS_WRITES -> Long.compare(version.writes, comparison.number());
      case RevisionClause.HAS_CREATED -> Long.compare(version.created, comparison.number());
      case RevisionClause.HAS_REVISION -> Long.compare(version.id.revision, comparison.number());
      case RevisionClause.HAS_LEASE -> Long.compare(version.lease, comparison.number());
      default -> Integer.compare(version.valueBytes, comparison.body().length());
    };
  }

  private static boolean allows(RevisionClause comparison, int order) {
    return comparison.has(
        order < 0
            ? RevisionClause.LESS
            : order == 0 ? RevisionClause.EQUAL : RevisionClause.GREATER);
  }
}
