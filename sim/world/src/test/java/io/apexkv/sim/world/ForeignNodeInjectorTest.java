package io.apexkv.sim.world;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.sim.run.KernelSubject;
import io.apexkv.sim.scenario.ScenarioReader;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** A newcomer without a lineage would remember a stranger's boot, and refuse the real founder. */
class ForeignNodeInjectorTest {

  private final World world =
      new World(
          ScenarioReader.read(
                  "test.scenario",
                  """
                  # A test.
                  nodes 4
                  spares 1
                  election 60ms
                  heartbeat 20ms
                  fault join on 4 from 600ms
                  """)
              .plan(),
          KernelSubject.FACTORY);

  @Test
  void whereServersJoinNoStrangerComesBeforeTheLineage() {
    assertFalse(ForeignNodeInjector.mayReplace(world, world.node(3)));
    world.runUntil(600_000_000);
    assertTrue(ForeignNodeInjector.mayReplace(world, world.node(3)));
  }

  @Test
  void aServerThatJoinsIsFormattedWithTheLineage() {
    while (world.node(4).isSpare()) {
      world.queue().step();
    }
    long lineage = world.newestMap().identity().lineage();
    assertTrue(lineage != 0);
    assertEquals(lineage, Objects.requireNonNull(Witnesses.superblock(world.node(4))).lineage());
  }
}
