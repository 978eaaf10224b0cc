package io.apexkv.sim.feature.inspections;

import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.replay.Replay;
import io.apexkv.sim.world.ProcessRecording;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import java.util.ArrayList;
import java.util.List;

/**
 * The check {@code replay}: a node's recording reproduces its effects in a new kernel. That kernel
 * gets zeroed memory, so the check also finds uninitialized bytes in files and frames.
 */
final class ReplayCheck {
  static final String NAME = "replay";

  private final SimNode node;

  /** The first process, and the last one, which has recovered from a disk. */
  private final List<ProcessRecording> recordings = new ArrayList<>();

  ReplayCheck(RunContext context) {
    World world = context.world();
    node = world.node(1 + (int) world.luck().below(world.size(), Purpose.INSPECTIONS, 2, 0, 0));
    if (context.isOn(NAME)) {
      node.recordProcesses(this::add);
    }
  }

  private void add(ProcessRecording recording) {
    if (recordings.size() == 2) {
      recordings.removeLast();
    }
    recordings.add(recording);
  }

  void check() {
    for (ProcessRecording recording : recordings) {
      Replay.Result result = recording.replay();
      if (!result.orderly()) {
        throw new Violation(
            NAME, "the replay of node " + node.id() + " ends early: " + result.difference());
      }
    }
  }
}
