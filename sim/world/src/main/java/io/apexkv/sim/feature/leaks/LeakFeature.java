package io.apexkv.sim.feature.leaks;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.node.Kernel;
import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Exemption;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.Violation;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * The check {@code leaks}: after the clients stop, each healed node releases what it held for
 * requests, and its count of disk space agrees with its disk. Clients time out and retry, so no
 * history shows a request that a node has forgotten to answer.
 */
public final class LeakFeature implements Feature {
  private static final String NAME = "leaks";
  private static final long TIMEOUT_NANOS = 20_000_000_000L;
  private static final long STEP_NANOS = 7_000_000;

  public static final FeatureKind KIND =
      new FeatureKind(Needs.NOTHING, LeakFeature::new, NAME, BusyLoopCheck.NAME);

  private final RunContext context;

  private LeakFeature(RunContext context) {
    this.context = context;
    if (context.isOn(BusyLoopCheck.NAME)) {
      context.world().observe(new BusyLoopCheck(context.world()));
    }
  }

  @Override
  public void settle() {
    if (!context.isOn(NAME)) {
      return;
    }
    for (SimNode node : context.coreNodes()) {
      Set<String> released = new TreeSet<>();
      long endNanos = context.world().nowNanos() + TIMEOUT_NANOS;
      context.await(TIMEOUT_NANOS, STEP_NANOS, () -> leak(node, released, endNanos));
    }
  }

  /** Background work holds resources too, so each only has to be zero at some time. */
  private @Nullable Violation leak(SimNode node, Set<String> released, long endNanos) {
    Subject subject = node.subject();
    if (subject == null
        || !(subject.inputs() instanceof Kernel kernel)
        || (context.world().nowNanos() >= endNanos
            && context.world().exempts(Exemption.BLOCKED_NODE, mayBeBlocked(subject)))) {
      return null;
    }

    Map<String, Long> held = new TreeMap<>();
    kernel.forEachHeldResource(held::put);
    if (!node.wasDamaged()) {
      long onDisk = node.disk().usedBytes();
      held.put("unaccounted disk bytes", onDisk - kernel.diskBytes());
      if (node.disk().hasSize() && kernel.diskUsage().isKnown()) {
        String name = "disk bytes missing from its usage report";
        held.put(name, onDisk - kernel.sparseBytes() + node.disk().freeBytes());
        kernel.diskUsage().forEachPart((_, bytes) -> held.merge(name, -Math.abs(bytes), Long::sum));
      }
    }
    held.keySet().stream().filter(name -> held.getOrDefault(name, 0L) == 0).forEach(released::add);
    held.keySet().removeAll(released);
    return held.isEmpty()
        ? null
        : new Violation(NAME, "idle node " + node.id() + " still has " + held);
  }

  /** Requests may wait indefinitely for a repair or a commit. */
  private boolean mayBeBlocked(Subject subject) {
    return subject.bootId() == 0
        || !subject.openDamage().isEmpty()
        || IntStream.rangeClosed(subject.firstGroup(), context.plan().cluster().groups())
            .mapToObj(subject::replica)
            .anyMatch(replica -> replica.commitIndex() < replica.lastIndex());
  }
}
