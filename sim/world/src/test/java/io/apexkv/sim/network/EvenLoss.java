package io.apexkv.sim.network;

import io.apexkv.sim.plan.LossShape;
import io.apexkv.sim.plan.Shapes;
import io.apexkv.sim.run.Features;

/** A network whose faults strike each frame alike. */
final class EvenLoss {

  private EvenLoss() {}

  static Shapes shapes() {
    return shapes(0);
  }

  static Shapes shapes(int bandwidth) {
    Shapes drawn = Features.plan(5).shapes();
    return new Shapes(
        drawn.peerLink(),
        drawn.clientLink(),
        drawn.disk(),
        drawn.batchDelay(),
        drawn.batchWork(),
        drawn.batchInputs(),
        drawn.creditBytes(),
        drawn.resetPerMillion(),
        drawn.batches(),
        LossShape.EVEN,
        drawn.farPerMillion(),
        bandwidth,
        bandwidth);
  }
}
