package io.apexkv.sim.world;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.FaultTrigger;
import io.apexkv.sim.plan.LuckRecord;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.run.Features;
import io.apexkv.sim.run.KernelSubject;
import io.apexkv.sim.run.Run;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
@Tag("long")
class ProtocolStepsTest {

  /** These triggers have no timeout, so a fault that begins proves that its step was recognized. */
  @Test
  void everyStepFiresAFaultInSomePlainSeed() {
    Set<FaultTrigger> unseen =
        EnumSet.complementOf(EnumSet.range(FaultTrigger.NONE, FaultTrigger.OFFERED));
    for (long seed = 1; seed <= 200; seed++) {
      Plan plan = Features.plan(seed);
      if (plan.faults().stream().map(Fault::cue).anyMatch(unseen::contains)) {
        LuckRecord record = new LuckRecord();
        Run run = new Run(plan, KernelSubject.FACTORY, Set.copyOf(Features.CHECKS));
        run.world().record(record);
        run.run();
        plan.faults().stream()
            .filter(fault -> !record.asBegun(fault).waits())
            .forEach(fault -> unseen.remove(fault.cue()));
      }
    }
    assertEquals(Set.of(), unseen);
  }
}
