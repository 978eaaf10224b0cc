package io.apexkv.sim.feature.plain;

import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.feature.plain.PipelineClient.Effect;
import io.apexkv.sim.marks.Mark;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.oracle.Oracle;
import io.apexkv.sim.plan.ExtraWorkload;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.Planner;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;

/**
 * Part of {@code connection-order}: one serial order has the successful requests of all pipelines,
 * and keeps the order of each client and of each key. It does not check real time.
 */
public final class PipelineFeature extends Oracle implements Feature {
  static final int SECTION = 871;

  private static final String NAME = "connection-order";
  private static final int CLIENTS = 4;

  public static final FeatureKind KIND =
      new FeatureKind(Needs.clients(ExtraWorkload.PIPELINES), PipelineFeature::new, NAME)
          .drawing(PipelineFeature::addTo);

  static final Mark RESERVED =
      KIND.mark("keys reserved", "a leader has reserved keys for a pipeline", Needs.PEERS);

  private final RunContext context;
  private final List<ArrayDeque<Effect>> histories = new ArrayList<>();
  private final Map<String, PriorityQueue<Long>> places = new TreeMap<>();

  private PipelineFeature(RunContext context) {
    super(NAME);
    this.context = context;
    for (int client = 0; client < CLIENTS; client++) {
      histories.add(context.add(new PipelineClient(context, client)).history);
    }
  }

  private static Plan addTo(Plan plan) {
    List<ExtraWorkload> activities = new ArrayList<>(plan.workload().activities());
    boolean fits =
        activities.contains(ExtraWorkload.RECEIPTS)
            && !activities.contains(ExtraWorkload.PIPELINES)
            && !plan.cluster().hasFewChunks();
    activities.add(ExtraWorkload.PIPELINES);
    return fits && Planner.section(plan, SECTION).chance(1, 2)
        ? plan.with(plan.cluster(), plan.workload().withActivities(activities))
        : plan;
  }

  /** Takes off requests that come first for their client and their keys. A cycle stops that. */
  @Override
  public void verify() {
    histories.stream()
        .flatMap(ArrayDeque::stream)
        .forEach(effect -> effect.places().forEach((key, place) -> placesOf(key).add(place)));
    for (boolean advances = true; advances; ) {
      advances = false;
      for (ArrayDeque<Effect> history : histories) {
        while (!history.isEmpty() && isFirst(history.getFirst())) {
          history.removeFirst().places().keySet().forEach(key -> placesOf(key).remove());
          advances = true;
        }
      }
    }
    List<Effect> stuck = histories.stream().flatMap(each -> each.stream().limit(1)).toList();
    if (!stuck.isEmpty() && context.checksHistory(this)) {
      throw violation("the pipelines have no serial order from these requests on: " + stuck);
    }
  }

  private PriorityQueue<Long> placesOf(String key) {
    return places.computeIfAbsent(key, _ -> new PriorityQueue<>());
  }

  private boolean isFirst(Effect effect) {
    return effect.places().entrySet().stream()
        .allMatch(each -> each.getValue().equals(placesOf(each.getKey()).peek()));
  }
}
