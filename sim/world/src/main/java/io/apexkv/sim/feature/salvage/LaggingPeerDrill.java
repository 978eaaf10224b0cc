package io.apexkv.sim.feature.salvage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.apexkv.kernel.DamageLocation;
import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.sim.client.RawFrames;
import io.apexkv.sim.network.FrameRule;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.SubjectFactory;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.WorldObserver;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Repairs a table from a peer that has missed the latest writes and deletions. Afterwards, a stale
 * read at each replica must return the last write of each key. In a run, an up-to-date peer nearly
 * always responds first.
 */
final class LaggingPeerDrill implements WorldObserver {
  private static final int COLD_KEYS = 40;
  private static final int COLD_VALUE_BYTES = 1_100;
  private static final int CHANGES = 30;
  private static final long PAUSE_NANOS = 2 * DrillCluster.ELECTION_NANOS;

  private final Prng prng;
  private final DrillCluster cluster;
  private final Map<String, String> model = new TreeMap<>();
  private final DrillKeyspace keyspace;

  LaggingPeerDrill(Plan parent, SubjectFactory factory, Prng prng) {
    this.prng = prng;
    cluster = new DrillCluster(parent, factory, prng, 3, /* losesSnapshots= */ false);
    keyspace = new DrillKeyspace(cluster, DrillKeyspace.Kind.PLAIN);
  }

  /** A scrub would find and replace a wrongly repaired replica, before any read shows it. */
  @Override
  public void traced(SimNode node, Trace event, long group, long first, long second) {
    if (event == Trace.DAMAGE_FOUND && DamageLocation.of(first).part() != DamagedPart.TABLE) {
      throw new Violation(
          SalvageFeature.NAME,
          "only tables were corrupted, but node "
              + node.id()
              + " reports "
              + DamageLocation.of(first));
    }
  }

  void run() {
    cluster.world.observe(this);
    for (int i = 0; i < COLD_KEYS; i++) {
      write(key(2L * i), "-".repeat(COLD_VALUE_BYTES) + i);
    }
    change("old");
    int lagging =
        cluster.running().stream()
            .filter(node -> !Objects.requireNonNull(node.subject()).replica(1).leads())
            .findFirst()
            .orElseThrow()
            .id();
    cluster
        .world
        .operator()
        .decide(
            (from, to, frame) -> {
              int kind = PeerFrame.kind(ByteBuffer.wrap(frame), 0);
              boolean isLost =
                  kind == PeerFrame.RANGE_PAGE
                      ? from != lagging
                      : kind == PeerFrame.APPEND && to == lagging;
              return isLost ? FrameRule.Fate.DROP : FrameRule.Fate.PASS;
            });
    change("new");
    cluster.corruptTablesOf(lagging % 3 + 1, "---", prng.chance(2, 3));
    cluster.scrub();
    cluster.world.operator().decide(FrameRule.NONE);
    cluster.await(
        "the repair from a lagging peer",
        () -> {
          cluster.scrub();
          return cluster.isHealthy();
        });
    cluster.running().forEach(node -> model.forEach((key, value) -> check(node, key, value)));
  }

  /**
   * Changes the first cold keys, and the keys between them. The values are too small for a flush.
   */
  private void change(String value) {
    cluster.pause(PAUSE_NANOS);
    for (int i = 0; i < CHANGES; i++) {
      write(key(prng.below(CHANGES)), prng.chance(1, 2) ? DrillKeyspace.ABSENT : value + i);
    }
    cluster.pause(PAUSE_NANOS);
  }

  private void write(String key, String value) {
    cluster.await("a write of " + key, () -> keyspace.write(key, value));
    model.put(key, value);
  }

  private void check(SimNode node, String key, String expected) {
    ByteBuffer payload =
        ByteBuffer.allocate(Integer.BYTES + key.length())
            .putInt(key.length())
            .put(key.getBytes(ISO_8859_1))
            .flip();
    boolean isAbsent = expected.equals(DrillKeyspace.ABSENT);
    if (cluster
        .ask(
            node,
            ClientCommand.GET,
            ClientFrame.FLAG_STALE,
            payload,
            isAbsent ? ClientAnswer.NOT_FOUND : ClientAnswer.VALUE)
        .filter(answer -> isAbsent || RawFrames.text(answer).equals(expected))
        .isEmpty()) {
      throw new Violation(
          SalvageFeature.NAME,
          "after a repair from a lagging peer, node "
              + node.id()
              + " does not return the last write of "
              + key);
    }
  }

  private static String key(long number) {
    return "k" + (100 + number);
  }
}
