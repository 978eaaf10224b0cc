package io.apexkv.sim.feature.upgrades;

import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ClusterLevel;
import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Mark;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Program;
import io.apexkv.sim.world.AdministratorLink;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import io.apexkv.sim.world.WorldObserver;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Tests a rolling upgrade ({@link FaultKind#UPGRADE}). The check {@code held-level} requires:
 *
 * <ul>
 *   <li>The level never rises while a server holds it, or runs the older program.
 *   <li>Each partition of a healed cluster that is still held serves a linearizable read.
 *   <li>The level of a healed cluster rises if all servers allow it.
 * </ul>
 */
public final class UpgradeFeature implements Feature, WorldObserver {

  static final String NAME = "held-level";
  private static final long TIMEOUT_NANOS = 10_000_000_000L;
  private static final long STEP_NANOS = 20_000_000;

  public static final FeatureKind KIND =
      new FeatureKind(Needs.any(FaultKind.UPGRADE), UpgradeFeature::new, NAME);

  private static final Mark ROSE =
      KIND.mark("level rose", "all servers allowed the next level, and the map got it");
  private static final Mark HELD =
      KIND.lateMark("level held", "a cluster served while a server held its level to the end");
  private static final Mark ROLLED_BACK =
      KIND.mark("rolled back", "the older program started on the disk of a newer one");

  private final RunContext context;
  private final World world;

  /** The nodes whose latest process ran a program of the next level. */
  private final BitSet upgraded = new BitSet();

  private boolean hasRisen;

  private UpgradeFeature(RunContext context) {
    this.context = context;
    world = context.world();
    world.observe(this);
  }

  @Override
  public void booted(SimNode node) {
    if (upgraded.get(node.id()) && node.program() == Program.RELEASED) {
      world.mark(ROLLED_BACK);
    }
    upgraded.set(node.id(), node.program() != Program.RELEASED);
  }

  @Override
  public void flushed(SimNode node) {
    if (hasRisen || isAtOldLevel()) {
      return;
    }
    hasRisen = true;
    world.mark(ROSE);
    if (!holders().isEmpty() && context.isOn(NAME)) {
      throw new Violation(NAME, "the level has risen, but the nodes " + holders() + " forbid it");
    }
  }

  @Override
  public void settle() {
    if (!holders().isEmpty()) {
      for (int group = 1; group <= context.plan().cluster().groups(); group++) {
        awaitRead(group);
      }
      world.mark(HELD);
    } else if (context.plan().core() == context.plan().cluster().everyNode()) {
      Violation stuck = new Violation(NAME, "all servers allow the next level, but it stays");
      context.await(TIMEOUT_NANOS, STEP_NANOS, () -> isAtOldLevel() ? stuck : null);
    }
  }

  private void awaitRead(int group) {
    List<ByteBuffer> answers = new ArrayList<>();
    new AdministratorLink(world)
        .askUntil(
            ClientCommand.READ_INDEX,
            ByteBuffer.allocate(Long.BYTES).putLong(0, group),
            answer -> ClientFrame.command(answer, 0) == ClientAnswer.INDEX,
            answers::add);
    Violation silent = new Violation(NAME, "group " + group + " of a held cluster serves no read");
    context.await(TIMEOUT_NANOS, STEP_NANOS, () -> answers.isEmpty() ? silent : null);
  }

  private boolean isAtOldLevel() {
    return world.newestMap().level() <= ClusterLevel.OLDEST;
  }

  /** The servers that hold the level, or run the older program. A lost server holds nothing. */
  private List<Integer> holders() {
    ClusterMap map = world.newestMap();
    return map.servers().stream()
        .filter(server -> server.state() != ServerRow.State.LOST)
        .map(ServerRow::id)
        .filter(id -> world.node(id).program() != Program.CURRENT)
        .toList();
  }
}
