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
 * Fills the shared WAL through one group while another group is partitioned, which soon blocks the
 * other clients. It deletes an unused key, so it changes no state.
 */
final class WalFillClient extends SimClient {

  private static final int FIRST_KEY = 1 << 26;
  private static final int CONNECTIONS = 3;

  /** A write takes a block of the log at least. */
  private static final int BLOCK_BYTES = 4096;

  private final Fault partition;
  private final byte[] key;

  /** Enough for three times the log's budget. */
  private long writesLeft;

  private int writesInFlight;

  WalFillClient(World world, Fault partition) {
    super(world);
    this.partition = partition;
    int number = FIRST_KEY;
    while (Values.groupOf(number, world.plan().cluster().placement()) == partition.group()) {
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
      later(Math.max(1, partition.atNanos() - world.nowNanos()), () -> write(link, node));
    }
  }

  @Override
  public boolean isUnderWay() {
    return writesInFlight > 0;
  }

  private void write(AdministratorLink link, int node) {
    if (world.nowNanos() < partition.untilNanos() && writesLeft-- > 0) {
      ByteBuffer payload = ByteBuffer.allocate(Integer.BYTES + key.length);
      RawFrames.string(payload, key);
      writesInFlight++;
      link.askOnce(
          node,
          ClientCommand.DEL,
          payload.flip(),
          answer -> {
            writesInFlight--;
            write(link, answer == null ? 1 + node % world.size() : node);
          });
    }
  }
}
