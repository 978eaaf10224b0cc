package io.apexkv.sim.feature.validation;

import static io.apexkv.sim.feature.validation.FaultFreeCluster.ELECTION_NANOS;
import static io.apexkv.sim.feature.validation.FaultFreeCluster.MILLI;
import static io.apexkv.sim.feature.validation.FaultFreeCluster.NODES;
import static io.apexkv.sim.feature.validation.FaultFreeCluster.require;
import static io.apexkv.sim.feature.validation.Probe.encode;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Scan;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistoryStep;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.client.history.RangeQuery;
import io.apexkv.client.history.RangeResult;
import io.apexkv.client.history.StepResult;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.sim.client.CoreDriver;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.WorldObserver;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.Supplier;

/** Checks what one request of each kind costs the whole cluster, and how the metrics count it. */
final class RequestBudgets implements WorldObserver {
  private static final String QUORUM = "quorum";
  private static final byte[] KEY = {'k'};
  private static final byte[] VALUE = new byte[2000];

  /** The cheapest sample counts, because background work may coincide with a request. */
  private static final int SAMPLES = 7;

  /** GETS and PUTS are the nodes' metrics, and must equal their budget. */
  private enum Meter {
    GETS,
    PUTS,
    LOG_ENTRIES,
    DURABLE_BYTES,
    PEER_BYTES,
    FLUSHES,
    MICROS
  }

  // Budgets, in the order of the meters.
  private static final long[] READ = {1, 0, 0, 0, 400, 20, 500};
  private static final long[] SCAN = {0, 0, 0, 0, 400, 20, 500};
  private static final long[] BURST = {0, 32, 32, 3 * NODES * 4096, 6000, 60, 3500};
  private static final long[] WRITE = {0, 1, 1, NODES * 4096, 5500, 30, 1500};
  private static final long[] FORWARDED_READ = {1, 0, 0, 0, 3000, 25, 900};
  private static final long[] FORWARDED_WRITE = {0, 1, 1, NODES * 4096, 7500, 30, 1900};
  private static final long[] QUORUM_WRITE = {0, 1, 0, NODES * 4096, 5500, 30, 1500};
  private static final long[] IDLE = {0, 0, 0, 0, 2500, 50, Long.MAX_VALUE};

  private final FaultFreeCluster cluster;
  private final CoreDriver client;
  private long durableBytes;
  private long peerBytes;
  private long flushes;

  RequestBudgets(FaultFreeCluster cluster) {
    this.cluster = cluster;
    client = cluster.newClient();
    cluster.world.observe(this);
  }

  void check() {
    cluster.change(
        new MapChange.CreateKeyspace(
            new KeyspaceSettings(
                QUORUM, NODES, 2, 2, false, KeyspaceSettings.DEFAULT_GRACE_MILLIS)));
    HistoryCalls history =
        cluster.callMvcc(then -> HistoryCalls.create(client::submit, "history", 50, false, then));
    cluster.sleep(4 * ELECTION_NANOS);
    request("a DEL", WRITE, () -> ClientRequest.delete(KEY));
    measure("32 pipelined writes", BURST, this::burst);
    request("a CAS", WRITE, () -> ClientRequest.compareAndSet(KEY, null, VALUE));
    request("a PUT", WRITE, () -> ClientRequest.put(KEY, VALUE));
    request(
        "a transaction",
        WRITE,
        () ->
            ClientRequest.transact(
                new Transaction().ifPresent(KEY).put(KEY, VALUE, Duration.ofDays(1))));
    request("a GET", READ, () -> ClientRequest.get(KEY));
    request("a GET_ITEM", READ, () -> ClientRequest.getItem(KEY));
    request(
        "a read-only transaction",
        READ,
        () -> ClientRequest.transact(new Transaction().ifPresent(KEY).get(KEY)));
    request("a scan", SCAN, () -> ClientRequest.scan(1, Scan.prefix("k")));
    measure(
        "a forwarded PUT",
        FORWARDED_WRITE,
        () -> cluster.succeed(cluster.follower(), ClientCommand.PUT, encode(KEY, VALUE)));
    measure(
        "a forwarded GET",
        FORWARDED_READ,
        () -> cluster.succeed(cluster.follower(), ClientCommand.GET, encode("k")));
    request("a quorum DEL", QUORUM_WRITE, () -> ClientRequest.deleteIn(QUORUM, KEY));
    request("a quorum PUT", QUORUM_WRITE, () -> ClientRequest.putIn(QUORUM, KEY, VALUE));
    request("a quorum GET", READ, () -> ClientRequest.getIn(QUORUM, KEY));
    measure(
        "an MVCC put",
        WRITE,
        () ->
            cluster.<StepResult>callMvcc(
                then -> history.run(new HistoryStep.Put(KEY, VALUE), then)));
    measure(
        "an MVCC range",
        READ,
        () ->
            cluster.<RangeResult>callMvcc(
                then -> history.range(RangeQuery.of(KeyInterval.prefix(KEY)), then)));
    client.close();
    measure("idling", IDLE, () -> cluster.sleep(ELECTION_NANOS / 5));
  }

  /** Group commit must share the disk writes. */
  private void burst() {
    for (int i = 1; i < BURST[Meter.PUTS.ordinal()]; i++) {
      client.submit(ClientRequest.delete(new byte[] {(byte) i}), _ -> {});
    }
    cluster.submit(client, ClientRequest.delete(KEY));
  }

  private void request(String what, long[] budget, Supplier<ClientRequest> request) {
    measure(what, budget, () -> cluster.submit(client, request.get()));
  }

  private void measure(String what, long[] budget, Runnable work) {
    long[][] costs = new long[budget.length][SAMPLES];
    long micros = 0;
    long[] before = totals(micros);
    for (int sample = 0; sample < SAMPLES; sample++) {
      long startNanos = cluster.world.nowNanos();
      work.run();
      micros += (cluster.world.nowNanos() - startNanos) / 1000;
      cluster.sleep(MILLI); // for the slower follower
      long[] after = totals(micros);
      for (int meter = 0; meter < budget.length; meter++) {
        costs[meter][sample] = after[meter] - before[meter];
      }
      before = after;
    }
    for (Meter meter : Meter.values()) {
      Arrays.sort(costs[meter.ordinal()]);
      long cost = costs[meter.ordinal()][0];
      long max = budget[meter.ordinal()];
      boolean isExact = meter == Meter.GETS || meter == Meter.PUTS;
      require(
          isExact ? cost == max : cost <= max,
          "%s counts %d %s, but its budget is %d",
          what,
          cost,
          meter,
          max);
    }
  }

  private long[] totals(long micros) {
    long gets = 0;
    long puts = 0;
    for (int node = 1; node <= NODES; node++) {
      ByteBuffer metrics = cluster.succeed(node, ClientCommand.METRICS, encode());
      gets += metrics.position(ClientFrame.HEADER_BYTES).getLong();
      puts += metrics.getLong();
    }
    Subject leader = cluster.subject(cluster.leader());
    long entries = leader.replica(0).lastIndex() + leader.replica(1).lastIndex();
    return new long[] {gets, puts, entries, durableBytes, peerBytes, flushes, micros};
  }

  @Override
  public void flushed(SimNode node) {
    flushes++;
  }

  @Override
  public void sent(SimNode node, int peer, ByteBuffer frames, int offset, int length) {
    peerBytes += length;
  }

  @Override
  public void sentDatagram(SimNode node, int peer, ByteBuffer payload, int offset, int length) {
    peerBytes += length;
  }

  @Override
  public void becameDurable(SimNode node, FileId file, long offset, int length) {
    durableBytes += length;
  }
}
