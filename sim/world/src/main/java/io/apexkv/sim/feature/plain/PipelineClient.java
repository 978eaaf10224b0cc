package io.apexkv.sim.feature.plain;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.client.core.Transaction;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.node.Kernel;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ResultCodes;
import io.apexkv.sim.client.RawFrames;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.network.ClientConnection;
import io.apexkv.sim.network.ClientPort;
import io.apexkv.sim.plan.Planner;
import io.apexkv.sim.world.Subject;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Sends pipelines that increment and read shared counters, as the Redis port would. */
final class PipelineClient extends SimClient implements ClientPort {
  private static final int FLAGS = ClientFrame.FLAG_PIPELINED | ClientFrame.FLAG_IN_ORDER;
  private static final int KEYS = 8;
  private static final int MAX_REQUESTS = 12;
  private static final long THINK_NANOS = 20_000_000;
  private static final long TIMEOUT_NANOS = 3_000_000_000L;

  /** By key: twice the count that a request wrote, or twice the count that it read plus 1. */
  record Effect(long answeredNanos, Map<String, Long> places) {}

  final ArrayDeque<Effect> history = new ArrayDeque<>();

  private final Prng prng;
  private final int endpoint;

  /** The keys of the requests in flight. */
  private final ArrayDeque<List<String>> pending = new ArrayDeque<>();

  private @Nullable ClientConnection connection;

  PipelineClient(RunContext context, int number) {
    super(context.world());
    prng = Planner.section(context.plan(), PipelineFeature.SECTION + 1 + number);
    endpoint = context.endpoint(number);
  }

  /** Each pipeline has its own connection. The clients begin together, so that they conflict. */
  @Override
  public void start() {
    pending.clear();
    connection = null;
    long nanos = budgetPauseNanos() + THINK_NANOS;
    later(
        nanos - (world.nowNanos() + nanos) % THINK_NANOS + 1,
        () ->
            connection =
                world.clients().connect(endpoint, 1 + (int) prng.below(world.size()), this));
  }

  @Override
  public int pending() {
    return pending.size();
  }

  @Override
  public void connected(ClientConnection made) {
    for (long left = 1 + prng.below(MAX_REQUESTS); left > 0; left--) {
      int first = (int) prng.below(KEYS);
      List<String> keys =
          prng.chance(1, 10) ? List.of(key(first), key(first + 1)) : List.of(key(first));
      pending.addLast(keys);
      world.clients().request(made, frame(keys, prng.chance(1, 2)));
    }
    world.after(TIMEOUT_NANOS, () -> close(made));
  }

  private static String key(int number) {
    return "pipeline:" + number % KEYS;
  }

  private byte[] frame(List<String> keys, boolean writes) {
    if (!writes && keys.size() == 1) {
      byte[] key = keys.getFirst().getBytes(UTF_8);
      ByteBuffer payload = ByteBuffer.allocate(Integer.BYTES + key.length);
      return RawFrames.frame(
          ClientCommand.GET, FLAGS, 1, payload.putInt(key.length).put(key).array());
    }
    Transaction transaction = new Transaction();
    for (String key : keys) {
      Transaction _ = writes ? transaction.increment(key, 1) : transaction.get(key);
    }
    return RawFrames.frame(
        ClientCommand.TXN, FLAGS, 1, RawFrames.clauses(transaction.clauses()).array());
  }

  @Override
  public void received(ClientConnection from, byte[] frame) {
    if (!from.equals(connection)) {
      return;
    }
    List<String> keys = pending.removeFirst();
    ByteBuffer answer = ByteBuffer.wrap(frame).position(ClientFrame.HEADER_BYTES);
    Map<String, Long> places = new TreeMap<>();
    switch (ClientFrame.command(answer, 0)) {
      case ClientAnswer.VALUE -> places.put(keys.getFirst(), placeOfRead(answer));
      case ClientAnswer.NOT_FOUND -> places.put(keys.getFirst(), 1L);
      case ClientAnswer.RESULTS -> {
        answer.get();
        keys.forEach(key -> places.put(key, placeOfResult(answer)));
      }
      default -> RawFrames.errorWord(RawFrames.text(answer));
    }
    history.addLast(new Effect(world.nowNanos(), places));
    markReservations();
    if (pending.isEmpty()) {
      close(from);
    }
  }

  private static long placeOfResult(ByteBuffer results) {
    return switch (results.get()) {
      case ResultCodes.NUMBER -> 2 * results.position(results.position() + Long.BYTES).getLong();
      case ResultCodes.ITEM -> placeOfRead(results.position(results.position() + 2 * Long.BYTES));
      default -> 1;
    };
  }

  private static long placeOfRead(ByteBuffer value) {
    byte[] digits = new byte[value.getInt()];
    value.get(digits);
    return 2 * Long.parseLong(new String(digits, UTF_8)) + 1;
  }

  private void markReservations() {
    Subject subject = world.node(1 + (int) prng.below(world.size())).subject();
    if (subject != null && subject.inputs() instanceof Kernel kernel && kernel.reservations() > 0) {
      world.mark(PipelineFeature.RESERVED);
    }
  }

  private void close(ClientConnection made) {
    if (made.equals(connection)) {
      world.clients().closeFromClient(made);
      start();
    }
  }

  @Override
  public void disconnected(ClientConnection lost) {
    if (lost.equals(connection)) {
      start();
    }
  }
}
