package io.apexkv.junit;

import io.apexkv.sim.event.Event;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.world.World;

/**
 * What goes wrong by itself. Each request of a client may bring one fault, which strikes while the
 * request is under way and is healed after a while: mostly soon, sometimes later than a client
 * waits.
 */
final class Trouble {

  private static final long MILLI = 1_000_000L;

  /** One request in so many brings a fault. */
  private static final int RARITY = 4;

  /** Faults begin so soon after a request; an answer takes about a millisecond. */
  private static final long BEGINS_WITHIN_NANOS = 2 * MILLI;

  private static final long SHORT_NANOS = 400 * MILLI;
  private static final long LONG_NANOS = 8_000 * MILLI;

  private final SimulatedCluster cluster;
  private final World world;
  private int requests;
  private boolean isStriking;
  private boolean isOver;

  Trouble(SimulatedCluster cluster, World world, Faults faults) {
    this.cluster = cluster;
    this.world = world;
    this.isOver = faults == Faults.NONE;
  }

  /** Nothing goes wrong by itself any more. */
  void end() {
    isOver = true;
  }

  /** A client asks something. */
  void mayStrike() {
    requests++;
    if (isOver || isStriking || luck(RARITY, 0) != 0) {
      return;
    }
    isStriking = true;
    int kind = (int) luck(8, 1);
    boolean isLong = luck(4, 2) == 0;
    long nanos = 1 + luck(isLong ? LONG_NANOS : SHORT_NANOS, 3);
    after(
        luck(BEGINS_WITHIN_NANOS, 4),
        () -> {
          if (!isOver) {
            strike(kind);
          }
        });
    after(
        BEGINS_WITHIN_NANOS + nanos,
        () -> {
          isStriking = false;
          if (!isOver) {
            cluster.repair();
          }
        });
  }

  private void strike(int kind) {
    int leader = Math.max(1, cluster.leader());
    int next = 1 + leader % cluster.servers();
    switch (kind) {
      case 0 -> cluster.loseNextAnswer();
      case 1 -> cluster.killLeader();
      case 2 -> cluster.pause(leader);
      case 3 -> cluster.partition(leader);
      case 4 -> {
        cluster.partition(leader);
        cluster.partitionClients(next);
      }
      case 5 -> cluster.losePower();
      case 6 -> cluster.pause(leader, next);
      default -> {
        cluster.kill(leader);
        cluster.kill(next);
      }
    }
  }

  private long luck(long bound, int which) {
    return world.luck().below(bound, Purpose.FAULT, requests, which, -1);
  }

  private void after(long nanos, Runnable action) {
    world.queue().after(nanos, Event.of(action));
  }
}
