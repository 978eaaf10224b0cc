package io.apexkv.junit;

import io.apexkv.sim.network.Reach;
import io.apexkv.sim.world.Operator;
import io.apexkv.sim.world.World;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/** What one party has broken: the test, or {@link Trouble}. It can be done again after a repair. */
final class Breakage {

  /** Two endpoints that do not reach each other. */
  private record Gap(int one, int other) {}

  private final Operator operator;
  private final int servers;
  private final BitSet killed = new BitSet();
  private final BitSet paused = new BitSet();
  private final List<Gap> gaps = new ArrayList<>();

  Breakage(World world) {
    operator = world.operator();
    servers = world.size();
  }

  void kill(int server) {
    operator.kill(server);
    killed.set(server);
    paused.clear(server);
  }

  void losePower(int server) {
    operator.losePower(server);
    killed.set(server);
    paused.clear(server);
  }

  void start(int server) {
    operator.start(server);
    killed.clear(server);
  }

  void pause(int server) {
    operator.pause(server);
    paused.set(server);
  }

  /** Cuts some servers off from all other servers. */
  void partition(List<Integer> side) {
    for (int one : side) {
      for (int other = 1; other <= servers; other++) {
        if (!side.contains(other)) {
          add(new Gap(Reach.node(one), Reach.node(other)));
        }
      }
    }
  }

  void partitionClients(int server) {
    for (int client = 0; client < SimulatedCluster.MOST_CLIENTS; client++) {
      add(new Gap(Reach.client(client), Reach.node(server)));
    }
  }

  /** Takes all of it off the list, so the next {@link #repairAllElse} ends it. */
  void forget() {
    killed.clear();
    paused.clear();
    gaps.clear();
  }

  /** Afterwards this breakage is all that is wrong. */
  void repairAllElse() {
    operator.heal();
    gaps.forEach(this::cut);
    for (int server = 1; server <= servers; server++) {
      if (!killed.get(server)) {
        operator.start(server);
      }
      if (paused.get(server)) {
        operator.pause(server);
      } else {
        operator.resume(server);
      }
    }
  }

  private void add(Gap gap) {
    gaps.add(gap);
    cut(gap);
  }

  private void cut(Gap gap) {
    operator.cut(gap.one(), gap.other());
    operator.cut(gap.other(), gap.one());
  }
}
