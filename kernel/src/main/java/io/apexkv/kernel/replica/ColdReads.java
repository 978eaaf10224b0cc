package io.apexkv.kernel.replica;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.clients.Admission;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.PendingReads;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.store.ColdItems;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ClientAnswer;

/**
 * Answers the reads of a group that need the disk. Such a read leaves the group's queue at its
 * turn, and gets the state of that moment. So neither entries nor other reads wait for it.
 */
final class ColdReads implements ColdItems.Reader {
  static final String FAILED =
      "BUSY: a table of this node is damaged, and the key may be in it; read again";

  private final PendingReads reads;
  private final Admission admission;
  private final Answers answers;
  private final Scans scans;
  private final Request answering = new Request();

  /** The work of the answers that were given since the last read began. */
  private int answeredBytes;

  ColdReads(PendingReads reads, Admission admission, Answers answers, Scans scans) {
    this.reads = reads;
    this.admission = admission;
    this.answers = answers;
    this.scans = scans;
  }

  /** Begins a GET; returns its work so far, in bytes. */
  int get(int slot, ColdItems cold, long logTimeMillis) {
    answeredBytes = ColdItems.WORK_BYTES;
    cold.read(reads.key(slot), 0, reads.keyLength(slot), logTimeMillis, this, slot);
    return answeredBytes;
  }

  @Override
  public void found(int slot, @Nullable ValueRef item) {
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
    finish(slot);
    answers.error(answering, FAILED);
    reads.remove(slot);
  }

  /** The same for a SCAN. The parameters are those of {@link Scans#answer}. */
  int scan(int slot, ColdItems cold, long index, long logTimeMillis) {
    boolean hasRevisions = scans.hasRevisions;
    answeredBytes = ColdItems.WORK_BYTES;
    scans.read(
        slot,
        cold,
        logTimeMillis,
        page -> {
          if (page == null) {
            failed(slot);
          } else {
            finish(slot);
            scans.hasRevisions = hasRevisions;
            answeredBytes += scans.answer(answering, slot, page, index, logTimeMillis);
          }
        });
    return answeredBytes;
  }

  private void finish(int slot) {
    reads.request(slot).copyTo(answering);
    admission.finish(answering);
  }
}
