package io.apexkv.tools.etcdsim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * All workloads under faults. {@code -Detcd.seed=N -Detcd.seeds=M} chooses the long test's seeds.
 */
class SimulatedServicesTest {

  private static final long FAULTS_MILLIS = 40_000;

  private static long run(long seed) {
    Simulation sim = new Simulation(seed);
    Guests guests = new Guests(sim);
    List<Workload> workloads =
        List.of(
            new Quitters(sim),
            new Contenders(sim),
            new Leaseholders(sim),
            new Watchers(sim),
            guests);
    var _ = new Nemesis(sim);
    sim.run(FAULTS_MILLIS);
    sim.isEnding = true;
    sim.cluster.heal();
    sim.run(20_000); // the longest pause
    workloads.forEach(Workload::finish);
    return sim.traceHash();
  }

  @Test
  @Tag("full")
  void aRunPassesAllChecksAndDependsOnlyOnItsSeed() {
    long first = run(1);
    assertEquals(first, run(1));
    assertNotEquals(first, run(2));
  }

  @Test
  @Tag("full")
  @Tag("long")
  void manySeeds() {
    long first = Long.getLong("etcd.seed", 3);
    LongStream.range(first, first + Long.getLong("etcd.seeds", 30))
        .forEach(
            seed -> {
              long hash = run(seed);
              if (seed % 5 == 0) {
                assertEquals(hash, run(seed), "two runs of seed " + seed);
              }
            });
  }
}
