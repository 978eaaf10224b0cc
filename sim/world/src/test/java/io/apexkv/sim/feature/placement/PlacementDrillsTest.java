package io.apexkv.sim.feature.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.sim.run.Features;
import io.apexkv.sim.run.KernelSubject;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
@Tag("long")
final class PlacementDrillsTest {

  @Test
  void everyGroupSurvivesTheLossOfAZone() {
    for (long seed = 1; seed <= 8; seed++) {
      ZoneLossFeature.drill(Features.plan(seed), KernelSubject.FACTORY);
    }
  }

  @Test
  void eachOfSixServersLogsHalfOfTheWrites() {
    assertEquals(ScaleProbe.PUTS / 2, ScaleProbe.measure(1, KernelSubject.FACTORY, 6).entries());
  }
}
