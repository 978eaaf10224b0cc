package io.apexkv.sim.feature.validation;

import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.users.UserCodec;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.sim.client.RawFrames;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.ExtraWorkload;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Violation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The check {@code validation}: a healed node answers each invalid request with the error that the
 * protocol specifies.
 */
public final class ValidationFeature implements Feature {
  private static final String NAME = SimClient.VALIDATION;
  private static final int PAYLOAD = ClientFrame.HEADER_BYTES;
  private static final int ATTEMPTS = 3;
  private static final String ORDER = "connection-order";
  private static final int PIPELINE_DEPTH = 32;

  /** Longer than a node may take to answer, also without a leader. */
  static final long TIMEOUT_NANOS = 5_000_000_000L;

  private static final Predicate<ByteBuffer> IS_TRANSIENT =
      Probe.error(
              ErrorWord.NO_LEADER,
              ErrorWord.BUSY,
              ErrorWord.LOG_FULL,
              ErrorWord.RECOVERING,
              ErrorWord.STOPPING,
              ErrorWord.UNKNOWN)
          .or(
              Probe.error(ErrorWord.REFUSED)
                  .and(answer -> ErrorCause.DATA_LOST.matches(RawFrames.text(answer))));

  public static final FeatureKind KIND =
      new FeatureKind(Needs.clients(ExtraWorkload.INSPECTIONS), ValidationFeature::new, NAME);

  private final RunContext context;
  private final Prng prng;
  private final RequestFuzzer fuzzer;

  private ValidationFeature(RunContext context) {
    this.context = context;
    prng = new Prng(context.world().luck().draw(Purpose.INSPECTIONS, 3, 0, 0));
    fuzzer = new RequestFuzzer(prng);
    context.world().observe(fuzzer);
  }

  /** A full memory can block requests indefinitely, so such runs send no probes. */
  @Override
  public void settle() {
    List<SimNode> nodes = context.coreNodes();
    if (!(context.isOn(NAME) || context.isOn(ORDER)) || nodes.isEmpty() || context.isMemoryFull()) {
      return;
    }
    SimNode node = nodes.get((int) prng.below(nodes.size()));
    BlockingClient client = new BlockingClient(context.world(), node.id(), TIMEOUT_NANOS);
    List<Probe> probes = new ArrayList<>(fuzzer.probes());
    probes.addAll(DataProbes.of(context.plan().cluster()));
    ClusterMap map = Objects.requireNonNull(node.subject()).map();
    probes.addAll(AdminProbes.ofMap(map, node.id()));
    client
        .call(ClientCommand.GET_USERS, new byte[0])
        .filter(answer -> ClientFrame.command(answer, 0) == ClientAnswer.USERS)
        .map(answer -> UserCodec.decodeReport(answer, PAYLOAD, answer.capacity() - PAYLOAD))
        .ifPresent(users -> probes.addAll(AdminProbes.ofUsers(users)));
    for (Probe probe : probes) {
      if (!context.isOn(NAME) || !check(node, client, probe)) {
        break;
      }
    }
    client.close();
    if (context.isOn(ORDER) && context.plan().workload().has(ExtraWorkload.UNCOMMON_REQUESTS)) {
      checkOrder(node, client);
    }
  }

  /** Mixes commands of sessions and histories, which wait for the log, with immediate errors. */
  private void checkOrder(SimNode node, BlockingClient client) {
    List<Probe> all = DataProbes.of(context.plan().cluster());
    List<Probe> requests =
        IntStream.range(0, PIPELINE_DEPTH)
            .mapToObj(_ -> all.get((int) prng.below(all.size())))
            .toList();
    List<Integer> order = client.pipeline(requests);
    if (!order.equals(IntStream.range(0, order.size()).boxed().toList())) {
      throw new Violation(ORDER, "node " + node.id() + " answers a pipeline in the order " + order);
    }
  }

  /** Returns false if the node has stopped serving. */
  private static boolean check(SimNode node, BlockingClient client, Probe probe) {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      ByteBuffer answer = client.call(probe.command(), probe.payload()).orElse(null);
      if (answer != null) {
        if (!IS_TRANSIENT.or(probe.accepts()).test(answer)) {
          int code = ClientFrame.command(answer, 0);

          throw violation(
              node,
              probe,
              code == ClientAnswer.ERROR
                  ? RawFrames.text(answer)
                  : "code 0x" + Integer.toHexString(code));
        }
        return true;
      }
      if (client.call(ClientCommand.PING, new byte[0]).isEmpty()) {
        return false;
      }
    }
    throw violation(node, probe, "nothing");
  }

  private static Violation violation(SimNode node, Probe probe, String answer) {
    return new Violation(
        NAME,
        "to command 0x"
            + Integer.toHexString(probe.command())
            + " with "
            + probe.description()
            + ", node "
            + node.id()
            + " answers "
            + answer);
  }
}
