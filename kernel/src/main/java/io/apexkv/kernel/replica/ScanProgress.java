package io.apexkv.kernel.replica;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.state.EntryMachine;
import io.apexkv.kernel.state.TxnRecords;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.wire.Operation;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.kernel.wire.ScanRange;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * How far an atomic scan is. The client keeps it as its continuation, so nodes keep nothing.
 *
 * <p>The scan reads the pages of one group after the other. Then it takes a <i>cut</i>: each
 * group's version at one moment. Finally it reads each group's changes between its first page and
 * the cut. A key that has no such change still had its page's value at the cut. A lone group's cut
 * is its last page.
 *
 * <p>A key is absent as soon as it is due, but its removal may follow the cut. So if a group has a
 * <i>backlog</i> of due keys at the cut, the scan reads on until all those are removed.
 *
 * <p>Between pages it <i>polls</i> the changes of the groups in turn, so that a long scan stays
 * within their histories. If a history is lost nevertheless, the scan restarts. A mass expiry
 * overflows the histories, so a restarted scan first lets each group <i>drain</i> its backlog.
 *
 * <pre>
 *   group u64 · restarts u8 · scanning u16 · polled u16 · flags u8 · pages u64 · sentRows u32
 *   for each group: position u64 · cut u64 · backlogMillis u64 · omittedMillis u64
 *   cursor
 * </pre>
 *
 * <p>A forged continuation gives only its sender a wrong result, and no key outside its range.
 */
public final class ScanProgress {

  /** What the next request does. */
  public enum Step {
    PAGE,
    CHANGES,
    CUT,
    DONE
  }

  private static final int MAX_RESTARTS = 3;
  private static final int PAGES_PER_POLL = 4;
  private static final int HEAD_BYTES = 26;
  private static final int POLLING = 1;
  private static final int HAS_CUT = 2;
  private static final int DRAINING = 3;

  private final List<Long> groups;

  /** By group: the client has all changes from its first page up to this version. */
  private final long[] positions;

  private final long[] cut;

  /** By group: the log time whose due keys must be removed before the scan continues. */
  private final long[] backlogMillis;

  /** By group: no page has a key that was due by this log time. */
  private final long[] omittedMillis;

  private int restarts;

  /** The number of groups whose pages were all read. */
  private int scanning;

  private int polled;
  private int flags;

  /** Counts the pages that were not the last of their group. */
  private long pages;

  /** The rows of the version after the current group's position that the client already has. */
  private int sentRows;

  private ByteBuffer cursor = KeySpan.OPEN;

  private ScanProgress(List<Long> groups, int restarts) {
    this.groups = groups;
    this.restarts = restarts;
    positions = new long[groups.size()];
    cut = new long[groups.size()];
    backlogMillis = new long[groups.size()];
    omittedMillis = new long[groups.size()];
  }

  /** The progress of a parsed request; null if its continuation or group is invalid. */
  public static @Nullable ScanProgress of(ScanRange range, Placement placement) {
    ScanProgress progress = new ScanProgress(placement.groupsOfPrefix(range.prefix()), 0);
    ByteBuffer bytes = range.continuation();
    boolean isValid = bytes.capacity() == 0 || progress.decode(bytes);
    return isValid && progress.group() == range.group() ? progress : null;
  }

  private boolean decode(ByteBuffer bytes) {
    int cursorBytes = bytes.capacity() - fixedBytes();
    if (cursorBytes < 0 || cursorBytes > Operation.MAX_KEY_BYTES) {
      return false;
    }
    restarts = bytes.position(Long.BYTES).get() & 0xFF;
    scanning = bytes.getChar();
    polled = bytes.getChar();
    flags = bytes.get();
    pages = bytes.getLong();
    sentRows = bytes.getInt();
    for (int i = 0; i < cut.length; i++) {
      positions[i] = bytes.getLong();
      cut[i] = bytes.getLong();
      backlogMillis[i] = bytes.getLong();
      omittedMillis[i] = bytes.getLong();
    }
    cursor = KeySpan.copyOf(bytes, fixedBytes(), cursorBytes);
    boolean isValidPhase =
        scanning == cut.length ? flags == HAS_CUT : flags == POLLING || flags == DRAINING;
    return scanning <= cut.length
        && polled < cut.length
        && (flags == 0 || isValidPhase)
        && step() != Step.DONE;
  }

  /** The continuation; empty if the scan is complete. */
  ByteBuffer encode() {
    if (step() == Step.DONE) {
      return KeySpan.OPEN;
    }
    ByteBuffer bytes = ByteBuffer.allocate(fixedBytes() + cursor.capacity());
    bytes.putLong(group()).put((byte) restarts).putChar((char) scanning).putChar((char) polled);
    bytes.put((byte) flags).putLong(pages).putInt(sentRows);
    for (int i = 0; i < cut.length; i++) {
      bytes
          .putLong(positions[i])
          .putLong(cut[i])
          .putLong(backlogMillis[i])
          .putLong(omittedMillis[i]);
    }
    return bytes.put(fixedBytes(), cursor, 0, cursor.capacity());
  }

  /** The length of a continuation without its cursor. */
  int fixedBytes() {
    return HEAD_BYTES + 4 * Long.BYTES * cut.length;
  }

  public Step step() {
    if (flags == 0) {
      return scanning < cut.length ? Step.PAGE : Step.CUT;
    }
    return current() < cut.length ? Step.CHANGES : Step.DONE;
  }

  /** The index of the next request's group. */
  private int current() {
    if (flags != HAS_CUT) {
      return flags == 0 ? scanning % cut.length : polled;
    }
    int behind = 0;
    while (behind < cut.length && positions[behind] == cut[behind] && backlogMillis[behind] == 0) {
      behind++;
    }
    return behind;
  }

  private long group() {
    return groups.get(current());
  }

  /** Whether all replicas should record changes for it, so that it survives a failover. */
  boolean isLong() {
    return pages >= PAGES_PER_POLL;
  }

  /** The lowest key of the next page; empty at the start of a group. */
  ByteBuffer cursor() {
    return cursor;
  }

  /**
   * A page of a state begins; returns the log time by which it leaves out due keys. The pages of
   * several groups pass intents, whose commit may revive such keys. So they leave out only the keys
   * that a tick may remove.
   */
  long beginPage(long version, EntryMachine state) {
    long dueMillis = cut.length > 1 ? removableMillis(state) : state.sessions().logTimeMillis();
    if (cursor.capacity() == 0) {
      positions[scanning] = version;
      omittedMillis[scanning] = dueMillis;
    }
    if (cut.length == 1) {
      setCut(0, version, cursor.capacity() > 0 ? AtomicScans.backlogMillis(state) : 0);
    }
    return Math.max(dueMillis, omittedMillis[scanning]);
  }

  private static long removableMillis(EntryMachine state) {
    TxnRecords records = Objects.requireNonNull(state.txnRecords());
    return Math.min(state.sessions().logTimeMillis(), records.firstExpiryMillis() - 1);
  }

  long omittedMillis() {
    return omittedMillis[current()];
  }

  /** An empty {@code rest} ends the page's group. */
  void endPage(ByteBuffer rest) {
    cursor = rest;
    if (rest.capacity() == 0) {
      scanning++;
      flags = cut.length == 1 ? HAS_CUT : 0;
    } else if (++pages % PAGES_PER_POLL == 0) {
      polled = polled == 0 ? scanning : polled - 1; // upwards, it might only follow new groups
      flags = POLLING;
    }
  }

  /** Sets the cut: a version and a backlog for each group, in ascending order of the groups. */
  void cutAt(long[] pairs) {
    Check.that(step() == Step.CUT, "the cut follows the last page");
    for (int i = 0; i < cut.length; i++) {
      setCut(i, pairs[2 * i], pairs[2 * i + 1]);
    }
    flags = HAS_CUT;
  }

  /** A cut below the position means a lost log. Without a backlog, the scan notices that. */
  private void setCut(int group, long version, long backlog) {
    cut[group] = version;
    backlogMillis[group] = version < positions[group] ? 0 : backlog;
  }

  /** The version after which the next changes begin. */
  long position() {
    return positions[current()];
  }

  int sentRows() {
    return sentRows;
  }

  /** The version of the cut; before the cut is taken, the applied one. */
  long cut(long applied) {
    return flags == HAS_CUT ? cut[current()] : applied;
  }

  long backlogMillis() {
    return flags == HAS_CUT ? backlogMillis[current()] : 0;
  }

  /** The version at which the next changes end, if the group has applied this one. */
  long target(long applied) {
    return backlogMillis() == 0 ? cut(applied) : Math.max(cut(applied), applied);
  }

  /** The client gets all changes up to a version, and some rows of the next one. */
  void advanced(long version, int rows, long applied, long firstExpiryMillis) {
    long target = target(applied);
    Check.that(version >= position() && version <= target, "changes end at the cut", version);
    int group = current();
    positions[group] = version;
    sentRows = rows;
    if (version == target && flags == POLLING) {
      flags = 0;
    } else if (version == target && firstExpiryMillis > backlogMillis[group]) {
      positions[group] = cut[group];
      backlogMillis[group] = 0;
    }
  }

  /** The progress after a restart; null if the scan has restarted too often. */
  @Nullable
  ScanProgress restarted() {
    ScanProgress next = new ScanProgress(groups, restarts + 1);
    next.flags = DRAINING;
    Arrays.fill(next.backlogMillis, Long.MAX_VALUE);
    return restarts >= MAX_RESTARTS ? null : next;
  }

  boolean isDraining() {
    return flags == DRAINING;
  }

  /** Moves on once the current group has removed the keys that were due at the first call. */
  void drain(EntryMachine state) {
    backlogMillis[polled] = Math.min(backlogMillis[polled], removableMillis(state));
    if (state.engine().firstExpiryMillis() > backlogMillis[polled]) {
      polled = (polled + 1) % cut.length;
      flags = polled == 0 ? 0 : DRAINING;
    }
  }
}
