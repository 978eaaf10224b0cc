package io.apexkv.sim.feature.placement;

import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.sim.network.ClientConnection;
import io.apexkv.sim.network.FrameListener;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.Planner;
import io.apexkv.sim.plan.SwarmConfig;
import io.apexkv.sim.world.AdministratorLink;
import io.apexkv.sim.world.ReplicaView;
import io.apexkv.sim.world.SubjectFactory;
import io.apexkv.sim.world.World;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * Counts how the work of PUTs divides among the servers of a rebalanced cluster. All groups get the
 * same load, and clients send to the leaders. It measures no time.
 */
public final class ScaleProbe implements FrameListener {

  /**
   * The highest count of any server, for {@link #PUTS} requests to the cluster.
   *
   * @param entries appended to its logs
   * @param bytes of the frames that it sent and received, including heartbeats
   */
  public record Work(long entries, long bytes) {}

  private static final int GROUPS = 24;
  private static final int CLIENTS_PER_GROUP = 4;
  private static final int ROUNDS = 50;

  public static final int PUTS = ROUNDS * GROUPS * CLIENTS_PER_GROUP;

  private final GrowingCluster cluster;
  private final World world;

  /** By node. */
  private final long[] bytes;

  private ScaleProbe(GrowingCluster cluster) {
    this.cluster = cluster;
    world = cluster.world;
    bytes = new long[world.size() + 1];
  }

  /**
   * Runs the load on a new cluster.
   *
   * @param servers 3 to 12
   */
  public static Work measure(long seed, SubjectFactory factory, int servers) {
    Plan parent = Planner.base(SwarmConfig.drawn(seed));
    GrowingCluster cluster = new GrowingCluster(parent, factory, servers, GROUPS);
    for (int id = GrowingCluster.FOUNDERS + 1; id <= servers; id++) {
      cluster.join(World.address(id), 0);
    }
    cluster.awaitRebalancing();
    return new ScaleProbe(cluster).run();
  }

  private Work run() {
    cluster.await(
        "leader balancing",
        () -> groups().allMatch(group -> replica(leader(group), group).leads()));
    List<ByteBuffer> puts = groups().mapToObj(cluster::putIn).toList();
    long[] before = nodes().mapToLong(this::entries).toArray();
    world.observeFrames(this);
    for (int round = 0; round < ROUNDS; round++) {
      send(puts);
    }
    return new Work(
        nodes().mapToLong(node -> entries(node) - before[node - 1]).max().orElseThrow(),
        nodes().mapToLong(node -> bytes[node]).max().orElseThrow());
  }

  /** Sends one PUT per client, and waits until all have succeeded. */
  private void send(List<ByteBuffer> puts) {
    int[] pending = {GROUPS * CLIENTS_PER_GROUP};
    for (int client = 0; client < GROUPS * CLIENTS_PER_GROUP; client++) {
      int group = 1 + client % GROUPS;
      new AdministratorLink(world)
          .askOnce(
              leader(group),
              ClientCommand.PUT,
              puts.get(group - 1).duplicate(),
              answer -> pending[0] -= GrowingCluster.isOk(answer) ? 1 : 0);
    }
    cluster.await("a round of PUTs", () -> pending[0] == 0);
  }

  private long entries(int node) {
    return groups()
        .mapToObj(group -> replica(node, group))
        .filter(view -> view.replica() != 0)
        .mapToLong(ReplicaView::lastIndex)
        .sum();
  }

  private int leader(int group) {
    return world.newestMap().assignment(group).target().getFirst().server();
  }

  private ReplicaView replica(int node, int group) {
    return Objects.requireNonNull(world.node(node).subject()).replica(group);
  }

  private IntStream nodes() {
    return IntStream.rangeClosed(1, world.size());
  }

  private static IntStream groups() {
    return IntStream.rangeClosed(1, GROUPS);
  }

  @Override
  public void peerFrame(int from, int to, long sentNanos, byte[] frame, Fate fate) {
    bytes[from] += frame.length;
    bytes[to] += frame.length;
  }

  @Override
  public void requestSent(ClientConnection connection, byte[] frame) {
    bytes[connection.node()] += frame.length;
  }

  @Override
  public void answerArrived(ClientConnection connection, byte[] frame) {
    bytes[connection.node()] += frame.length;
  }

  @Override
  public void connectionClosed(ClientConnection connection) {}
}
