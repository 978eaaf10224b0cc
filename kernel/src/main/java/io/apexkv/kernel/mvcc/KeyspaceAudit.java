package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.ResidentKeys;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ByteRange;
import java.nio.ByteBuffer;
import java.util.function.ToLongFunction;

/** Recounts the items of one keyspace. With SSTables, the memtable gives only lower bounds. */
final class KeyspaceAudit {

  private final Engine engine;
  private final KeyspaceMetadata metadata;
  private final MvccKey key = new MvccKey();
  private final VersionHeader version = new VersionHeader();
  private final ByteRange userKey = new ByteRange();
  private final LeaseRecord lease;
  private long keyBytes;
  private long leasedKeys;
  private long bytes;
  private long valueParts;

  KeyspaceAudit(Engine engine, KeyspaceMetadata metadata) {
    this.engine = engine;
    this.metadata = metadata;
    lease = new LeaseRecord(engine, metadata);
  }

  void run() {
    long keys = sum(MvccKey.HEADS, this::countHead);
    long versions = sum(MvccKey.CHANGES, this::countChange);
    Check.that(
        matches(keys, metadata.keys) && matches(keyBytes, metadata.keyBytes),
        "live keys add up",
        keys);
    Check.that(
        matches(versions, metadata.versions) && matches(bytes, metadata.bytes),
        "versions add up",
        versions);
    long leases = sum(MvccKey.LEASES, _ -> 1);
    Check.that(
        sum(MvccKey.EXPIRIES, this::countExpiry) == leases, "each lease expires once", leases);
    if (!engine.mayWait()) {
      Check.that(sum(MvccKey.MEMBERS, _ -> 1) == leasedKeys, "each leased key is a member");
      Check.that(sum(MvccKey.VALUES, _ -> 1) == valueParts, "each value has a version");
    }
  }

  private boolean matches(long inMemory, long total) {
    return engine.mayWait() ? inMemory <= total : inMemory == total;
  }

  private long countHead(ValueRef head) {
    version.read(head);
    Check.that(version.id.revision <= metadata.revision, "no head is from a future revision");
    if (!version.isLive()) {
      return 0;
    }
    Check.that(version.lease == 0 || lease.load(version.lease, 0), "no key outlives its lease");
    keyBytes += MvccKey.keyOfHead(head, userKey).length();
    leasedKeys += version.lease == 0 ? 0 : 1;
    return 1;
  }

  private long countChange(ValueRef change) {
    version.read(change);
    bytes += VersionHeader.keyOfChange(change, userKey).length() + version.valueBytes;
    valueParts += metadata.parts(version);
    return 1;
  }

  private long countExpiry(ValueRef expiry) {
    boolean exists = lease.load(MvccKey.numberOf(expiry, 1), 0);
    return exists && lease.indexedMillis == MvccKey.numberOf(expiry, 0) ? 1 : 0;
  }

  private long sum(int area, ToLongFunction<ValueRef> weight) {
    return sumInMemory(engine, key.first(area, metadata.id).copy(), key.prefixEnd().copy(), weight);
  }

  /** Adds up a weight over the items of {@code [from, to)} that are in the memtable. */
  static long sumInMemory(
      Engine engine, ByteBuffer from, ByteBuffer to, ToLongFunction<ValueRef> weight) {
    ValueRef item = new ValueRef();
    long sum = 0;
    for (boolean has = ResidentKeys.seek(engine, from, from.capacity(), item);
        has && item.compareKey(to, 0, to.capacity()) < 0;
        has = ResidentKeys.step(engine, false, item)) {
      sum += item.isTombstone() ? 0 : weight.applyAsLong(item);
    }
    return sum;
  }
}
