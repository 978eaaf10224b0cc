package io.apexkv.sim.client;

import io.apexkv.client.core.ClientCore;
import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.ClientSettings;
import io.apexkv.client.core.Completion;
import io.apexkv.client.core.Transport;
import io.apexkv.client.core.WatchCore;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ResultCodes;
import io.apexkv.sim.event.Event;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.network.ClientConnection;
import io.apexkv.sim.network.ClientPort;
import io.apexkv.sim.oracle.SessionsInUse;
import io.apexkv.sim.plan.ExtraWorkload;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.World;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.IntPredicate;
import java.util.function.ObjLongConsumer;
import java.util.stream.IntStream;

/** Drives the core of the real Java client on the simulated network and in simulated time. */
public final class CoreDriver implements ClientPort, Transport {

  private static final long MILLI = 1_000_000L;

  private final World world;
  private final int client;
  private final ClientCore core;
  private final WatchCore watches;
  private final SessionFrames sessions;

  /** By the core's number: the connections that it has not given up. */
  private final LongMap<ClientConnection> connections = new LongMap<>();

  private long wakeAtNanos = Long.MAX_VALUE;
  private boolean losesAnswer;
  private boolean usesOnePort;
  private IntPredicate isLost = code -> false;
  private Executor inputs = Runnable::run;

  private int substitute;
  private byte @Nullable [] substitutePayload;
  private Runnable onLaggingNode = () -> {};

  /** Whether the core reads a CHANGES. Then it ends a watch only if the node lags. */
  private boolean readsChanges;

  /** A core that is as impatient as runs of a few seconds need it. */
  public CoreDriver(World world, SessionsInUse oracle, int client) {
    this(world, oracle, client, world.plan().workload().window());
  }

  /** The same with a window of its own. */
  public CoreDriver(World world, SessionsInUse oracle, int client, int window) {
    this(world, oracle, client, impatient(world, client).withSessionWindow(window));
  }

  /** A core with settings of its own, for a client with a number from 0; nobody judges it. */
  public CoreDriver(World world, int client, ClientSettings settings) {
    this(
        world,
        new SessionsInUse(world.plan(), Collections.singleton(SessionsInUse.NAME)),
        client,
        settings);
  }

  private CoreDriver(World world, SessionsInUse oracle, int client, ClientSettings settings) {
    this.world = world;
    this.sessions = new SessionFrames(world, oracle);
    this.client = client;
    this.core = new ClientCore(settings, this);
    this.watches = new WatchCore(settings, core);
  }

  /** The core does not ask all nodes before its first request. */
  final void expectOwnCluster() {
    core.expect(World.CLUSTER.high(), World.CLUSTER.low());
  }

  /** A core that is as impatient as the others, but sends each write only once. */
  public static CoreDriver withoutSessions(World world, int client) {
    return new CoreDriver(world, client, impatient(world, client).withSessions(false));
  }

  private static ClientSettings impatient(World world, int client) {
    return usual(world, client).withTimeouts(3_000 * MILLI, 400 * MILLI, 200 * MILLI);
  }

  /** The settings that an application has by default, with the addresses of all nodes. */
  public static ClientSettings usual(World world, int client) {
    List<String> seeds = new ArrayList<>();
    for (int id = 1; id <= world.size(); id++) {
      seeds.add(World.address(id));
    }
    return ClientSettings.of(seeds, world.luck().draw(Purpose.WORKLOAD, client, -1, 0));
  }

  /**
   * If the plan wants that, the core reaches only the running node with the fewest replicas. So its
   * port moves when replicas do, when that node stops, and into the plan's core when the faults
   * end.
   */
  public CoreDriver mayUseOnePort() {
    usesOnePort = world.plan().workload().has(ExtraWorkload.ONE_PORT);
    return this;
  }

  private boolean isOutOfReach(int node) {
    int usable = world.nowNanos() < world.plan().safetyNanos() ? -1 : world.plan().core();
    return usesOnePort
        && IntStream.range(client, client + world.size())
            .mapToObj(turn -> world.node(1 + turn % world.size()))
            .filter(each -> each.listens() && each.isInService())
            .filter(each -> (usable & 1 << (each.id() - 1)) != 0)
            .min(Comparator.comparingLong(this::replicasOf))
            .filter(port -> port.id() != node)
            .isPresent();
  }

  private long replicasOf(SimNode node) {
    Subject subject = Objects.requireNonNull(node.subject());
    return IntStream.rangeClosed(1, world.plan().cluster().groups())
        .filter(group -> subject.replica(group).replica() != 0)
        .count();
  }

  /** The next answer to an operation is lost, and its connection with it. */
  public void loseNextAnswer() {
    losesAnswer = true;
  }

  /** From now on, a rule decides by its {@link ClientAnswer} code whether an answer is lost. */
  public void loseAnswersIf(IntPredicate rule) {
    isLost = rule;
  }

  /** From now on, network events and timers reach the core through an executor, which may pause. */
  public void deliverThrough(Executor executor) {
    inputs = executor;
  }

  /** From now on, this request goes in the place of each TXN. The core cannot make it. */
  public void sendInstead(int command, byte[] payload) {
    substitute = command;
    substitutePayload = payload;
  }

  /** From now on, each TXN goes as it is. */
  public void sendAsItIs() {
    substitutePayload = null;
  }

  /** Ends what is pending and the connections. */
  public void close() {
    watches.close(world.nowNanos());
    core.close(world.nowNanos());
    core.disconnect();
  }

  /** Submits a request; its completion is told later, or at once if it is refused. */
  public void submit(ClientRequest request, Completion completion) {
    core.submit(world.nowNanos(), request, completion);
    awaitTime();
  }

  /** Gives the core's watches an input. */
  public void withWatches(ObjLongConsumer<WatchCore> input) {
    input.accept(watches, world.nowNanos());
    awaitTime();
  }

  /** Names who is told when the core moves a watch away from a node that lags. */
  public void onLaggingNode(Runnable listener) {
    onLaggingNode = listener;
  }

  /** Whether a request or response is still on the network. */
  public boolean hasFrameInTransit() {
    for (int entry = connections.first(); entry >= 0; entry = connections.next(entry)) {
      if (connections.valueAt(entry).lastArrivalNanos() > world.nowNanos()) {
        return true;
      }
    }
    return false;
  }

  // The core's transport.

  @Override
  public void connect(long connection, String address) {
    int node = world.nodeAt(address);
    connections.put(connection, world.clients().connect(client, node, this));
  }

  @Override
  public void send(long connection, ByteBuffer buffer, int offset, int length) {
    ClientConnection to = connections.get(connection);
    if (to != null) {
      byte[] frame = new byte[length];
      buffer.get(offset, frame);
      if (substitutePayload != null && ClientFrame.command(buffer, offset) == ClientCommand.TXN) {
        frame = RawFrames.inPlaceOf(ByteBuffer.wrap(frame), substitute, substitutePayload);
      }
      sessions.sent(buffer, offset, world.calendar().latestNanos());
      if (readsChanges && ClientFrame.command(buffer, offset) == ClientCommand.UNWATCH) {
        onLaggingNode.run();
      }
      world.clients().request(to, frame);
    }
  }

  @Override
  public void close(long connection) {
    ClientConnection closed = connections.remove(connection);
    if (closed != null) {
      world.clients().closeFromClient(closed);
    }
  }

  // The network's news.

  @Override
  public void connected(ClientConnection connection) {
    inputs.execute(() -> onConnected(connection));
  }

  @Override
  public void disconnected(ClientConnection connection) {
    inputs.execute(() -> onDisconnected(connection));
  }

  @Override
  public void received(ClientConnection connection, byte[] frame) {
    inputs.execute(() -> onFrame(connection, frame));
  }

  /** An upload's progress stands for the node's report of it. */
  @Override
  public void progressed(ClientConnection connection, boolean isUpload) {
    inputs.execute(() -> core.onProgress(world.nowNanos(), numberOf(connection)));
  }

  private void onConnected(ClientConnection connection) {
    long number = numberOf(connection);
    if (number >= 0 && isOutOfReach(connection.node())) {
      world.clients().closeFromClient(connection);
      onDisconnected(connection);
    } else if (number >= 0) {
      core.onConnected(world.nowNanos(), number);
      awaitTime();
    }
  }

  private void onDisconnected(ClientConnection connection) {
    long number = numberOf(connection);
    if (number >= 0) {
      connections.remove(number);
      core.onDisconnected(world.nowNanos(), number, "the connection is lost");
      awaitTime();
    }
  }

  private void onFrame(ClientConnection connection, byte[] frame) {
    long number = numberOf(connection);
    if ((losesAnswer && isOperations(frame))
        || (number >= 0 && isOutOfReach(connection.node()))
        || (number >= 0 && isLost.test(ClientFrame.command(ByteBuffer.wrap(frame), 0)))) {
      losesAnswer = false;
      world.clients().closeFromClient(connection);
      onDisconnected(connection);
    } else if (number >= 0) {
      sessions.received(ByteBuffer.wrap(frame), world.calendar().latestNanos());
      readsChanges = ClientFrame.command(ByteBuffer.wrap(frame), 0) == ClientAnswer.CHANGES;
      byte[] answer = asAnswerToTxn(frame);
      core.onFrame(world.nowNanos(), number, ByteBuffer.wrap(answer), 0, answer.length);
      readsChanges = false;
      awaitTime();
    }
  }

  /** The core expects RESULTS for a substituted request: OK counts as THEN, NOT_FOUND as ELSE. */
  private byte[] asAnswerToTxn(byte[] frame) {
    int code = ClientFrame.command(ByteBuffer.wrap(frame), 0);
    if (substitutePayload == null || (code != ClientAnswer.OK && code != ClientAnswer.NOT_FOUND)) {
      return frame;
    }
    int status = code == ClientAnswer.OK ? ResultCodes.THEN_RAN : ResultCodes.ELSE_RAN;
    return RawFrames.inPlaceOf(
        ByteBuffer.wrap(frame), ClientAnswer.RESULTS, new byte[] {(byte) status});
  }

  /** Whether an answer is one to GET, PUT, DEL, CAS or TXN. */
  private static boolean isOperations(byte[] frame) {
    return switch (ClientFrame.command(ByteBuffer.wrap(frame), 0)) {
      case ClientAnswer.OK,
          ClientAnswer.VALUE,
          ClientAnswer.NOT_FOUND,
          ClientAnswer.CAS_FAILED,
          ClientAnswer.RESULTS ->
          true;
      default -> false;
    };
  }

  @SuppressWarnings("ReferenceEquality")
  private long numberOf(ClientConnection connection) {
    for (int entry = connections.first(); entry >= 0; entry = connections.next(entry)) {
      if (connections.valueAt(entry) == connection) {
        return connections.keyAt(entry);
      }
    }
    return -1;
  }

  /** Makes sure that the core hears of time when it wants to. */
  private void awaitTime() {
    long deadline = Math.min(core.nextDeadlineNanos(), watches.nextDeadlineNanos());
    if (deadline >= wakeAtNanos || deadline == ClientCore.NO_DEADLINE) {
      return;
    }
    wakeAtNanos = deadline;
    world.queue().at(deadline, Event.of(() -> inputs.execute(() -> onTime(deadline))));
  }

  private void onTime(long deadline) {
    if (wakeAtNanos == deadline) {
      wakeAtNanos = Long.MAX_VALUE;
      core.onTime(world.nowNanos());
      watches.onTime(world.nowNanos());
      awaitTime();
    }
  }
}
