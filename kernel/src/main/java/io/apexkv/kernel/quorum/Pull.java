package io.apexkv.kernel.quorum;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.quorum.storage.DamagedLeaves;
import io.apexkv.kernel.quorum.storage.KeyCursor;
import io.apexkv.kernel.quorum.storage.LocalLog;
import io.apexkv.kernel.quorum.storage.RegisterOp;
import io.apexkv.kernel.quorum.storage.Registers;
import io.apexkv.kernel.quorum.storage.Shelf;
import io.apexkv.kernel.quorum.storage.Stamp;
import io.apexkv.kernel.quorum.storage.StoredKey;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.Presence;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;
import java.util.BitSet;

/**
 * Takes from one other copy all writes that are missing here, with the steps of a {@link
 * Comparison}: partitions that differ, their leaves that differ, the keys in these, and then the
 * values that are newer. One question is under way at a time.
 *
 * <p>When it is done, this server's disk has everything that the other one had at the beginning. If
 * there is no room for a value, it goes on with tombstones alone, because they make room. A full
 * disk omits the tombstones of absent keys, which make none.
 */
final class Pull {
  enum State {
    /** A question is under way. */
    ASKED,
    /** What was fetched is on its way to the disk. */
    STORING,
    DONE,
    FAILED
  }

  private final Config config;
  private final KernelClock clock;
  private final StampClock stamps;
  private final LocalLog log;
  private final TombstoneAdmission tombstones;
  private final Registers registers;
  private final RowWriter out;
  private final ByteBuffer scratch;
  private final KeyCursor cursor = new KeyCursor();
  private final ValueRef item = new ValueRef();

  /** The heads of the items that are to be fetched, up to {@link #wantedEnd}. */
  private final ByteBuffer wanted =
      ByteBuffer.allocate(Knob.ANTI_ENTROPY_LIST_BYTES.defaultValue() + RegisterOp.MAX_HEAD_BYTES);

  /** Listed keys that are looked for on the disk. */
  private int lookups;

  private int wantedFrom;
  private int wantedEnd;

  private State state = State.DONE;
  private int peer;
  private long id;
  private int step;
  private long askedNanos;
  private long lastIndex;

  /** The partitions that are left. The cursor is in the first one. */
  private long partitions;

  private long closed;
  private long stale;
  private long taken;
  private boolean hasSkipped;
  private long omitsUpTo;
  private long oldestOmitted;
  private BitSet damagedAtPeer = new BitSet();

  Pull(
      Config config,
      KernelClock clock,
      StampClock stamps,
      LocalLog log,
      TombstoneAdmission tombstones,
      Registers registers,
      RowWriter out,
      ByteBuffer scratch) {
    this.config = config;
    this.clock = clock;
    this.stamps = stamps;
    this.log = log;
    this.tombstones = tombstones;
    this.registers = registers;
    this.out = out;
    this.scratch = scratch;
  }

  void begin(PreferenceLists lists, int fromPeer, long sharedPartitions) {
    peer = fromPeer;
    partitions = sharedPartitions;
    wantedFrom = 0;
    wantedEnd = 0;
    stale = 0;
    taken = 0;
    hasSkipped = false;
    omitsUpTo = registers.note(lists.keyspace.id()).omitsUpTo();
    oldestOmitted = Long.MAX_VALUE;
    ask(lists, Comparison.DIGESTS, 0);
    out.end();
  }

  /** Whether it has left writes out for want of room. */
  boolean hasSkipped() {
    return hasSkipped;
  }

  /**
   * The time that the other copy had closed at the beginning, or less if older writes were left
   * out; -1 if those were for a new copy.
   */
  long closed() {
    return closed;
  }

  /** The partitions that lacked a write which was too old to be still on its way. */
  long stalePartitions() {
    return stale;
  }

  /** How many such writes it has taken. */
  long taken() {
    return taken;
  }

  /** The time of the oldest omitted tombstone whose key could still get an older value. */
  long oldestOmitted() {
    return oldestOmitted;
  }

  /** The other copy's {@link DamagedLeaves}. A further loss there fails the pull. */
  BitSet damagedAtPeer() {
    return damagedAtPeer;
  }

  /** Takes COMPARE_ANSWER; false if it is malformed. */
  boolean accept(
      PreferenceLists lists, Shelf shelf, int from, ByteBuffer buffer, int body, int end) {
    int rest = body + Comparison.REST_AT;
    if (rest > end || state != State.ASKED || from != peer || buffer.getLong(body) != id) {
      return rest <= end;
    }
    state = State.FAILED;
    long number = buffer.getLong(body + Comparison.NUMBER_AT);
    if (buffer.get(body + 8) == 0) {
      return true;
    }
    if (step == Comparison.DIGESTS) {
      int bitmapBytes = end - rest - Comparison.DIGESTS_BYTES;
      if (bitmapBytes < 0 || bitmapBytes > StoredKey.LEAVES / Byte.SIZE) {
        return false;
      }
      damagedAtPeer = BitSet.valueOf(buffer.slice(end - bitmapBytes, bitmapBytes));
      return compare(lists, shelf, number, buffer, rest);
    }
    return Comparison.areItems(config.limits(), buffer, rest, end, lists.keyspace.id())
        && (step == Comparison.LIST
            ? choose(lists, shelf, number != 0, buffer, rest, end)
            : store(lists, shelf, number, buffer, rest, end));
  }

  private boolean compare(
      PreferenceLists lists, Shelf shelf, long time, ByteBuffer buffer, int digests) {
    closed = time;
    for (int partition = 0; partition < Keyspace.PARTITIONS; partition++) {
      if (buffer.getLong(digests + partition * Long.BYTES) == shelf.digest(partition)) {
        partitions &= ~(1L << partition);
      }
    }
    beginPartition(lists);
    state = State.STORING;
    return true;
  }

  private void beginPartition(PreferenceLists lists) {
    int leaf = Long.numberOfTrailingZeros(partitions) * StoredKey.LEAVES_OF_PARTITION;
    cursor.moveTo(lists.keyspace.id(), StoredKey.COPY, leaf);
  }

  /** Notes which of the listed items are newer than this server's. */
  private boolean choose(
      PreferenceLists lists, Shelf shelf, boolean hasMore, ByteBuffer buffer, int heads, int end) {
    if (end - heads > wanted.capacity() || (hasMore && heads == end)) {
      return false;
    }
    wantedFrom = 0;
    wantedEnd = 0;
    for (int op = heads; op < end; op += RegisterOp.bytes(buffer, op)) {
      Presence presence = registers.find(buffer, op, false, item);
      if (presence == Presence.UNKNOWN) {
        chooseLater(lists, shelf, KeySpan.copyOf(buffer, op, RegisterOp.bytes(buffer, op)));
      } else if (presence == Presence.ABSENT || RegisterOp.compare(buffer, op, item) > 0) {
        want(lists, shelf, buffer, op, presence == Presence.ABSENT);
      }
      cursor.moveBehind(buffer, RegisterOp.key(op), RegisterOp.keyLength(buffer, op));
    }
    if (!hasMore) {
      partitions &= partitions - 1;
      beginPartition(lists);
    }
    state = State.STORING;
    return true;
  }

  private void chooseLater(PreferenceLists lists, Shelf shelf, ByteBuffer head) {
    long answered = id;
    lookups++;
    registers.read(
        head,
        0,
        false,
        found -> {
          lookups -= id == answered ? 1 : 0;
          if (id == answered && (found == null || RegisterOp.compare(head, 0, found) > 0)) {
            want(lists, shelf, head, 0, found == null);
          }
        },
        () -> state = id == answered ? State.FAILED : state);
  }

  private void want(
      PreferenceLists lists, Shelf shelf, ByteBuffer buffer, int op, boolean isAbsent) {
    int bytes = RegisterOp.bytes(buffer, op);
    Bytes.copy(buffer, op, wanted, wantedEnd, bytes);
    setKind(lists, wanted, wantedEnd);
    if (Registers.isForgotten(shelf.note(), wanted, wantedEnd)) {
      return;
    }
    if (isAbsent && tombstones.isDispensable(wanted, wantedEnd)) {
      long time = RegisterOp.time(buffer, op);
      oldestOmitted = time <= omitsUpTo ? oldestOmitted : Math.min(oldestOmitted, time);
      return;
    }
    if (hasSkipped
        && !Stamp.isTombstone(RegisterOp.origin(buffer, op))
        && !overdraws(shelf, buffer, op)) {
      skip(wanted, wantedEnd);
      return;
    }
    wantedEnd += bytes;
    long ageMillis = stamps.millis() - Stamp.millis(RegisterOp.time(buffer, op));
    if (ageMillis > config.timing().overdueNanos() / 1_000_000) {
      stale |= 1L << StoredKey.partition(buffer, RegisterOp.key(op));
      taken++;
    }
  }

  private boolean store(
      PreferenceLists lists,
      Shelf shelf,
      long answeredBytes,
      ByteBuffer buffer,
      int items,
      int end) {
    if (answeredBytes <= 0 || answeredBytes > wantedEnd - wantedFrom) {
      return false;
    }
    for (int op = items; op < end; op += RegisterOp.bytes(buffer, op)) {
      Bytes.copy(buffer, op, scratch, 0, RegisterOp.bytes(buffer, op));
      setKind(lists, scratch, 0);
      long index = log.append(scratch, 0, overdraws(shelf, scratch, 0));
      if (index == LocalLog.NO_ROOM) {
        skip(scratch, 0);
      }
      lastIndex = Math.max(lastIndex, index);
    }
    for (long answeredEnd = wantedFrom + answeredBytes; wantedFrom < answeredEnd; ) {
      wantedFrom += RegisterOp.bytes(wanted, wantedFrom);
    }
    Check.that(wantedFrom <= wantedEnd, "a pull fetches only listed items", wantedFrom);
    state = State.STORING;
    return true;
  }

  /**
   * A full disk takes the values without which it can't drop its tombstones, until one does not
   * fit.
   */
  private boolean overdraws(Shelf shelf, ByteBuffer buffer, int op) {
    long horizon = shelf.note().horizons().closed();
    return closed >= horizon
        && RegisterOp.time(buffer, op) <= horizon
        && shelf.oldestTombstone() <= horizon
        && log.mayOverdraw(RegisterOp.bytes(buffer, op));
  }

  private void skip(ByteBuffer buffer, int op) {
    hasSkipped = true;
    stale |= 1L << StoredKey.partition(buffer, RegisterOp.key(op));
    boolean isFill = RegisterOp.kind(buffer, op) == RegisterOp.Kind.FILL;
    closed = Math.min(closed, isFill ? -1 : RegisterOp.time(buffer, op) - 1);
  }

  private void setKind(PreferenceLists lists, ByteBuffer buffer, int op) {
    boolean isNew = (lists.coming & 1L << StoredKey.partition(buffer, RegisterOp.key(op))) != 0;
    boolean isDamaged = registers.untrustedUpTo(buffer, op) >= DamagedLeaves.ABSENT;
    RegisterOp.Kind kind =
        isDamaged || isNew || registers.isRefilling()
            ? RegisterOp.Kind.FILL
            : RegisterOp.Kind.REPAIR;
    RegisterOp.putKind(buffer, op, kind, lists.keyspace.epoch());
  }

  /** Asks the next question when its time has come. */
  State goOn(PreferenceLists lists, Shelf shelf) {
    long patienceNanos = Timing.OVERDUE_TIMEOUTS * config.timing().electionTimeoutNanos();
    if (state == State.ASKED && out.isOverdue(clock.nowNanos(), peer, askedNanos, patienceNanos)) {
      state = State.FAILED;
    }
    if (state != State.STORING || lookups > 0 || log.appliedIndex() < lastIndex) {
      return state;
    }
    if (wantedFrom < wantedEnd) {
      boolean isPatient = clock.nowNanos() - askedNanos < patienceNanos;
      if (!isPatient || !log.awaitsMemory(wantedEnd - wantedFrom)) {
        askToFetch(lists);
      }
    } else if (partitions != 0) {
      askToList(lists, shelf);
    } else {
      state = State.DONE;
    }
    return state;
  }

  private void askToList(PreferenceLists lists, Shelf shelf) {
    Check.that(lookups <= 0 && wantedFrom == wantedEnd, "a pull finishes a list before the next");
    int at = ask(lists, Comparison.LIST, Comparison.LEAVES_BYTES + cursor.length());
    if (at >= 0) {
      ByteBuffer buffer = out.buffer();
      int first = Long.numberOfTrailingZeros(partitions) * StoredKey.LEAVES_OF_PARTITION;
      for (int i = 0; i < StoredKey.LEAVES_OF_PARTITION; i++) {
        buffer.putLong(at + i * Long.BYTES, shelf.leafDigest(first + i));
      }
      Bytes.copy(cursor.key(), 0, buffer, at + Comparison.LEAVES_BYTES, cursor.length());
    }
    out.end();
  }

  /** Asks for as many items as there is room for on the way. */
  private void askToFetch(PreferenceLists lists) {
    int bytes = RegisterOp.bytes(wanted, wantedFrom);
    int at = ask(lists, Comparison.FETCH, bytes);
    for (int op = wantedFrom; at >= 0; ) {
      Bytes.copy(wanted, op, out.buffer(), at, bytes);
      op += bytes;
      bytes = op < wantedEnd ? RegisterOp.bytes(wanted, op) : 0;
      at = bytes > 0 ? out.add(bytes) : RowWriter.NO_ROOM;
    }
    out.end();
  }

  /** Begins a COMPARE; returns where its question begins, or less than 0 if there is no room. */
  private int ask(PreferenceLists lists, int nextStep, int questionBytes) {
    id = out.nextId();
    step = nextStep;
    lookups = 0;
    askedNanos = clock.nowNanos();
    out.begin(peer, PeerFrame.COMPARE);
    int body = out.add(Comparison.QUESTION_AT + questionBytes);
    state = body < 0 ? State.FAILED : State.ASKED;
    if (body < 0) {
      return body;
    }
    Comparison.putQuestionHead(out.buffer(), body, id, step, lists.keyspace);
    return body + Comparison.QUESTION_AT;
  }
}
