package io.apexkv.sim.feature.validation;

import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.ExtraWorkload;
import io.apexkv.sim.world.SimNode;
import java.util.List;

/**
 * The check {@code decoders}: malformed bytes with a valid checksum cause no exception. Random
 * corruption never passes a checksum, so it does not test the parsers behind that checksum.
 *
 * <p>A mutation may be a well-formed lie, which corrupts its receiver. So this feature runs after
 * all others, and does not check what a node accepts.
 */
public final class DecoderFeature implements Feature {
  private static final String NAME = Corruptions.NAME;

  public static final FeatureKind KIND =
      new FeatureKind(Needs.clients(ExtraWorkload.INSPECTIONS), DecoderFeature::new, NAME);

  private final RunContext context;
  private final Prng prng;
  private final PeerFuzzer peers;

  private DecoderFeature(RunContext context) {
    this.context = context;
    prng = new Prng(context.world().luck().draw(Purpose.INSPECTIONS, 4, 0, 0));
    peers = new PeerFuzzer(prng);
    if (context.isOn(NAME)) {
      context.world().observe(peers);
    }
  }

  @Override
  public void verify() {
    if (context.isOn(NAME) && !context.isStopped()) {
      List<SimNode> nodes =
          context.coreNodes().stream().filter(node -> node.bootId() != 0).toList();
      nodes.stream().limit(1).forEach(new StorageFuzzer(prng)::fuzz);
      nodes.forEach(node -> peers.fuzz(node, nodes));
      new HelloFuzzer(prng).fuzz();
    }
  }
}
