package io.apexkv.sim.feature.parking;

import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.sim.client.RawFrames;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.client.Values;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.world.AdministratorLink;
import io.apexkv.sim.world.World;
import java.nio.ByteBuffer;

/**
 * Fills the log through another group while one is cut. Other clients soon wait for the cut group.
 * It deletes a key that nobody has, so it changes no state.
 */
final class BusyNeighbour extends SimClient {

  private static final int FIRST_KEY = 1 << 26;
  private static final int CONNECTIONS = 3;

  /** A write takes a block of the log at least. */
  private static final int BLOCK_BYTES = 4096;

  private final Fault cut;
  private final byte[] key;

  /** Enough for three times the log's budget. */
  private long writesLeft;

  private int asking;

  BusyNeighbour(World world, Fault cut) {
    super(world);
    this.cut = cut;
    int number = FIRST_KEY;
    while (Values.groupOf(number, world.plan().cluster().placement()) == cut.group()) {
      number++;
    }
    key = Values.key(number);
    writesLeft = 3 * world.plan().cluster().limits().logBudgetBytes() / BLOCK_BYTES;
  }

  @Override
  public void start() {
    for (int i = 0; i < CONNECTIONS; i++) {
      AdministratorLink link = new AdministratorLink(world);
      int node = 1 + i % world.size();
      later(Math.max(1, cut.atNanos() - world.nowNanos()), () -> write(link, node));
    }
  }

  @Override
  public boolean isUnderWay() {
    return asking > 0;
  }

  private void write(AdministratorLink link, int node) {
    if (world.nowNanos() < cut.untilNanos() && writesLeft-- > 0) {
      ByteBuffer payload = ByteBuffer.allocate(Integer.BYTES + key.length);
      RawFrames.string(payload, key);
      asking++;
      link.askOnce(
          node,
          ClientCommand.DEL,
          payload.flip(),
          answer -> {
            asking--;
            write(link, answer == null ? 1 + node % world.size() : node);
          });
    }
  }
}
