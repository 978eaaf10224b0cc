package io.apexkv.kernel.commands;

import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.Memory;
import io.apexkv.kernel.backup.ChangeStream;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.clients.Admission;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.replica.GroupService;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.ItemSink;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientFrame;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.TreeMap;

/**
 * Copies the changes of this node's replicas into a {@link ChangeStream} for each backup. Followers
 * apply the same changes as leaders, so a capture survives elections. It ends with its connection.
 *
 * <p>The connection may be a peer's: see {@link DirectedRequests}. Then each request tells whether
 * it {@link #CONTINUES} a stream. If it does, it never gets a new one; if not, never an old one.
 */
final class ChangeCaptures {
  /** The {@link Request#term} of a forwarded request whose connection has a capture here. */
  static final long CONTINUES = 1;

  private static final int MAX_BACKUPS = 4;

  /** A peer may fail to report that its client has left. */
  private static final long MAX_IDLE_NANOS = 30_000_000_000L;

  /** One replica's changes for one backup. */
  private static final class Capture implements ItemSink {
    final GroupService group;
    final ChangeStream stream;
    final long jumps;
    long reportedVersion;

    Capture(GroupService group, ChangeStream stream) {
      this.group = group;
      this.stream = stream;
      jumps = group.jumps();
      // The first changes of a partly applied entry are missing.
      reportedVersion = group.version() + (group.state().isChanging() ? 1 : 0);
    }

    boolean isLost() {
      return group.jumps() != jumps || !hasState(group);
    }

    @Override
    public void item(ByteBuffer buffer, int offset, int length) {
      if (group.jumps() == jumps) {
        stream.addItem(group.number(), group.version() + 1, buffer, offset, length);
      }
    }

    void stop() {
      group.state().engine().removeChangeSink(this);
    }
  }

  /** A connection's stream, and its captures by group. */
  private record Backup(ChangeStream stream, TreeMap<Long, Capture> captures, long askedNanos) {
    void stop() {
      stream.close();
      captures.values().forEach(Capture::stop);
      captures.clear();
    }
  }

  private final Memory memory;
  private final Knobs knobs;
  private final KernelClock clock;
  private final Admission admission;
  private final Answers answers;

  /** By {@link Request#connectionKey}. */
  private final LongMap<Backup> backups = new LongMap<>();

  ChangeCaptures(
      Memory memory, Knobs knobs, KernelClock clock, Admission admission, Answers answers) {
    this.memory = memory;
    this.knobs = knobs;
    this.clock = clock;
    this.admission = admission;
    this.answers = answers;
  }

  private static boolean hasState(GroupService group) {
    GroupView view = group.raft().view();
    return view.replica() != 0
        && !view.isLoading()
        && !group.raft().stateLoss().hasDiverged()
        && !group.raft().stateLoss().isProvisional();
  }

  /** Answers CAPTURE_CHANGES. A replica that lags behind a version would be a poor source. */
  void begin(Request request, GroupService group, long minVersion, long maxBytes) {
    Backup backup = backupOf(request);
    if (backup == null && request.term == CONTINUES) {
      answers.error(request, "REFUSED: the change stream of this connection has ended");
    } else if (!hasState(group)) {
      answers.error(request, "BUSY: this node has no loaded replica of group " + group.number());
    } else if (group.version() < minVersion) {
      answers.error(request, "BUSY: this node has not applied entry " + minVersion + " yet");
    } else if (backup == null && activeBackups() == MAX_BACKUPS) {
      answers.error(request, "BUSY: this node serves " + MAX_BACKUPS + " other backups");
    } else if (backup != null && backup.captures.containsKey(group.number())) {
      answers.error(request, "REFUSED: this connection already captures group " + group.number());
    } else {
      backup =
          backup == null
              ? new Backup(new ChangeStream(memory, knobs), new TreeMap<>(), clock.nowNanos())
              : backup;
      backups.put(request.connectionKey(), backup);
      Capture capture = new Capture(group, backup.stream);
      backup.captures.put(group.number(), capture);
      group.state().engine().addChangeSink(capture);
      if (!sendsItems(request, group, Math.min(maxBytes, memory.chunkBytes() / 8))) {
        answers.index(request, capture.reportedVersion);
      }
    }
  }

  /** Adds a small group's items to the answer, because a snapshot would cost a file and syncs. */
  private boolean sendsItems(Request request, GroupService group, long maxBytes) {
    Engine engine = group.state().engine();
    long itemBytes = engine.bytes() + engine.size() * Items.HEADER_BYTES;
    int payloadBytes = (int) itemBytes + Long.BYTES + Integer.BYTES;
    if (itemBytes >= maxBytes
        || group.state().isChanging()
        || !answers.hasRoom(request, ClientFrame.HEADER_BYTES + payloadBytes)) {
      return false;
    }
    ByteBuffer payload = ByteBuffer.allocate(payloadBytes).putLong(group.version());
    if (!engine.tryVisitAll(
        item -> payload.put(item.buffer().slice(item.item(), item.itemBytes())))) {
      return false;
    }
    payload.putInt(new Crc().begin().add(payload, 0, payload.position()).value());
    Check.that(!payload.hasRemaining(), "a group in memory has all its items in the memtable");
    answers.whole(request, ClientAnswer.INDEX, payload.clear());
    return true;
  }

  private @Nullable Backup backupOf(Request request) {
    Backup backup = backups.get(request.connectionKey());
    if (backup != null && request.forwarded() && request.term != CONTINUES) {
      backup.stop();
      backups.remove(request.connectionKey());
      return null;
    }
    if (backup != null) {
      backup = new Backup(backup.stream, backup.captures, clock.nowNanos());
      backups.put(request.connectionKey(), backup);
    }
    return backup;
  }

  private int activeBackups() {
    int count = 0;
    for (int i = backups.first(); i >= 0; i = backups.next(i)) {
      count += backups.valueAt(i).stream.isClosed() ? 0 : 1;
    }
    return count;
  }

  /** Answers FETCH_CHANGES. */
  void fetch(Request request) {
    Backup backup = backupOf(request);
    if (backup == null || backup.stream.isClosed()) {
      answers.empty(request, ClientAnswer.NOT_FOUND);
      return;
    }
    ChangeStream stream = backup.stream;
    for (Iterator<Capture> all = backup.captures.values().iterator(); all.hasNext(); ) {
      Capture capture = all.next();
      if (capture.isLost()) {
        stream.addLost(capture.group.number());
        capture.stop();
        all.remove();
      } else if (capture.group.version() > capture.reportedVersion) {
        capture.reportedVersion = capture.group.version();
        stream.addApplied(capture.group.number(), capture.reportedVersion);
      }
    }
    int maxBytes = Math.min(memory.chunkBytes() / 2, ClientFrame.MAX_PAYLOAD_BYTES);
    int wanted = Math.min(stream.backlogBytes(), maxBytes - ClientFrame.HEADER_BYTES);
    boolean fits =
        !request.forwarded() || answers.hasRoom(request, ClientFrame.HEADER_BYTES + wanted);
    int bytes = fits ? wanted : 0;
    answers.encoded(request, ClientAnswer.PIECE, bytes, (out, at) -> stream.take(out, at, bytes));
  }

  /**
   * Stops the captures of closed connections and full streams. A full stream stays closed until its
   * connection ends, or its client could miss the gap.
   */
  void flush() {
    for (int i = backups.first(); i >= 0; i = backups.next(i)) {
      Backup backup = backups.valueAt(i);
      long key = backups.keyAt(i);
      if (key < 0
          ? clock.nowNanos() - backup.askedNanos > MAX_IDLE_NANOS
          : admission.hasLeft(key)) {
        backup.stop();
        backups.remove(key);
      } else if (backup.stream.isClosed()) {
        backup.stop();
      }
    }
  }

  void audit() {
    Check.that(activeBackups() <= MAX_BACKUPS, "the streams of backups are bounded");
    for (int i = backups.first(); i >= 0; i = backups.next(i)) {
      for (Capture each : backups.valueAt(i).captures.values()) {
        Check.that(
            each.isLost() || each.reportedVersion <= each.group.version() + 1,
            "a backup hears of no entry that is not begun",
            each.reportedVersion);
      }
    }
  }
}
