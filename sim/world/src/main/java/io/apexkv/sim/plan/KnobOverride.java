package io.apexkv.sim.plan;

import io.apexkv.kernel.Knob;

/**
 * A lowered {@link Knob} in a plan.
 *
 * @param nodes the nodes that use the value, one bit each, or {@link #ALL_NODES}
 */
public record KnobOverride(Knob knob, int value, int nodes) {

  public static final int ALL_NODES = 0;

  public KnobOverride {
    if (knob.scope() == Knob.Scope.CLUSTER && nodes != ALL_NODES) {
      throw new IllegalArgumentException(label(knob) + " must be equal on all nodes");
    }
  }

  /** A knob's name in scenarios and reports: {@code apply-bytes}. */
  public static String label(Knob knob) {
    return FaultKind.labelOf(knob.name());
  }

  boolean appliesTo(int node) {
    return nodes == ALL_NODES || (nodes & 1 << (node - 1)) != 0;
  }

  /** Returns a copy for a cluster of this size. If none of its nodes is left, it applies to all. */
  KnobOverride resized(int nodeCount) {
    return new KnobOverride(knob, value, nodes & ((1 << nodeCount) - 1));
  }

  @Override
  public String toString() {
    return label(knob) + " " + value + (nodes == ALL_NODES ? "" : " on " + Plan.set(nodes));
  }
}
