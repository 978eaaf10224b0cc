package io.apexkv.sim.world;

import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.LostMajority;
import io.apexkv.kernel.map.MapChange;
import java.util.List;
import java.util.function.Consumer;

/**
 * What {@code apex refound --accept-loss} does, after a majority is lost for good. It refounds
 * group 0, gives up the lost servers, and refounds the partitions that the map then names. Each
 * group goes on with the most up to date log of its survivors.
 */
final class Refounding {
  private final World world;
  private final AdministratorLink link;
  private final List<Integer> lost;
  private final Consumer<String> then;

  /**
   * @param then gets the words of a refusal; empty if all is done
   */
  Refounding(World world, AdministratorLink link, List<Integer> lost, Consumer<String> then) {
    this.world = world;
    this.link = link;
    this.lost = List.copyOf(lost);
    this.then = then;
  }

  void begin() {
    if (LostMajority.survives(world.newestMap().assignment(ClusterMap.GROUP), lost)) {
      giveUp();
    } else {
      refound(0, this::giveUp);
    }
  }

  private void giveUp() {
    link.change(
        new MapChange.GiveUp(lost, List.of()),
        refusal -> {
          if (refusal.isEmpty()) {
            refoundFrom(1);
          } else {
            then.accept(refusal);
          }
        });
  }

  private void refoundFrom(int group) {
    if (group > world.plan().cluster().groups()) {
      then.accept("");
    } else if (LostMajority.awaitsRefounding(world.newestMap().assignment(group))) {
      refound(group, () -> refoundFrom(group + 1));
    } else {
      refoundFrom(group + 1);
    }
  }

  private void refound(int group, Runnable next) {
    int best = 0;
    long bestTerm = -1;
    long bestIndex = 0;
    long highestTerm = 0;
    for (int id = 1; id <= world.size(); id++) {
      Subject subject = world.node(id).subject();
      if (subject == null || subject.bootId() == 0) {
        continue;
      }
      if (group < subject.firstGroup()) {
        best = best == 0 ? id : best; // group 0 has not begun there
        continue;
      }
      ReplicaView view = subject.replica(group);
      long lastTerm = view.termAt(view.lastIndex());
      highestTerm = Math.max(highestTerm, view.term());
      if (view.replica() != 0
          && (lastTerm > bestTerm || (lastTerm == bestTerm && view.lastIndex() > bestIndex))) {
        best = id;
        bestTerm = lastTerm;
        bestIndex = view.lastIndex();
      }
    }
    if (best == 0) {
      then.accept("no running node has a replica of group " + group);
    } else {
      link.refound(best, group, highestTerm + 1, lost, next);
    }
  }
}
