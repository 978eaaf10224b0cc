package io.apexkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.client.core.Transaction;
import io.apexkv.kernel.wire.ErrorCause;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Keys that disappear together when their owner stops. The client renews the lease until it is
 * closed. If the process ends or is cut off, the keys expire after the lease's time to live.
 *
 * <pre>{@code
 * try (Lease lease = client.lease("{workers}:7", Duration.ofSeconds(10))) {
 *   lease.put("{workers}:7:address", "10.0.0.7:8080");
 *   serve();
 * }
 * }</pre>
 *
 * <p>A lease has at most 1,024 keys, its name included. Those outside the name's group vanish
 * shortly after it ends. Any number of threads may use it.
 */
public final class Lease implements AutoCloseable {

  private final AbstractApexClient client;
  private final String name;
  private final long id;
  private final Renewals renewals;

  private Lease(AbstractApexClient client, String name, long id, Renewals renewals) {
    this.client = client;
    this.name = name;
    this.id = id;
    this.renewals = renewals;
  }

  static CompletableFuture<Lease> grant(
      AbstractApexClient client, String name, Duration timeToLive) {
    Renewals renewals = new Renewals(client, name, timeToLive);
    CompletableFuture<Lease> granted = client.newFuture();
    client
        .releases()
        .acquire(
            client,
            new Transaction().grant(name, timeToLive),
            id -> new Transaction().inLease(name, id).revoke(name),
            (result, error) -> {
              if (error == null) {
                Lease lease = new Lease(client, name, result.get(0).version(), renewals);
                client.now(() -> lease.begin(timeToLive, granted));
              } else {
                renewals.stop();
                granted.completeExceptionally(error);
              }
            });
    return granted;
  }

  private void begin(Duration timeToLive, CompletableFuture<Lease> granted) {
    renewals.begin(transaction().renew(name, timeToLive), result -> {});
    if (!renewals.isActive()) {
      granted.completeExceptionally(
          new FencedException(
              ErrorCause.LEASE_ENDED.message(
                  "the cluster took longer to answer than the lease lives; try again")));
    } else if (!AbstractApexClient.deliver(granted, this)) {
      var unusedStage = closeAsync();
    }
  }

  /** Its first key, whose value is empty. */
  public String name() {
    return name;
  }

  /** Tells it from earlier and later leases with the same name. Later ones have higher ids. */
  public long id() {
    return id;
  }

  /**
   * Sets a key that ends with this lease. A plain PUT, EXPIRE or PERSIST takes it out again.
   *
   * @throws FencedException if the lease has ended
   */
  public void put(byte[] key, byte[] value) {
    client.transact(transaction().putLeased(key, value));
  }

  /** See {@link #put(byte[], byte[])}. */
  public void put(String key, String value) {
    put(key.getBytes(UTF_8), value.getBytes(UTF_8));
  }

  /** Begins a transaction that runs only while this lease lives, and may use {@code putLeased}. */
  public Transaction transaction() {
    return new Transaction().inLease(name, id).within(renewals.era());
  }

  /**
   * Completes when the lease has ended without {@link #close}, or may have because no renewal was
   * confirmed in time. It is then not renewed any more. That includes a long outage of the cluster,
   * although no lease ends in one: without an answer, the client can't tell it from being cut off
   * alone. Callbacks may run on the client's own thread.
   */
  public CompletableFuture<Void> lost() {
    return renewals.lost();
  }

  /**
   * Removes its keys: at once in the name's group, and elsewhere shortly after. If the cluster does
   * not answer, the client goes on trying.
   */
  @Override
  public void close() {
    client.awaitEnd(closeAsync());
  }

  /** See {@link #close}. */
  public CompletableFuture<Void> closeAsync() {
    renewals.stop(); // before any allocation, so that the lease expires if the heap is full
    return renewals.release(transaction().revoke(name));
  }
}
