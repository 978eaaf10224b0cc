package io.apexkv.junit;

import io.apexkv.sim.event.Event;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.world.World;
import java.util.List;

/**
 * What goes wrong by itself. Each request of a client may bring one fault, which strikes while the
 * request is under way and is healed after a while: mostly soon, sometimes much later than a client
 * waits. Such a fault seldom falls between a write and its answer, so another one aims there.
 */
final class Trouble {

  private static final long MILLI = 1_000_000L;

  /** One request in so many brings a fault. */
  private static final int RARITY = 4;

  /** One write in so many is applied and loses all its answers. */
  private static final int UNKNOWN_RARITY = 64;

  /** Faults begin so soon after a request; an answer takes about a millisecond. */
  private static final long BEGINS_WITHIN_NANOS = 2 * MILLI;

  private static final long SHORT_NANOS = 400 * MILLI;
  private static final long LONG_NANOS = 45_000 * MILLI;

  private final SimulatedCluster cluster;
  private final World world;
  private final Breakage ofTest;
  private final Breakage own;
  private int requests;
  private boolean isStriking;
  private boolean isOver;

  Trouble(SimulatedCluster cluster, World world, Breakage ofTest, Faults faults) {
    this.cluster = cluster;
    this.world = world;
    this.ofTest = ofTest;
    this.own = new Breakage(world);
    this.isOver = faults == Faults.NONE;
  }

  /** Nothing goes wrong by itself any more. */
  void end() {
    isOver = true;
  }

  /** A client asks something. */
  void mayStrike(LostAnswers answers, boolean isWrite) {
    requests++;
    if (!isOver && isWrite && luck(UNKNOWN_RARITY, 5) == 0) {
      answers.allToNextWrite();
    }
    if (isOver || isStriking || luck(RARITY, 0) != 0) {
      return;
    }
    isStriking = true;
    int kind = (int) luck(8, 1);
    int group = 1 + (int) luck(world.plan().cluster().groups(), 6);
    boolean isLong = luck(4, 2) == 0;
    long nanos = 1 + luck(isLong ? LONG_NANOS : SHORT_NANOS, 3);
    after(
        luck(BEGINS_WITHIN_NANOS, 4),
        () -> {
          if (!isOver) {
            strike(kind, group);
          }
        });
    after(
        BEGINS_WITHIN_NANOS + nanos,
        () -> {
          isStriking = false;
          if (!isOver) {
            repair();
          }
        });
  }

  private void strike(int kind, int group) {
    int leader = Math.max(1, cluster.leader(group));
    int next = 1 + leader % cluster.servers();
    switch (kind) {
      case 0 -> cluster.loseNextAnswer();
      case 1 -> own.kill(leader);
      case 2 -> own.pause(leader);
      case 3 -> own.partition(List.of(leader));
      case 4 -> {
        own.partition(List.of(leader));
        own.partitionClients(next);
      }
      case 5 -> {
        for (int server = 1; server <= cluster.servers(); server++) {
          own.losePower(server);
        }
        repair();
      }
      case 6 -> List.of(leader, next).forEach(own::pause);
      default -> List.of(leader, next).forEach(own::kill);
    }
  }

  private void repair() {
    own.forget();
    ofTest.repairAllElse();
  }

  private long luck(long bound, int which) {
    return world.luck().below(bound, Purpose.FAULT, requests, which, -1);
  }

  private void after(long nanos, Runnable action) {
    world.queue().after(nanos, Event.of(action));
  }
}
