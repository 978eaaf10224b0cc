package io.apexkv.sim.feature.validation;

import io.apexkv.kernel.Trace;
import io.apexkv.kernel.swim.Datagram;
import io.apexkv.kernel.wire.FrameError;
import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import io.apexkv.sim.world.WorldObserver;
import java.nio.ByteBuffer;

/**
 * The check {@code rejections}: nodes accept each other's intact messages. Senders retry, so a
 * wrong rejection looks like a mere delay.
 */
public final class RejectionFeature implements Feature, WorldObserver {
  private static final String NAME = "rejections";

  public static final FeatureKind KIND =
      new FeatureKind(Needs.NOTHING, RejectionFeature::new, NAME);

  private final World world;

  private RejectionFeature(RunContext context) {
    world = context.world();
    if (context.isOn(NAME)) {
      world.observe(this);
    }
  }

  /** Sender and receiver may disagree on replicas and terms. */
  @Override
  public void traced(SimNode node, Trace event, long group, long peer, long code) {
    if (event == Trace.FRAME_DROPPED
        && code != FrameError.GROUP.code()
        && code != FrameError.SENDER.code()
        && code != FrameError.RECEIVER.code()
        && code != FrameError.TERM.code()
        && (code != FrameError.CHECKSUM.code()
            || world.faults().injected(FaultKind.BIT_FLIP) == 0)) {
      throw new Violation(
          NAME,
          "node "
              + node.id()
              + " drops an intact frame of node "
              + peer
              + " with FrameError "
              + code);
    }
  }

  @Override
  public void sentDatagram(SimNode node, int peer, ByteBuffer payload, int offset, int length) {
    if (!Datagram.isValid(payload, offset, length, World.CLUSTER, node.id(), peer)) {
      throw new Violation(NAME, "node " + peer + " would drop a datagram of node " + node.id());
    }
  }
}
