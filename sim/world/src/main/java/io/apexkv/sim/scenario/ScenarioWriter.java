package io.apexkv.sim.scenario;

import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.Strike;

/** Writes plans as scenarios. If a scenario is read again, it gives the same plan. */
public final class ScenarioWriter {

  /** Begins the story of a shrunk plan. Campaign folders store it, so it can't change. */
  public static final String SHRUNK_FROM = "Shrunk from ";

  private ScenarioWriter() {}

  /** The lines of a guest's plan. Its simulation decides what follows the safety phase. */
  public static String forGuest(Plan plan) {
    StringBuilder text = new StringBuilder();
    write("", plan)
        .lines()
        .filter(line -> !line.isEmpty() && !line.startsWith("liveness "))
        .forEach(line -> text.append(line).append('\n'));
    return text.toString();
  }

  /**
   * The text of a scenario.
   *
   * @param story lines of prose, at least one
   */
  public static String write(String story, Plan plan) {
    StringBuilder text = new StringBuilder();
    story
        .lines()
        .forEach(line -> text.append(line.isEmpty() ? "#" : "# ").append(line).append('\n'));
    text.append('\n').append(Settings.write(plan));
    if (!plan.faults().isEmpty()) {
      text.append('\n');
    }
    for (Fault fault : plan.faults()) {
      text.append(FaultLine.write(fault, plan.cluster().everyNode()));
    }
    for (Strike strike : plan.strikes()) {
      text.append(StrikeLine.write(strike));
    }
    return text.toString();
  }
}
