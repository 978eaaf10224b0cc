package io.apexkv.sim.feature.healing;

import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.sim.world.AdministratorLink;
import io.apexkv.sim.world.World;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/** Requests scrubs from simulated nodes, as {@code apex scrub} does, and tracks completion. */
final class ScrubRequests {

  /** The first scrub that ends may have begun before the last damage. */
  private static final int SCRUBS = 2;

  private final World world;

  /** By node: how many scrubs must still end. */
  private final int[] remaining;

  private long lastStartNanos;

  ScrubRequests(World world) {
    this.world = world;
    remaining = new int[world.size() + 1];
  }

  void request(int node) {
    remaining[node] = SCRUBS;
    lastStartNanos = world.nowNanos();
    ask(node);
  }

  /** A scrub of a node has ended. */
  void ended(int node) {
    if (remaining[node] > 0 && --remaining[node] > 0) {
      lastStartNanos = world.nowNanos();
      ask(node);
    }
  }

  long lastStartNanos() {
    return lastStartNanos;
  }

  boolean isDone(int node) {
    return remaining[node] == 0;
  }

  private void ask(int node) {
    askOnce(
        world,
        node,
        isAccepted -> {
          if (!isAccepted && !isDone(node)) {
            ask(node);
          }
        });
  }

  /** Sends one scrub request, and passes to {@code then} whether the node accepted it. */
  static void askOnce(World world, int node, Consumer<Boolean> then) {
    new AdministratorLink(world)
        .askOnce(
            node,
            ClientCommand.SCRUB,
            ByteBuffer.allocate(0),
            answer ->
                then.accept(
                    answer != null && ClientFrame.command(answer, 0) == ClientAnswer.REPAIRS));
  }
}
