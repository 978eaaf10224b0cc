package io.apexkv.junit;

import io.apexkv.junit.SeededFault.Trigger;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.event.Event;
import io.apexkv.sim.world.World;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntConsumer;

/**
 * What goes wrong by itself. Each operation of a client may trigger faults, which {@link
 * FaultDraws} chooses, or which an earlier run has recorded. At most one fault of servers and one
 * of a client are active at a time.
 */
final class Trouble {

  private final SimulatedCluster cluster;
  private final World world;
  private final Breakage ofTest;
  private final Breakage own;
  private final FaultDraws draws;
  private final Map<String, Integer> occurrences = new HashMap<>();
  private final List<SeededFault> injected = new ArrayList<>();
  private @Nullable List<SeededFault> recorded;
  private long clientFaultEndNanos;
  private boolean isStriking;
  private boolean isOver;

  Trouble(SimulatedCluster cluster, Breakage ofTest, Faults faults, FaultDraws draws) {
    this.cluster = cluster;
    this.world = cluster.world();
    this.ofTest = ofTest;
    this.own = new Breakage(world);
    this.isOver = faults == Faults.NONE;
    this.draws = draws;
  }

  /** Nothing goes wrong by itself any more. */
  void end() {
    isOver = true;
  }

  /** Injects only these faults, instead of drawing any. */
  void replay(List<SeededFault> faults) {
    recorded = faults;
  }

  List<SeededFault> injected() {
    return List.copyOf(injected);
  }

  void beforeRequest(ClientProcess client, Operation operation) {
    mayStrike(client, operation.shape(), at -> draws.beforeRequest(at, operation));
  }

  void afterRequest(ClientProcess client, Operation operation) {
    mayStrike(client, "after " + operation.shape(), draws::afterRequest);
  }

  void beforeWatch(ClientProcess client) {
    mayStrike(client, "watch", draws::atCriticalMoment);
  }

  void afterGrant(ClientProcess client) {
    mayStrike(client, "grant", draws::atCriticalMoment);
  }

  private void mayStrike(
      ClientProcess client, String moment, Function<Trigger, List<SeededFault>> draw) {
    if (isOver) {
      return;
    }
    int occurrence = occurrences.merge(client.number() + moment, 1, Integer::sum);
    Trigger trigger = new Trigger(client.number(), moment, occurrence);
    for (SeededFault fault : recorded == null ? draw.apply(trigger) : recorded) {
      if (fault.trigger().equals(trigger) && inject(fault, client)) {
        injected.add(fault);
      }
    }
  }

  private boolean inject(SeededFault fault, ClientProcess client) {
    return switch (fault.kind()) {
      case UNKNOWN_OUTCOME -> {
        cluster.events().fault(client.name(), "LOSES all answers to its next write");
        client.lostAnswers().allToNextWrite();
        yield true;
      }
      case PAUSE_CLIENT -> strikeClient(fault, () -> client.pause(fault.nanos()));
      case ISOLATE_CLIENT -> strikeClient(fault, () -> client.isolate(fault.nanos()));
      default -> strikeServersSoon(fault);
    };
  }

  private boolean strikeClient(SeededFault fault, Runnable strike) {
    if (world.nowNanos() <= clientFaultEndNanos) {
      return false;
    }
    clientFaultEndNanos = world.nowNanos() + fault.nanos();
    cluster.time().allowWait(fault.nanos());
    strike.run();
    return true;
  }

  private boolean strikeServersSoon(SeededFault fault) {
    if (isStriking) {
      return false;
    }
    isStriking = true;
    after(
        fault.delayNanos(),
        () -> {
          if (!isOver) {
            strike(fault);
          }
        });
    after(
        FaultDraws.MAX_DELAY_NANOS + fault.nanos(),
        () -> {
          isStriking = false;
          if (!isOver) {
            repair();
          }
        });
    return true;
  }

  private void strike(SeededFault fault) {
    int leader = Math.max(1, cluster.leader(fault.group()));
    int next = 1 + leader % cluster.servers();
    switch (fault.kind()) {
      case LOSE_ANSWER -> cluster.loseNextAnswer();
      case KILL_LEADER -> strike(fault, "KILLED", own::kill, leader);
      case PAUSE_LEADER -> strike(fault, "PAUSED", own::pause, leader);
      case PARTITION_LEADER -> strike(fault, "PARTITIONED", this::partition, leader);
      case PARTITION_LEADER_AND_CLIENTS -> {
        strike(fault, "PARTITIONED", this::partition, leader);
        strike(fault, "PARTITIONED from clients", own::partitionClients, next);
      }
      case LOSE_POWER -> {
        cluster.events().fault("servers", "LOSE POWER");
        for (int server = 1; server <= cluster.servers(); server++) {
          own.losePower(server);
        }
        repair();
      }
      case PAUSE_TWO -> strike(fault, "PAUSED", own::pause, leader, next);
      case KILL_TWO -> strike(fault, "KILLED", own::kill, leader, next);
      default -> throw new IllegalArgumentException("no fault of servers: " + fault);
    }
  }

  private void strike(SeededFault fault, String what, IntConsumer action, int... servers) {
    cluster.breakServers(what + " for " + Timeline.seconds(fault.nanos()), action, servers);
  }

  private void partition(int server) {
    own.partition(List.of(server));
  }

  private void repair() {
    own.forget();
    ofTest.repairAllElse();
  }

  private void after(long nanos, Runnable action) {
    world.queue().after(nanos, Event.of(action));
  }
}
