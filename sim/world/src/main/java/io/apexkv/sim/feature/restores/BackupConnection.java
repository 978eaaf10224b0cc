package io.apexkv.sim.feature.restores;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.sim.network.ClientConnection;
import io.apexkv.sim.network.ClientPort;
import io.apexkv.sim.world.World;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/** A lasting connection of a simulated backup to one node. Answers come in request order. */
final class BackupConnection implements ClientPort {
  private static final long TIMEOUT_NANOS = 500_000_000L;

  private record Call(Runnable send, int expected, Consumer<@Nullable ByteBuffer> then) {}

  private final World world;
  private final ClientConnection connection;
  private final ArrayDeque<Call> calls = new ArrayDeque<>();
  private int sent;
  private int answered;
  private boolean isConnected;
  private boolean isClosed;

  BackupConnection(World world, int node) {
    this.world = world;
    connection = world.clients().connect(world.plan().workload().clients() + 1, node, this);
  }

  /**
   * @param then gets the payload of the expected answer; null after any other answer, or none
   */
  void ask(int command, int expected, Consumer<@Nullable ByteBuffer> then, long... fields) {
    if (isClosed) {
      world.after(1, () -> then.accept(null));
      return;
    }
    int sequence = ++sent;
    ByteBuffer frame = ByteBuffer.allocate(ClientFrame.HEADER_BYTES + fields.length * Long.BYTES);
    ClientFrame.header(frame, 0, command, 0, 0, fields.length * Long.BYTES, sequence);
    frame.position(ClientFrame.HEADER_BYTES).asLongBuffer().put(fields);
    byte[] bytes = frame.array();
    calls.addLast(new Call(() -> world.clients().request(connection, bytes), expected, then));
    if (isConnected) {
      calls.getLast().send.run();
    }
    world.after(
        TIMEOUT_NANOS,
        () -> {
          if (answered < sequence) {
            close();
          }
        });
  }

  @Override
  public void connected(ClientConnection made) {
    isConnected = true;
    calls.forEach(call -> call.send.run());
  }

  @Override
  public void received(ClientConnection from, byte[] frame) {
    if (!isClosed) {
      answered++;
      Call call = calls.removeFirst();
      ByteBuffer answer = ByteBuffer.wrap(frame).position(ClientFrame.HEADER_BYTES);
      call.then.accept(ClientFrame.command(answer, 0) == call.expected ? answer.slice() : null);
    }
  }

  @Override
  public void disconnected(ClientConnection lost) {
    close();
  }

  boolean isClosed() {
    return isClosed;
  }

  void close() {
    if (!isClosed) {
      isClosed = true;
      world.clients().closeFromClient(connection);
      while (!calls.isEmpty()) {
        calls.removeFirst().then.accept(null);
      }
    }
  }
}
