package io.apexkv.kernel.revision;

import io.apexkv.kernel.Knob;

/**
 * What an empty entry or a JUMP does to each keyspace. Its work is bounded by counts of items, so
 * replicas stay equal wherever they have them.
 */
final class Upkeep {

  private enum Stage {
    NEXT_KEYSPACE,
    JUMP,
    LEASES,
    REVOCATION,
    FREEING,
    CLEARING,
    DONE
  }

  private final Workbench bench;
  private final Ledger ledger;
  private final StoredLease lease;
  private final RevisionJump jump;
  private final Revocation revocation;
  private final Freeing freeing;
  private final Clearing clearing;

  // Of the entry.
  private long nowMillis;
  private boolean endsOutage;
  private long jumpVersion;
  private long sureVersion;

  private Stage stage = Stage.DONE;
  private int lastKeyspace;
  private int leasesLeft;

  Upkeep(Workbench bench, Ledger ledger, KeyWriter writer, StoredLease lease) {
    this.bench = bench;
    this.ledger = ledger;
    this.lease = lease;
    jump = new RevisionJump(bench, ledger, writer);
    revocation = new Revocation(bench, ledger, writer, lease);
    freeing = new Freeing(bench, ledger);
    clearing = new Clearing(bench, ledger);
  }

  void begin(long logTimeMillis, boolean givesFreshTime) {
    nowMillis = logTimeMillis;
    endsOutage = givesFreshTime;
    jumpVersion = 0;
    lastKeyspace = 0;
    stage = Stage.NEXT_KEYSPACE;
  }

  /** The entry that has just begun is a JUMP: see {@link RevisionJump#begin}. */
  void jumps(long version, long newSureVersion) {
    jumpVersion = version;
    sureVersion = newSureVersion;
  }

  /** Whether it has ended. */
  boolean goOn() {
    for (Stage before = null; stage != before; ) {
      before = stage;
      stage =
          switch (stage) {
            case NEXT_KEYSPACE -> beginKeyspace();
            case JUMP -> jump.goOn() ? endKeyspace() : stage;
            case LEASES -> findDueLease();
            case REVOCATION -> revocation.goOn() ? Stage.LEASES : stage;
            case FREEING -> freeing.goOn() ? endKeyspace() : stage;
            case CLEARING -> clearing.goOn() ? endKeyspace() : stage;
            case DONE -> stage;
          };
    }
    return stage == Stage.DONE;
  }

  private Stage beginKeyspace() {
    if (!ledger.loadAfter(lastKeyspace)) {
      return Stage.DONE;
    }
    if (!bench.reach(ledger.key())) {
      return stage;
    }
    lastKeyspace = ledger.id;
    if (endsOutage) {
      ledger.freshMillis = nowMillis;
    }
    if (ledger.state == Ledger.DROPPED) {
      clearing.begin();
      return Stage.CLEARING;
    }
    if (ledger.state == Ledger.OPEN && jumpVersion != 0) {
      jump.begin(jumpVersion, sureVersion, nowMillis);
      return Stage.JUMP;
    }
    leasesLeft = ledger.state == Ledger.OPEN ? bench.knobs.get(Knob.MVCC_EXPIRED_LEASES) : 0;
    return Stage.LEASES;
  }

  private Stage findDueLease() {
    for (; leasesLeft > 0 && lease.loadListedBy(nowMillis); leasesLeft--) {
      if (lease.endMillis() <= nowMillis) {
        leasesLeft--;
        revocation.begin();
        return Stage.REVOCATION;
      }
      if (!lease.list(bench, lease.endMillis())) {
        return stage;
      }
    }
    if (leasesLeft == 0 && ledger.state == Ledger.OPEN) {
      bench.knobs.reached(Knob.MVCC_EXPIRED_LEASES);
    }
    return beginFreeing();
  }

  private Stage beginFreeing() {
    if (ledger.sealsAtMillis <= nowMillis) {
      ledger.seal(nowMillis);
      ledger.save(bench); // reads under way must know it before anything is freed
    }
    if (!ledger.isFreeing) {
      return endKeyspace();
    }
    freeing.begin();
    return Stage.FREEING;
  }

  private Stage endKeyspace() {
    if (clearing.isDone()) {
      bench.delete(ledger.key());
    } else {
      ledger.save(bench);
    }
    return Stage.NEXT_KEYSPACE;
  }
}
