package io.apexkv.kernel.revision;

import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.RangeCursor;
import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.RevisionClause;

/** A {@link RangeCursor} over the heads, changes or lease members of one keyspace. */
final class ItemCursor extends RangeCursor {

  // Set both bounds before begin().
  final ItemKey lower = new ItemKey();
  final ItemKey upper = new ItemKey();

  ItemCursor(Engine engine, Knobs knobs) {
    super(engine, knobs);
  }

  /** Begins with the heads of the keys that a clause names, if that has an end. */
  void beginHeads(int keyspace, RevisionClause keys) {
    lower.head(keyspace, keys.key());
    if (keys.isEndless()) {
      upper.first(ItemKey.HEADS, keyspace).behind();
    } else {
      upper.head(keyspace, keys.end());
    }
    begin(true);
  }

  /** Begins with the changes from a place on, up to the end of a revision. */
  void beginChanges(int keyspace, VersionPlace first, long lastRevision) {
    lower.change(keyspace, first);
    upper.first(ItemKey.CHANGES, keyspace).add(lastRevision + 1);
    begin(true);
  }

  /** Begins with the members of a lease, from a key on. */
  void beginMembers(int keyspace, long lease, ByteRange first) {
    lower.member(keyspace, lease, first);
    upper.first(ItemKey.MEMBERS, keyspace).add(lease).behind();
    begin(true);
  }

  void begin(boolean needsValues) {
    open(lower.buffer(), lower.length(), upper.buffer(), upper.length(), needsValues);
  }

  /** Points at the user key at which a paused cursor continues. */
  ByteRange resumeUserKey(ByteRange key) {
    return lower.set(resumeKey(), 0, resumeKey().position()).usersKey(key);
  }
}
