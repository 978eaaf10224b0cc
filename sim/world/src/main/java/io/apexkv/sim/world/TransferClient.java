package io.apexkv.sim.world;

import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.network.ClientConnection;
import io.apexkv.sim.network.ClientPort;
import io.apexkv.sim.plan.Fault;
import java.nio.ByteBuffer;

/**
 * A client that asks for hand-overs as long as its fault lasts, and at least once. Each time it
 * connects to one of the fault's nodes, and asks that this node shall lead. A fault without a group
 * means any group.
 */
final class TransferClient implements ClientPort {

  private static final long PAUSE_NANOS = 25_000_000L;

  private final World world;
  private final Agenda agenda;
  private final Fault fault;

  TransferClient(World world, Agenda agenda, Fault fault) {
    this.world = world;
    this.agenda = agenda;
    this.fault = fault;
  }

  void ask() {
    int nodes = fault.nodes();
    for (long skipped = below(Integer.bitCount(nodes), 1); skipped > 0; skipped--) {
      nodes &= nodes - 1;
    }
    int client = world.plan().workload().clients() + 1; // no check judges its operations
    world.clients().connect(client, 1 + Integer.numberOfTrailingZeros(nodes), this);
    if (world.nowNanos() + PAUSE_NANOS <= fault.untilNanos()) {
      agenda.untilLiveness(world.nowNanos() + PAUSE_NANOS, this::ask);
    }
  }

  @Override
  public void connected(ClientConnection made) {
    long group = fault.group() != 0 ? fault.group() : 1 + below(world.plan().cluster().groups(), 2);
    ByteBuffer frame = ByteBuffer.allocate(ClientFrame.HEADER_BYTES + 16);
    ClientFrame.header(frame, 0, ClientCommand.TRANSFER_LEADER, 0, 0, 16, 1);
    frame.position(ClientFrame.HEADER_BYTES).putLong(group).putLong(made.node());
    world.clients().request(made, frame.array());
  }

  @Override
  public void received(ClientConnection from, byte[] bytes) {
    world.clients().closeFromClient(from);
  }

  @Override
  public void disconnected(ClientConnection lost) {}

  private long below(long bound, int what) {
    return world.luck().below(bound, Purpose.FAULT, fault.atNanos(), world.nowNanos(), 30 + what);
  }
}
