package io.apexkv.sim.mutants.random;

import java.util.Base64;
import java.util.BitSet;
import java.util.Map;
import tools.jackson.core.JsonGenerator;

/**
 * A run of a plan on the unmutated kernel.
 *
 * @param failedCheck empty if the run passed
 * @param iterations the cost of the run, in loop iterations
 * @param probes the coverage of the run
 */
record Baseline(TestPlan plan, String failedCheck, long traceHash, long iterations, BitSet probes) {
  static Baseline of(TestPlan plan, Map<String, String> fields) {
    return new Baseline(
        plan,
        fields.getOrDefault("failedCheck", ""),
        Long.parseLong(fields.getOrDefault("traceHash", "")),
        Long.parseLong(fields.getOrDefault("iterations", "")),
        BitSet.valueOf(Base64.getDecoder().decode(fields.getOrDefault("probes", ""))));
  }

  void write(JsonGenerator json) {
    json.writeStringProperty("plan", plan.name());
    json.writeStringProperty("failedCheck", failedCheck);
    json.writeNumberProperty("traceHash", traceHash);
    json.writeNumberProperty("iterations", iterations);
    json.writeStringProperty("probes", Base64.getEncoder().encodeToString(probes.toByteArray()));
  }

  boolean passed() {
    return failedCheck.isEmpty();
  }

  String warning() {
    return plan.name() + " fails " + failedCheck + " without any mutation, and is ignored";
  }
}
