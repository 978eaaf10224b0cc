package io.apexkv.kernel.replica;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.PendingReads;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.state.EntryMachine;
import io.apexkv.kernel.store.ItemPage;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ChangeRow;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.kernel.wire.RevisionKeys;
import io.apexkv.kernel.wire.ScanRange;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Answers SCAN. A page is made in one step between two entries, so it shows one state of its group.
 * The node keeps nothing between pages.
 *
 * <pre>
 *   index u64 · options u8 · count u32 · keys · rest
 *   each key: key, and with values: version u64 · created u64 · value
 * </pre>
 *
 * <p>{@code rest} is the bound for the next page: its {@code from}, or backwards its {@code to}. It
 * is empty if the range has no more keys. In an atomic scan it is a {@link ScanProgress}, and each
 * key ends with {@code ttl i64}.
 */
final class Scans {

  /** To look at a key takes about as long as to apply an entry of this size. */
  private static final int KEY_WORK_BYTES = 256;

  private static final int KEYS = ClientFrame.HEADER_BYTES + ScanRange.PAGE_HEAD_BYTES;
  private static final int HISTORY_BYTES = 16;

  /** The most bytes of a row besides its key and value. */
  static final int ROW_BYTES = 2 * Integer.BYTES + HISTORY_BYTES + Long.BYTES;

  private final Limits limits;
  private final Placement placement;
  private final Knobs knobs;
  private final Answers answers;
  private final PendingReads reads;
  private final ScanRange range = new ScanRange();
  private final ValueRef item = new ValueRef();
  private final int keysBytes;

  /** The key that was looked at last. */
  private final ValueRef last = new ValueRef();

  /** Where the next field of the answer goes. */
  private int at;

  Scans(Answers answers, PendingReads reads, Config config) {
    limits = config.limits();
    placement = config.placement();
    knobs = config.knobs();
    this.reads = reads;
    this.answers = answers;
    // Whatever has room for the answer to a GET then has room for a page, too.
    keysBytes = Math.min(knobs.get(Knob.SCAN_PAGE_BYTES), limits.maxValueBytes());
  }

  /** The length of an answer with the longest row and the longest rest. */
  static int maxAnswerBytes(Limits limits, @Nullable ScanProgress progress) {
    int strings = 3 * Integer.BYTES + 2 * Limits.MAX_KEY_BYTES + limits.maxValueBytes();
    int atomicBytes = progress == null ? 0 : Long.BYTES + progress.fixedBytes();
    return KEYS + HISTORY_BYTES + strings + atomicBytes;
  }

  /** Reads the keys of a SCAN that is well formed. */
  void read(
      int slot,
      @Nullable ScanProgress progress,
      EntryMachine state,
      long logTimeMillis,
      Consumer<@Nullable ItemPage> reader) {
    narrow(slot, progress, state.hasRevisions());
    KeySpan span =
        new KeySpan(
            KeySpan.copyOf(range.lower(), 0, range.lowerLength()),
            KeySpan.copyOf(range.upper(), 0, range.upperLength()),
            range.isBackwards());
    state
        .engine()
        .scan(
            span,
            range.limit(),
            knobs.get(Knob.SCAN_PAGE_BYTES),
            logTimeMillis,
            range.wantsValues(),
            reader);
  }

  /** The range of a pending SCAN; valid until the next call of any method. */
  ScanRange range(int slot) {
    String problem = range.parse(reads.key(slot), 0, reads.keyLength(slot));
    Check.that(problem == null, "a SCAN that waits is well formed");
    return range;
  }

  /** The progress of a pending SCAN; null if that is not atomic. */
  @Nullable
  ScanProgress progress(int slot) {
    return range(slot).isAtomic()
        ? Objects.requireNonNull(ScanProgress.of(range, placement))
        : null;
  }

  /** Returns where the scan continues after the reserved MVCC keys; empty if it does not. */
  private ByteBuffer narrow(int slot, @Nullable ScanProgress progress, boolean hasRevisions) {
    range(slot);
    if (progress != null) {
      range.raiseLower(progress.cursor(), 0, progress.cursor().capacity());
    }
    return hasRevisions
        ? range.leaveOut(RevisionKeys.prefix(), RevisionKeys.prefixEnd())
        : KeySpan.OPEN;
  }

  /**
   * Answers with these keys.
   *
   * @param slot among the {@link PendingReads}, with the payload for a key; it is given back
   * @param index of the last entry that the page reflects
   * @param logTimeMillis keys that are due by then are absent
   * @param nowMillis the log time from which TTLs count
   * @return the work, in bytes of entries that would take as long
   */
  int answer(
      Request to,
      int slot,
      @Nullable ScanProgress progress,
      ItemPage page,
      boolean hasRevisions,
      long index,
      long logTimeMillis,
      long nowMillis) {
    ByteBuffer behindRevisions = narrow(slot, progress, hasRevisions);
    int length = reads.keyLength(slot);
    reads.remove(slot);
    if (!answers.begin(to, maxAnswerBytes(limits, progress))) {
      return ClientFrame.HEADER_BYTES;
    }
    int first = answers.offset() + KEYS;
    at = first;
    int count = 0;
    int seen = 0;
    boolean hasMore = page.first(item);
    while (hasMore && count < range.limit() && seen < ScanRange.MOST_KEYS) {
      if (item.expiresAtMillis() > logTimeMillis) {
        if (count > 0 && at - first + itemBytes() > keysBytes) {
          knobs.reached(Knob.SCAN_PAGE_BYTES);
          break;
        }
        putItem(nowMillis);
        count++;
      }
      seen++;
      last.set(item);
      hasMore = page.step(item);
    }
    ByteBuffer bound = page.rest().capacity() == 0 ? behindRevisions : page.rest();
    ByteBuffer rest = hasMore ? KeySpan.keyOf(range.isBackwards() ? last : item) : bound;
    if (progress != null) {
      progress.endPage(rest);
      rest = progress.encode();
    }
    putString(rest, 0, rest.capacity());

    int head = first - ScanRange.PAGE_HEAD_BYTES;
    int payloadBytes = at - head;
    ScanRange.putPageHead(answers.buffer(), head, index, range.options(), count);
    answers.endRead(to, ClientAnswer.PAGE, payloadBytes);
    return ClientFrame.HEADER_BYTES + length + payloadBytes + seen * KEY_WORK_BYTES;
  }

  private int itemBytes() {
    int valueBytes = range.wantsValues() ? HISTORY_BYTES + Integer.BYTES + item.length() : 0;
    return Integer.BYTES + item.keyLength() + valueBytes + (range.isAtomic() ? Long.BYTES : 0);
  }

  private void putItem(long nowMillis) {
    putString(item.buffer(), item.keyOffset(), item.keyLength());
    if (range.wantsValues()) {
      answers.buffer().putLong(at, item.changed());
      answers.buffer().putLong(at + Long.BYTES, item.created());
      at += HISTORY_BYTES;
      putString(item.buffer(), item.offset(), item.length());
    }
    if (range.isAtomic()) {
      answers.buffer().putLong(at, AtomicScans.ttl(item.expiresAtMillis(), nowMillis));
      at += Long.BYTES;
    }
  }

  private void putString(ByteBuffer source, int offset, int length) {
    at = ChangeRow.putString(answers.buffer(), at, source, offset, length);
  }
}
