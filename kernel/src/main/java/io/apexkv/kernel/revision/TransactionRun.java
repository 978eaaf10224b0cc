package io.apexkv.kernel.revision;

import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRequest;
import java.nio.ByteBuffer;

/**
 * Applies one transaction. First it chooses all branches and checks their steps, which changes
 * nothing. Then it makes the changes, which cannot fail.
 */
final class TransactionRun {

  private final Workbench bench;
  private final Ledger ledger;
  private final KeyWriter writer;
  private final StoredLease lease;
  private final ComparisonRun comparison;
  private final RevisionClause step = new RevisionClause();
  private final ByteRange key = new ByteRange();
  private final StoredVersion later = new StoredVersion();
  private final ItemKey member = new ItemKey();

  // By chosen step: where it begins, and what the answer tells of it.
  private final int[] starts = new int[RevisionRequest.MOST_STEPS];
  private final int[] marks = new int[RevisionRequest.MOST_STEPS];

  private int seenBytes;
  private int chosen;
  private int applied;

  /** Whether the present comparison or deletion has begun its walk. */
  private boolean isWalking;

  // As in etcd, the first fault of a PUT counts before that of any READ.
  private int statusOfPuts;
  private int statusOfReads;

  TransactionRun(Workbench bench, Ledger ledger, KeyWriter writer, StoredLease lease) {
    this.bench = bench;
    this.ledger = ledger;
    this.writer = writer;
    this.lease = lease;
    comparison = new ComparisonRun(bench, ledger, writer);
  }

  void begin() {
    seenBytes = 0;
    chosen = 0;
    applied = 0;
    isWalking = false;
    statusOfPuts = RevisionAnswer.OK;
    statusOfReads = RevisionAnswer.OK;
  }

  /** Whether it has ended. */
  boolean goOn(RevisionRequest request) {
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
    if (!isWalking) {
      comparison.begin(step);
    }
    isWalking = !comparison.goOn(step);
    if (!isWalking && !comparison.holds()) {
      marks[chosen - 1] = 0;
      skipTo(RevisionClause.ELSE, steps);
    }
    return !isWalking;
  }

  /** Moves on to the ELSE or the END of the present IF. */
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
          step.number() > ledger.revision
              ? RevisionAnswer.FUTURE
              : step.number() < ledger.floor ? RevisionAnswer.COMPACTED : RevisionAnswer.OK;
    }
    return step.kind() != RevisionClause.PUT || checkPut(owner);
  }

  private boolean checkPut(int owner) {
    if (step.has(RevisionClause.KEEPS_VALUE | RevisionClause.KEEPS_LEASE)) {
      if (!writer.find(step.key())) {
        return false;
      }
      bench.endStep();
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
    if (!isWalking) {
      bench.cursor.beginHeads(ledger.id, step);
    }
    for (; bench.hasItem(); bench.cursor.advance()) {
      bench.trustCursor();
      if (!writer.delete(ItemKey.keyOfHead(bench.cursor.item(), key))) {
        bench.cursor.lookAhead(this::readMemberAhead);
        break;
      }
    }
    isWalking = !bench.isAtEnd();
    return !isWalking;
  }

  private void readMemberAhead(ValueRef head) {
    later.read(head);
    if (later.lease != 0) {
      bench.readAhead(member.member(ledger.id, later.lease, ItemKey.keyOfHead(head, key)));
    }
  }
}
