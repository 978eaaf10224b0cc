package io.apexkv.sim.feature.placement;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Liveness;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.ring.Rebalancer;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.sim.client.RawFrames;
import io.apexkv.sim.client.Values;
import io.apexkv.sim.feature.DrillPlans;
import io.apexkv.sim.plan.Cluster;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.world.AdministratorLink;
import io.apexkv.sim.world.SubjectFactory;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A cluster of three founders, which servers join. It has no faults of its own. */
final class GrowingCluster {

  static final int FOUNDERS = 3;

  private static final long ELECTION_NANOS = 150_000_000;
  private static final long TIMEOUT_NANOS = 400 * ELECTION_NANOS;
  private static final int VALUE_BYTES = 100;

  final World world;

  GrowingCluster(Plan parent, SubjectFactory factory, int servers, int groups) {
    Cluster cluster =
        DrillPlans.cluster(FOUNDERS, groups, ELECTION_NANOS)
            .withServers(servers, servers - FOUNDERS);
    world = new World(DrillPlans.of(parent, parent.seed(), cluster), factory);
    await("the start", world::hasIdentity);
  }

  void join(String address, int zone) {
    complete("a join", done -> world.administrator().join(address, zone, done));
  }

  /** Commits a change of the map. */
  void change(String what, MapChange change) {
    List<String> refusals = new ArrayList<>();
    new AdministratorLink(world).change(change, refusals::add);
    await(what, () -> !refusals.isEmpty());
    if (!refusals.getFirst().isEmpty()) {
      throw new Violation(ZoneLossFeature.NAME, what + " failed: " + refusals.getFirst());
    }
  }

  /** Waits until nothing is left to move. All servers must run. */
  void awaitRebalancing() {
    await(
        "rebalancing",
        () -> {
          ClusterMap map = world.newestMap();
          return map.isSettled() && Rebalancer.next(map, _ -> Liveness.READY).equals(map);
        });
  }

  /** The payload of a PUT whose key is in a group. */
  ByteBuffer putIn(int group) {
    Placement placement = world.operator().config(1).placement();
    int number = 0;
    while (Values.groupOf(number, placement) != group) {
      number++;
    }
    byte[] key = Values.key(number);
    ByteBuffer payload = ByteBuffer.allocate(2 * Integer.BYTES + key.length + VALUE_BYTES);
    RawFrames.string(payload, key);
    RawFrames.string(payload, new byte[VALUE_BYTES]);
    return payload.flip();
  }

  static boolean isOk(@Nullable ByteBuffer answer) {
    return answer != null && ClientFrame.command(answer, 0) == ClientAnswer.OK;
  }

  /** Starts an operation, and runs the simulation until the operation calls back. */
  void complete(String what, Consumer<Runnable> operation) {
    boolean[] isDone = {false};
    operation.accept(() -> isDone[0] = true);
    await(what, () -> isDone[0]);
  }

  void await(String what, BooleanSupplier isDone) {
    long deadlineNanos = world.nowNanos() + TIMEOUT_NANOS;
    while (!isDone.getAsBoolean()) {
      if (world.nowNanos() > deadlineNanos) {
        throw new Violation(ZoneLossFeature.NAME, what + " timed out");
      }
      world.runUntil(world.nowNanos() + ELECTION_NANOS / 10);
    }
  }
}
