package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.store.Cursor.State;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRow;

/**
 * Evaluates one comparison over a key or a range at a revision, like etcd's Compare.
 *
 * <p>Its state is a <i>tally</i>: how many live keys it has scanned, and how many of them fail the
 * comparison. Later changes update both counts exactly. So reads can scan a long range page by
 * page, and the log entry only replays the changes since the last page. It never has to retry.
 */
final class CompareEvaluator {

  private enum Phase {
    NEW,
    REPLAY,
    SCAN
  }

  private final ItemSource source;
  private final KeyspaceCursor cursor;
  private final KeyspaceMetadata metadata;
  private final VersionChain chain;
  private final ComparePredicate predicate;
  private final MvccKey item = new MvccKey();
  private final ByteRange key = new ByteRange();
  private final VersionHeader change = new VersionHeader();
  private final VersionHeader later = new VersionHeader();
  private final RevisionRow row = new RevisionRow();

  // The tally counts the keys below nextKey, or all if it is complete, as they were before bound.
  private final ChangeId bound = new ChangeId();
  private final MvccKey nextHead = new MvccKey();
  private final ByteRange nextKey = new ByteRange();
  private boolean isComplete;
  private long keys;
  private long mismatches;

  private long revision;
  private Phase phase = Phase.NEW;

  /** Whether the cursor's change is partly counted, and whether its previous version is done. */
  private boolean isInChange;

  private boolean hasSubtracted;

  CompareEvaluator(ItemSource source, KeyspaceMetadata metadata) {
    this.source = source;
    this.metadata = metadata;
    cursor = source.cursor();
    chain = new VersionChain(source, metadata);
    predicate = new ComparePredicate(source, metadata);
  }

  /** Starts with an empty tally. */
  void begin(RevisionClause comparison, long atRevision) {
    revision = atRevision;
    bound.set(revision + 1, 0);
    if (!comparison.isOneKey()) {
      setNextKey(comparison.key());
    }
    isComplete = false;
    keys = 0;
    mismatches = 0;
    phase = Phase.NEW;
    isInChange = false;
    chain.close();
    predicate.reset();
  }

  /**
   * Continues from a client's TALLY step, right after {@link #begin}. Ignores it and returns false
   * if it does not fit the comparison, or if the changes since then may be garbage collected.
   */
  boolean restore(RevisionClause comparison, RevisionClause tally) {
    row.setIn(tally.body(), 0);
    ChangeId since = change.id.set(row.number(0), (int) row.number(1));
    if (since.revision <= metadata.gcRevision
        || bound.isBefore(since)
        || comparison.isOneKey()
        || !(row.key().isEmpty() || comparison.covers(row.key()))) {
      return false;
    }
    bound.set(since);
    keys = row.number(2);
    mismatches = row.number(3);
    setNextKey(row.key());
    isComplete = row.key().isEmpty();
    return true;
  }

  /** Adds the tally to a response, after {@link #scan} has ended or yielded. */
  void save(ResponsePage page) {
    ByteRange rest = isComplete ? key.set(key.buffer(), 0, 0) : nextKey;
    if (!isComplete && cursor.isPaused()) {
      rest = cursor.resumeUserKey(key);
    }
    page.add(RevisionRow.TALLY, bound.revision, bound.position, keys, mismatches, rest);
  }

  /** Returns true when {@link #holds} is known. */
  boolean resume(RevisionClause comparison) {
    if (comparison.isOneKey()) {
      return chain.openKey(comparison.key()) && countKey(comparison);
    }
    return (isScanning() || replay(comparison)) && scan(comparison, 1);
  }

  boolean holds(RevisionClause comparison) {
    return keys == 0 ? ComparePredicate.holdsWithoutKeys(comparison) : mismatches == 0;
  }

  /** Whether {@link #scan} has begun, which ends the replay. */
  boolean isScanning() {
    return phase == Phase.SCAN;
  }

  /** Updates the tally with the changes up to the revision. Returns true when done. */
  boolean replay(RevisionClause comparison) {
    if (phase == Phase.NEW) {
      phase = Phase.REPLAY;
      cursor.beginChanges(metadata.id, bound, revision);
    }
    for (; isInChange || cursor.peekChange() != State.END; cursor.advance()) {
      if (!isInChange && !beginChange()) {
        return false;
      }
      if (isCounted(comparison, cursor.item()) && !countChange(comparison)) {
        cursor.lookAhead(next -> readChangeAhead(comparison, next));
        return false;
      }
      isInChange = false;
      bound.set(change.id.revision, change.id.position + 1);
      source.endStep();
    }
    bound.set(revision + 1, 0);
    return true;
  }

  private boolean beginChange() {
    isInChange = source.hasItem();
    if (isInChange) {
      change.read(cursor.item());
      hasSubtracted = !change.replacesLive();
    }
    return isInChange;
  }

  private boolean isCounted(RevisionClause comparison, ValueRef changeItem) {
    VersionHeader.keyOfChange(changeItem, key);
    return comparison.covers(key) && (isComplete || key.compare(nextKey) < 0);
  }

  private boolean countChange(RevisionClause comparison) {
    if (!hasSubtracted) {
      if (!chain.isOpen()) {
        chain.open(cursor.item());
      }
      if (!chain.seekBefore(change.id) || !count(comparison, chain.version, -1)) {
        return false;
      }
      chain.close();
      hasSubtracted = true;
    }
    return count(comparison, change, 1);
  }

  /** Extends the tally. Returns true at the end of the range, or at this many mismatches. */
  boolean scan(RevisionClause comparison, int maxMismatches) {
    if (!isScanning()) {
      phase = Phase.SCAN;
      cursor.lower.set(nextHead);
      cursor.upper.endOfHeads(metadata.id, comparison);
      cursor.begin(true);
      if (isComplete || mismatches >= maxMismatches) {
        return true;
      }
    }
    for (; chain.isOpen() || source.hasItem(); cursor.advance()) {
      if (!chain.isOpen()) {
        chain.open(cursor.item());
      }
      if (!countKey(comparison)) {
        cursor.lookAhead(head -> readHeadAhead(comparison, head));
        return false;
      }
      if (mismatches >= maxMismatches) {
        nextHead.set(cursor.item()).successor().userKey(nextKey);
        isComplete = !comparison.covers(nextKey);
        return true;
      }
    }
    State state = cursor.peek();
    if (state == State.ITEM) {
      nextHead.set(cursor.item()).userKey(nextKey);
    }
    isComplete = state == State.END;
    return isComplete;
  }

  private boolean countKey(RevisionClause comparison) {
    if (!chain.seekBefore(bound) || !count(comparison, chain.version, 1)) {
      return false;
    }
    chain.close();
    source.endStep();
    return true;
  }

  /** A step that adds a version to the tally, or subtracts it. */
  private boolean count(RevisionClause comparison, VersionHeader version, int sign) {
    if (version.isLive()) {
      if (!predicate.test(comparison, version)) {
        return false;
      }
      keys += sign;
      mismatches += predicate.matches() ? 0 : sign;
    }
    return true;
  }

  private void setNextKey(ByteRange userKey) {
    nextHead.head(metadata.id, userKey).userKey(nextKey);
  }

  private void readChangeAhead(RevisionClause comparison, ValueRef next) {
    later.read(next);
    if (later.replacesLive() && isCounted(comparison, next)) {
      source.readAhead(item.change(metadata.id, later.previous));
    }
  }

  private void readHeadAhead(RevisionClause comparison, ValueRef head) {
    later.read(head);
    chain.readAhead(later, bound, ComparePredicate.needsValue(comparison, later));
  }
}
