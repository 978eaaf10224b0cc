package io.apexkv.sim.campaign;

import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.SwarmConfig;
import io.apexkv.sim.plan.Variants;
import io.apexkv.sim.run.Features;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;

/** The options of {@code apex sim} that change the plan of a seed. */
public record PlanOptions(boolean membership, boolean features, boolean keyspaces, String variant)
    implements Serializable {

  public static final String MEMBERSHIP = "--membership";
  public static final String FEATURES = "--features";
  public static final String KEYSPACES = "--keyspaces";
  public static final String VARIANT = "--variant";

  /** Short for the {@code focus} field of a variant. */
  public static final String FOCUS = "--focus";

  /** No option is given. */
  public static final PlanOptions NONE = new PlanOptions(false, false, false, "");

  /** The plan of a seed. */
  public Plan plan(long seed) {
    return Features.plan(config(seed));
  }

  /** The planner's input for a seed. */
  public SwarmConfig config(long seed) {
    return variant.isEmpty()
        ? SwarmConfig.withFlags(seed, membership, features, keyspaces)
        : Variants.parse(seed, variant);
  }

  /** Whether the plans are those of their profiles, without any override. */
  boolean keepsProfile() {
    return !variant.contains(","); // a field beside the focus; without one, a plan is mixed
  }

  /** The options as command-line arguments. */
  List<String> words() {
    List<String> words = new ArrayList<>();
    if (membership) {
      words.add(MEMBERSHIP);
    }
    if (features) {
      words.add(FEATURES);
    }
    if (keyspaces) {
      words.add(KEYSPACES);
    }
    if (!variant.isEmpty()) {
      words.addAll(List.of(VARIANT, variant));
    }
    return words;
  }
}
