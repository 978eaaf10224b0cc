package io.apexkv.sim.client;

import io.apexkv.sim.client.Reply.Word;
import io.apexkv.sim.network.ClientConnection;
import io.apexkv.sim.network.ClientPort;
import io.apexkv.sim.world.World;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/** A plain command on its own connection, sent once. Without an answer its outcome is UNKNOWN. */
final class PlainCall implements ClientPort {

  /** More than a node waits for a leader. */
  private static final long PATIENCE_NANOS = 3_000_000_000L;

  private final World world;
  private final SimRequest request;
  private final boolean forward;
  private final Consumer<Reply> hears;
  private boolean sent;
  private boolean ended;

  PlainCall(World world, SimRequest request, boolean forward, Consumer<Reply> hears) {
    this.world = world;
    this.request = request;
    this.forward = forward;
    this.hears = hears;
  }

  void begin(int client, int node) {
    ClientConnection connection = world.clients().connect(client, node, this);
    world.after(
        PATIENCE_NANOS,
        () -> {
          if (!ended) {
            world.clients().closeFromClient(connection);
            end(lost("TIMEOUT: no answer came"));
          }
        });
  }

  /** What never left its client has certainly done nothing, and a read changes nothing. */
  private Reply lost(String why) {
    boolean unsure = sent && request.writes();
    return Reply.of(unsure ? Word.UNKNOWN : Word.FAILED, why);
  }

  private void end(Reply reply) {
    if (!ended) {
      ended = true;
      hears.accept(reply);
    }
  }

  @Override
  public void connected(ClientConnection connection) {
    sent = true;
    world.clients().request(connection, RawFrames.request(request, 1, forward));
  }

  @Override
  public void disconnected(ClientConnection connection) {
    end(lost("DISCONNECTED: the connection is lost"));
  }

  @Override
  public void received(ClientConnection connection, byte[] frame) {
    if (!ended) {
      world.clients().closeFromClient(connection);
      end(Reply.of(ByteBuffer.wrap(frame), request, world));
    }
  }
}
