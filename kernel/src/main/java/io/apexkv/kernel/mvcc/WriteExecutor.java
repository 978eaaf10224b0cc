package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.base.Mix;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRequest;
import io.apexkv.kernel.wire.RevisionRow;
import java.nio.ByteBuffer;

/** Applies one MVCC write (HISTORY_WRITE), and encodes its results. */
final class WriteExecutor {

  /** The random bits of a keyspace id. */
  private static final int ID_BITS = 30;

  private final ApplyContext context;
  private final KeyspaceMetadata metadata;
  private final VersionWriter writer;
  private final LeaseRecord lease;
  private final LeaseGuard guard;
  private final TxnExecutor transaction;
  private final LeaseRevocation revocation;
  private final StepPrefetcher loadPrefetcher;
  private final RevisionRow row = new RevisionRow();
  private final ByteBuffer results = ByteBuffer.allocate(MvccStore.MAX_RESULTS_BYTES);

  private long nowMillis;

  /** The seed for new ids. It is unique to this entry, even across restored clusters. */
  private long salt;

  private int status;
  private long number;
  private int loadedBytes;

  /** Whether a RENEW or REVOKE has yet to pass its guard. */
  private boolean isGuarding;

  WriteExecutor(
      ApplyContext context, KeyspaceMetadata metadata, VersionWriter writer, LeaseRecord lease) {
    this.context = context;
    this.metadata = metadata;
    this.writer = writer;
    this.lease = lease;
    guard = new LeaseGuard(context, metadata);
    transaction = new TxnExecutor(context, metadata, writer, lease);
    revocation = new LeaseRevocation(context, metadata, writer, lease);
    loadPrefetcher = context.newPrefetcher(metadata);
  }

  /** Starts a write, with the validation that needs no disk read. */
  void begin(RevisionRequest request, long version, long logTimeMillis) {
    nowMillis = logTimeMillis;
    salt = Mix.mix64(version) + logTimeMillis;
    number = 0;
    loadedBytes = 0;
    isGuarding = false;
    loadPrefetcher.reset();
    RevisionClause clause = request.clause();
    status = clause.kind() == RevisionClause.CREATE ? create(clause) : metadata.admit(request);
    status = status == RevisionAnswer.OK ? validate(clause, request.owner()) : status;
    transaction.begin();
  }

  /** Returns true when done. */
  boolean resume(RevisionRequest request) {
    if (isGuarding) {
      if (!guard.check(request.clause(), lease.id)) {
        return false;
      }
      isGuarding = false;
      status = guard.status();
      if (request.clause().kind() == RevisionClause.REVOKE) {
        revocation.begin(); // not earlier, because it shares the guard's cursor
      }
    }

    if (status == RevisionAnswer.OK) {
      if (!context.pinForWrite(metadata.key()) || !apply(request)) {
        return false;
      }
      metadata.save(context);
    }
    results
        .clear()
        .put((byte) status)
        .putLong(metadata.revision)
        .putLong(metadata.compactRevision)
        .putLong(number);
    transaction.putMarks(results);
    return true;
  }

  /** From 0 to the position. */
  ByteBuffer results() {
    return results;
  }

  @Nullable
  TxnReads inlineReads(RevisionRequest request) {
    return TxnReads.of(request, transaction.plan(), results);
  }

  private int create(RevisionClause clause) {
    int others = 0;
    for (int last = 0; metadata.loadAfter(last); last = metadata.id) {
      if (metadata.state != KeyspaceMetadata.DROPPED && metadata.name.compare(clause.key()) == 0) {
        return RevisionAnswer.NAME_TAKEN;
      }
      others += metadata.state == KeyspaceMetadata.DROPPED ? 0 : 1;
    }
    if (others >= RevisionRequest.MAX_KEYSPACES) {
      return RevisionAnswer.TOO_MANY_KEYSPACES;
    }
    do {
      number = RevisionRequest.FIRST_KEYSPACE + nextId(ID_BITS);
    } while (metadata.load((int) number));
    metadata.create((int) number, clause);
    return RevisionAnswer.OK;
  }

  private long nextId(int bits) {
    return Mix.mix64(salt++) >>> (Long.SIZE - bits);
  }

  private int validate(RevisionClause clause, int owner) {
    return switch (clause.kind()) {
      case RevisionClause.COMPACT ->
          clause.number() <= metadata.compactRevision
              ? RevisionAnswer.COMPACTED
              : clause.number() > metadata.revision ? RevisionAnswer.FUTURE : RevisionAnswer.OK;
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
      number = nextId(Long.SIZE - 1);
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
    isGuarding = true;
    guard.begin();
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
          lease.store(context, nowMillis + lease.timeToLiveMillis);
      case RevisionClause.REVOKE -> revocation.resume();
      case RevisionClause.LOAD -> load(clause.body());
      default -> changeMetadata(clause);
    };
  }

  private boolean transact(RevisionRequest request) {
    if (!transaction.resume(request)) {
      return false;
    }
    status = transaction.status();
    number = writer.changes();
    writer.endRevision();
    return true;
  }

  private boolean load(ByteRange rows) {
    for (; row.setIn(rows, loadedBytes); loadedBytes += row.bytes()) {
      long before = metadata.keys;
      if (!writer.load(row)) {
        loadPrefetcher.prefetchRows(rows, loadedBytes);
        return false;
      }
      number += metadata.keys - before;
      metadata.revision = Math.max(metadata.revision, row.number(0));
    }
    return true;
  }

  private boolean changeMetadata(RevisionClause clause) {
    switch (clause.kind()) {
      case RevisionClause.COMPACT -> metadata.compact(clause.number(), nowMillis);
      case RevisionClause.HOLD -> metadata.hold(clause.number(), nowMillis);
      case RevisionClause.DROP -> metadata.state = KeyspaceMetadata.DROPPED;
      case RevisionClause.OPEN -> {
        metadata.state = KeyspaceMetadata.OPEN;
        metadata.outageEndMillis = nowMillis;
        metadata.beginAt(Math.max(metadata.revision, clause.number()), nowMillis);
        metadata.firstWatchRevision = metadata.revision + 1;
        metadata.gcProgress.set(metadata.revision, 0);
      }
      default -> {} // a new keyspace is only saved
    }
    return true;
  }
}
