package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.store.ValueRef;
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
  private final CompareEvaluator comparison;
  private final RevisionClause step = new RevisionClause();
  private final ByteRange key = new ByteRange();
  private final VersionHeader later = new VersionHeader();
  private final MvccKey member = new MvccKey();

  // For each chosen operation: its offset in the request, and its mark in the response.
  private final int[] starts = new int[RevisionRequest.MAX_STEPS];
  private final int[] marks = new int[RevisionRequest.MAX_STEPS];

  private int seenBytes;
  private int chosen;
  private int applied;

  /** Whether the current comparison or deletion has opened the cursor. */
  private boolean isScanning;

  // As in etcd, the error of a PUT takes precedence over the error of any READ.
  private int statusOfPuts;
  private int statusOfReads;

  TxnExecutor(
      ApplyContext context, KeyspaceMetadata metadata, VersionWriter writer, LeaseRecord lease) {
    this.context = context;
    this.metadata = metadata;
    this.writer = writer;
    this.lease = lease;
    comparison = new CompareEvaluator(context, metadata, writer);
  }

  void begin() {
    seenBytes = 0;
    chosen = 0;
    applied = 0;
    isScanning = false;
    statusOfPuts = RevisionAnswer.OK;
    statusOfReads = RevisionAnswer.OK;
  }

  /** Returns true when done. */
  boolean resume(RevisionRequest request) {
    ByteRange steps = request.clause().body();
    return choose(steps, request.owner()) && (status() != RevisionAnswer.OK || apply(steps));
  }

  int status() {
    return statusOfPuts != RevisionAnswer.OK ? statusOfPuts : statusOfReads;
  }

  void putMarks(ByteBuffer results) {
    for (int i = 0; i < applied; i++) {
      results.putInt(marks[i]);
    }
  }

  private boolean choose(ByteRange steps, int owner) {
    for (;
        statusOfPuts == RevisionAnswer.OK && step.setIn(steps, seenBytes);
        seenBytes += step.bytes()) {
      if (step.compares()) {
        if (!compare(steps)) {
          return false;
        }
      } else if (step.kind() == RevisionClause.ELSE) {
        skipTo(RevisionClause.END, steps);
      } else if (step.kind() != RevisionClause.END) {
        if (!check(owner)) {
          return false;
        }
        starts[chosen] = seenBytes;
        marks[chosen++] = 1;
      }
    }
    return true;
  }

  private boolean compare(ByteRange steps) {
    if (!isScanning) {
      comparison.begin(step);
    }
    isScanning = !comparison.resume(step);
    if (!isScanning && !comparison.holds()) {
      marks[chosen - 1] = 0;
      skipTo(RevisionClause.ELSE, steps);
    }
    return !isScanning;
  }

  /** Moves on to the ELSE or the END of the current IF. */
  private void skipTo(int kind, ByteRange steps) {
    int depth = 0;
    while (depth > 0 || step.kind() != kind) {
      depth += step.kind() == RevisionClause.IF ? 1 : step.kind() == RevisionClause.END ? -1 : 0;
      seenBytes += step.bytes();
      step.setIn(steps, seenBytes);
    }
  }

  private boolean check(int owner) {
    if (step.kind() == RevisionClause.READ
        && step.number() != 0
        && statusOfReads == RevisionAnswer.OK) {
      statusOfReads =
          step.number() > metadata.revision
              ? RevisionAnswer.FUTURE
              : step.number() < metadata.compactRevision
                  ? RevisionAnswer.COMPACTED
                  : RevisionAnswer.OK;
    }
    return step.kind() != RevisionClause.PUT || checkPut(owner);
  }

  private boolean checkPut(int owner) {
    if (step.has(RevisionClause.KEEPS_VALUE | RevisionClause.KEEPS_LEASE)) {
      if (!writer.find(step.key())) {
        return false;
      }
      context.endStep();
      statusOfPuts = writer.old.isLive() ? RevisionAnswer.OK : RevisionAnswer.NO_KEY;
    }
    if (statusOfPuts == RevisionAnswer.OK
        && step.number() != 0
        && !lease.load(step.number(), owner)) {
      statusOfPuts = RevisionAnswer.NO_LEASE;
    }
    return true;
  }

  private boolean apply(ByteRange steps) {
    for (; applied < chosen; applied++) {
      step.setIn(steps, starts[applied]);
      if (!applyStep()) {
        return false;
      }
      if (step.kind() != RevisionClause.IF) {
        marks[applied] = writer.changes();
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
      context.pinCursorItem();
      if (!writer.delete(MvccKey.keyOfHead(context.cursor.item(), key))) {
        context.cursor.lookAhead(this::readMemberAhead);
        break;
      }
    }
    isScanning = !context.isAtEnd();
    return !isScanning;
  }

  private void readMemberAhead(ValueRef head) {
    later.read(head);
    if (later.lease != 0) {
      context.readAhead(member.member(metadata.id, later.lease, MvccKey.keyOfHead(head, key)));
    }
  }
}
