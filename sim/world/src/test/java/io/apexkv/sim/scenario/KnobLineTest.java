package io.apexkv.sim.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Knob;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.run.KernelSubject;
import io.apexkv.sim.run.Run;
import io.apexkv.sim.run.RunResult;
import java.util.Set;
import org.junit.jupiter.api.Test;

class KnobLineTest {

  private static Plan read(String lines) {
    return ScenarioReader.read("knobs", "# Knobs.\n" + lines).plan();
  }

  private static void assertRejected(String lines, String expected) {
    String message =
        String.valueOf(assertThrows(ScenarioError.class, () -> read(lines)).getMessage());
    assertTrue(message.contains(expected), message);
  }

  @Test
  void aKnobAppliesToItsNodesAndSurvivesARoundTrip() {
    Plan plan = read("knob expiry-batch-keys 2\nknob apply-bytes 7 on 1,3");
    assertEquals(7, plan.cluster().knobsOf(3).get(Knob.APPLY_BYTES));
    assertEquals(Knob.APPLY_BYTES.defaultValue(), plan.cluster().knobsOf(2).get(Knob.APPLY_BYTES));
    assertEquals(2, plan.cluster().knobsOf(2).get(Knob.EXPIRY_BATCH_KEYS));
    assertEquals(plan, read(ScenarioWriter.write("Again.", plan)));
  }

  @Test
  void invalidLinesSayWhatWasExpected() {
    assertRejected("knob apply 1", "apply-bytes");
    assertRejected("knob inflight-appends 0", "from 1 to 256");
    assertRejected("knob inflight-appends 257", "from 1 to 256");
    assertRejected("knob expiry-batch-keys 1 on 2", "equal on all nodes");
    assertRejected("knob apply-bytes 1 on 4", "nodes from 1 to 3");
    assertRejected("knob apply-bytes 1 on none", "at least one node");
    assertRejected("knob apply-bytes 1\nknob apply-bytes 2", "only once");
  }

  @Test
  void aRunReportsOnlyTheLimitsThatItReached() {
    Plan plan =
        read(
            """
            nodes 1
            safety 200ms
            enough-service 200ms
            knob apply-bytes 1
            knob inflight-appends 1
            """);
    RunResult result = new Run(plan, KernelSubject.FACTORY, Set.of()).run();
    assertTrue(result.passed());
    assertTrue(result.marks().containsKey("limit apply-bytes"));
    assertFalse(result.marks().containsKey("limit inflight-appends"));
  }
}
