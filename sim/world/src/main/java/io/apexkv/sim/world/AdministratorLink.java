package io.apexkv.sim.world;

import io.apexkv.kernel.Principal;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.MapCodec;
import io.apexkv.kernel.map.MapReport;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.network.ClientConnection;
import io.apexkv.sim.network.ClientPort;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The administrator's connection to the cluster. It asks one node after another, at random, until
 * an answer is good enough. No cut affects it, and no check judges its requests.
 */
public final class AdministratorLink implements ClientPort {
  private static final long MILLI = 1_000_000L;
  private static final long PAUSE_NANOS = 10 * MILLI;
  private static final long PATIENCE_NANOS = 500 * MILLI;

  private final World world;
  private byte[] request = {};
  private Predicate<ByteBuffer> ends = answer -> true;
  private @Nullable ClientConnection connection;
  private Runnable afterLoss = () -> {};
  private long attempts;
  private int extraFlags;

  /** The only node that the present request is for; 0 for any. */
  private int onlyNode;

  private final @Nullable Principal principal;

  public AdministratorLink(World world) {
    this(world, null);
  }

  /** That of a user. */
  public AdministratorLink(World world, @Nullable Principal principal) {
    this.world = world;
    this.principal = principal;
  }

  @Override
  public @Nullable Principal principal() {
    return principal;
  }

  /** Adds frame flags to all later requests. */
  public AdministratorLink withFlags(int flags) {
    extraFlags = flags;
    return this;
  }

  /**
   * Asks for a change until the cluster grants or refuses it.
   *
   * @param then gets the words of the refusal; empty if the change is committed
   */
  public void change(MapChange change, Consumer<String> then) {
    ask(
        ClientCommand.CHANGE_MAP,
        MapCodec.encode(change),
        answer -> {
          boolean isGranted = ClientFrame.command(answer, 0) == ClientAnswer.OK;
          String error = ClientFrame.command(answer, 0) == ClientAnswer.ERROR ? text(answer) : "";
          if (isGranted || ErrorWord.of(error) == ErrorWord.REFUSED) {
            later(() -> then.accept(error));
            return true;
          }
          return false;
        });
  }

  /** Asks for the map until a node has one that is wanted. */
  void awaitMap(Predicate<ClusterMap> isWanted, Consumer<ClusterMap> then) {
    ask(
        ClientCommand.GET_MAP,
        ByteBuffer.allocate(0),
        answer -> {
          if (ClientFrame.command(answer, 0) != ClientAnswer.MAP) {
            return false;
          }
          MapReport report =
              MapCodec.decodeReport(
                  answer, ClientFrame.HEADER_BYTES, answer.capacity() - ClientFrame.HEADER_BYTES);
          if (report == null) {
            throw new Violation("client-protocol", "the answer to GET_MAP is no map");
          }
          boolean wanted = isWanted.test(report.map());
          if (wanted) {
            later(() -> then.accept(report.map()));
          }
          return wanted;
        });
  }

  /**
   * Asks one node once.
   *
   * @param then gets the answer; null if none came in time
   */
  public void askOnce(
      int node, int command, ByteBuffer payload, Consumer<@Nullable ByteBuffer> then) {
    Predicate<ByteBuffer> isLast =
        answer -> {
          later(() -> then.accept(answer));
          return true;
        };
    ask(node, command, payload, isLast, () -> then.accept(null));
  }

  /** Asks any node until an answer is wanted. */
  public void askUntil(
      int command, ByteBuffer payload, Predicate<ByteBuffer> isWanted, Consumer<ByteBuffer> then) {
    ask(
        command,
        payload,
        answer -> {
          boolean wanted = isWanted.test(answer);
          if (wanted) {
            later(() -> then.accept(answer));
          }
          return wanted;
        });
  }

  private void ask(int command, ByteBuffer payload, Predicate<ByteBuffer> isLast) {
    ask(0, command, payload, isLast, this::attempt);
  }

  private void ask(
      int node, int command, ByteBuffer payload, Predicate<ByteBuffer> isLast, Runnable ifLost) {
    afterLoss = ifLost;
    ByteBuffer frame = ByteBuffer.allocate(ClientFrame.HEADER_BYTES + payload.remaining());
    int flags = command == ClientCommand.WATCH ? ClientFrame.FLAG_REDIRECT : 0;
    ClientFrame.header(frame, 0, command, flags | extraFlags, 0, payload.remaining(), 1);
    request = frame.position(ClientFrame.HEADER_BYTES).put(payload).array();
    ends = isLast;
    onlyNode = node;
    attempt();
  }

  private void attempt() {
    int anyNode = 1 + (int) world.luck().below(world.size(), Purpose.MEMBERSHIP, 1, ++attempts, 0);
    ClientConnection made =
        world
            .clients()
            .connect(
                world.plan().workload().clients() + 1, onlyNode == 0 ? anyNode : onlyNode, this);
    connection = made;
    world.after(PATIENCE_NANOS, () -> disconnected(made));
  }

  @Override
  public void connected(ClientConnection made) {
    world.clients().request(made, request);
  }

  @Override
  public void received(ClientConnection from, byte[] frame) {
    if (closes(from) && !ends.test(ByteBuffer.wrap(frame))) {
      later(this::attempt);
    }
  }

  @Override
  public void disconnected(ClientConnection lost) {
    if (closes(lost)) {
      later(afterLoss);
    }
  }

  /** Closes the connection of the present attempt; false if this is an older one. */
  @SuppressWarnings("ReferenceEquality")
  private boolean closes(ClientConnection which) {
    if (which != connection) {
      return false;
    }
    connection = null;
    world.clients().closeFromClient(which);
    return true;
  }

  private void later(Runnable action) {
    world.after(PAUSE_NANOS, action);
  }

  private static String text(ByteBuffer answer) {
    int at = ClientFrame.HEADER_BYTES;
    return StandardCharsets.UTF_8.decode(answer.slice(at + 4, answer.getInt(at))).toString();
  }
}
