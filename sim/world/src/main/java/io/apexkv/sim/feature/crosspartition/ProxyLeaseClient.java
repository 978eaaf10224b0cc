package io.apexkv.sim.feature.crosspartition;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.TransactionResult;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.client.CoreDriver;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.feature.RunContext;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Grants one name again and again. Each lease gets a key at its home and a key in the next
 * partition, and is renewed, revoked or abandoned. The remote key must not vanish first.
 */
final class ProxyLeaseClient extends SimClient {

  private static final long MEAN_THINK_NANOS = 100_000_000;

  private final RunContext context;
  private final Prng prng;
  private final CoreDriver core;
  private final String name;
  private int leases;

  /** What {@code never-early} has found, if anything. */
  @Nullable String violation;

  ProxyLeaseClient(RunContext context) {
    super(context.world());
    this.context = context;
    prng = new Prng(world.luck().draw(Purpose.CROSS_PARTITION, 0, 86, 0));
    core = CoreDriver.withoutSessions(world, 0);
    name = SpreadKeys.of(context.plan().cluster(), 0, List.of("owner")).getFirst();
  }

  @Override
  public void start() {
    later(
        thinkNanos(prng, MEAN_THINK_NANOS),
        CrossPartitionFeature.isEnabled(world) ? this::grant : this::start);
  }

  private void grant() {
    leases++;
    List<String> keys =
        SpreadKeys.of(context.plan().cluster(), 0, List.of(leases + "home", leases + "remote"));
    run(
        new Transaction().grant(name, timeToLive()),
        granted -> {
          Transaction puts = new Transaction().inLease(name, granted.get(0).version());
          keys.forEach(key -> puts.putLeased(key, ""));
          run(puts, _ -> use(keys, 6));
        });
  }

  /** Reads the remote key, and then changes the lease, or lets another one take over its name. */
  private void use(List<String> keys, int left) {
    Transaction change =
        switch ((int) prng.below(8)) {
          case 0 -> new Transaction().revoke(name);
          case 1 -> new Transaction().grant(name, timeToLive());
          default -> new Transaction().renew(name, timeToLive());
        };
    run(
        new Transaction().get(keys.getLast()),
        remote -> {
          if (!remote.get(0).found()) {
            run(new Transaction().get(keys.getFirst()), home -> check(keys, home));
          } else if (left > 0) {
            run(change, _ -> use(keys, left - 1));
          } else {
            start();
          }
        });
  }

  private void check(List<String> keys, TransactionResult home) {
    if (home.get(0).found()) {
      violation = keys.getLast() + " vanished while its lease still had " + keys.getFirst();
    }
    start();
  }

  private Duration timeToLive() {
    return Duration.ofMillis(1 + prng.below(1500));
  }

  /** After a failure, it begins with a new lease. */
  private void run(Transaction transaction, Consumer<TransactionResult> then) {
    submit(
        core,
        ClientRequest.transact(transaction),
        outcome ->
            later(
                thinkNanos(prng, MEAN_THINK_NANOS / 2),
                outcome instanceof TransactionResult result
                    ? () -> then.accept(result)
                    : this::start));
  }
}
