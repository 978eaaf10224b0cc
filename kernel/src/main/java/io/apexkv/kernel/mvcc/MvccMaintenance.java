package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.store.KeySpan;
import java.util.List;

/**
 * The background work that a tick or a JUMP entry does in each keyspace: lease expiry, garbage
 * collection, purges and revision bumps. It is bounded by item counts, so all replicas do the same.
 */
final class MvccMaintenance {

  private enum Stage {
    ORPHANS,
    NEXT_KEYSPACE,
    JUMP,
    SALVAGE,
    LEASES,
    REVOCATION,
    GC,
    PURGE,
    DONE
  }

  private final ApplyContext context;
  private final KeyspaceMetadata metadata;
  private final LeaseRecord lease;
  private final RevisionBump bump;
  private final KeyspaceSalvage salvage;
  private final OrphanSweep orphans;
  private final LeaseRevocation revocation;
  private final VersionCollector collector;
  private final KeyspacePurge purge;

  // From the current entry.
  private long nowMillis;
  private boolean endsOutage;
  private boolean isBounded;
  private long jumpVersion;
  private long committedVersion;
  private boolean dropsImports;
  private List<KeySpan> lostSpans = List.of();

  private Stage stage = Stage.DONE;
  private int lastKeyspace;
  private int leasesLeft;

  /** The live keys of the keyspace before this entry. */
  private long keysBefore;

  MvccMaintenance(
      ApplyContext context, KeyspaceMetadata metadata, VersionWriter writer, LeaseRecord lease) {
    this.context = context;
    this.metadata = metadata;
    this.lease = lease;
    bump = new RevisionBump(context, metadata, writer);
    salvage = new KeyspaceSalvage(context, metadata);
    orphans = new OrphanSweep(context, metadata, lease);
    revocation = new LeaseRevocation(context, metadata, writer, lease);
    collector = new VersionCollector(context, metadata);
    purge = new KeyspacePurge(context, metadata);
  }

  void begin(long logTimeMillis, boolean extendsLeases, boolean limitsKeys) {
    isBounded = limitsKeys;
    nowMillis = logTimeMillis;
    endsOutage = extendsLeases;
    jumpVersion = 0;
    dropsImports = false;
    lostSpans = List.of();
    lastKeyspace = 0;
    stage = Stage.NEXT_KEYSPACE;
  }

  /** The entry that has just begun is a JUMP: see {@link RevisionBump#begin}. */
  void jumps(long version, long newCommittedVersion, boolean dropsImports) {
    this.dropsImports = dropsImports;
    jumpVersion = version;
    committedVersion = newCommittedVersion;
  }

  /** The entry that has just begun has given up the unreadable items in these ranges. */
  void salvages(List<KeySpan> spans) {
    lostSpans = spans;
    if (spans.contains(KeySpan.ALL)) {
      orphans.begin();
      stage = Stage.ORPHANS;
    }
  }

  /** Returns true when done. */
  boolean resume() {
    for (Stage before = null; stage != before; ) {
      before = stage;
      stage =
          switch (stage) {
            case ORPHANS -> orphans.resume() ? Stage.NEXT_KEYSPACE : stage;
            case NEXT_KEYSPACE -> beginKeyspace();
            case JUMP -> bump.resume() ? endKeyspace() : stage;
            case SALVAGE -> salvage.resume() ? endKeyspace() : stage;
            case LEASES -> findDueLease();
            case REVOCATION -> revocation.resume() ? Stage.LEASES : stage;
            case GC -> collector.resume() ? endKeyspace() : stage;
            case PURGE -> purge.resume() ? endKeyspace() : stage;
            case DONE -> stage;
          };
    }
    return stage == Stage.DONE;
  }

  private Stage beginKeyspace() {
    if (!metadata.loadAfter(lastKeyspace)) {
      return Stage.DONE;
    }
    if (!context.pinForWrite(metadata.key())) {
      return stage;
    }
    lastKeyspace = metadata.id;
    keysBefore = metadata.keys;
    if (endsOutage) {
      metadata.outageEndMillis = nowMillis;
    }
    boolean hasLosses = !lostSpans.isEmpty() && salvage.isAffected(lostSpans);
    if (hasLosses && metadata.state == KeyspaceMetadata.OPEN) {
      salvage.begin(nowMillis);
      return Stage.SALVAGE;
    }
    if (hasLosses || (dropsImports && metadata.state == KeyspaceMetadata.LOADING)) {
      metadata.state = KeyspaceMetadata.DROPPED; // an import must fail rather than lack keys
    }
    if (metadata.state == KeyspaceMetadata.DROPPED) {
      purge.begin();
      return Stage.PURGE;
    }
    if (metadata.state == KeyspaceMetadata.OPEN && jumpVersion != 0) {
      bump.begin(jumpVersion, committedVersion, nowMillis);
      return Stage.JUMP;
    }
    leasesLeft =
        metadata.state == KeyspaceMetadata.OPEN ? context.knobs.get(Knob.MVCC_EXPIRED_LEASES) : 0;
    return Stage.LEASES;
  }

  private Stage findDueLease() {
    for (; leasesLeft > 0 && lease.loadFirstDue(nowMillis) && mayExpireMore(); leasesLeft--) {
      if (lease.expiresAtMillis() <= nowMillis) {
        leasesLeft--;
        revocation.begin();
        return Stage.REVOCATION;
      }
      if (!lease.store(context, lease.expiresAtMillis())) {
        return stage;
      }
    }
    if (leasesLeft == 0 && metadata.state == KeyspaceMetadata.OPEN) {
      context.knobs.reached(Knob.MVCC_EXPIRED_LEASES);
    }
    return beginGc();
  }

  /** A lease expires atomically, so the last one may exceed the limit. */
  private boolean mayExpireMore() {
    return !isBounded || context.knobs.allows(Knob.MVCC_EXPIRED_KEYS, keysBefore - metadata.keys);
  }

  private Stage beginGc() {
    if (metadata.gcAtMillis <= nowMillis) {
      metadata.startGc(nowMillis);
      metadata.save(context); // reads in flight must see this before any deletion
    }
    if (!metadata.isCollecting) {
      return endKeyspace();
    }
    collector.begin();
    return Stage.GC;
  }

  private Stage endKeyspace() {
    if (purge.isDone()) {
      context.delete(metadata.key());
    } else {
      metadata.save(context);
    }
    return Stage.NEXT_KEYSPACE;
  }
}
