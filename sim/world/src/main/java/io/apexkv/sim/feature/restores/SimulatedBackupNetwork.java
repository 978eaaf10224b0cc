package io.apexkv.sim.feature.restores;

import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.DescriptionCodec;
import io.apexkv.kernel.backup.client.BackupNetwork;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.clients.Connection;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.sim.client.RawFrames;
import io.apexkv.sim.network.ClientConnection;
import io.apexkv.sim.network.ClientPort;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * A backup's network and clock in a simulation. Its timers are late, and its requests of one
 * collect reach the nodes at different times. Any cut must be consistent anyway.
 */
final class SimulatedBackupNetwork implements BackupNetwork {
  private static final long MILLI = 1_000_000L;
  private static final long TIMEOUT_NANOS = 500 * MILLI;
  private static final long MAX_DELAY_NANOS = 8 * MILLI;
  private static final long MAX_STALL_NANOS = 100 * MILLI;

  private final World world;
  private final Prng prng;
  private final boolean stalls;
  private final int firstNode;
  private final List<NodeConnection> open = new ArrayList<>();
  private boolean isStopped;

  /** A client that {@code stalls} lets its pauses expire between the requests of a collect. */
  SimulatedBackupNetwork(World world, Prng prng, boolean stalls) {
    this.world = world;
    this.prng = prng;
    this.stalls = stalls;
    firstNode = (int) prng.below(world.size());
  }

  /** Ends the client's process: no callback runs again. */
  void stop() {
    isStopped = true;
    List.copyOf(open).forEach(NodeConnection::close);
  }

  @Override
  public long nowNanos() {
    return world.nowNanos();
  }

  @Override
  public void after(long delayNanos, Runnable action) {
    later(delayNanos == 0 ? 0 : delayNanos + prng.below(2 * MAX_DELAY_NANOS), action);
  }

  private void later(long delayNanos, Runnable action) {
    world.after(
        1 + delayNanos,
        () -> {
          if (!isStopped) {
            action.run();
          }
        });
  }

  @Override
  public List<String> addresses() {
    return IntStream.range(0, world.size())
        .mapToObj(i -> World.address(1 + (firstNode + i) % world.size()))
        .toList();
  }

  @Override
  public List<String> leadersIn(ByteBuffer payload, String describingAddress) {
    ClusterDescription cluster =
        Objects.requireNonNull(DescriptionCodec.decode(payload, 0, payload.limit()));
    return cluster.members().stream()
        .filter(member -> cluster.groups().stream().anyMatch(g -> g.leader() == member.node()))
        .map(ClusterDescription.Member::address)
        .toList();
  }

  @Override
  public void checksumFailed(long group) {
    throw new Violation(
        "client-protocol", "the pieces of a snapshot of group " + group + " have a wrong checksum");
  }

  @Override
  public Connection connect(String address) {
    open.add(new NodeConnection(world.nodeAt(address)));
    return open.getLast();
  }

  private final class NodeConnection implements Connection, ClientPort {
    private record Call(byte[] frame, Consumer<Response> then) {}

    private final ClientConnection connection;
    private final ArrayDeque<Call> calls = new ArrayDeque<>();
    private int sent;
    private boolean isConnected;

    NodeConnection(int node) {
      connection = world.clients().connect(world.plan().workload().clients() + 1, node, this);
    }

    @Override
    public void ask(int command, Consumer<Response> then, long... fields) {
      ByteBuffer payload = ByteBuffer.allocate(fields.length * Long.BYTES);
      payload.asLongBuffer().put(fields);
      Call call = new Call(RawFrames.frame(command, 0, ++sent, payload.array()), then);
      if (command == ClientCommand.PAUSE_WRITES) {
        long maxNanos = stalls && fields[0] > 0 ? MAX_STALL_NANOS : MAX_DELAY_NANOS;
        later(prng.below(maxNanos), () -> send(call));
      } else {
        send(call);
      }
    }

    private void send(Call call) {
      calls.addLast(call);
      if (!open.contains(this)) {
        close();
      } else if (isConnected) {
        world.clients().request(connection, call.frame);
      }
      later(
          TIMEOUT_NANOS,
          () -> {
            if (calls.contains(call)) {
              close();
            }
          });
    }

    @Override
    public void connected(ClientConnection made) {
      isConnected = true;
      calls.forEach(call -> world.clients().request(connection, call.frame));
    }

    @Override
    public void received(ClientConnection from, byte[] frame) {
      ByteBuffer answer = ByteBuffer.wrap(frame).position(ClientFrame.HEADER_BYTES);
      int code = ClientFrame.command(answer, 0);
      String message = code == ClientAnswer.ERROR ? RawFrames.text(answer) : "answer " + code;
      calls.removeFirst().then.accept(new Response(code, answer.slice(), message));
    }

    @Override
    public void disconnected(ClientConnection lost) {
      close();
    }

    @Override
    public void close() {
      if (open.remove(this)) {
        world.clients().closeFromClient(connection);
      }
      Response none = Response.none(isConnected ? Response.LOST : Response.UNREACHABLE, "closed");
      calls.forEach(call -> later(0, () -> call.then.accept(none)));
      calls.clear();
    }
  }
}
