package io.apexkv.kernel.route;

import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.replica.GroupService;
import io.apexkv.kernel.replica.GroupServices;
import io.apexkv.kernel.wire.Placement;
import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * The keys that peers have reserved at this node's leaders, each for one request of a pipeline.
 * Other requests for a reserved key wait. So the request takes effect when its peer sends it, or
 * never, and the peer need not wait for a receipt. {@code PipelineWindow.tla} checks the rules.
 *
 * <p>A reservation holds for one term. It lapses early only if something waits for it, because its
 * request then fails.
 */
public final class Reservations {

  private static final int MAX_RESERVATIONS = 1 << 16;

  /** The reservations of one key hash. A peer sends its requests in order, so they may share it. */
  private static final class Lock {
    long origin;
    int count;

    /** The longest of their requests, whose value a GET may return. */
    int writtenBytes;
  }

  private static final class Reservation {
    long group;
    long term;
    long hash;
    long sinceNanos;

    /** Of a GET: the space that is kept for its answer. */
    int answerBytes;

    /** Whether its request has arrived, and waits for capacity. */
    boolean isHeld;
  }

  private final KernelClock clock;
  private final GroupServices groups;
  private final long lapseNanos;
  private final long timeoutNanos;

  /** By {@link #id}. */
  private final LongMap<Reservation> all = new LongMap<>();

  private final LongMap<Lock> locks = new LongMap<>();
  private final LongLongMap countOfGroup = new LongLongMap(0);

  /** The groups in which something has waited for a reservation since the last sweep. */
  private final LongLongMap wanted = new LongLongMap(0);

  private long sweepNanos;

  /**
   * @param lapseNanos how long a reservation may delay others
   * @param timeoutNanos the life of a reservation that delays nobody
   */
  public Reservations(KernelClock clock, GroupServices groups, long lapseNanos, long timeoutNanos) {
    this.clock = clock;
    this.groups = groups;
    this.lapseNanos = lapseNanos;
    this.timeoutNanos = timeoutNanos;
  }

  private static long id(long origin, int stream) {
    return (origin << Integer.SIZE) | Integer.toUnsignedLong(stream);
  }

  /**
   * Reserves a key for the request that will come in a stream; false if it is refused.
   *
   * @param writtenBytes the length of that request, or 0 for a GET
   */
  public boolean add(
      Request step, int stream, GroupService group, ByteBuffer key, int writtenBytes) {
    Check.that(
        group.raft().leadsUpToDate() && !group.raft().leadershipTransfer().isUnderWay(),
        "only a leader that stays reserves a key",
        group.number());
    cancel(step.origin, stream); // an earlier boot of the peer may have left it
    long hash = Placement.hash(key, 0, key.capacity());
    Lock lock = Objects.requireNonNullElseGet(locks.get(hash), Lock::new);
    int answerBytes = writtenBytes > 0 ? 0 : group.reads().promisable(step, key, lock.writtenBytes);
    if ((lock.count > 0 && lock.origin != step.origin)
        || answerBytes < 0
        || all.size() >= MAX_RESERVATIONS) {
      return false;
    }
    lock.origin = step.origin;
    lock.count++;
    lock.writtenBytes = Math.max(lock.writtenBytes, writtenBytes);
    locks.put(hash, lock);
    Reservation added = new Reservation();
    added.group = group.number();
    added.term = group.raft().view().term();
    added.hash = hash;
    added.sinceNanos = clock.nowNanos();
    added.answerBytes = answerBytes;
    all.put(id(step.origin, stream), added);
    count(added, 1);
    return true;
  }

  public void cancel(long origin, int stream) {
    remove(id(origin, stream));
  }

  private void remove(long id) {
    Reservation removed = all.remove(id);
    if (removed != null) {
      if (--Objects.requireNonNull(locks.get(removed.hash)).count == 0) {
        locks.remove(removed.hash);
      }
      count(removed, -1);
    }
  }

  private void count(Reservation reservation, int change) {
    long count = countOfGroup.remove(reservation.group) + change;
    if (count > 0) {
      countOfGroup.put(reservation.group, count);
    }
    groups.reads().promise(change * reservation.answerBytes);
    Group raft = groups.get(reservation.group).raft();
    if (raft.leadershipTransfer().setReserved(clock.nowNanos(), count > 0)) {
      raft.visitAgain();
    }
  }

  /** Whether a reserved request still has its reservation. */
  boolean covers(Request request) {
    Reservation its = all.get(id(request.origin, request.stream));
    return its != null && its.term == request.term && its.hash == request.onlyKeyHash;
  }

  /** Ends the reservation of a request that it {@link #covers}, unless the request is held. */
  void settle(Request request, Route route) {
    Reservation its = Objects.requireNonNull(all.get(id(request.origin, request.stream)));
    if (route == Route.HELD) {
      its.isHeld = true;
      its.sinceNanos = clock.nowNanos();
    } else {
      request.promisedBytes = its.answerBytes;
      cancel(request.origin, request.stream);
    }
  }

  /**
   * Whether a request must wait. Unless it has only one key, it waits for the whole group.
   *
   * @param isInOrder whether it has just arrived, and no request of the group is held. Then its
   *     peer has sent it before the requests for which that peer still has reservations.
   */
  boolean blocks(Request request, long group, boolean isInOrder) {
    if (all.isEmpty() || request.isReserved() || request.isCoordinated || request.isMvcc()) {
      return false;
    }
    Lock lock = locks.get(request.onlyKeyHash);
    if (lock == null) {
      return request.onlyKeyHash == Request.ALL_KEYS && delays(group);
    }
    // A longer value could outgrow the space that a reserved GET has for its answer.
    boolean fits = request.isGet() || request.bytes <= lock.writtenBytes;
    return !(isInOrder && lock.origin == request.origin && fits) && delays(group);
  }

  /** Whether a group has reservations. If so, the caller waits for them, and old ones lapse. */
  boolean delays(long group) {
    boolean isReserved = countOfGroup.get(group) > 0;
    if (isReserved) {
      wanted.put(group, 1);
    }
    return isReserved;
  }

  /** Ends the reservations that have lapsed. */
  public void flush() {
    if (clock.nowNanos() < nextDeadlineNanos()) {
      return;
    }
    sweepNanos = clock.nowNanos() + lapseNanos / 4;
    for (int i = all.first(); i >= 0; i = all.next(i)) {
      Reservation each = all.valueAt(i);
      boolean isWanted =
          wanted.containsKey(each.group)
              || groups.get(each.group).raft().leadershipTransfer().isUnderWay();
      long maxNanos = isWanted && !each.isHeld ? lapseNanos : timeoutNanos;
      if (clock.nowNanos() - each.sinceNanos >= maxNanos) {
        remove(all.keyAt(i));
      }
    }
    wanted.clear();
  }

  public long nextDeadlineNanos() {
    return all.isEmpty() ? Long.MAX_VALUE : sweepNanos;
  }

  public long size() {
    return all.size();
  }

  /** Checks the locks and the counts against the reservations. */
  public void audit() {
    long locked = 0;
    for (int i = locks.first(); i >= 0; i = locks.next(i)) {
      locked += locks.valueAt(i).count;
    }
    long counted = 0;
    for (int i = countOfGroup.first(); i >= 0; i = countOfGroup.next(i)) {
      counted += countOfGroup.valueAt(i);
    }
    Check.that(locked == size() && counted == size(), "each reservation counts once", size());
    for (int i = all.first(); i >= 0; i = all.next(i)) {
      Lock lock = locks.get(all.valueAt(i).hash);
      Check.that(
          lock != null && lock.origin == all.keyAt(i) >> Integer.SIZE, "one peer reserves a key");
    }
  }
}
