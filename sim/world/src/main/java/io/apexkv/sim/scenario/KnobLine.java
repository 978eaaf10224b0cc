package io.apexkv.sim.scenario;

import io.apexkv.kernel.Knob;
import io.apexkv.sim.plan.KnobOverride;

/** Reads and writes the scenario line {@code knob NAME VALUE [on NODES]}. */
final class KnobLine {

  static final String WORD = "knob";

  private static final ValueFormat<Knob> NAMES = new ValueFormats.Names<>(Knob.values());

  private KnobLine() {}

  static KnobOverride read(WordReader words) {
    Knob knob = NAMES.read(words);
    int value = ValueFormats.number(knob.minValue(), knob.defaultValue()).read(words);
    if (!words.take("on")) {
      return new KnobOverride(knob, value, KnobOverride.ALL_NODES);
    }
    if (knob.scope() == Knob.Scope.CLUSTER) {
      throw words.wrong("on", "the end of the line, because this knob must be equal on all nodes");
    }
    int nodes = ValueFormats.NODES.read(words);
    if (nodes == 0) {
      throw words.wrong("none", "at least one node");
    }
    return new KnobOverride(knob, value, nodes);
  }

  static String write(KnobOverride override) {
    String nodes =
        override.nodes() == KnobOverride.ALL_NODES
            ? ""
            : " on " + ValueFormats.NODES.write(override.nodes());
    return key(override.knob()) + " " + override.value() + nodes + "\n";
  }

  /** The words before the value. */
  static String key(Knob knob) {
    return WORD + " " + NAMES.write(knob);
  }
}
