package io.apexkv.sim.feature.validation;

import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.run.Features;
import io.apexkv.sim.run.KernelSubject;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The drill throws a violation if a node takes a slow link for a dead one. */
@Tag("full")
class SlowLinkDrillTest {

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void slowLinksCauseNoElectionAndNoResend(long seed) {
    new SlowLinkDrill(Features.plan(seed), KernelSubject.FACTORY, new Prng(seed)).run();
  }
}
