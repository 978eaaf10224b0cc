package io.apexkv.sim.shrink;

import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.Plan;
import java.util.ArrayList;
import java.util.List;

/**
 * Tries all settings quiet at once, with the same faults, and with the random choices of this seed
 * or of a few others. One early run can save many small steps.
 */
final class QuietSettings implements Pass {

  private static final int USUAL_NODES = 3;
  private static final int USUAL_CLIENTS = 0b111;
  private static final int OTHER_SEEDS = 5;
  private static final List<String> KEPT =
      List.of("nodes", "spares", "safety", "liveness", "fault", "strike");

  @Override
  public String name() {
    return "quiet settings";
  }

  @Override
  public void shrink(Trials trials) {
    long seed = trials.best().seed();
    List<String> quiet = quiet(trials.best());
    boolean accepted = trials.accepts(PlanLines.read(PlanLines.withSeed(quiet, seed)));
    for (long other = 1; other <= OTHER_SEEDS && !accepted; other++) {
      accepted = trials.accepts(PlanLines.read(PlanLines.withSeed(quiet, other)));
    }
  }

  /** The lines of the faults, on as many nodes and clients as are usual, all in one group. */
  private static List<String> quiet(Plan plan) {
    boolean isLarge = plan.cluster().nodes() > USUAL_NODES && !plan.changesCluster();
    Plan small = isLarge ? FewerNodes.with(plan, USUAL_NODES) : plan;
    List<Fault> faults = new ArrayList<>();
    for (Fault fault : small.faults()) {
      Fault one = fault.group() > 1 ? fault.ofGroup(1) : fault;
      faults.add(one.withClients(fault.clients() & USUAL_CLIENTS));
    }
    List<String> lines = PlanLines.of(small.withFaults(faults));
    lines.removeIf(line -> !KEPT.contains(PlanLines.name(line)));
    return lines;
  }
}
