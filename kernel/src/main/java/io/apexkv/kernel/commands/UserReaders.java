package io.apexkv.kernel.commands;

import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.clients.Admission;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.replica.MapService;
import io.apexkv.kernel.replica.UserService;
import io.apexkv.kernel.wire.ClientCommand;

/**
 * The connections that read the user table at this node, such as those of etcd endpoints. A reader
 * may use its copy for a {@linkplain Timing#userGraceNanos grace period} after its last request.
 *
 * <p>WATCH_USERS waits for a newer table, and acknowledges the version that it names. CONFIRM_USERS
 * waits for these acknowledgements, and reports how long any other reader may still use an older
 * table. A connection has one waiting request, which is not subject to admission control.
 */
public final class UserReaders {

  static final long MAX_WAIT_MILLIS = 1000;

  private static final class Reader {
    long origin;

    /** The oldest version that it may use, until {@link #expiryNanos}. */
    long version = Long.MAX_VALUE;

    long expiryNanos = Long.MIN_VALUE;
    boolean isWatching;

    @Nullable Request waiting;
    long awaitedVersion;
    long deadlineNanos;
  }

  private final KernelClock clock;
  private final Lifecycle life;
  private final Admission admission;
  private final Answers answers;
  private final MapService maps;
  private final UserService users;
  private final long graceNanos;

  /** By {@link Request#connectionKey}. */
  private final LongMap<Reader> readers = new LongMap<>();

  private ClusterMap map = ClusterMap.UNKNOWN;

  /** Until then, a caller may have missed a server, or one that has left may have readers. */
  private long serversSettleNanos = Long.MIN_VALUE;

  private long deadlineNanos = Long.MAX_VALUE;

  public UserReaders(
      Timing timing,
      KernelClock clock,
      Lifecycle life,
      Admission admission,
      Answers answers,
      MapService maps,
      UserService users) {
    this.clock = clock;
    this.life = life;
    this.admission = admission;
    this.answers = answers;
    this.maps = maps;
    this.users = users;
    graceNanos = Timing.userGraceNanos(timing.electionTimeoutNanos());
  }

  /** A connection gets the current table. It may lose the answer, and keep an older table. */
  void read(Request request) {
    Reader reader = readerOf(request);
    reader.version = Math.min(reader.version, users.version());
    reader.expiryNanos = clock.nowNanos() + graceNanos;
  }

  /** Takes a WATCH_USERS or CONFIRM_USERS. The next flush may answer it. */
  void await(Request request, long version, long waitMillis) {
    Reader reader = readerOf(request);
    if (reader.waiting != null) {
      answers.error(request, "BUSY: a connection waits for the users once at a time");
      return;
    }
    if (request.command == ClientCommand.WATCH_USERS) {
      reader.isWatching = true;
      reader.version = version;
      reader.expiryNanos = clock.nowNanos() + graceNanos;
    }
    reader.waiting = new Request();
    request.copyTo(reader.waiting);
    reader.awaitedVersion = version;
    reader.deadlineNanos = clock.nowNanos() + waitMillis * 1_000_000;
  }

  private Reader readerOf(Request request) {
    Reader reader = readers.get(request.connectionKey());
    if (reader == null) {
      reader = new Reader();
      reader.origin = request.origin;
      readers.put(request.connectionKey(), reader);
    }
    return reader;
  }

  /** Answers what is due. The connections' permissions must have followed the table. */
  public void flush() {
    followServers();
    deadlineNanos = Long.MAX_VALUE;
    for (int i = readers.first(); i >= 0; i = readers.next(i)) {
      Reader reader = readers.valueAt(i);
      Request waiting = reader.waiting;
      if (waiting != null && (admission.hasLeft(reader.origin) || tryAnswer(reader, waiting))) {
        reader.waiting = null;
      }
      if (reader.waiting != null) {
        deadlineNanos = Math.min(deadlineNanos, reader.deadlineNanos);
      } else if (reader.expiryNanos <= clock.nowNanos()) {
        readers.remove(readers.keyAt(i));
      }
    }
  }

  public long nextDeadlineNanos() {
    return deadlineNanos;
  }

  private void followServers() {
    ClusterMap next = maps.map();
    if (!map.servers().isEmpty()
        && (next.highestServer() != map.highestServer()
            || next.servers().size() != map.servers().size())) {
      serversSettleNanos = clock.nowNanos() + graceNanos;
    }
    map = next;
  }

  private boolean tryAnswer(Reader reader, Request request) {
    boolean isOver = clock.nowNanos() >= reader.deadlineNanos || !life.isServing();
    long version = reader.awaitedVersion;
    if (request.command == ClientCommand.WATCH_USERS) {
      isOver |= users.version() > version;
      if (isOver) {
        // A table that is not sure has no version that a reader could rely on.
        answers.index(request, users.isSure() ? users.version() : -1);
      }
    } else if (users.version() < version) {
      answers.refuses(request, isOver ? "BUSY: this node has not applied that user table" : null);
    } else if (isOver || !awaitsAcknowledgement(version)) {
      answers.index(request, nanosUntilExpiry(version));
      isOver = true;
    }
    return isOver;
  }

  private boolean awaitsAcknowledgement(long version) {
    for (int i = readers.first(); i >= 0; i = readers.next(i)) {
      Reader reader = readers.valueAt(i);
      if (reader.isWatching && reader.version < version && !admission.hasLeft(reader.origin)) {
        return true;
      }
    }
    return false;
  }

  /** For how long somebody may use a table below this version. A restart forgets the readers. */
  private long nanosUntilExpiry(long version) {
    long nowNanos = clock.nowNanos();
    long endNanos = Math.max(nowNanos, serversSettleNanos);
    if (life.bootCounter() > 1) {
      endNanos = Math.max(endNanos, nowNanos + graceNanos - life.uptimeNanos(nowNanos));
    }
    for (int i = readers.first(); i >= 0; i = readers.next(i)) {
      if (readers.valueAt(i).version < version) {
        endNanos = Math.max(endNanos, readers.valueAt(i).expiryNanos);
      }
    }
    return endNanos - nowNanos;
  }
}
