package io.apexkv.kernel.revision;

import io.apexkv.kernel.base.Mix;
import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRequest;
import io.apexkv.kernel.wire.RevisionRow;
import java.nio.ByteBuffer;

/** Applies one HISTORY_WRITE, and makes its results. */
final class WriteRun {

  /** Ids of keyspaces differ in so many bits. */
  private static final int ID_BITS = 30;

  private final Workbench bench;
  private final Ledger ledger;
  private final KeyWriter writer;
  private final StoredLease lease;
  private final TransactionRun transaction;
  private final Revocation revocation;
  private final RevisionRow row = new RevisionRow();
  private final ByteBuffer results = ByteBuffer.allocate(Revisions.MOST_RESULTS_BYTES);

  private long nowMillis;

  /** What new ids are drawn from. No other entry has it, not even in a restored cluster. */
  private long salt;

  private int status;
  private long number;
  private int loadedBytes;

  WriteRun(Workbench bench, Ledger ledger, KeyWriter writer, StoredLease lease) {
    this.bench = bench;
    this.ledger = ledger;
    this.writer = writer;
    this.lease = lease;
    transaction = new TransactionRun(bench, ledger, writer, lease);
    revocation = new Revocation(bench, ledger, writer, lease);
  }

  /** Judges all that needs no disk. */
  void begin(RevisionRequest request, long version, long logTimeMillis) {
    nowMillis = logTimeMillis;
    salt = Mix.mix64(version) + logTimeMillis;
    number = 0;
    loadedBytes = 0;
    transaction.begin();
    RevisionClause clause = request.clause();
    status = clause.kind() == RevisionClause.CREATE ? create(clause) : ledger.admit(request);
    status = status == RevisionAnswer.OK ? judge(clause, request.owner()) : status;
  }

  /** Whether it has ended. */
  boolean goOn(RevisionRequest request) {
    if (status == RevisionAnswer.OK) {
      if (!bench.reach(ledger.key()) || !apply(request)) {
        return false;
      }
      ledger.save(bench);
    }
    results
        .clear()
        .put((byte) status)
        .putLong(ledger.revision)
        .putLong(ledger.floor)
        .putLong(number);
    transaction.putMarks(results);
    return true;
  }

  /** From 0 to the position. */
  ByteBuffer results() {
    return results;
  }

  private int create(RevisionClause clause) {
    int others = 0;
    for (int last = 0; ledger.loadAfter(last); last = ledger.id) {
      if (ledger.state != Ledger.DROPPED && ledger.name.compare(clause.key()) == 0) {
        return RevisionAnswer.NAME_TAKEN;
      }
      others += ledger.state == Ledger.DROPPED ? 0 : 1;
    }
    if (others >= RevisionRequest.MOST_KEYSPACES) {
      return RevisionAnswer.TOO_MANY_KEYSPACES;
    }
    do {
      number = RevisionRequest.FIRST_KEYSPACE + draw(ID_BITS);
    } while (ledger.load((int) number));
    ledger.create((int) number, clause);
    return RevisionAnswer.OK;
  }

  private long draw(int bits) {
    return Mix.mix64(salt++) >>> (Long.SIZE - bits);
  }

  private int judge(RevisionClause clause, int owner) {
    return switch (clause.kind()) {
      case RevisionClause.COMPACT ->
          clause.number() <= ledger.floor
              ? RevisionAnswer.COMPACTED
              : clause.number() > ledger.revision ? RevisionAnswer.FUTURE : RevisionAnswer.OK;
      case RevisionClause.GRANT -> grant(clause, owner);
      case RevisionClause.RENEW, RevisionClause.REVOKE -> findLease(clause, owner);
      case RevisionClause.LOAD -> findLeases(clause.body());
      default -> RevisionAnswer.OK;
    };
  }

  private int grant(RevisionClause clause, int owner) {
    if (lease.load(clause.number(), 0)) {
      return RevisionAnswer.LEASE_EXISTS;
    }
    number = clause.number();
    while (number == 0 || lease.load(number, 0)) {
      number = draw(Long.SIZE - 1);
    }
    lease.id = number;
    lease.timeToLiveMillis = clause.amount();
    lease.owner = owner;
    return RevisionAnswer.OK;
  }

  private int findLease(RevisionClause clause, int owner) {
    if (!lease.load(clause.number(), owner)) {
      return RevisionAnswer.NO_LEASE;
    }
    number = lease.timeToLiveMillis;
    if (clause.kind() == RevisionClause.REVOKE) {
      revocation.begin();
    }
    return RevisionAnswer.OK;
  }

  private int findLeases(ByteRange rows) {
    for (int done = 0; row.setIn(rows, done); done += row.bytes()) {
      if (row.number(3) != 0 && !lease.load(row.number(3), 0)) {
        return RevisionAnswer.NO_LEASE;
      }
    }
    return RevisionAnswer.OK;
  }

  private boolean apply(RevisionRequest request) {
    RevisionClause clause = request.clause();
    return switch (clause.kind()) {
      case RevisionClause.TRANSACT -> transact(request);
      case RevisionClause.GRANT, RevisionClause.RENEW ->
          lease.list(bench, nowMillis + lease.timeToLiveMillis);
      case RevisionClause.REVOKE -> revocation.goOn();
      case RevisionClause.LOAD -> load(clause.body());
      default -> changeLedger(clause);
    };
  }

  private boolean transact(RevisionRequest request) {
    if (!transaction.goOn(request)) {
      return false;
    }
    status = transaction.status();
    number = writer.changes();
    writer.endRevision();
    return true;
  }

  private boolean load(ByteRange rows) {
    for (; row.setIn(rows, loadedBytes); loadedBytes += row.bytes()) {
      long before = ledger.keys;
      if (!writer.load(row)) {
        return false;
      }
      number += ledger.keys - before;
      ledger.revision = Math.max(ledger.revision, row.number(0));
    }
    return true;
  }

  private boolean changeLedger(RevisionClause clause) {
    switch (clause.kind()) {
      case RevisionClause.COMPACT -> ledger.compact(clause.number(), nowMillis);
      case RevisionClause.DROP -> ledger.state = Ledger.DROPPED;
      case RevisionClause.OPEN -> {
        ledger.state = Ledger.OPEN;
        ledger.freshMillis = nowMillis;
        ledger.beginAt(Math.max(ledger.revision, clause.number()), nowMillis);
        ledger.firstChanges = ledger.revision + 1;
        ledger.freed.set(ledger.revision, 0);
      }
      default -> {} // a new keyspace is only saved
    }
    return true;
  }
}
