package io.apexkv.kernel.replica;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.state.EntryMachine;
import io.apexkv.kernel.state.TxnRecords;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.LeaseEnd;
import io.apexkv.kernel.watch.GroupHistory;
import io.apexkv.kernel.wire.ChangeRow;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ScanRange;
import java.nio.ByteBuffer;

/** Answers the requests of an atomic scan that read no page: its changes, and its cut. */
public final class AtomicScans {

  /** An answer has as many bytes of changes as this many pages, to keep up with writers. */
  private static final int PAGES_OF_CHANGES = 16;

  /** To look at a change takes about as long as to copy so many bytes. */
  private static final int LOOK_BYTES = 16;

  private static final String NO_MOMENT =
      "REFUSED: the scan found no single moment, because the history of changes was lost four"
          + " times; read faster or fewer keys, write less, or give the nodes more --memory";

  private static final String STUCK =
      "BUSY: the scan waits for the removal of expired keys, but a transaction still locks one;"
          + " try again";

  private final Answers answers;
  private final Limits limits;
  private final int budgetBytes;
  private final long timeoutMillis;

  // The current answer.
  private long cut;
  private int at;
  private int count;
  private int workBytes;

  /** The version of the last change that was looked at, and the rows of that version so far. */
  private long version;

  private int rows;

  AtomicScans(Answers answers, Config config) {
    this.answers = answers;
    limits = config.limits();
    timeoutMillis = config.timing().leaderWaitNanos() / 1_000_000;
    long pagesBytes = (long) PAGES_OF_CHANGES * config.knobs().get(Knob.SCAN_PAGE_BYTES);
    budgetBytes = (int) Math.min(pagesBytes, limits.maxValueBytes());
  }

  /** The log time, if some stored keys may be due; else 0. */
  static long backlogMillis(EntryMachine state) {
    long logTimeMillis = state.sessions().logTimeMillis();
    return state.engine().firstExpiryMillis() <= logTimeMillis ? logTimeMillis : 0;
  }

  /** Answers with an empty page, whose continuation has this cut. */
  public static void answerCut(
      Answers answers, Request to, int options, ScanProgress progress, long[] pairs) {
    progress.cutAt(pairs);
    answerEmpty(answers, to, options, progress);
  }

  private static void answerEmpty(Answers answers, Request to, int options, ScanProgress next) {
    ByteBuffer rest = next.encode();
    answers.encoded(
        to,
        ClientAnswer.PAGE,
        ScanRange.PAGE_HEAD_BYTES + Integer.BYTES + rest.capacity(),
        (buffer, head) -> {
          ScanRange.putPageHead(buffer, head, 0, options, 0);
          ChangeRow.putString(buffer, head + ScanRange.PAGE_HEAD_BYTES, rest, 0, rest.capacity());
        });
  }

  /** Answers with the next changes of a group; returns the work, in bytes. */
  int answerChanges(
      Request to,
      ScanRange range,
      ScanProgress progress,
      GroupHistory history,
      EntryMachine state,
      long nowMillis) {
    if (progress.isDraining()) {
      progress.drain(state);
      answerEmpty(answers, to, range.options(), progress);
      return ClientFrame.HEADER_BYTES;
    }
    long after = progress.position();
    long target = progress.target(history.applied());
    if (!history.hasAllAfter(after, range.wantsValues())
        || after > target
        || target > history.applied()) {
      ScanProgress restarted = progress.restarted();
      if (restarted == null) {
        answers.error(to, NO_MOMENT);
      } else {
        answerEmpty(answers, to, range.options() | ScanRange.RESTART, restarted);
      }
      return ClientFrame.HEADER_BYTES;
    }
    if (answers.refuses(to, isStuck(progress.backlogMillis(), state, nowMillis) ? STUCK : null)
        || !answers.begin(to, Scans.maxAnswerBytes(limits, progress))) {
      return ClientFrame.HEADER_BYTES;
    }
    int head = answers.offset() + ClientFrame.HEADER_BYTES;
    at = head + ScanRange.PAGE_HEAD_BYTES;
    cut = progress.cut(history.applied());
    count = 0;
    workBytes = 0;
    version = after + 1;
    rows = 0;
    boolean isComplete =
        history.visit(after, target, (buffer, row) -> add(range, progress, buffer, row, nowMillis));
    progress.advanced(
        isComplete ? target : version - 1,
        isComplete ? 0 : rows,
        history.applied(),
        state.engine().firstExpiryMillis());
    ByteBuffer rest = progress.encode();
    at = ChangeRow.putString(answers.buffer(), at, rest, 0, rest.capacity());
    int options = range.options() | ScanRange.CHANGES;
    ScanRange.putPageHead(answers.buffer(), head, history.applied(), options, count);
    answers.endRead(to, ClientAnswer.PAGE, at - head);
    return ClientFrame.HEADER_BYTES + workBytes;
  }

  /** No tick removes a locked key, or any that expires later. */
  private boolean isStuck(long backlogMillis, EntryMachine state, long nowMillis) {
    TxnRecords records = state.txnRecords();
    return records != null
        && records.firstExpiryMillis() <= backlogMillis
        && nowMillis - backlogMillis > timeoutMillis;
  }

  /** Adds a change to the answer if the client needs it; false if the answer is full. */
  private boolean add(
      ScanRange range, ScanProgress progress, ByteBuffer buffer, int row, long nowMillis) {
    if (ChangeRow.version(buffer, row) != version) {
      version = ChangeRow.version(buffer, row);
      rows = 0;
    }
    if (version > progress.position() + 1 || rows >= progress.sentRows()) {
      long expiresAtMillis = ChangeRow.expiresAtMillis(buffer, row);
      boolean isInCut = version <= cut || expiresAtMillis <= progress.backlogMillis();
      boolean isOmitted =
          expiresAtMillis <= progress.omittedMillis() && ChangeRow.isRemoval(buffer, row);
      boolean isWanted = isInCut && !isOmitted && isWanted(range, buffer, row);
      int valueBytes = range.wantsValues() ? ChangeRow.valueLength(buffer, row) : 0;
      int rowBytes = Scans.ROW_BYTES + ChangeRow.keyLength(buffer, row) + valueBytes;
      int bytes = isWanted ? rowBytes : LOOK_BYTES;
      if (workBytes > 0 && workBytes + bytes > budgetBytes) {
        return false;
      }
      workBytes += bytes;
      if (isWanted) {
        put(range, buffer, row, nowMillis);
      }
    }
    rows++;
    return true;
  }

  /** Without values, only a key's creation and removal matter. */
  private static boolean isWanted(ScanRange range, ByteBuffer buffer, int row) {
    int length = ChangeRow.keyLength(buffer, row);
    return !range.isBelow(buffer, row + ChangeRow.KEY, length)
        && !range.isAbove(buffer, row + ChangeRow.KEY, length)
        && (range.wantsValues()
            || ChangeRow.isRemoval(buffer, row)
            || ChangeRow.previousVersion(buffer, row) == 0);
  }

  private void put(ScanRange range, ByteBuffer buffer, int row, long nowMillis) {
    ByteBuffer out = answers.buffer();
    int keyLength = ChangeRow.keyLength(buffer, row);
    at = ChangeRow.putString(out, at, buffer, row + ChangeRow.KEY, keyLength);
    if (range.wantsValues()) {
      boolean isRetimed = buffer.get(row + ChangeRow.KIND) == ChangeRow.RETIMED;
      out.putLong(at, isRetimed ? ChangeRow.previousVersion(buffer, row) : version);
      out.putLong(at + Long.BYTES, ChangeRow.created(buffer, row));
      int value = row + ChangeRow.KEY + keyLength + Integer.BYTES;
      int length = ChangeRow.valueLength(buffer, row);
      at = ChangeRow.putString(out, at + 2 * Long.BYTES, buffer, value, length);
    }
    long ttl = ttl(ChangeRow.expiresAtMillis(buffer, row), nowMillis);
    out.putLong(at, ChangeRow.isRemoval(buffer, row) ? ScanRange.REMOVED : ttl);
    at += Long.BYTES;
    count++;
  }

  /** The TTL field of a present key's row. */
  static long ttl(long expiresAtMillis, long nowMillis) {
    return expiresAtMillis == Items.NEVER
        ? ScanRange.NO_TTL
        : Math.max(0, LeaseEnd.reportedMillis(expiresAtMillis, nowMillis) - nowMillis);
  }
}
