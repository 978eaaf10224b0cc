package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRequest;
import java.nio.ByteBuffer;

/**
 * Applies one transaction, like etcd's Txn. First it chooses all branches and validates their
 * operations, without side effects. Then it makes the changes, which cannot fail.
 */
final class TxnExecutor {

  private final ApplyContext context;
  private final KeyspaceMetadata metadata;
  private final VersionWriter writer;
  private final LeaseRecord lease;
  private final LeaseGuard guard;
  private final TxnPlanner plan;
  private final StepPrefetcher checkPrefetcher;
  private final StepPrefetcher applyPrefetcher;
  private final RevisionClause step = new RevisionClause();
  private final ByteRange key = new ByteRange();

  // How many of the chosen operations are validated, and applied.
  private int checked;
  private int applied;

  /** Whether the current deletion has opened the cursor. */
  private boolean isScanning;

  private int statusOfPuts;

  TxnExecutor(
      ApplyContext context, KeyspaceMetadata metadata, VersionWriter writer, LeaseRecord lease) {
    this.context = context;
    this.metadata = metadata;
    this.writer = writer;
    this.lease = lease;
    guard = new LeaseGuard(context, metadata);
    plan = new TxnPlanner(context, metadata, context.newPrefetcher(metadata));
    checkPrefetcher = context.newPrefetcher(metadata);
    applyPrefetcher = context.newPrefetcher(metadata);
  }

  void begin() {
    plan.begin(metadata.revision);
    guard.begin();
    checkPrefetcher.reset();
    applyPrefetcher.reset();
    checked = 0;
    applied = 0;
    isScanning = false;
    statusOfPuts = RevisionAnswer.OK;
  }

  /** Returns true when done. */
  boolean resume(RevisionRequest request) {
    ByteRange steps = request.clause().body();
    return plan.resume(steps)
        && checkPuts(steps, request)
        && (status() != RevisionAnswer.OK || apply(steps));
  }

  /** As in etcd, the error of a PUT takes precedence over the error of any READ. */
  int status() {
    return statusOfPuts != RevisionAnswer.OK ? statusOfPuts : plan.status();
  }

  TxnPlanner plan() {
    return plan;
  }

  void putMarks(ByteBuffer results) {
    if (applied > 0) {
      plan.putMarks(results);
    }
  }

  private boolean checkPuts(ByteRange steps, RevisionRequest request) {
    for (; statusOfPuts == RevisionAnswer.OK && checked < plan.size(); checked++) {
      step.setIn(steps, plan.offsetOf(checked));
      if (step.kind() == RevisionClause.PUT && !checkPut(request)) {
        checkPrefetcher.prefetchSteps(steps, plan.offsetOf(checked));
        return false;
      }
    }
    return true;
  }

  private boolean checkPut(RevisionRequest request) {
    if (step.number() != 0 && !guard.check(request.clause(), step.number())) {
      return false;
    }
    statusOfPuts = guard.status();

    if (statusOfPuts == RevisionAnswer.OK
        && step.has(RevisionClause.KEEPS_VALUE | RevisionClause.KEEPS_LEASE)) {
      if (!writer.find(step.key())) {
        return false;
      }
      context.endStep();
      statusOfPuts = writer.old.isLive() ? RevisionAnswer.OK : RevisionAnswer.NO_KEY;
    }
    if (statusOfPuts == RevisionAnswer.OK
        && step.number() != 0
        && !lease.load(step.number(), request.owner())) {
      statusOfPuts = RevisionAnswer.NO_LEASE;
    }
    return true;
  }

  private boolean apply(ByteRange steps) {
    for (; applied < plan.size(); applied++) {
      step.setIn(steps, plan.offsetOf(applied));
      if (!applyStep()) {
        applyPrefetcher.prefetchSteps(steps, plan.offsetOf(applied));
        return false;
      }
      if (step.kind() != RevisionClause.IF) {
        plan.setMark(applied, writer.changes());
      }
    }
    return true;
  }

  private boolean applyStep() {
    return switch (step.kind()) {
      case RevisionClause.PUT ->
          writer.put(
              step.key(),
              step.has(RevisionClause.KEEPS_VALUE) ? null : step.body(),
              step.number(),
              step.has(RevisionClause.KEEPS_LEASE));
      case RevisionClause.DELETE -> step.isOneKey() ? writer.delete(step.key()) : deleteAll();
      default -> true;
    };
  }

  private boolean deleteAll() {
    if (!isScanning) {
      context.cursor.beginHeads(metadata.id, step);
    }
    for (; context.hasItem(); context.cursor.advance()) {
      if (!VersionHeader.isLive(context.cursor.item())) {
        context.skipItem();
        continue;
      }
      context.pinItem(context.cursor.item());
      if (!writer.delete(MvccKey.keyOfHead(context.cursor.item(), key))) {
        break;
      }
    }
    isScanning = !context.isAtEnd();
    return !isScanning;
  }
}
