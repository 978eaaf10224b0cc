package io.apexkv.kernel.replica;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.PendingReads;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.state.EntryMachine;
import io.apexkv.kernel.store.ItemPage;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.RevisionKeys;
import io.apexkv.kernel.wire.ScanRange;
import java.nio.ByteBuffer;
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
 * is empty if the range has no more keys.
 */
final class Scans {

  /** To look at a key takes about as long as to apply an entry of this size. */
  private static final int KEY_WORK_BYTES = 256;

  private static final int KEYS = ClientFrame.HEADER_BYTES + ScanRange.PAGE_HEAD_BYTES;
  private static final int HISTORY_BYTES = 16;

  private final Knobs knobs;
  private final Answers answers;
  private final PendingReads reads;
  private final ScanRange range = new ScanRange();
  private final ValueRef item = new ValueRef();
  private final int keysBytes;
  private final int longestAnswerBytes;

  /** The key that was looked at last. */
  private final ValueRef last = new ValueRef();

  /** Where the next field of the answer goes. */
  private int at;

  Scans(Answers answers, PendingReads reads, Limits limits, Knobs knobs) {
    this.knobs = knobs;
    this.reads = reads;
    this.answers = answers;
    // Whatever has room for the answer to a GET then has room for a page, too.
    keysBytes = Math.min(knobs.get(Knob.SCAN_PAGE_BYTES), limits.maxValueBytes());
    int strings = 3 * Integer.BYTES + 2 * Limits.MAX_KEY_BYTES + limits.maxValueBytes();

    longestAnswerBytes = KEYS + HISTORY_BYTES + strings;
  }

  /** Reads the keys of a SCAN that is well formed. */
  void read(int slot, EntryMachine state, Consumer<@Nullable ItemPage> reader) {
    parse(slot, state.hasRevisions());
    long logTimeMillis = state.sessions().logTimeMillis();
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
    parse(slot, false);
    return range;
  }

  /** Returns where the scan continues after the reserved MVCC keys; empty if it does not. */
  private ByteBuffer parse(int slot, boolean hasRevisions) {
    String problem = range.parse(reads.key(slot), 0, reads.keyLength(slot));
    Check.that(problem == null, "a SCAN that waits is well formed");
    return hasRevisions
        ? range.leaveOut(RevisionKeys.prefix(), RevisionKeys.prefixEnd())
        : KeySpan.OPEN;
  }

  /**
   * Answers with these keys.
   *
   * @param slot among the {@link PendingReads}, with the payload for a key; it is given back
   * @param index of the last entry that the page reflects
   * @param logTimeMillis of that entry: keys that are due by then are absent
   * @return the work, in bytes of entries that would take as long
   */
  int answer(
      Request to, int slot, ItemPage page, boolean hasRevisions, long index, long logTimeMillis) {
    ByteBuffer behindRevisions = parse(slot, hasRevisions);
    int length = reads.keyLength(slot);
    reads.remove(slot);
    if (!answers.begin(to, longestAnswerBytes)) {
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
        putItem();
        count++;
      }
      seen++;
      last.set(item);
      hasMore = page.step(item);
    }
    ValueRef rest = range.isBackwards() ? last : item;
    if (hasMore) {
      putString(rest.buffer(), rest.keyOffset(), rest.keyLength());
    } else {
      ByteBuffer bound = page.rest().capacity() == 0 ? behindRevisions : page.rest();
      putString(bound, 0, bound.capacity());
    }

    int head = first - ScanRange.PAGE_HEAD_BYTES;
    int payloadBytes = at - head;
    answers.buffer().putLong(head, index);
    answers.buffer().put(head + Long.BYTES, (byte) range.options());
    answers.buffer().putInt(head + Long.BYTES + 1, count);
    answers.endRead(to, ClientAnswer.PAGE, payloadBytes);
    return ClientFrame.HEADER_BYTES + length + payloadBytes + seen * KEY_WORK_BYTES;
  }

  private int itemBytes() {
    int valueBytes = range.wantsValues() ? HISTORY_BYTES + Integer.BYTES + item.length() : 0;
    return Integer.BYTES + item.keyLength() + valueBytes;
  }

  private void putItem() {
    putString(item.buffer(), item.keyOffset(), item.keyLength());
    if (range.wantsValues()) {
      answers.buffer().putLong(at, item.changed());
      answers.buffer().putLong(at + Long.BYTES, item.created());
      at += HISTORY_BYTES;
      putString(item.buffer(), item.offset(), item.length());
    }
  }

  private void putString(ByteBuffer source, int offset, int length) {
    answers.buffer().putInt(at, length);
    Bytes.copy(source, offset, answers.buffer(), at + Integer.BYTES, length);
    at += Integer.BYTES + length;
  }
}
