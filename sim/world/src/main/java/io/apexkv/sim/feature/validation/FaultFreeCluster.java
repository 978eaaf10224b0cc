package io.apexkv.sim.feature.validation;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.history.HistoryCallback;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.MapCodec;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.sim.client.CoreDriver;
import io.apexkv.sim.client.RawFrames;
import io.apexkv.sim.event.Latency;
import io.apexkv.sim.feature.DrillPlans;
import io.apexkv.sim.plan.Cluster;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.SubjectFactory;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Three nodes. Disks, and links without a bandwidth, are far faster than any timer. */
final class FaultFreeCluster {
  static final int NODES = 3;
  static final long MILLI = 1_000_000;
  static final long ELECTION_NANOS = 500 * MILLI;
  static final Latency LINK = new Latency(90_000, 10_000, 0, 1);
  static final Latency DISK = new Latency(900_000, 100_000, 0, 1);

  /** Enough for some disk writes in a row, but well below a heartbeat interval. */
  static final long PROMPT_NANOS = 20 * MILLI;

  private static final long TIMEOUT_NANOS = 20 * ELECTION_NANOS;

  final World world;
  final Prng prng;

  FaultFreeCluster(Plan parent, SubjectFactory factory, Prng prng) {
    this(parent, factory, prng, DrillPlans.cluster(NODES, 1, ELECTION_NANOS), 0);
  }

  FaultFreeCluster(Plan parent, SubjectFactory factory, Prng prng, Cluster cluster, int bandwidth) {
    this.prng = prng;
    world = new World(DrillPlans.of(parent, prng.next(), cluster, LINK, DISK, bandwidth), factory);
    await("the start", () -> leader() != 0 && world.hasIdentity());
    sleep(2 * ELECTION_NANOS);
  }

  Subject subject(int node) {
    return Objects.requireNonNull(world.node(node).subject());
  }

  /** The leader of the first partition; 0 if there is none. */
  int leader() {
    return IntStream.rangeClosed(1, NODES)
        .filter(node -> world.node(node).bootId() != 0 && subject(node).replica(1).leads())
        .findFirst()
        .orElse(0);
  }

  /** A node that leads no group. */
  int follower() {
    int next = 1 + leader() % NODES;
    return subject(next).replica(0).leads() ? 1 + next % NODES : next;
  }

  /** Sends a request once, on a new connection. */
  ByteBuffer call(int node, int command, byte[] payload) {
    BlockingClient client = new BlockingClient(world, node, TIMEOUT_NANOS);
    Optional<ByteBuffer> answer = client.call(command, payload);
    client.close();
    require(answer.isPresent(), "command 0x%x gets no answer", command);
    return answer.orElseThrow();
  }

  /** Like {@link #call}, but an error is a violation. */
  ByteBuffer succeed(int node, int command, byte[] payload) {
    ByteBuffer answer = call(node, command, payload);
    require(errorOf(answer).isEmpty(), "command 0x%x gets %s", command, errorOf(answer));
    return answer;
  }

  void change(MapChange change) {
    succeed(follower(), ClientCommand.CHANGE_MAP, Probe.remaining(MapCodec.encode(change)));
  }

  CoreDriver newClient() {
    return new CoreDriver(world, 0, CoreDriver.usual(world, 0));
  }

  Outcome submit(CoreDriver client, ClientRequest request) {
    return complete(then -> client.submit(request, then::accept));
  }

  <T> T callMvcc(Consumer<HistoryCallback<T>> call) {
    return complete(
        then ->
            call.accept(
                HistoryCallback.of(then, failure -> require(false, "a request gets %s", failure))));
  }

  private <T> T complete(Consumer<Consumer<T>> request) {
    List<T> results = new ArrayList<>();
    request.accept(results::add);
    await("a request", () -> !results.isEmpty());
    T result = results.getFirst();
    require(
        !(result instanceof Outcome.Failed || result instanceof Outcome.Unknown),
        "a request gets %s",
        result);
    return result;
  }

  void sleep(long nanos) {
    world.runUntil(world.nowNanos() + nanos);
  }

  void await(String what, BooleanSupplier isDone) {
    await(what, TIMEOUT_NANOS, isDone);
  }

  void await(String what, long maxNanos, BooleanSupplier isDone) {
    long deadlineNanos = world.nowNanos() + maxNanos;
    while (!isDone.getAsBoolean()) {
      require(
          world.queue().stepUntil(deadlineNanos), "%s takes over %d ms", what, maxNanos / MILLI);
    }
  }

  /** Empty if the answer is no error. */
  static String errorOf(ByteBuffer answer) {
    return ClientFrame.command(answer, 0) == ClientAnswer.ERROR ? RawFrames.text(answer) : "";
  }

  @SuppressWarnings("AnnotateFormatMethod") // Error Prone's annotations are no dependency
  static void require(boolean holds, String format, Object... arguments) {
    if (!holds) {
      throw new Violation(FaultFreeFeature.NAME, String.format(Locale.ROOT, format, arguments));
    }
  }
}
