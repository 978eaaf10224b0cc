package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRequest;
import java.nio.ByteBuffer;

/**
 * The revisions, counters and garbage collection state of one keyspace. This is a reusable copy of
 * an item, whose layout is in {@link #save}.
 */
final class KeyspaceMetadata {

  static final int OPEN = 0;
  static final int LOADING = 1;

  /** Invisible to clients, while ticks delete the keyspace's items. */
  static final int DROPPED = 2;

  private static final int NAME_BYTES = 32;

  /** Watches and garbage collection scan all changes, so these must stay small. */
  private static final int MAX_INLINE_BYTES = 512;

  private final Engine engine;
  private final MvccKey key = new MvccKey();
  private final ValueRef item = new ValueRef();
  private final ByteBuffer stored = ByteBuffer.allocate(Items.MAX_KEY_BYTES);
  private final byte[] nameBytes = new byte[NAME_BYTES];

  final ByteRange name = new ByteRange().set(ByteBuffer.wrap(nameBytes), 0, 0);
  int id;
  int state;

  /** A longer value is split into several items. */
  int partBytes;

  /** The delay from a compaction to its garbage collection, in which started reads may finish. */
  long graceMillis;

  // gcRevision <= pendingGcRevision <= compactRevision <= revision
  long revision;
  long compactRevision;
  long pendingGcRevision;
  long gcRevision;

  /** When the grace period of {@link #pendingGcRevision} ends; {@link Items#NEVER} if none runs. */
  long gcAtMillis;

  /** Earlier revisions precede an import, so their changes cannot be watched. */
  long firstWatchRevision;

  /** The versions that earlier changes replaced are deleted. */
  final ChangeId gcProgress = new ChangeId();

  /** Whether garbage may remain after {@link #gcProgress}. */
  boolean isCollecting;

  /** Changes since the last tick that collected garbage. */
  long recentChanges;

  /** When the last outage ended. Every lease is extended from then. */
  long outageEndMillis;

  // The count and size of the live keys.
  long keys;
  long keyBytes;

  // The count of all retained versions, and the size of their keys and values.
  long versions;
  long bytes;

  /** In a dropped keyspace, the items before this key are deleted. */
  final MvccKey purgeProgress = new MvccKey();

  KeyspaceMetadata(Engine engine) {
    this.engine = engine;
  }

  /** Initializes the metadata of a new keyspace. */
  void create(int newId, RevisionClause clause) {
    create(newId, clause.key(), clause.position(), clause.amount());
    state = clause.has(RevisionClause.FOR_LOADING) ? LOADING : OPEN;
  }

  /** Initializes the metadata of an open keyspace. */
  void create(int newId, ByteRange newName, int newPartBytes, long newGraceMillis) {
    id = newId;
    Bytes.zero(stored.clear(), 0, stored.capacity());
    readFields();
    Bytes.copy(newName.buffer(), newName.offset(), name.buffer(), 0, newName.length());
    name.set(name.buffer(), 0, newName.length());
    partBytes = newPartBytes;
    graceMillis = newGraceMillis;
    revision = 1;
    gcAtMillis = Items.NEVER;
    purgeProgress.first(MvccKey.HEADS, id);
  }

  /** Loads the metadata of a keyspace, even a dropped one; false if there is none. */
  boolean load(int keyspace) {
    return key.first(MvccKey.METADATA, keyspace).get(engine, item) && read();
  }

  /** Loads the keyspace with the next higher id; false if there is none. */
  boolean loadAfter(int keyspace) {
    return key.first(MvccKey.METADATA, keyspace + 1).seek(engine, MvccKey.KEYSPACE_AT, item)
        && read();
  }

  /** Loads the keyspace of a request. Returns OK, or why its state rejects the request. */
  int admit(RevisionRequest request) {
    if (!load(request.keyspace()) || state == DROPPED) {
      revision = 0;
      compactRevision = 0;
      return RevisionAnswer.NO_KEYSPACE;
    }
    return switch (request.clause().kind()) {
      case RevisionClause.STATUS, RevisionClause.DROP, RevisionClause.GRANT -> RevisionAnswer.OK;
      case RevisionClause.LOAD, RevisionClause.OPEN ->
          state == LOADING ? RevisionAnswer.OK : RevisionAnswer.NOT_LOADING;
      default -> state == LOADING ? RevisionAnswer.LOADING : RevisionAnswer.OK;
    };
  }

  /** The lowest revision that a read may see. */
  long oldest(boolean hasBegun) {
    return hasBegun ? gcRevision : compactRevision;
  }

  /** Whether a new value is stored inside its change, which saves an item. */
  boolean inlines(ByteRange value) {
    return value.length() <= Math.min(MAX_INLINE_BYTES, partBytes / 4);
  }

  /** How many items a version has besides its change. */
  int parts(VersionHeader version) {
    return version.isInline ? 0 : Math.ceilDiv(version.valueBytes, partBytes);
  }

  /** Raises the compact revision. */
  void compact(long newCompactRevision, long nowMillis) {
    compactRevision = newCompactRevision;
    if (gcAtMillis == Items.NEVER) {
      beginGrace(nowMillis);
    }
  }

  /** Restarts the grace period, if its end would stop reads at this revision. */
  void hold(long needed, long nowMillis) {
    if (gcAtMillis != Items.NEVER && needed < pendingGcRevision) {
      gcAtMillis = Math.max(gcAtMillis, nowMillis + graceMillis);
    }
  }

  /** Ends the grace period of {@link #pendingGcRevision}. */
  void startGc(long nowMillis) {
    gcRevision = pendingGcRevision;
    gcProgress.position = 0; // that revision's tombstones were kept for watches
    isCollecting = true;
    beginGrace(nowMillis);
  }

  private void beginGrace(long nowMillis) {
    pendingGcRevision = compactRevision;
    gcAtMillis = pendingGcRevision == gcRevision ? Items.NEVER : nowMillis + graceMillis;
  }

  /** Jumps to a revision, and compacts all earlier ones without a grace period. */
  void beginAt(long first, long nowMillis) {
    revision = first;
    compactRevision = first;
    pendingGcRevision = first;
    startGc(nowMillis);
  }

  /** The log time from which a tick has work here, or {@link Items#NEVER}. */
  long dueMillis() {
    if (state == DROPPED || isCollecting) {
      return 0;
    }
    boolean hasLease =
        state == OPEN && key.first(MvccKey.EXPIRIES, id).seek(engine, MvccKey.REST_AT, item);
    return hasLease ? Math.min(gcAtMillis, MvccKey.numberOf(item, 0)) : gcAtMillis;
  }

  /** The storage key of the metadata. */
  MvccKey key() {
    return key.first(MvccKey.METADATA, id);
  }

  /** Stores the metadata, which publishes a new revision to readers. The {@link #key} is pinned. */
  void save(ApplyContext context) {
    Check.that(
        gcRevision <= pendingGcRevision && pendingGcRevision <= compactRevision,
        "only compacted revisions are collected",
        gcRevision);
    Check.that(
        compactRevision <= revision, "the compact revision is not in the future", compactRevision);
    ByteBuffer out = context.beginItem(key());
    out.put((byte) state).put((byte) (isCollecting ? 1 : 0)).putInt(partBytes).putLong(graceMillis);
    out.putLong(revision)
        .putLong(compactRevision)
        .putLong(pendingGcRevision)
        .putLong(gcRevision)
        .putLong(gcAtMillis);
    gcProgress.write(out.putLong(firstWatchRevision));
    out.putLong(recentChanges)
        .putLong(outageEndMillis)
        .putLong(keys)
        .putLong(keyBytes)
        .putLong(versions)
        .putLong(bytes);
    out.put((byte) name.length()).put(nameBytes, 0, name.length());
    context.add(purgeProgress.buffer(), 0, purgeProgress.length());
    context.endItem();
  }

  private boolean read() {
    id = item.buffer().getInt(item.keyOffset() + MvccKey.KEYSPACE_AT);
    Bytes.copy(item.buffer(), item.offset(), stored.clear(), 0, item.length());
    readFields();
    name.set(name.buffer(), 0, stored.get());
    stored.get(nameBytes, 0, name.length());
    purgeProgress.set(stored, stored.position(), item.length() - stored.position());
    return true;
  }

  private void readFields() {
    state = stored.get();
    isCollecting = stored.get() != 0;
    partBytes = stored.getInt();
    graceMillis = stored.getLong();
    revision = stored.getLong();
    compactRevision = stored.getLong();
    pendingGcRevision = stored.getLong();
    gcRevision = stored.getLong();
    gcAtMillis = stored.getLong();
    firstWatchRevision = stored.getLong();
    gcProgress.set(stored.getLong(), stored.getInt());
    recentChanges = stored.getLong();
    outageEndMillis = stored.getLong();
    keys = stored.getLong();
    keyBytes = stored.getLong();
    versions = stored.getLong();
    bytes = stored.getLong();
  }
}
