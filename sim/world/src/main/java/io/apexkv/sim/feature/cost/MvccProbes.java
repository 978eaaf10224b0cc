package io.apexkv.sim.feature.cost;

import static io.apexkv.sim.feature.cost.ProbeClient.expect;
import static io.apexkv.sim.feature.cost.ProbeCluster.BATCH_KEYS;
import static io.apexkv.sim.feature.cost.ProbeCluster.ITEM_BYTES;
import static io.apexkv.sim.feature.cost.ProbeCluster.MILLI;
import static io.apexkv.sim.feature.cost.ProbeCluster.STEP_KEYS;
import static io.apexkv.sim.feature.cost.ProbeCluster.key;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistoryStep;
import io.apexkv.client.history.KeyComparison;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.client.history.LeaseState;
import io.apexkv.client.history.RangeQuery;
import io.apexkv.client.history.RangeResult;
import io.apexkv.client.history.StepResult;
import io.apexkv.kernel.wire.RevisionRequest;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import java.time.Duration;
import java.util.List;

/** The cost probes of history keyspaces. */
final class MvccProbes {

  private static final byte[] VALUE = new byte[ProbeCluster.VALUE_BYTES];
  private static final KeyInterval ALL = KeyInterval.prefix(new byte[] {'k'});
  private static final int PAGE_KEYS = 10;
  private static final int LONG_TXN_KEYS = RevisionRequest.MAX_STEPS + 1;
  private static final long GRACE_MILLIS = 50;

  private final ProbeCluster cluster;
  private final World world;
  private final ProbeClient client;
  private final HistoryCalls calls;

  private MvccProbes(ProbeCluster cluster) {
    this.cluster = cluster;
    world = cluster.world;
    client = cluster.client;
    calls =
        client.callMvcc(
            then -> HistoryCalls.create(client.core()::submit, "probe", GRACE_MILLIS, false, then));
  }

  /** Reads, compares, deletes and collects a range that is mostly on disk. */
  static void ranges(ProbeCluster cluster) {
    MvccProbes probes = new MvccProbes(cluster);
    cluster.batches().forEach(batch -> probes.put(batch, 0));
    probes.reads();
    probes.writes();
    probes.deleteBesideLeases();
    probes.collectGarbage();
  }

  /** Many leases with keys on disk expire in the same moment. */
  static void expiringLeases(ProbeCluster cluster) {
    MvccProbes probes = new MvccProbes(cluster);
    World world = cluster.world;
    long endNanos = world.nowNanos() + 5_000 * MILLI;
    for (List<byte[]> batch : cluster.batches()) {
      probes.put(batch, probes.grant((endNanos - world.nowNanos()) / MILLI));
    }
    world.runUntil(endNanos - 200 * MILLI);
    cluster.check.stepwise(
        "the expiry of many MVCC leases",
        STEP_KEYS + BATCH_KEYS,
        () -> cluster.finishWorkAt(endNanos));
    expect(0, probes.range(RangeQuery.of(ALL).limit(1).counting()).count());
  }

  private void reads() {
    cluster.check.read(
        "an MVCC range with a limit",
        Cost.ofRange(PAGE_KEYS, ITEM_BYTES).plus(Cost.ofLookups(PAGE_KEYS)),
        () -> {
          KeyInterval rest = new KeyInterval(key(cluster.random(cluster.keys / 2)), ALL.end());
          expect(PAGE_KEYS, range(RangeQuery.of(rest).limit(PAGE_KEYS)).versions().size());
        });
    cluster.check.read(
        "a repeated MVCC count",
        Cost.ofRange(2 * STEP_KEYS, ITEM_BYTES),
        () -> expect(cluster.keys, range(RangeQuery.of(ALL).limit(1).counting()).count()));
  }

  private void writes() {
    List<KeyComparison> all =
        List.of(KeyComparison.created(ALL, KeyComparison.Relation.GREATER, 0));
    List<HistoryStep> put = List.of(new HistoryStep.Put(key(0), VALUE));
    cluster.check.stepwise(
        "a range comparison", 0, () -> run(new HistoryStep.If(all, List.of(), List.of())));
    cluster.check.stepwise(
        "a write after a range comparison",
        0,
        () -> expect(1, run(new HistoryStep.If(all, put, List.of())).changes()));
    cluster.check.atomic(
        "an MVCC transaction", BATCH_KEYS, () -> () -> put(cluster.randomKeys(BATCH_KEYS), 0));
    List<HistoryStep> manyPuts =
        cluster.randomKeys(LONG_TXN_KEYS).stream()
            .<HistoryStep>map(key -> new HistoryStep.Put(key, key))
            .toList();
    cluster.check.atomic(
        "a long MVCC transaction",
        LONG_TXN_KEYS,
        () ->
            () ->
                expect(
                    LONG_TXN_KEYS,
                    run(new HistoryStep.If(List.of(), manyPuts, List.of())).changes()));
  }

  /** Slow disks make the deletion hold the log for longer than the leases live. */
  private void deleteBesideLeases() {
    // Only a stall of a second resets TTLs, so a lease must always have more time left.
    long ttlMillis = 1_800L + cluster.random(400);
    long id = grant(ttlMillis);
    Duration ttl = Duration.ofMillis(ttlMillis);
    long plainId = client.transact(new Transaction().grant("lease", ttl)).get(0).version();
    Transaction renewal = new Transaction().inLease("lease", plainId).renew("lease", ttl);
    ProbeClient holder = cluster.newClient();
    HistoryCalls holderCalls = new HistoryCalls(holder.core()::submit, calls.keyspace());
    List<RequestLoop> renewals =
        List.of(
            new RequestLoop(
                world,
                ttl.toNanos() / 8,
                done -> holderCalls.renew(id, ProbeClient.callback(_ -> done.run()))),
            new RequestLoop(
                world,
                ttl.toNanos() / 8,
                done -> holder.send(ClientRequest.transact(renewal), done)));
    long healNanos = world.nowNanos() + 3_000 * MILLI;
    for (int node = 1; node <= world.size(); node++) {
      world.node(node).disk().slowDown(150 * MILLI / cluster.diskNanos(), healNanos);
    }
    expect(cluster.keys, run(new HistoryStep.Delete(ALL)).changes());
    world.runUntil(healNanos + ttl.toNanos());
    renewals.forEach(RequestLoop::stop);
    if (!client.transact(renewal).succeeded()) {
      throw new Violation(CostFeature.NAME, "a renewed lease expired during a DeleteRange");
    }
    put(List.of(key(0)), id); // fails if the MVCC lease has expired
  }

  private void collectGarbage() {
    long revision = run(new HistoryStep.Put(key(0), VALUE)).revision();
    cluster.check.stepwise(
        "MVCC garbage collection",
        STEP_KEYS,
        () -> {
          client.<Long>callMvcc(then -> calls.compact(revision, then));
          cluster.finishWorkAt(world.nowNanos() + GRACE_MILLIS * MILLI);
        });
  }

  private long grant(long ttlMillis) {
    return client.<LeaseState>callMvcc(then -> calls.grant(0, ttlMillis, then)).id();
  }

  private void put(List<byte[]> keys, long lease) {
    List<HistoryStep> puts =
        keys.stream().<HistoryStep>map(key -> new HistoryStep.Put(key, VALUE, lease)).toList();
    run(new HistoryStep.If(List.of(), puts, List.of()));
  }

  private StepResult run(HistoryStep step) {
    return client.callMvcc(then -> calls.run(step, then));
  }

  private RangeResult range(RangeQuery query) {
    return client.callMvcc(then -> calls.range(query, then));
  }
}
