package io.apexkv.sim.feature.validation;

import static io.apexkv.sim.feature.validation.FaultFreeCluster.ELECTION_NANOS;
import static io.apexkv.sim.feature.validation.FaultFreeCluster.NODES;
import static io.apexkv.sim.feature.validation.FaultFreeCluster.require;
import static io.apexkv.sim.feature.validation.Probe.encode;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.kernel.GossipTiming;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.sim.client.CoreDriver;
import io.apexkv.sim.network.Reach;
import io.apexkv.sim.plan.Cluster;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.SubjectFactory;
import io.apexkv.sim.world.World;
import io.apexkv.sim.world.WorldObserver;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Sends values that take two to three election timeouts to cross a link. No node may take the delay
 * for a failure, or send a value twice. A leader that stops meanwhile must still be replaced.
 */
final class SlowLinkDrill implements WorldObserver {
  private static final byte[] VALUE = new byte[128 << 10];
  private static final byte[] KEY = {'k'};
  private static final int MISSED_WRITES = 12;
  private static final List<Trace> FALSE_ALARMS =
      List.of(
          Trace.PRE_CANDIDATE,
          Trace.QUORUM_LOST,
          Trace.SERVER_SUSPECT,
          Trace.PEER_RELAYED,
          Trace.FETCH_RESUMED);

  private final FaultFreeCluster cluster;
  private final World world;
  private final CoreDriver client;

  /** Empty between two steps. */
  private String step = "";

  private long valueBytes;

  /** This node may ask for pre-votes, because it has not heard of all leaders yet. */
  private int restarted;

  SlowLinkDrill(Plan parent, SubjectFactory factory, Prng prng) {
    Limits limits =
        Limits.DEFAULT
            .but()
            .maxValueBytes(VALUE.length)
            .appendBytes(VALUE.length)
            .appendWindowBytes(4 * VALUE.length)
            .walSegmentBytes(512 << 10)
            .tailBytes(1 << 20)
            .keptLogBytes(prng.chance(1, 2) ? 1 << 18 : 1 << 29)
            .pendingBytes(1 << 20)
            .build();
    Timing timing =
        new Timing(ELECTION_NANOS, ELECTION_NANOS / 5, GossipTiming.every(ELECTION_NANOS / 2));
    int bandwidth = (90 + (int) prng.below(40)) << 10;
    cluster =
        new FaultFreeCluster(
            parent,
            factory,
            prng,
            new Cluster(NODES, 2, timing, limits, 512 << 10, 128),
            bandwidth);
    world = cluster.world;
    client = cluster.newClient();
    world.observe(this);
  }

  void run() {
    cluster.change(
        new MapChange.CreateKeyspace(
            new KeyspaceSettings(
                "quorum", NODES, 2, 2, false, KeyspaceSettings.DEFAULT_GRACE_MILLIS)));
    cluster.sleep(8 * ELECTION_NANOS);
    check("a write", 2, this::write);
    check("a read", 0, () -> cluster.submit(client, ClientRequest.get(KEY)));
    check(
        "a quorum write",
        2,
        () -> cluster.submit(client, ClientRequest.putIn("quorum", KEY, VALUE)));
    int node = 1 + (int) cluster.prng.below(NODES);
    check(
        "a forwarded write", 3, () -> cluster.succeed(node, ClientCommand.PUT, encode(KEY, VALUE)));
    check("a forwarded read", 1, () -> cluster.succeed(node, ClientCommand.GET, encode(KEY)));
    catchUp(node);
    world.operator().cut(Reach.node(cluster.leader()), Reach.node(1 + cluster.leader() % NODES));
    cluster.sleep(20 * ELECTION_NANOS);
    check("a write through a relay", 4, this::write); // observers also see the inner frame
    world.operator().heal();
    cluster.sleep(20 * ELECTION_NANOS);
    pauseLeader();
  }

  private void write() {
    cluster.submit(client, ClientRequest.put(KEY, VALUE));
  }

  /** The log or a snapshot fills the link, while the heartbeats of all groups wait. */
  private void catchUp(int node) {
    world.operator().kill(node);
    for (int i = 0; i < MISSED_WRITES; i++) {
      cluster.submit(client, ClientRequest.put(new byte[] {(byte) i}, VALUE));
    }
    restarted = node;
    world.operator().start(node);
    check(
        "catching up",
        MISSED_WRITES + 1,
        () ->
            cluster.await(
                step, 60 * ELECTION_NANOS, () -> hasApplied(node, 1) && hasApplied(node, 2)));
    restarted = 0;
  }

  private boolean hasApplied(int node, int group) {
    long other = cluster.subject(1 + node % NODES).replica(group).commitIndex();
    return world.node(node).bootId() != 0
        && cluster.subject(node).replica(group).appliedIndex() >= other;
  }

  /** Its last frames go on arriving for a while. */
  private void pauseLeader() {
    int old = cluster.leader();
    for (int i = 0; i < MISSED_WRITES; i++) {
      client.submit(ClientRequest.put(new byte[] {(byte) i}, VALUE), _ -> {});
    }
    long last = cluster.subject(old).replica(1).lastIndex();
    cluster.await(
        "a large write",
        60 * ELECTION_NANOS,
        () -> cluster.subject(old).replica(1).lastIndex() > last);
    world.operator().pause(old);
    long term = cluster.subject(old).replica(1).term();
    cluster.await(
        "the failover of a paused leader",
        16 * ELECTION_NANOS,
        () -> cluster.subject(1 + old % NODES).replica(1).term() > term);
  }

  private void check(String what, int maxCrossings, Runnable work) {
    step = what;
    valueBytes = 0;
    work.run();
    cluster.sleep(8 * ELECTION_NANOS);
    long crossings = valueBytes / VALUE.length;
    require(
        crossings <= maxCrossings,
        "on slow links, %s sends %d values, not %d",
        what,
        crossings,
        maxCrossings);
    step = "";
  }

  @Override
  public void sent(SimNode node, int peer, ByteBuffer frames, int offset, int length) {
    valueBytes += length >= VALUE.length / 8 ? length : 0;
  }

  @Override
  public void traced(SimNode node, Trace event, long group, long first, long second) {
    boolean isExpected = step.isEmpty() || (node.id() == restarted && event == Trace.PRE_CANDIDATE);
    require(
        isExpected || !FALSE_ALARMS.contains(event),
        "on slow links, %s causes %s on node %d",
        step,
        event,
        node.id());
  }
}
