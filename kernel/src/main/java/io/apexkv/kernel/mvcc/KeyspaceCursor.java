package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.store.Cursor.State;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.RangeCursor;
import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.RevisionClause;

/** A {@link RangeCursor} over the heads, changes or lease members of one keyspace. */
final class KeyspaceCursor extends RangeCursor {

  // Set both bounds before begin().
  final MvccKey lower = new MvccKey();
  final MvccKey upper = new MvccKey();

  KeyspaceCursor(Engine engine, Knobs knobs) {
    super(engine, knobs);
  }

  /** Opens the heads of the key range of a clause. */
  void beginHeads(int keyspace, RevisionClause keys) {
    lower.head(keyspace, keys.key());
    upper.endOfHeads(keyspace, keys);
    begin(true);
  }

  /** Opens the changes from {@code first} to the end of {@code lastRevision}. */
  void beginChanges(int keyspace, ChangeId first, long lastRevision) {
    lower.change(keyspace, first);
    upper.first(MvccKey.CHANGES, keyspace).add(lastRevision + 1);
    begin(true);
  }

  /** Opens the keys that are attached to a lease, from {@code first} on. */
  void beginMembers(int keyspace, long lease, ByteRange first) {
    lower.member(keyspace, lease, first);
    upper.first(MvccKey.MEMBERS, keyspace).add(lease).prefixEnd();
    begin(true);
  }

  void begin(boolean needsValues) {
    open(lower.buffer(), lower.length(), upper.buffer(), upper.length(), needsValues);
  }

  /** Readable changes are never garbage collected, so their scan need not yield at a pause. */
  State peekChange() {
    while (peek() == State.WAIT && isPaused()) {
      resume();
    }
    return peek();
  }

  /** Points at the user key at which a paused cursor continues. */
  ByteRange resumeUserKey(ByteRange key) {
    return lower.set(resumeKey(), 0, resumeKey().position()).userKey(key);
  }
}
