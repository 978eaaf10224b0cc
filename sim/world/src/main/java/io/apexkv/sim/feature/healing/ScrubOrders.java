package io.apexkv.sim.feature.healing;

import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.sim.world.AdministratorLink;
import io.apexkv.sim.world.World;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/** Makes nodes read all their files, as {@code apex scrub} does. */
final class ScrubOrders {

  /** The first scrub that ends may have begun before the last damage. */
  private static final int SCRUBS = 2;

  private final World world;

  /** By node: how many scrubs must still end. */
  private final int[] owed;

  ScrubOrders(World world) {
    this.world = world;
    owed = new int[world.size() + 1];
  }

  void order(int node) {
    owed[node] = SCRUBS;
    ask(node);
  }

  /** A scrub of a node has ended. */
  void ended(int node) {
    if (owed[node] > 0 && --owed[node] > 0) {
      ask(node);
    }
  }

  boolean isDone(int node) {
    return owed[node] == 0;
  }

  private void ask(int node) {
    askOnce(
        world,
        node,
        isTaken -> {
          if (!isTaken && !isDone(node)) {
            ask(node);
          }
        });
  }

  /** Tells whether the node has taken the order. */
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
