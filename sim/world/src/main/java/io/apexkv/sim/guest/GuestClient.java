package io.apexkv.sim.guest;

import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.event.Event;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.network.ClientConnection;
import io.apexkv.sim.network.ClientPort;
import io.apexkv.sim.world.World;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;

/** A client of guests on the simulated network. It has at most one connection to each node. */
final class GuestClient<M> implements ClientContext<M>, ClientPort {

  private final GuestRun<M, ?> run;
  private final World world;

  /** From 0, as the network counts clients. */
  private final int number;

  private final Prng prng;
  private final ClientHistory history;
  private final TreeMap<Integer, ClientConnection> connections = new TreeMap<>();

  /** By node, while its connection is being made: the requests that wait for it. */
  private final TreeMap<Integer, List<byte[]>> unsent = new TreeMap<>();

  /** By the place of a request: who waits for its answer. */
  private final TreeMap<Integer, Consumer<M>> unanswered = new TreeMap<>();

  private long answers;
  private int timers;
  private boolean stopped;

  GuestClient(GuestRun<M, ?> run, World world, int number, ClientHistory history) {
    this.run = run;
    this.world = world;
    this.number = number;
    this.history = history;
    this.prng = new Prng(world.luck().draw(Purpose.WORKLOAD, number, 0, 0));
  }

  /** Answers that came in time. */
  long answers() {
    return answers;
  }

  boolean isWaiting() {
    return !unanswered.isEmpty();
  }

  /** Whether it will never do anything again: it waits for no answer and no timer. */
  boolean isFinished() {
    return !isWaiting() && timers == 0;
  }

  void stop() {
    stopped = true;
  }

  @Override
  public void ask(int node, M request, Duration timeout, Consumer<M> answered, Runnable timedOut) {
    run.requireNode(node);
    if (stopped) {
      return;
    }
    int place = run.post(request);
    unanswered.put(place, answered);
    send(node, ByteBuffer.allocate(Integer.BYTES).putInt(place).array());
    later(
        timeout,
        () -> {
          if (unanswered.remove(place) != null) {
            timedOut.run();
          }
        });
  }

  private void send(int node, byte[] frame) {
    ClientConnection connection = connections.get(node);
    if (connection != null) {
      world.clients().request(connection, frame);
      return;
    }
    if (!unsent.containsKey(node)) {
      world.clients().connect(number, node, this);
    }
    unsent.computeIfAbsent(node, _ -> new ArrayList<>()).add(frame);
  }

  @Override
  public void after(Duration delay, Runnable action) {
    timers++;
    later(
        delay,
        () -> {
          timers--;
          if (!stopped) {
            action.run();
          }
        });
  }

  private void later(Duration delay, Runnable action) {
    run.step();
    world.queue().after(GuestRun.nanosOf(delay), Event.of(() -> call(action)));
  }

  private void call(Runnable action) {
    GuestRun.guarded("client " + id(), action);
  }

  @Override
  public void connected(ClientConnection connection) {
    connections.put(connection.node(), connection);
    List<byte[]> frames = unsent.remove(connection.node());
    if (frames != null) {
      frames.forEach(frame -> send(connection.node(), frame));
    }
  }

  @Override
  public void disconnected(ClientConnection connection) {
    connections.remove(connection.node());
    unsent.remove(connection.node());
  }

  @Override
  public void received(ClientConnection connection, byte[] frame) {
    ByteBuffer places = ByteBuffer.wrap(frame);
    Consumer<M> answered = unanswered.remove(places.getInt());
    if (answered != null) {
      answers++;
      call(() -> answered.accept(run.letters.open(places.getInt())));
    }
  }

  @Override
  public int id() {
    return number + 1;
  }

  @Override
  public int nodes() {
    return world.size();
  }

  @Override
  public int random(int bound) {
    return GuestRun.random(prng, bound);
  }

  @Override
  public ClientHistory history() {
    return history;
  }
}
