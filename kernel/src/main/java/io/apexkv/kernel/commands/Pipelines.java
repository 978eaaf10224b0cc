package io.apexkv.kernel.commands;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.clients.Admission;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.Connection;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.replica.MapService;
import io.apexkv.kernel.route.Forwards;
import io.apexkv.kernel.route.Retry;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.txn.StepCalls;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.FeatureGate;
import io.apexkv.kernel.wire.TxnStep;
import io.apexkv.kernel.wire.WindowStep;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Makes the requests with {@link ClientFrame#FLAG_IN_ORDER} take effect in the order of their
 * connection. A request is queued until all earlier ones are <i>placed</i>: they have a receipt, an
 * answer, or a {@linkplain io.apexkv.kernel.route.Reservations reservation}. Only a write may be
 * followed at once within its group, because a read may have to be sent again.
 *
 * <p>A receipt from another node takes a round trip. If several would be needed, the node reserves
 * the keys of a <i>window</i> of requests in one round trip, and then sends all that are granted.
 *
 * <p>With one partition, requests are {@linkplain Request#isStreamed streamed}: all follow at once.
 */
public final class Pipelines {

  /** The group of a cross-partition transaction. */
  static final long NO_GROUP = -1;

  /** After a refusal, windows resume at this size. Each request without one adds 1 to the limit. */
  private static final int MIN_WINDOW = 8;

  private static final int MAX_RESERVE_BYTES = 64 << 10;

  private static final class Queued {
    final Request request = new Request();
    final ByteBuffer frame;
    long group;
    boolean isRead;

    /** In a window: the node that reserves its key, or 0 if this one leads; and the term. */
    int leader;

    long term;

    Queued(ByteBuffer frame) {
      this.frame = frame;
    }

    /** The payloads of all pipelined commands begin with a key. */
    int keyBytes() {
      return frame.getInt(ClientFrame.HEADER_BYTES);
    }
  }

  /** The first requests of a queue, while their keys are being reserved. */
  private static final class Window {
    long number;
    long endNanos;

    /** The first place that a leader has refused, or the size. */
    int granted;

    int awaitedAnswers;

    /** By leader: the body of its RESERVE. */
    final LongMap<ByteBuffer> rows = new LongMap<>();

    final List<Queued> requests = new ArrayList<>();
  }

  private static final class Pipeline {
    final Connection connection;
    final ArrayDeque<Queued> queue = new ArrayDeque<>();
    @Nullable Window window;

    Pipeline(Connection connection) {
      this.connection = connection;
    }
  }

  private final KernelClock clock;
  private final Admission admission;
  private final Answers answers;
  private final Forwards forwards;
  private final StepCalls steps;
  private final MapService maps;
  private final boolean hasOnePartition;
  private final int maxReserveBytes;
  private final long grantNanos;

  /** By connection: those with queued requests. */
  private final LongMap<Pipeline> pipelines = new LongMap<>();

  private long nextWindow;

  /**
   * @param lapseNanos when a reservation may lapse. Half of it is left for the way to the leader.
   */
  public Pipelines(
      Config config,
      KernelClock clock,
      Admission admission,
      Answers answers,
      Forwards forwards,
      StepCalls steps,
      MapService maps,
      long lapseNanos) {
    this.clock = clock;
    this.admission = admission;
    this.answers = answers;
    this.forwards = forwards;
    this.steps = steps;
    this.maps = maps;
    hasOnePartition = config.placement().partitions() == 1;
    maxReserveBytes = Math.min(config.limits().maxValueBytes(), MAX_RESERVE_BYTES);
    grantNanos = lapseNanos / 2;
  }

  /**
   * Takes over a valid request that has just come, unless the caller may route it now. The first
   * one for another node waits for the flush, so that those behind it can share a window.
   */
  boolean queues(
      Request request, long group, boolean isRead, ByteBuffer frame, int offset, int length) {
    Connection connection = Objects.requireNonNull(admission.connection(request.origin));
    if (connection.queuedRequests == 0
        && (follows(connection, request, group)
            || (hasOnePartition && forwards.leads(group))
            || (isNext(connection, request) && (hasOnePartition || remoteLeader(group) == 0)))) {
      noteSent(connection, request, group, isRead);
      return false;
    }
    if (!admission.hasRoom(request)) {
      answers.error(request, admission.refusal());
      return true;
    }
    Pipeline pipeline = pipelines.get(connection.id);
    if (pipeline == null) {
      pipeline = new Pipeline(connection);
      pipelines.put(connection.id, pipeline);
    }
    Queued queued = new Queued(KeySpan.copyOf(frame, offset, length));
    request.copyTo(queued.request);
    queued.group = group;
    queued.isRead = isRead;
    pipeline.queue.addLast(queued);
    connection.queuedRequests++;
    admission.admit(request);
    return true;
  }

  private int remoteLeader(long group) {
    return group == NO_GROUP ? 0 : forwards.reachableLeader(group);
  }

  private static boolean isNext(Connection connection, Request request) {
    return connection.placed() == request.answerNumber - 1;
  }

  /** Whether the request before it is an unplaced write or streamed read of its group. */
  private static boolean follows(Connection connection, Request request, long group) {
    return connection.lastWrite == request.answerNumber - 1
        && connection.lastWriteGroup == group
        && !isNext(connection, request);
  }

  private static void noteSent(Connection connection, Request request, long group, boolean isRead) {
    if ((!isRead || request.isStreamed) && group != NO_GROUP) {
      connection.lastWrite = request.answerNumber;
      connection.lastWriteGroup = group;
    }
  }

  /** Routes the requests whose turn has come. */
  public void flush(Retry here) {
    for (int i = pipelines.first(); i >= 0; i = pipelines.next(i)) {
      Pipeline pipeline = pipelines.valueAt(i);
      Connection connection = pipeline.connection;
      while (!pipeline.queue.isEmpty() && deadlineNanos(pipeline) <= clock.nowNanos()) {
        if (pipeline.window != null) {
          send(pipeline, pipeline.window, here);
        } else if (!reserve(pipeline)) {
          connection.windowLimit = Math.min(connection.windowLimit + 1, WindowStep.MAX_REQUESTS);
          sendFirst(pipeline, here);
        }
      }
      if (pipeline.queue.isEmpty()) {
        pipelines.remove(connection.id);
      }
    }
  }

  /** When a pipeline can go on, unless an answer comes before. */
  private long deadlineNanos(Pipeline pipeline) {
    Window window = pipeline.window;
    if (window != null) {
      return window.awaitedAnswers > 0 ? window.endNanos : clock.nowNanos();
    }
    Queued first = pipeline.queue.getFirst();
    return isNext(pipeline.connection, first.request)
            || follows(pipeline.connection, first.request, first.group)
            || admission.hasLeft(pipeline.connection.id)
        ? clock.nowNanos()
        : Long.MAX_VALUE;
  }

  public long nextDeadlineNanos() {
    long deadline = Long.MAX_VALUE;
    for (int i = pipelines.first(); i >= 0; i = pipelines.next(i)) {
      deadline = Math.min(deadline, deadlineNanos(pipelines.valueAt(i)));
    }
    return deadline;
  }

  /** The request's timeout begins now: a partition that is down must not use up that of others. */
  private void sendFirst(Pipeline pipeline, Retry here) {
    Queued first = pipeline.queue.removeFirst();
    pipeline.connection.queuedRequests--;
    admission.withdraw(first.request);
    first.request.startedNanos = clock.nowNanos();
    noteSent(pipeline.connection, first.request, first.group, first.isRead);
    here.again(first.request, first.frame, first.frame.capacity());
  }

  /** Begins a window at the first request; false if that would save no round trip. */
  private boolean reserve(Pipeline pipeline) {
    Connection connection = pipeline.connection;
    Queued first = pipeline.queue.getFirst();
    if (hasOnePartition
        || !isNext(connection, first.request)
        || remoteLeader(first.group) == 0
        || connection.windowLimit < MIN_WINDOW
        || admission.hasLeft(connection.id)
        || !maps.allows(FeatureGate.PIPELINES)) {
      return false;
    }
    Window window = new Window();
    int roundTrips = 0;
    int bytes = 0;
    Queued last = null;
    for (Queued each : pipeline.queue) {
      bytes += WindowStep.ROW_BYTES + each.keyBytes();
      each.leader = remoteLeader(each.group);
      if (window.requests.size() == connection.windowLimit
          || bytes > maxReserveBytes
          || each.request.answerNumber != first.request.answerNumber + window.requests.size()
          || (each.leader != 0 && each.request.onlyKeyHash == Request.ALL_KEYS)) {
        break;
      }
      roundTrips +=
          last != null && last.leader != 0 && (last.isRead || last.group != each.group) ? 1 : 0;
      window.requests.add(each);
      last = each;
    }
    if (roundTrips < 2) {
      return false;
    }
    pipeline.window = window;
    window.number = nextWindow;
    window.granted = window.requests.size();
    window.endNanos = clock.nowNanos() + grantNanos;
    nextWindow += window.granted;
    ask(window, bytes);
    return true;
  }

  /** Sends a RESERVE to each leader. */
  private void ask(Window window, int maxBytes) {
    LongMap<ByteBuffer> rows = window.rows;
    for (int place = 0; place < window.requests.size(); place++) {
      Queued each = window.requests.get(place);
      if (each.leader != 0) {
        ByteBuffer body = rows.get(each.leader);
        if (body == null) {
          body = ByteBuffer.allocate(maxBytes);
          rows.put(each.leader, body);
        }
        each.term = forwards.term(each.group);
        body.putChar((char) place).putInt(each.request.isGet() ? 0 : each.frame.capacity());
        body.put(each.frame.slice(ClientFrame.HEADER_BYTES, Integer.BYTES + each.keyBytes()));
      }
    }
    window.awaitedAnswers = rows.size();
    for (int i = rows.first(); i >= 0; i = rows.next(i)) {
      steps.sendTo(
          (int) rows.keyAt(i),
          0,
          0,
          TxnStep.frame(WindowStep.RESERVE, 0, 0, window.number, rows.valueAt(i).flip().slice()),
          reply -> {
            boolean isIndex =
                reply.code() == ClientAnswer.INDEX && reply.payload().capacity() == Long.BYTES;
            window.granted =
                Math.clamp(isIndex ? reply.payload().getLong(0) : 0, 0, window.granted);
            window.awaitedAnswers--;
          });
    }
  }

  /** Sends the granted requests, up to one that has to wait for its place. Cancels the rest. */
  private void send(Pipeline pipeline, Window window, Retry here) {
    Connection connection = pipeline.connection;
    pipeline.window = null;
    boolean isValid = clock.nowNanos() < window.endNanos && !admission.hasLeft(connection.id);
    Check.that(!isValid || window.awaitedAnswers == 0, "all leaders have answered a window");
    int sent = 0;
    while (isValid
        && sent < window.granted
        && keepsItsLeader(window.requests.get(sent))
        && isNext(connection, window.requests.get(sent).request)) {
      Queued each = window.requests.get(sent);
      if (each.leader != 0) {
        each.request.stream = WindowStep.stream(window.number, sent);
        connection.place(each.request.answerNumber);
      }
      sendFirst(pipeline, here);
      sent++;
    }
    int size = window.requests.size();
    connection.windowLimit =
        sent < size ? sent : Math.min(connection.windowLimit + size, WindowStep.MAX_REQUESTS);
    for (int i = window.rows.first(); sent < size && i >= 0; i = window.rows.next(i)) {
      ByteBuffer places =
          ByteBuffer.allocate(2 * Character.BYTES).putChar((char) sent).putChar((char) size);
      steps.sendTo(
          (int) window.rows.keyAt(i),
          0,
          0,
          TxnStep.frame(WindowStep.CANCEL, 0, 0, window.number, places),
          _ -> {});
    }
  }

  private boolean keepsItsLeader(Queued each) {
    return each.leader == 0
        || (remoteLeader(each.group) == each.leader && forwards.term(each.group) == each.term);
  }

  /** Checks the queues against their connections; returns the number of queued requests. */
  public long audit() {
    long queued = 0;
    for (int i = pipelines.first(); i >= 0; i = pipelines.next(i)) {
      Pipeline each = pipelines.valueAt(i);
      Check.that(
          each.queue.size() == each.connection.queuedRequests
              && each.connection.placed() < each.queue.getFirst().request.answerNumber,
          "a queued request is counted, and has no place",
          each.connection.id);
      queued += each.queue.size();
    }
    return queued;
  }
}
