package io.apexkv.sim.feature.plain;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.sim.client.RawFrames;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.client.Values;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.network.ClientConnection;
import io.apexkv.sim.network.ClientPort;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.world.World;
import java.nio.ByteBuffer;

/**
 * A client that opens sessions as long as its fault lasts, and closes none. A greedy one opens
 * several at once and never uses them. A careless one opens a session, uses it once, and then takes
 * another connection and another session.
 */
final class Hoarder extends SimClient implements ClientPort {

  private static final long MILLI = 1_000_000L;

  /** What a careless one deletes: keys from here on, which nobody has. */
  private static final int FIRST_KEY = 1 << 24;

  /** Sessions that it may have used and abandoned. */
  private static final int MOST_USED = 10;

  private final int client;
  private final Fault fault;
  private @Nullable ClientConnection connection;
  private int sequence;
  private int group;

  /**
   * @param client a number that no client has whose operations are judged
   */
  Hoarder(World world, int client, Fault fault) {
    super(world);
    this.client = client;
    this.fault = fault;
  }

  private boolean isGreedy() {
    return fault.magnitude() > 1;
  }

  @Override
  public void start() {
    connectLater(fault.atNanos() - world.nowNanos());
  }

  @Override
  public int sessions() {
    return isGreedy() && world.nowNanos() > fault.untilNanos() ? 0 : MOST_USED;
  }

  private void connectLater(long delayNanos) {
    connection = null;
    whileHoarding(
        delayNanos,
        () -> {
          int node = 1 + (int) below(world.size(), 1);
          connection = world.clients().connect(client, node, this);
        });
  }

  private void whileHoarding(long delayNanos, Runnable action) {
    later(
        delayNanos,
        () -> {
          if (world.nowNanos() <= fault.untilNanos()) {
            action.run();
          }
        });
  }

  @Override
  public void connected(ClientConnection made) {
    for (int i = 0; i < fault.magnitude(); i++) {
      open(made);
    }
  }

  @Override
  public void disconnected(ClientConnection lost) {
    connectLater(20 * MILLI);
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // an older connection's news are no news
  public void received(ClientConnection from, byte[] bytes) {
    if (from != connection) {
      return;
    }
    ByteBuffer answer = ByteBuffer.wrap(bytes);
    boolean opened = ClientFrame.command(answer, 0) == ClientAnswer.SESSION;
    if (isGreedy()) {
      whileHoarding(opened ? MILLI : 10 * MILLI, () -> open(from));
    } else if (opened) {
      useOnce(from, answer.getLong(ClientFrame.HEADER_BYTES));
    } else {
      world.clients().closeFromClient(from);
      connectLater(300 * MILLI);
    }
  }

  private void open(ClientConnection to) {
    group = 1 + (int) below(world.plan().cluster().groups(), 2);
    ByteBuffer payload = ByteBuffer.allocate(16);
    payload.putLong(group);
    send(to, ClientCommand.OPEN_SESSION, payload.array());
  }

  private void useOnce(ClientConnection to, long session) {
    Placement placement = world.plan().cluster().placement();
    int key = FIRST_KEY;
    while (Values.groupOf(key, placement) != group) {
      key++;
    }
    byte[] name = Values.key(key);
    ByteBuffer payload = ByteBuffer.allocate(32 + 1 + 4 + name.length);
    payload.putLong(group).putLong(session).putLong(1).putLong(1);
    payload.put((byte) ClientCommand.DEL).putInt(name.length).put(name);
    send(to, ClientCommand.COMMAND, payload.array());
  }

  private void send(ClientConnection to, int command, byte[] payload) {
    world.clients().request(to, RawFrames.frame(command, 0, ++sequence, payload));
  }

  private long below(long bound, int what) {
    return world.luck().below(bound, Purpose.FAULT, fault.atNanos(), sequence, 20 + what);
  }
}
