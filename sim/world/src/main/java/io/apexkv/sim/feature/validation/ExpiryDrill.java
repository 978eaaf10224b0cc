package io.apexkv.sim.feature.validation;

import static io.apexkv.sim.feature.validation.FaultFreeCluster.ELECTION_NANOS;
import static io.apexkv.sim.feature.validation.FaultFreeCluster.MILLI;
import static io.apexkv.sim.feature.validation.FaultFreeCluster.require;
import static io.apexkv.sim.feature.validation.Probe.encode;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.OperationResult;
import io.apexkv.client.core.Page;
import io.apexkv.client.core.Scan;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.TransactionResult;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.sim.client.CoreDriver;
import io.apexkv.sim.world.World;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** Checks TTLs to the millisecond, which the clock faults and delays of a run do not allow. */
final class ExpiryDrill {
  private static final String KEY = "e";
  private static final int TTL_MILLIS = 8;

  /** A reset rounds a lease's TTL down by less than one part in so many. */
  private static final int LEASE_PRECISION = 8192;

  private final FaultFreeCluster cluster;
  private final World world;
  private final CoreDriver client;

  ExpiryDrill(FaultFreeCluster cluster) {
    this.cluster = cluster;
    world = cluster.world;
    client = cluster.newClient();
  }

  void run() {
    checkReset();
    for (int command : List.of(ClientCommand.GET, ClientCommand.GET_ITEM)) {
      checkExpiry(
          () ->
              ClientFrame.command(cluster.succeed(cluster.leader(), command, encode(KEY)), 0)
                  != ClientAnswer.NOT_FOUND);
    }
    checkExpiry(() -> transact(new Transaction().ifPresent(KEY)).succeeded());
    checkExpiry(
        () ->
            !((Page) cluster.submit(client, ClientRequest.scan(1, Scan.prefix(KEY))))
                .items()
                .isEmpty());
    for (int i = 0; i < 3; i++) {
      checkExpiry(() -> hasTimeLeft(new Transaction().timeToLive(KEY)));
      checkExpiry(() -> hasTimeLeft(new Transaction().timeToLive(KEY).put("k", "v")));
    }
    client.close();
  }

  private boolean hasTimeLeft(Transaction read) {
    OperationResult ttl = transact(read).get(0);
    require(!ttl.found() || ttl.number() > 0, "a key is present with a TTL of %d", ttl.number());
    return ttl.found();
  }

  private void checkExpiry(BooleanSupplier isPresent) {
    long earliestNanos = world.nowNanos() + (TTL_MILLIS - 1) * MILLI;
    transact(new Transaction().put(KEY, "v", Duration.ofMillis(TTL_MILLIS)));
    long latestNanos = world.nowNanos() + TTL_MILLIS * MILLI;
    for (long sent = world.nowNanos(); isPresent.getAsBoolean(); sent = world.nowNanos()) {
      require(sent < latestNanos, "a key is present %d ns after its expiry", sent - latestNanos);
    }
    require(world.nowNanos() >= earliestNanos, "a key expires early");
  }

  /** An election gives leases and locks of each magnitude their full TTL again. */
  private void checkReset() {
    SortedMap<String, Long> ttls = new TreeMap<>();
    for (int bits = 13; bits < 40; bits += 3) {
      long millis = (1L << bits) + cluster.prng.below(1L << bits);
      transact(new Transaction().grant("lease" + bits, Duration.ofMillis(millis)));
      transact(new Transaction().takeTicket("lock" + bits, Duration.ofMillis(millis)));
      ttls.put("lease" + bits, millis);
      ttls.put("lock" + bits, millis);
    }
    cluster.sleep(ELECTION_NANOS);
    long killedNanos = world.nowNanos();
    int old = cluster.leader();
    world.operator().kill(old);
    world.operator().start(old);
    cluster.await("an election", () -> cluster.leader() != 0);
    cluster.sleep(2 * ELECTION_NANOS);
    ttls.forEach(
        (name, millis) -> {
          long left = transact(new Transaction().timeToLive(name)).get(0).number();
          long min = millis - millis / LEASE_PRECISION - (world.nowNanos() - killedNanos) / MILLI;
          require(
              min <= left && left <= millis,
              "after an election, %s has %d of %d ms left",
              name,
              left,
              millis);
        });
  }

  private TransactionResult transact(Transaction transaction) {
    return (TransactionResult) cluster.submit(client, ClientRequest.transact(transaction));
  }
}
