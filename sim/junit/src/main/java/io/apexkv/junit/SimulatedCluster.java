package io.apexkv.junit;

import io.apexkv.checker.history.History;
import io.apexkv.client.ApexClient;
import io.apexkv.client.core.ClientSettings;
import io.apexkv.sim.client.CoreDriver;
import io.apexkv.sim.event.Event;
import io.apexkv.sim.network.Reach;
import io.apexkv.sim.oracle.Oracles;
import io.apexkv.sim.page.Origin;
import io.apexkv.sim.page.RunRecorder;
import io.apexkv.sim.run.KernelSubject;
import io.apexkv.sim.world.BothObservers;
import io.apexkv.sim.world.ReplicaView;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * A cluster inside this process: the real servers and clients, with a simulated network, simulated
 * disks and simulated clocks. Servers have numbers from 1.
 *
 * <p>Simulated time stands still while your code runs. It passes while your code waits for an
 * answer or calls {@link #advance}. So with one thread, a run depends only on its seed. You can use
 * several threads, but then each run is different.
 *
 * <p>The simulator checks the cluster after each event. If a check finds a bug of ApexKV, the call
 * during which time passed throws {@link io.apexkv.sim.world.Violation}.
 */
public final class SimulatedCluster implements AutoCloseable {

  /** Clients that a cluster may have. */
  public static final int MOST_CLIENTS = 16;

  private static final long START_WITHIN_NANOS = 30_000_000_000L;

  private final World world;
  private final RunRecorder recorder = new RunRecorder();
  private final Chronicle chronicle;
  private final List<SimulatedClient> clients = new ArrayList<>();
  private final Trouble trouble;

  private SimulatedCluster(long seed, int servers, Faults faults) {
    world = World.idle(TestPlan.of(seed, servers), KernelSubject.FACTORY);
    chronicle = new Chronicle(world, recorder);
    recorder.begins(world);
    world.observe(
        new BothObservers(recorder, new Oracles(world.plan(), TestPlan.disks(world), Set.of())));
    world.observeFrames(recorder);
    trouble = new Trouble(this, world, faults);
    restartAll();
    long bound = world.nowNanos() + START_WITHIN_NANOS;
    runWhile(() -> leader() == 0 && world.nowNanos() < bound);
  }

  /**
   * Starts a cluster, which has a leader when this returns.
   *
   * @param seed of everything that luck decides
   * @param servers 1 to 9
   * @param faults what goes wrong by itself
   */
  public static SimulatedCluster start(long seed, int servers, Faults faults) {
    if (servers < 1 || servers > 9) {
      throw new IllegalArgumentException("a cluster has 1 to 9 servers, not " + servers);
    }
    return new SimulatedCluster(seed, servers, faults);
  }

  /** A new client, with the settings that {@link ApexClient#connect} gives. */
  public synchronized ApexClient newClient() {
    int number = clients.size();
    if (number == MOST_CLIENTS) {
      throw new IllegalStateException(
          "a simulated cluster has at most " + MOST_CLIENTS + " clients");
    }
    ClientSettings settings = CoreDriver.usual(world, number);
    SimulatedClient client =
        new SimulatedClient(this, number, new CoreDriver(world, number, settings), chronicle);
    clients.add(client);
    return client;
  }

  /** The server that leads, or 0 if none does. */
  public synchronized int leader() {
    int leader = 0;
    long newest = -1;
    for (int server = 1; server <= world.size(); server++) {
      Subject subject = world.node(server).subject();
      ReplicaView replica = subject == null || subject.bootId() == 0 ? null : subject.replica(1);
      if (replica != null && replica.leads() && replica.term() > newest) {
        newest = replica.term();
        leader = server;
      }
    }
    return leader;
  }

  /** How many servers there are. */
  public int servers() {
    return world.size();
  }

  /**
   * The leader's process ends at once, as by {@code kill -9}. It stays down until {@link #heal}.
   */
  public synchronized void killLeader() {
    if (leader() != 0) {
      kill(leader());
    }
  }

  /** A server's process ends at once. */
  public synchronized void kill(int server) {
    world.operator().kill(known(server));
  }

  /** Ends a server's process if it runs, and starts it again. */
  public synchronized void restart(int server) {
    kill(server);
    world.operator().start(server);
  }

  /** Restarts every server at the same moment. */
  public synchronized void restartAll() {
    for (int server = 1; server <= world.size(); server++) {
      restart(server);
    }
  }

  /** All machines lose power: what no disk had synced is gone. Then they start again. */
  public synchronized void losePower() {
    for (int server = 1; server <= world.size(); server++) {
      world.operator().losePower(server);
    }
    for (int server = 1; server <= world.size(); server++) {
      world.operator().start(server);
    }
  }

  /** These servers and all others do not reach each other any more. Clients reach everybody. */
  public synchronized void partition(int... side) {
    for (int one : side) {
      for (int other = 1; other <= world.size(); other++) {
        if (!contains(side, other)) {
          cut(Reach.node(known(one)), Reach.node(other));
        }
      }
    }
  }

  /** No client reaches these servers any more, nor do they reach a client. */
  public synchronized void partitionClients(int... from) {
    for (int server : from) {
      for (int client = 0; client < MOST_CLIENTS; client++) {
        cut(Reach.client(client), Reach.node(known(server)));
      }
    }
  }

  private void cut(int one, int other) {
    world.operator().cut(one, other);
    world.operator().cut(other, one);
  }

  /** These servers stand still, as in a long garbage collection, and do not notice. */
  public synchronized void pause(int... paused) {
    for (int server : paused) {
      world.operator().pause(known(server));
    }
  }

  /**
   * Ends all partitions and pauses, and starts every server that is down. From now on nothing goes
   * wrong by itself.
   */
  public synchronized void heal() {
    trouble.end();
    repair();
  }

  /** Ends what is wrong now. */
  void repair() {
    world.operator().heal();
    for (int server = 1; server <= world.size(); server++) {
      world.operator().resume(server);
      world.operator().start(server);
    }
  }

  /** Of each client, the next answer to an operation is lost on its way, after it was applied. */
  public synchronized void loseNextAnswer() {
    for (SimulatedClient client : clients) {
      client.loseNextAnswer();
    }
  }

  /** Lets simulated time pass. */
  public synchronized void advance(Duration time) {
    world.runUntil(world.nowNanos() + time.toNanos());
  }

  /** What all clients asked and were told so far. */
  public synchronized History history() {
    return chronicle.history();
  }

  /**
   * Judges what the clients saw: it has to be linearizable, and transactions strictly serializable.
   *
   * @throws io.apexkv.sim.world.Violation if it is not, which would be a bug of ApexKV
   */
  public synchronized void verify() {
    chronicle.verify();
  }

  /** A page for the browser that shows servers, faults, messages and clients on one time line. */
  public String page(String title, String message) {
    return page(new Origin(title, "", ""), message);
  }

  synchronized String page(Origin origin, String message) {
    return TestPage.of(world, chronicle.history(), recorder, origin, message);
  }

  /** Ends every client. */
  @Override
  public synchronized void close() {
    clients.forEach(SimulatedClient::close);
  }

  /** A client is about to ask something. */
  void asked() {
    trouble.mayStrike();
  }

  /** Runs an action when so much simulated time has passed. */
  synchronized void later(Duration delay, Runnable action) {
    world.queue().after(delay.toNanos(), Event.of(action));
  }

  long nowNanos() {
    return world.nowNanos();
  }

  /** A hash of everything that has happened: equal for equal runs. */
  long traceHash() {
    return world.traceHash().value();
  }

  /** Lets event after event happen while something holds; other threads may ask in between. */
  void runWhile(BooleanSupplier holds) {
    while (true) {
      synchronized (this) {
        if (!holds.getAsBoolean() || !world.queue().step()) {
          return;
        }
      }
    }
  }

  private int known(int server) {
    if (server < 1 || server > world.size()) {
      throw new IllegalArgumentException(
          "servers have the numbers 1 to " + world.size() + ", there is no " + server);
    }
    return server;
  }

  private static boolean contains(int[] servers, int server) {
    for (int each : servers) {
      if (each == server) {
        return true;
      }
    }
    return false;
  }
}
