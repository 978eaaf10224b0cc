package io.apexkv.kernel.revision;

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

/** A copy of the numbers of one keyspace. Its item has them in the order of {@link #save}. */
final class Ledger {

  static final int OPEN = 0;
  static final int LOADING = 1;

  /** It is gone for clients, and ticks remove its items. */
  static final int DROPPED = 2;

  private static final int NAME_BYTES = 32;

  /** Watches and compactions walk through all changes, so these have to stay short. */
  private static final int MOST_INLINE_BYTES = 512;

  private final Engine engine;
  private final ItemKey key = new ItemKey();
  private final ValueRef item = new ValueRef();
  private final ByteBuffer stored = ByteBuffer.allocate(Items.MAX_KEY_BYTES);
  private final byte[] letters = new byte[NAME_BYTES];

  final ByteRange name = new ByteRange().set(ByteBuffer.wrap(letters), 0, 0);
  int id;
  int state;

  /** A longer value has several items. */
  int partBytes;

  /** From a compaction until it is sealed. */
  long graceMillis;

  // sealed <= sealing <= floor <= revision
  long revision;
  long floor;
  long sealing;
  long sealed;

  /** When {@link #sealing} is sealed; {@link Items#NEVER} if the floor is. */
  long sealsAtMillis;

  /** The changes of earlier revisions were never here, because they came before an import. */
  long firstChanges;

  /** What the changes before this place have replaced is freed. */
  final VersionPlace freed = new VersionPlace();

  /** Whether sealed changes may follow that place. */
  boolean isFreeing;

  /** Changes since the last tick that freed any. */
  long recentChanges;

  /** The end of the last outage. Every lease has fresh time from then. */
  long freshMillis;

  // Of the keys that exist now.
  long keys;
  long keyBytes;

  // All versions that are kept, and their keys and values.
  long versions;
  long bytes;

  /** While it is dropped: the items before this one are removed. */
  final ItemKey cleared = new ItemKey();

  Ledger(Engine engine) {
    this.engine = engine;
  }

  /** Becomes that of a new keyspace. */
  void create(int newId, RevisionClause clause) {
    id = newId;
    Bytes.zero(stored.clear(), 0, stored.capacity());
    readNumbers();
    Bytes.copy(
        clause.key().buffer(), clause.key().offset(), name.buffer(), 0, clause.key().length());
    name.set(name.buffer(), 0, clause.key().length());
    state = clause.has(RevisionClause.FOR_LOADING) ? LOADING : OPEN;
    partBytes = clause.position();
    graceMillis = clause.amount();
    revision = 1;
    sealsAtMillis = Items.NEVER;
    cleared.first(ItemKey.HEADS, id);
  }

  /** Becomes that of a keyspace; false if there is none, not even a dropped one. */
  boolean load(int keyspace) {
    return key.first(ItemKey.LEDGERS, keyspace).get(engine, item) && read();
  }

  /** The same for the one with the lowest id above another. */
  boolean loadAfter(int keyspace) {
    return key.first(ItemKey.LEDGERS, keyspace + 1).seek(engine, ItemKey.KEYSPACE_AT, item)
        && read();
  }

  /** Loads the keyspace of a request, and tells whether that takes it now. */
  int admit(RevisionRequest request) {
    if (!load(request.keyspace()) || state == DROPPED) {
      revision = 0;
      floor = 0;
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
    return hasBegun ? sealed : floor;
  }

  /** Whether a new value goes into the item of its change, which saves it one of its own. */
  boolean inlines(ByteRange value) {
    return value.length() <= Math.min(MOST_INLINE_BYTES, partBytes / 4);
  }

  /** How many items a version has besides its change. */
  int parts(StoredVersion version) {
    return version.isInline ? 0 : Math.ceilDiv(version.valueBytes, partBytes);
  }

  /** Raises the floor. */
  void compact(long newFloor, long nowMillis) {
    floor = newFloor;
    if (sealsAtMillis == Items.NEVER) {
      beginGrace(nowMillis);
    }
  }

  /** The grace of {@link #sealing} is over. */
  void seal(long nowMillis) {
    sealed = sealing;
    freed.position = 0; // the deletions of that revision were kept for watches
    isFreeing = true;
    beginGrace(nowMillis);
  }

  private void beginGrace(long nowMillis) {
    sealing = floor;
    sealsAtMillis = sealing == sealed ? Items.NEVER : nowMillis + graceMillis;
  }

  /** Nothing before a revision can be read from now on. */
  void beginAt(long first, long nowMillis) {
    revision = first;
    floor = first;
    sealing = first;
    seal(nowMillis);
  }

  /** The log time from which a tick has work here, or {@link Items#NEVER}. */
  long dueMillis() {
    if (state == DROPPED || isFreeing) {
      return 0;
    }
    boolean hasLease =
        state == OPEN && key.first(ItemKey.ENDS, id).seek(engine, ItemKey.REST_AT, item);
    return hasLease ? Math.min(sealsAtMillis, ItemKey.numberOf(item, 0)) : sealsAtMillis;
  }

  /** That of its item. */
  ItemKey key() {
    return key.first(ItemKey.LEDGERS, id);
  }

  /** Only then do reads see a new revision. The entry has reached the {@link #key}. */
  void save(Workbench bench) {
    Check.that(
        sealed <= sealing && sealing <= floor, "only compacted revisions are collected", sealed);
    Check.that(floor <= revision, "the compact revision is not in the future", floor);
    ByteBuffer out = bench.beginItem(key());
    out.put((byte) state).put((byte) (isFreeing ? 1 : 0)).putInt(partBytes).putLong(graceMillis);
    out.putLong(revision).putLong(floor).putLong(sealing).putLong(sealed).putLong(sealsAtMillis);
    freed.write(out.putLong(firstChanges));
    out.putLong(recentChanges)
        .putLong(freshMillis)
        .putLong(keys)
        .putLong(keyBytes)
        .putLong(versions)
        .putLong(bytes);
    out.put((byte) name.length()).put(letters, 0, name.length());
    bench.add(cleared.buffer(), 0, cleared.length());
    bench.endItem();
  }

  private boolean read() {
    id = item.buffer().getInt(item.keyOffset() + ItemKey.KEYSPACE_AT);
    Bytes.copy(item.buffer(), item.offset(), stored.clear(), 0, item.length());
    readNumbers();
    name.set(name.buffer(), 0, stored.get());
    stored.get(letters, 0, name.length());
    cleared.set(stored, stored.position(), item.length() - stored.position());
    return true;
  }

  private void readNumbers() {
    state = stored.get();
    isFreeing = stored.get() != 0;
    partBytes = stored.getInt();
    graceMillis = stored.getLong();
    revision = stored.getLong();
    floor = stored.getLong();
    sealing = stored.getLong();
    sealed = stored.getLong();
    sealsAtMillis = stored.getLong();
    firstChanges = stored.getLong();
    freed.set(stored.getLong(), stored.getInt());
    recentChanges = stored.getLong();
    freshMillis = stored.getLong();
    keys = stored.getLong();
    keyBytes = stored.getLong();
    versions = stored.getLong();
    bytes = stored.getLong();
  }
}
