package io.apexkv.kernel.replica;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.clients.Admission;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.PendingReads;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.state.EntryMachine;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ClientAnswer;

/**
 * Answers the GETs and SCANs that may wait for the disk. Such a read leaves the group's queue at
 * its turn, and gets the state of that moment. So neither entries nor other reads wait for it.
 */
final class AsyncReads implements Engine.ReadCallback {

  private final PendingReads reads;
  private final Admission admission;
  private final Answers answers;
  private final Scans scans;
  private final DamagedReads damaged;
  private final Request answering = new Request();

  /** The work of the answers that were given since the last read began. */
  private int answeredBytes;

  AsyncReads(
      PendingReads reads, Admission admission, Answers answers, Scans scans, DamagedReads damaged) {
    this.damaged = damaged;
    this.reads = reads;
    this.admission = admission;
    this.answers = answers;
    this.scans = scans;
  }

  /** Begins a GET; returns its work so far, in bytes. */
  int get(int slot, Engine engine, long logTimeMillis) {
    answeredBytes = Engine.LOOKUP_WORK_BYTES;
    if (reads.request(slot).wantsLength) {
      engine.readMetadata(reads.key(slot), 0, reads.keyLength(slot), logTimeMillis, this, slot);
    } else {
      engine.read(reads.key(slot), 0, reads.keyLength(slot), logTimeMillis, this, slot);
    }
    return answeredBytes;
  }

  @Override
  public void found(int slot, @Nullable ValueRef item) {
    if (damaged.rejects(slot, item)) {
      return;
    }
    finish(slot);
    admission.metrics().got(answering);
    if (item == null) {
      answers.empty(answering, ClientAnswer.NOT_FOUND);
    } else {
      answers.value(answering, item);
      answeredBytes += item.length();
    }
    reads.remove(slot);
  }

  @Override
  public void failed(int slot) {
    damaged.failed(slot);
  }

  /** Begins a SCAN of the state at a version; returns its work so far, in bytes. */
  int scan(
      int slot, EntryMachine state, long version, @Nullable ScanProgress progress, long nowMillis) {
    boolean hasRevisions = state.hasRevisions();
    long dueMillis =
        progress == null ? state.sessions().logTimeMillis() : progress.beginPage(version, state);
    answeredBytes = state.engine().mayWait() ? Engine.LOOKUP_WORK_BYTES : 0;
    scans.read(
        slot,
        progress,
        state,
        dueMillis,
        page -> {
          if (page == null) {
            failed(slot);
          } else {
            finish(slot);
            answeredBytes +=
                scans.answer(
                    answering, slot, progress, page, hasRevisions, version, dueMillis, nowMillis);
          }
        });
    return answeredBytes;
  }

  private void finish(int slot) {
    reads.request(slot).copyTo(answering);
    admission.finish(answering);
  }
}
