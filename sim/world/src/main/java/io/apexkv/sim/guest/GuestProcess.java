package io.apexkv.sim.guest;

import io.apexkv.kernel.AdminOrder;
import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.Host;
import io.apexkv.kernel.Inputs;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.world.GuestView;
import io.apexkv.sim.world.ReplicaView;
import io.apexkv.sim.world.Subject;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;

/**
 * One life of a guest. To the world it is a kernel, and to the guest it is the context. Inputs wait
 * until the flush, and there they become calls of the guest. Answers, and messages that have
 * credit, leave at once. Writes and syncs reach the disk later, in the rounds of {@link GuestFile}.
 * So a message can leave before an earlier write, as with a page cache. Only the action of a sync
 * comes after the write.
 */
final class GuestProcess<M, G extends Guest<M>> implements Subject, Inputs, NodeContext<M> {

  private record Timer(long dueNanos, long number, Runnable action) {}

  private final GuestRun<M, G> run;
  private final int id;
  private final Host host;
  private final Prng prng;
  private final GuestFile file;
  private final GuestOutbox[] outboxes;
  private final PriorityQueue<Timer> timers =
      new PriorityQueue<>(
          Comparator.comparingLong(Timer::dueNanos).thenComparingLong(Timer::number));

  /** Calls of the guest that wait for a flush, or for the guest's start. */
  private final List<Runnable> calls = new ArrayList<>();

  private final List<DiskStatus> completions = new ArrayList<>();

  /** Null until the file is loaded. */
  private @Nullable G guest;

  private GuestView view;
  private boolean hasFlushed;
  private long timersSoFar;
  private long monotonicNanos;
  private long wallMillis;

  /** Time stands still during a call. A check sees the running clock, also of a paused node. */
  private boolean isInCall;

  GuestProcess(GuestRun<M, G> run, int id, long seed, Host host) {
    this.run = run;
    this.id = id;
    this.host = host;
    this.prng = new Prng(seed);
    this.file = new GuestFile(host, new Prng(~seed), run.simulation.fileBytes, run::step);
    this.view = new GuestView(id, false, 0);
    this.outboxes = new GuestOutbox[run.simulation.nodes + 1];
    for (int peer = 1; peer < outboxes.length; peer++) {
      outboxes[peer] = new GuestOutbox(host, peer);
    }
  }

  /** The guest, once it has started. */
  @Nullable
  G guest() {
    return guest;
  }

  @Override
  public void flush(long nowNanos) {
    if (!hasFlushed) {
      hasFlushed = true;
      file.load(this::start);
    }
    for (DiskStatus status : completions) {
      if (status != DiskStatus.OK) {
        host.halt(HaltReason.DISK_FAILURE, "the disk reports " + status);
        return;
      }
      file.done().forEach(this::call);
    }
    completions.clear();
    if (guest == null) {
      return;
    }
    while (nextDeadlineNanos() <= nowNanos) {
      calls.add(timers.remove().action);
    }
    calls.forEach(this::call);
    calls.clear();
    for (int peer = 1; peer < outboxes.length; peer++) {
      outboxes[peer].flush();
    }
    file.flush();
  }

  private void start() {
    G made = run.simulation.guests.apply(this);
    guest = made;
    made.start();
  }

  private G started() {
    return Objects.requireNonNull(guest);
  }

  private void call(Runnable action) {
    isInCall = true;
    GuestRun.guarded(
        "node " + id,
        () -> {
          action.run();
          followLeadership();
          run.called(id, started());
        });
    isInCall = false;
  }

  /** Some faults wait for the next leader. */
  private void followLeadership() {
    boolean leads = run.simulation.leads(started());
    if (leads != view.leads()) {
      view = new GuestView(id, leads, leads ? run.nextLeader() : view.term());
      host.trace(leads ? Trace.LEADER : Trace.FOLLOWER, GuestView.GROUP, view.term(), 0);
    }
  }

  // What the guest does.

  @Override
  public int id() {
    return id;
  }

  @Override
  public int nodes() {
    return run.simulation.nodes;
  }

  @Override
  public void send(int to, M message) {
    run.requireNode(to);
    int place = run.post(message);
    if (to == id) {
      after(Duration.ZERO, () -> started().message(id, run.letters.open(place)));
    } else {
      outboxes[to].send(run.letters.frame(id, to, place));
    }
  }

  @Override
  public void after(Duration delay, Runnable action) {
    run.step();
    timers.add(new Timer(monotonicNanos + GuestRun.nanosOf(delay), timersSoFar++, action));
  }

  @Override
  public long monotonicNanos() {
    return isInCall ? monotonicNanos : run.world.node(id).clockNanos();
  }

  @Override
  public long wallMillis() {
    return isInCall ? wallMillis : run.world.node(id).clockMillis();
  }

  @Override
  public int random(int bound) {
    return GuestRun.random(prng, bound);
  }

  @Override
  public DurableFile file() {
    return file;
  }

  // What the world delivers.

  @Override
  public void time(long nowNanos, long nowMillis) {
    monotonicNanos = nowNanos;
    wallMillis = nowMillis;
  }

  @Override
  public void peerUp(long nowNanos, int peer, long bootId) {
    outboxes[peer].loseCredit();
  }

  @Override
  public void peerDown(long nowNanos, int peer) {
    outboxes[peer].loseCredit();
  }

  @Override
  public void sendSpace(long nowNanos, int peer, int bytes) {
    outboxes[peer].credit(bytes);
  }

  @Override
  public void message(long nowNanos, int peer, ByteBuffer buffer, int offset, int length) {
    int place = Letters.placeIn(buffer, offset);
    calls.add(() -> started().message(peer, run.letters.open(place)));
  }

  @Override
  public void request(long nowNanos, long connection, ByteBuffer buffer, int offset, int length) {
    int place = buffer.getInt(offset);
    calls.add(
        () ->
            started().request(run.letters.open(place), answer -> reply(connection, place, answer)));
  }

  /** An answer's frame has the place of the request, and then its own. */
  private void reply(long connection, int request, M answer) {
    ByteBuffer frame = ByteBuffer.allocate(2 * Integer.BYTES);
    host.reply(connection, frame.putInt(request).putInt(run.post(answer)), 0, frame.capacity());
  }

  @Override
  public void diskDone(
      long nowNanos, long ticket, DiskStatus status, @Nullable ByteBuffer buffer, int length) {
    completions.add(status);
  }

  @Override
  public void booted(long nowNanos, long nowMillis) {}

  @Override
  public void connectionOpened(long nowNanos, long connection) {}

  @Override
  public void connectionClosed(long nowNanos, long connection) {}

  @Override
  public void datagram(long nowNanos, int peer, ByteBuffer buffer, int offset, int length) {
    throw new IllegalStateException("guests send no datagrams");
  }

  @Override
  public void admin(long nowNanos, AdminOrder order) {
    throw new IllegalStateException("no fault of a guest gives orders");
  }

  // What the world asks.

  @Override
  public long nextDeadlineNanos() {
    return timers.isEmpty() ? Long.MAX_VALUE : timers.element().dueNanos;
  }

  @Override
  public long bootId() {
    return guest == null ? 0 : 1;
  }

  @Override
  public Inputs inputs() {
    return this;
  }

  @Override
  public ReplicaView replica(int group) {
    return view;
  }
}
