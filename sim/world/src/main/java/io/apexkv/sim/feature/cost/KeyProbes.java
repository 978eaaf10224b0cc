package io.apexkv.sim.feature.cost;

import static io.apexkv.sim.feature.cost.ProbeClient.expect;
import static io.apexkv.sim.feature.cost.ProbeCluster.BATCH_KEYS;
import static io.apexkv.sim.feature.cost.ProbeCluster.ITEM_BYTES;
import static io.apexkv.sim.feature.cost.ProbeCluster.MILLI;
import static io.apexkv.sim.feature.cost.ProbeCluster.STEP_KEYS;
import static io.apexkv.sim.feature.cost.ProbeCluster.key;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Page;
import io.apexkv.client.core.Scan;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.HiddenKeys;
import io.apexkv.kernel.wire.LongTxn;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.sim.client.RawFrames;
import io.apexkv.sim.world.AdministratorLink;
import io.apexkv.sim.world.World;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The cost probes of the default keyspace. */
final class KeyProbes {

  private static final byte[] VALUE = new byte[ProbeCluster.VALUE_BYTES];
  private static final int PAGE_KEYS = 20;
  private static final int LONG_TXN_KEYS = 400;
  private static final Scan ALL = Scan.prefix("k");

  private static final String KEYSPACE = "probe";

  private KeyProbes() {}

  /** Requests for a few or many keys of a store that is mostly on disk. */
  static void manyKeys(ProbeCluster cluster) {
    cluster.batches().forEach(batch -> cluster.client.transact(puts(batch)));
    Supplier<byte[]> anyKey = () -> key(PAGE_KEYS + cluster.random(cluster.keys - 2 * PAGE_KEYS));
    Cost page = Cost.ofRange(PAGE_KEYS, ITEM_BYTES);
    cluster.check.read(
        "a GET", Cost.ofLookups(1), () -> cluster.client.call(ClientRequest.get(anyKey.get())));
    cluster.check.read("a page", page, () -> scan(cluster, ALL.from(anyKey.get()), PAGE_KEYS));
    cluster.check.read(
        "a backward page", page, () -> scan(cluster, ALL.to(anyKey.get()).backwards(), PAGE_KEYS));
    cluster.check.stepwise("a full scan", 0, () -> scan(cluster, ALL, cluster.keys));
    longTransactions(cluster);
    cluster.check.atomic(
        "a transaction",
        BATCH_KEYS,
        () -> () -> cluster.client.transact(puts(cluster.randomKeys(BATCH_KEYS))));
    countBesideHistory(cluster);
  }

  /** Only the first count scans, and later counts follow the writes. */
  private static void countBesideHistory(ProbeCluster cluster) {
    ProbeClient client = cluster.client;
    client.<HistoryCalls>callMvcc(
        then -> HistoryCalls.create(client.core()::submit, KEYSPACE, 50, false, then));
    LongSupplier count =
        () ->
            client.pollNumber(
                ClientCommand.COUNT_KEYS, 0, ByteBuffer.allocate(Long.BYTES).putLong(0, 1));
    long withBystander = cluster.keys + 1L;
    cluster.check.read(
        "a repeated key count", Cost.ofLookups(1), () -> expect(withBystander, count.getAsLong()));
    client.transact(new Transaction().delete(key(0)));
    expect(withBystander - 1, count.getAsLong());
  }

  /** One command with many cold keys, as the Redis port sends it. */
  private static void longTransactions(ProbeCluster cluster) {
    ProbeClient client = cluster.client;
    cluster.check.read(
        "a long read-only transaction",
        Cost.ofLookups(LONG_TXN_KEYS),
        () -> client.transactAs(ClientCommand.READ_TXN, comparisons(cluster)));
    cluster.check.atomic(
        "a long transaction",
        LONG_TXN_KEYS,
        () -> {
          byte[] staged = stage(client, comparisons(cluster));
          return () -> client.transactAs(ClientCommand.LONG_TXN, staged);
        });
    cluster.check.atomic(
        "a prefetched long transaction",
        0,
        () -> {
          byte[] staged = stage(client, comparisons(cluster));
          return () -> {
            ProbeClient.await(
                cluster.world,
                () -> client.transactAs(ClientCommand.PREFETCH_TXN, staged).succeeded());
            client.transactAs(ClientCommand.LONG_TXN, staged);
          };
        });
  }

  private static byte[] comparisons(ProbeCluster cluster) {
    List<Transaction.Clause> clauses = new ArrayList<>();
    cluster
        .randomKeys(LONG_TXN_KEYS)
        .forEach(key -> clauses.addAll(new Transaction().ifPresent(key).clauses()));
    ByteBuffer encoded = RawFrames.clauses(clauses);
    byte[] bytes = new byte[encoded.capacity()];
    encoded.clear().get(bytes);
    return bytes;
  }

  /** Stores clauses in one part, and returns the payload of their LONG_TXN. */
  private static byte[] stage(ProbeClient client, byte[] clauses) {
    byte[] name = new byte[HiddenKeys.BYTES];
    new HiddenKeys(Placement.dealt(1), 1)
        .name(HiddenKeys.PART, client.world().nowNanos())
        .get(0, name);
    client.transact(new Transaction().put(name, clauses, Duration.ofMinutes(1)));
    ByteBuffer payload = ByteBuffer.allocate(LongTxn.BYTES);
    RawFrames.string(payload, name);
    payload.putInt(1).putInt(clauses.length);
    return payload.array();
  }

  /** A consumer reads the head of a queue, and deletes the jobs that it has done. */
  static void queue(ProbeCluster cluster) {
    cluster.batches().forEach(batch -> cluster.client.transact(puts(batch)));
    // Fewer than would trigger a compaction as garbage.
    for (int done = 0; done < cluster.keys / 4; ) {
      Transaction deletes = new Transaction();
      for (int i = 0; i < BATCH_KEYS; i++) {
        deletes.delete(key(done++));
      }
      cluster.client.transact(deletes);
    }
    Runnable readHead = () -> scan(cluster, ALL, 1);
    cluster.check.stepwise("a scan of tombstones", 0, readHead);
    // A compaction is due when the scans have cost about as much as it does.
    for (int i = 0; i < 30; i++) {
      readHead.run();
      cluster.check.awaitIdleDisks();
    }
    cluster.check.read("the head of a queue", Cost.ofRange(1, ITEM_BYTES), readHead);
  }

  /** Listing keys costs a block or two for each key, however large the values are. */
  static void largeValues(ProbeCluster cluster) {
    for (int i = 0; i < 2 * PAGE_KEYS; i++) {
      cluster.client.call(ClientRequest.put(key(i), new byte[ProbeCluster.MAX_VALUE_BYTES]));
    }
    cluster.check.read(
        "a key-only page of large values",
        Cost.ofRange(PAGE_KEYS, Cost.BLOCK_BYTES),
        () -> scan(cluster, ALL.keysOnly(), PAGE_KEYS));
    cluster.check.read(
        "the lengths of large values",
        Cost.ofLookups(PAGE_KEYS),
        () -> {
          for (int i = 0; i < PAGE_KEYS; i++) {
            ByteBuffer name = ByteBuffer.allocate(Integer.BYTES + key(i).length);
            RawFrames.string(name, key(i));
            expect(
                ProbeCluster.MAX_VALUE_BYTES,
                cluster.client.pollNumber(ClientCommand.GET, ClientFrame.FLAG_LENGTH, name.flip()));
          }
        });
  }

  /**
   * Lists the keys of large values in a quorum keyspace, where each key is a point lookup on every
   * copy.
   */
  static void largeQuorumValues(ProbeCluster cluster) {
    World world = cluster.world;
    int copies = world.size();
    KeyspaceSettings settings =
        new KeyspaceSettings(
            KEYSPACE, copies, 1, copies, false, KeyspaceSettings.DEFAULT_GRACE_MILLIS);
    new AdministratorLink(world).change(new MapChange.CreateKeyspace(settings), _ -> {});
    world.runUntil(world.nowNanos() + 5_000 * MILLI);
    for (int i = 0; i < 2 * PAGE_KEYS; i++) {
      cluster.client.call(
          ClientRequest.putIn(KEYSPACE, key(i), new byte[ProbeCluster.MAX_VALUE_BYTES]));
    }
    cluster.check.read(
        "a key-only quorum page of large values",
        Cost.ofLookups((copies + 1) * PAGE_KEYS),
        () ->
            expect(
                PAGE_KEYS,
                count(
                    cluster,
                    page -> ClientRequest.scanIn(KEYSPACE, page),
                    ALL.keysOnly(),
                    PAGE_KEYS)));
  }

  /** Many leases with keys on disk expire in the same moment. */
  static void expiringLeases(ProbeCluster cluster) {
    World world = cluster.world;
    long endNanos = world.nowNanos() + 5_000 * MILLI;
    for (List<byte[]> batch : cluster.batches()) {
      String name = "lease" + world.nowNanos();
      Duration left = Duration.ofNanos(endNanos - world.nowNanos());
      long id = cluster.client.transact(new Transaction().grant(name, left)).get(0).version();
      Transaction puts = new Transaction().inLease(name, id);
      batch.forEach(key -> puts.putLeased(key, VALUE));
      cluster.client.transact(puts);
    }
    world.runUntil(endNanos - 200 * MILLI);
    cluster.check.stepwise(
        "the expiry of many leases", STEP_KEYS + BATCH_KEYS, () -> cluster.finishWorkAt(endNanos));
    expect(0, count(cluster, ALL, 1));
  }

  private static Transaction puts(List<byte[]> keys) {
    Transaction puts = new Transaction();
    keys.forEach(key -> puts.put(key, VALUE));
    return puts;
  }

  private static void scan(ProbeCluster cluster, Scan scan, int limit) {
    expect(limit, count(cluster, scan, limit));
  }

  private static int count(ProbeCluster cluster, Scan scan, int limit) {
    return count(cluster, page -> ClientRequest.scan(1, page), scan, limit);
  }

  private static int count(
      ProbeCluster cluster, Function<Scan, ClientRequest> request, Scan scan, int limit) {
    int found = 0;
    for (Scan rest = scan; rest != null && found < limit; ) {
      Page page = (Page) cluster.client.call(request.apply(rest.limit(limit - found)));
      found += page.items().size();
      rest = rest.after(page).orElse(null);
    }
    return found;
  }
}
