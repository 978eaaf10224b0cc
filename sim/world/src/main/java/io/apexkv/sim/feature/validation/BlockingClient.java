package io.apexkv.sim.feature.validation;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.sim.client.RawFrames;
import io.apexkv.sim.network.ClientConnection;
import io.apexkv.sim.network.ClientPort;
import io.apexkv.sim.world.World;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Sends one request at a time to one node, and runs the simulation until the response arrives. */
final class BlockingClient implements ClientPort {
  private final World world;
  private final int node;
  private final long timeoutNanos;
  private @Nullable ClientConnection connection;
  private boolean isConnected;
  private int sequence;
  private @Nullable ByteBuffer response;
  private final List<Integer> answered = new ArrayList<>();

  BlockingClient(World world, int node, long timeoutNanos) {
    this.world = world;
    this.node = node;
    this.timeoutNanos = timeoutNanos;
  }

  /** Empty after a timeout, or if the connection was lost. */
  Optional<ByteBuffer> call(int command, byte[] payload) {
    response = null;
    if (connection == null) {
      connection = world.clients().connect(world.plan().workload().clients() + 1, node, this);
      await(() -> isConnected);
    }
    boolean isWatch = command >= ClientCommand.WATCH && command <= ClientCommand.UNWATCH;
    if (connection != null && isConnected) {
      int flags = isWatch ? ClientFrame.FLAG_REDIRECT : 0;
      world.clients().request(connection, RawFrames.frame(command, flags, ++sequence, payload));
      await(() -> response != null);
    }
    if (response == null) {
      close();
    }
    return Optional.ofNullable(response);
  }

  /**
   * Pipelines requests without flags. Returns their positions, in the order of the responses that
   * came.
   */
  List<Integer> pipeline(List<Probe> requests) {
    if (call(ClientCommand.PING, new byte[0]).isEmpty() || connection == null) {
      return List.of();
    }
    int first = sequence + 1;
    answered.clear();
    for (Probe request : requests) {
      world
          .clients()
          .request(
              connection, RawFrames.frame(request.command(), 0, ++sequence, request.payload()));
    }
    await(() -> answered.size() == requests.size());
    close();
    return answered.stream().map(each -> each - first).toList();
  }

  private void await(BooleanSupplier condition) {
    long deadline = world.nowNanos() + timeoutNanos;
    while (connection != null && !condition.getAsBoolean() && world.queue().stepUntil(deadline)) {}
  }

  void close() {
    if (connection != null) {
      world.clients().closeFromClient(connection);
    }
    connection = null;
    isConnected = false;
  }

  @Override
  public void connected(ClientConnection opened) {
    isConnected |= opened.equals(connection);
  }

  @Override
  public void received(ClientConnection from, byte[] frame) {
    ByteBuffer answer = ByteBuffer.wrap(frame);
    answered.add(ClientFrame.sequence(answer, 0));
    if (response == null && ClientFrame.sequence(answer, 0) == sequence) {
      response = answer;
    }
  }

  @Override
  public void disconnected(ClientConnection lost) {
    if (lost.equals(connection)) {
      close();
    }
  }
}
