package io.apexkv.sim.feature.validation;

import static io.apexkv.sim.feature.validation.FaultFreeCluster.ELECTION_NANOS;
import static io.apexkv.sim.feature.validation.FaultFreeCluster.MILLI;
import static io.apexkv.sim.feature.validation.FaultFreeCluster.NODES;
import static io.apexkv.sim.feature.validation.FaultFreeCluster.PROMPT_NANOS;
import static io.apexkv.sim.feature.validation.FaultFreeCluster.errorOf;
import static io.apexkv.sim.feature.validation.FaultFreeCluster.require;
import static io.apexkv.sim.feature.validation.Probe.encode;

import io.apexkv.kernel.Trace;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.MapCodec;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.sim.world.AdministratorLink;
import io.apexkv.sim.world.World;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Checks that an operator's requests take effect promptly, and fail no client's request. */
final class OperatorDrill {
  private final FaultFreeCluster cluster;
  private final World world;
  private int inFlight;
  private int stoppingNode;

  OperatorDrill(FaultFreeCluster cluster) {
    this.cluster = cluster;
    world = cluster.world;
  }

  /** Unlike in a run, no transient error may replace the specified one. */
  void sendInvalidRequests() {
    List<Probe> probes = new ArrayList<>(DataProbes.of(world.plan().cluster()));
    probes.addAll(AdminProbes.ofMap(world.newestMap(), 1));
    for (Probe probe : probes) {
      ByteBuffer answer =
          cluster.call(1 + (int) cluster.prng.below(NODES), probe.command(), probe.payload());
      require(
          probe.accepts().test(answer),
          "%s gets the error '%s'",
          probe.description(),
          errorOf(answer));
    }
  }

  void transferLeadership() {
    cluster.sleep(10 * ELECTION_NANOS);
    int old = cluster.leader();
    long target = cluster.prng.chance(1, 3) ? 0 : cluster.follower();
    cluster.succeed(old, ClientCommand.TRANSFER_LEADER, encode(1L, (long) old));
    startRequests();
    cluster.succeed(old, ClientCommand.TRANSFER_LEADER, encode(1L, target));
    awaitSuccessor(old);
    require(
        target == 0 || target == cluster.leader(), "node %d did not get the leadership", target);
    String error =
        errorOf(cluster.call(old, ClientCommand.TRANSFER_LEADER, encode(1L, (long) old)));
    require(ErrorWord.BUSY.matches(error), "an immediate second transfer gets '%s'", error);
    cluster.sleep(ELECTION_NANOS);
  }

  /** The other disks pause briefly, so that requests outlast the closing of the node's log. */
  void stop(int node) {
    stoppingNode = node;
    long drained = world.traced(Trace.DRAINED);
    for (int i = 0; i < NODES - 1; i++) {
      world.node(1 + (node + i) % NODES).disk().stallUntil(world.nowNanos() + PROMPT_NANOS);
    }
    startRequests();
    world.operator().drain(node);
    cluster.sleep(5 * MILLI); // until all requests are sent
    cluster.await("a graceful stop", 2 * PROMPT_NANOS, () -> world.traced(Trace.DRAINED) > drained);
    cluster.sleep(MILLI);
    world.operator().kill(node);
    awaitSuccessor(node);
    world.operator().start(node);
    cluster.sleep(2 * ELECTION_NANOS);
  }

  private void awaitSuccessor(int old) {
    cluster.await(
        "a leadership transfer",
        PROMPT_NANOS,
        () -> cluster.leader() != 0 && cluster.leader() != old);
    cluster.await("a request beside a transfer or stop", 2 * PROMPT_NANOS, () -> inFlight == 0);
  }

  /** Sends reads and writes to all nodes for some milliseconds. Returns with some in flight. */
  private void startRequests() {
    for (int i = 0; i < 10 * NODES; i++) {
      int node = 1 + i % NODES;
      boolean isRead = i % 4 == 0;
      inFlight++;
      world.after(i * MILLI / 5, () -> send(node, isRead));
    }
    cluster.sleep(2 * MILLI);
  }

  private void send(int node, boolean isRead) {
    new AdministratorLink(world)
        .askOnce(
            node,
            isRead ? ClientCommand.GET : ClientCommand.PUT,
            ByteBuffer.wrap(isRead ? encode("k") : encode("k", "v")),
            answer -> {
              inFlight--;
              String error = answer == null ? "no answer" : errorOf(answer);
              require(
                  error.isEmpty() || (node == stoppingNode && ErrorWord.STOPPING.matches(error)),
                  "beside a transfer or stop, node %d gives %s",
                  node,
                  error);
            });
  }

  /** Uses the extreme valid values. {@link AdminProbes} has their invalid neighbours. */
  void changeMap() {
    String zone = "-_.9".repeat(ServerRow.MAX_ZONE_LENGTH).substring(0, ServerRow.MAX_ZONE_LENGTH);
    for (int weight : List.of(1, ServerRow.MAX_VIRTUAL_NODES)) {
      apply(
          new MapChange.Relabel(1, zone, weight),
          map ->
              map.servers().getFirst().zone().equals(zone)
                  && map.servers().getFirst().virtualNodes() == weight);
    }
    KeyspaceSettings settings =
        new KeyspaceSettings(
            "a-_9".repeat(8), NODES, 1, NODES, true, KeyspaceSettings.MAX_GRACE_MILLIS);
    apply(
        new MapChange.CreateKeyspace(settings),
        map -> map.keyspaces().rows().getLast().settings().equals(settings));
    apply(
        new MapChange.DropKeyspace(world.newestMap().keyspaces().highest()),
        map -> map.keyspaces().named(settings.name()) == null);
    setPolicy(ClusterMap.Policy.MAX_COPIES, ClusterMap.Policy.MIN_DEAD_AFTER_MILLIS);
    setPolicy(NODES - 1, ClusterMap.Policy.MAX_DEAD_AFTER_MILLIS);
    for (MapChange change :
        List.of(
            new MapChange.Leave(1), // a quorum keyspace still needs all servers
            new MapChange.Replace(1),
            new MapChange.GiveUp(List.of(NODES), List.of()),
            new MapChange.Join(World.address(1), "", 1, 1))) {
      String error =
          errorOf(
              cluster.call(1, ClientCommand.CHANGE_MAP, Probe.remaining(MapCodec.encode(change))));
      require(ErrorWord.REFUSED.matches(error), "%s gets '%s', expected REFUSED", change, error);
    }
  }

  private void setPolicy(int copies, long deadAfterMillis) {
    apply(
        new MapChange.SetPolicy(new ClusterMap.Policy(copies, deadAfterMillis)),
        map ->
            map.policy().copies() == copies && map.policy().deadAfterMillis() == deadAfterMillis);
  }

  /** Sends a change twice, because each is idempotent. */
  private void apply(MapChange change, Predicate<ClusterMap> hasEffect) {
    for (int i = 0; i < 2; i++) {
      cluster.change(change);
      require(hasEffect.test(world.newestMap()), "%s has no effect", change);
    }
  }
}
