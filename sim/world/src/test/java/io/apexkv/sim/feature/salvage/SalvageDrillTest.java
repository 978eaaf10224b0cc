package io.apexkv.sim.feature.salvage;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.run.Features;
import io.apexkv.sim.run.KernelSubject;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
@Tag("long")
final class SalvageDrillTest {

  /** With these seeds, the salvaging replica crashed, blocked in its replay, and led forever. */
  @Test
  void aLeaderThatIsBlockedInItsReplayYieldsToATakeover() {
    boolean hasLostKeys = false;
    for (long seed : new long[] {273, 294}) {
      hasLostKeys |=
          new SalvageDrill(Features.plan(seed), KernelSubject.FACTORY, new Prng(seed)).run();
    }
    assertTrue(hasLostKeys);
  }

  /** With this seed, the failed load of the older snapshot deleted a table of the newer one. */
  @Test
  void aSnapshotDrillLosesTheKeysOfOneBlock() {
    assertTrue(new SnapshotDrill(Features.plan(1), KernelSubject.FACTORY, new Prng(1)).run());
  }
}
