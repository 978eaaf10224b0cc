package io.apexkv.kernel.quorum;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.LongQueue;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.quorum.storage.CopyAnswer;
import io.apexkv.kernel.quorum.storage.DamagedLeaves;
import io.apexkv.kernel.quorum.storage.LocalLog;
import io.apexkv.kernel.quorum.storage.Note;
import io.apexkv.kernel.quorum.storage.RegisterOp;
import io.apexkv.kernel.quorum.storage.Registers;
import io.apexkv.kernel.quorum.storage.Stamp;
import io.apexkv.kernel.quorum.storage.StoredKey;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.Presence;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;

/**
 * This server as a copy and as a stand-in: it answers the coordinators' operations. A read is
 * answered at once, and a write when it is on disk and applied.
 *
 * <pre>
 *   a row of ASK          id u64 · operation
 *   a row of ASK_ANSWER   id u64 · answer u8 · operation
 * </pre>
 *
 * The operation of an answer has the kind that was asked. It has a key only if it has a value that
 * the coordinator lacks.
 */
final class Copies {
  static final int ASK_HEAD_BYTES = Long.BYTES;
  static final int ANSWER_HEAD_BYTES = Long.BYTES + 1;

  /** A stand-in leaves so many times the memory of its hints free: for the hints of others. */
  private static final int FREE_TIMES_HINTS = 3;

  private static final RegisterOp.Kind[] KINDS = RegisterOp.Kind.values();

  /** Takes the answers for this server's own coordinator. */
  interface AnswerSink {
    void answered(int server, long id, CopyAnswer answer, ByteBuffer buffer, int op);
  }

  /** Continues an operation after a disk lookup. Returns the answer that is still to be sent. */
  private interface LookupHandler {
    @Nullable
    CopyAnswer handle(@Nullable ValueRef found);
  }

  /**
   * A coordinator's read, with the horizon and {@link DamagedLeaves#untrustedUpTo} at its start.
   */
  private record Read(int server, long id, long forgotten, long untrusted) {}

  private final Knobs knobs;
  private final Config config;
  private final StampClock stamps;
  private final PlacementView copyMap;
  private final LocalLog log;
  private final TombstoneAdmission tombstones;
  private final Registers registers;
  private final RowWriter out;
  private final ByteBuffer scratch;
  private final AnswerSink own;
  private final ValueRef item = new ValueRef();
  private final ByteBuffer stamp = ByteBuffer.allocate(RegisterOp.STAMP_BYTES);

  /** The writes in the log that somebody waits for: index, server and id of each. */
  private final LongQueue waiting = new LongQueue();

  /** By peer: the answers that are not sent yet; id, and then kind and answer. */
  private final LongMap<LongQueue> owed = new LongMap<>();

  private int coldReads;

  Copies(
      Config config,
      StampClock stamps,
      PlacementView copyMap,
      LocalLog log,
      TombstoneAdmission tombstones,
      Registers registers,
      RowWriter out,
      ByteBuffer scratch,
      AnswerSink own) {
    knobs = config.knobs();
    this.config = config;
    this.stamps = stamps;
    this.copyMap = copyMap;
    this.log = log;
    this.tombstones = tombstones;
    this.registers = registers;
    this.out = out;
    this.scratch = scratch;
    this.own = own;
  }

  /** The key of an operation will soon be looked up. */
  void expect(ByteBuffer buffer, int op) {
    registers.ahead().add(registers.hash(buffer, op));
  }

  /** Takes ASK; false if it is malformed. */
  boolean accept(int peer, ByteBuffer buffer, int body, int end) {
    for (int row = body; row < end; row = nextRow(buffer, row)) {
      int op = row + ASK_HEAD_BYTES;
      if (!isAsk(buffer, op, end)) {
        return false;
      }
      if (RegisterOp.kind(buffer, op).isRead()) {
        expect(buffer, op);
      }
    }
    registers.ahead().touch();
    out.begin(peer, PeerFrame.ASK_ANSWER);
    for (int row = body; row < end; row = nextRow(buffer, row)) {
      ask(peer, buffer.getLong(row), buffer, row + ASK_HEAD_BYTES);
    }
    out.end();
    return true;
  }

  private static int nextRow(ByteBuffer buffer, int row) {
    return row + ASK_HEAD_BYTES + RegisterOp.bytes(buffer, row + ASK_HEAD_BYTES);
  }

  private boolean isAsk(ByteBuffer buffer, int op, int end) {
    return RegisterOp.isWhole(buffer, op, end - op, config.limits().maxValueBytes())
        && RegisterOp.hasKey(buffer, op)
        && switch (RegisterOp.kind(buffer, op)) {
          case FILL, REMOVE, NOTE -> false;
          default -> true;
        };
  }

  /**
   * An operation of a coordinator. This server's own must stand at the beginning of the scratch.
   */
  void ask(int server, long id, ByteBuffer buffer, int op) {
    RegisterOp.Kind kind = RegisterOp.kind(buffer, op);
    int keyspace = StoredKey.keyspace(buffer, RegisterOp.key(op));
    Note note = registers.note(keyspace);
    CopyAnswer atOnce;
    if (!registers.counts(keyspace) || !copyMap.placed().containsKey(keyspace)) {
      atOnce = CopyAnswer.NOT_READY;
    } else if (kind.isRead()) {
      atOnce = read(server, id, note, buffer, op);
    } else if (tombstones.needsKey(buffer, op)) {
      atOnce = writeIfPresent(server, id, buffer, op);
    } else {
      atOnce = write(server, id, buffer, op);
    }
    if (atOnce != null) {
      answer(server, id, kind, atOnce);
    }
  }

  /**
   * Returns the answer, or null if that comes when the write is applied. The note decides then, but
   * clocks and memory decide now.
   */
  private @Nullable CopyAnswer write(int server, long id, ByteBuffer buffer, int op) {
    if (RegisterOp.kind(buffer, op).isNew()
        && Stamp.isAhead(RegisterOp.time(buffer, op), stamps.millis())) {
      return CopyAnswer.AHEAD;
    }
    RegisterOp.Kind kind = RegisterOp.kind(buffer, op);
    if (kind == RegisterOp.Kind.HINT
        && registers.hintBytes() * FREE_TIMES_HINTS > log.freeBytes()) {
      return CopyAnswer.NO_ROOM;
    }
    if (registers.mayResurrect(buffer, op)) {
      return CopyAnswer.NOT_READY;
    }
    long index = log.append(buffer, op);
    if (index == LocalLog.NO_ROOM) {
      return !kind.isNew() && registers.isKnown(buffer, op) ? CopyAnswer.HAS : CopyAnswer.NO_ROOM;
    }
    stamps.see(RegisterOp.time(buffer, op));
    waiting.addLast(index);
    waiting.addLast(server);
    waiting.addLast(id);
    return null;
  }

  /** Like {@link #write}, but refuses an absent key. */
  private @Nullable CopyAnswer writeIfPresent(int server, long id, ByteBuffer buffer, int op) {
    Presence presence = registers.find(buffer, op, false, item);
    if (presence == Presence.PRESENT) {
      return write(server, id, buffer, op);
    }
    if (presence == Presence.ABSENT) {
      return CopyAnswer.NO_ROOM;
    }
    ByteBuffer copy = KeySpan.copyOf(buffer, op, RegisterOp.bytes(buffer, op));
    return lookUpCold(
        server,
        id,
        copy,
        found ->
            found == null || registers.isRefilling()
                ? CopyAnswer.NO_ROOM
                : write(server, id, copy, 0));
  }

  /** The log is given up, so the writes in it get no answer. */
  void forgetWrites() {
    waiting.clear();
  }

  /** An entry of the log was applied. Without an answer, its outcome stays unknown. */
  void applied(long index, RegisterOp.Kind kind, @Nullable CopyAnswer answer) {
    if (!waiting.isEmpty() && waiting.first() == index) {
      waiting.removeFirst();
      int server = (int) waiting.removeFirst();
      long id = waiting.removeFirst();
      if (answer != null) {
        answer(server, id, kind, answer);
      }
    }
  }

  private @Nullable CopyAnswer read(int server, long id, Note note, ByteBuffer buffer, int op) {
    RegisterOp.Kind kind = RegisterOp.kind(buffer, op);
    CopyAnswer refusal = note.refusal(kind, RegisterOp.epoch(buffer, op), 0);
    if (refusal != null) {
      return refusal;
    }
    Read read =
        new Read(server, id, note.horizons().forgotten(), registers.untrustedUpTo(buffer, op));
    return switch (registers.find(buffer, op, RegisterOp.needsValue(buffer, op), item)) {
      case PRESENT -> tell(read, buffer, op, item);
      case ABSENT -> tell(read, buffer, op, null);
      case UNKNOWN -> readCold(read, KeySpan.copyOf(buffer, op, RegisterOp.headBytes(buffer, op)));
    };
  }

  /** The answer tells the state of now, like one that the network has delayed. */
  private @Nullable CopyAnswer readCold(Read read, ByteBuffer op) {
    return lookUpCold(
        read.server,
        read.id,
        op,
        found -> {
          if (read.server == config.node()) {
            return tell(read, op, 0, found);
          }
          out.begin(read.server, PeerFrame.ASK_ANSWER);
          CopyAnswer refusal = tell(read, op, 0, found);
          out.end();
          return refusal;
        });
  }

  /** Starts a disk lookup of an operation's key, or returns a refusal. */
  private @Nullable CopyAnswer lookUpCold(int server, long id, ByteBuffer op, LookupHandler then) {
    if (!knobs.allows(Knob.QUORUM_DISK_READS, coldReads)) {
      return CopyAnswer.NO_ROOM;
    }
    coldReads++;
    registers.read(
        op,
        0,
        RegisterOp.kind(op, 0).isRead() && RegisterOp.needsValue(op, 0),
        found -> endColdRead(server, id, op, then.handle(found)),
        () -> endColdRead(server, id, op, CopyAnswer.NOT_READY));
    return null;
  }

  private void endColdRead(int server, long id, ByteBuffer op, @Nullable CopyAnswer refusal) {
    coldReads--;
    if (refusal != null) {
      answer(server, id, RegisterOp.kind(op, 0), refusal);
    }
  }

  /** Answers a read with what was found, or returns a refusal. */
  private @Nullable CopyAnswer tell(
      Read read, ByteBuffer buffer, int op, @Nullable ValueRef found) {
    if ((found == null ? DamagedLeaves.ABSENT : found.changed()) <= read.untrusted) {
      return CopyAnswer.CORRUPT;
    }
    RegisterOp.Kind kind = RegisterOp.kind(buffer, op);
    boolean has = found != null;
    item.set(found == null ? item : found);
    boolean isNewer = has && RegisterOp.compare(buffer, op, item) < 0;
    boolean isOwn = read.server == config.node();
    int bytes = isNewer ? RegisterOp.bytes(item, true) : RegisterOp.STAMP_BYTES;
    CopyAnswer answer = has ? CopyAnswer.HAS : CopyAnswer.LACKS;
    int at = isOwn ? 0 : addRow(read.id, answer, bytes);
    if (at < 0) {
      return CopyAnswer.NO_ROOM;
    }
    ByteBuffer target = isOwn ? scratch : out.buffer();
    if (isNewer) {
      RegisterOp.putItem(target, at, kind, 0, item, true);
    } else if (has) {
      putStamp(target, at, kind, item.changed(), RegisterOp.origin(item));
    } else {
      putStamp(target, at, kind, read.forgotten, Stamp.ABSENT);
    }
    if (isOwn) {
      own.answered(read.server, read.id, answer, target, at);
    }
    return null;
  }

  /** An answer that has no stamp. */
  private void answer(int server, long id, RegisterOp.Kind kind, CopyAnswer answer) {
    if (server == config.node()) {
      putStamp(stamp, 0, kind, 0, 0);
      own.answered(server, id, answer, stamp, 0);
      return;
    }
    LongQueue queue = owed.get(server);
    if (queue == null) {
      queue = new LongQueue();
      owed.put(server, queue);
    }
    if (knobs.allows(Knob.QUORUM_RESPONSE_QUEUE, queue.size() / 2)) {
      queue.addLast(id);
      queue.addLast(kind.ordinal() << 8 | answer.ordinal());
    }
  }

  /** Sends the answers that are owed, as far as there is room. */
  void flush() {
    for (int i = owed.first(); i >= 0; i = owed.next(i)) {
      int peer = (int) owed.keyAt(i);
      if (!out.isConnected(peer)) {
        owed.remove(peer);
      } else if (!owed.valueAt(i).isEmpty()) {
        send(peer, owed.valueAt(i));
      }
    }
  }

  private void send(int peer, LongQueue queue) {
    out.begin(peer, PeerFrame.ASK_ANSWER);
    while (!queue.isEmpty()) {
      int codes = (int) queue.get(1);
      int op = addRow(queue.first(), CopyAnswer.ALL[codes & 0xFF], RegisterOp.STAMP_BYTES);
      if (op < 0) {
        break;
      }
      putStamp(out.buffer(), op, KINDS[codes >> 8], 0, 0);
      queue.removeFirst();
      queue.removeFirst();
    }
    out.end();
  }

  /** Begins a row of ASK_ANSWER; returns where its operation begins, or less than 0. */
  private int addRow(long id, CopyAnswer answer, int opBytes) {
    int row = out.add(ANSWER_HEAD_BYTES + opBytes);
    if (row < 0) {
      return row;
    }
    out.buffer().putLong(row, id).put(row + Long.BYTES, (byte) answer.ordinal());
    return row + ANSWER_HEAD_BYTES;
  }

  private static void putStamp(
      ByteBuffer buffer, int op, RegisterOp.Kind kind, long time, int origin) {
    RegisterOp.putKind(buffer, op, kind, 0);
    RegisterOp.putLengths(buffer, op, 0, 0);
    RegisterOp.putStamp(buffer, op, time, origin);
  }

  void audit() {
    Check.that(
        waiting.isEmpty() || waiting.first() > log.appliedIndex(), "an applied write is answered");
    Check.that(coldReads >= 0, "a disk lookup ends once", coldReads);
  }
}
