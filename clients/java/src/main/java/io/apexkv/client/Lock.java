package io.apexkv.client;

import io.apexkv.client.core.Fence;
import io.apexkv.client.core.Transaction;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A lock that this client holds. The client renews it until it is closed.
 *
 * <pre>{@code
 * try (Lock lock = client.lock("{report}:lock")) {
 *   lock.fenced().put("{report}:text", write());
 * }
 * }</pre>
 *
 * <p>A process can stand still for longer than the lock's time to live, and then another one gets
 * the lock. No check in the process can prevent that. So write through {@link #fenced}: the server
 * refuses these writes when the lock is lost. Give the {@link #token} to other systems, and let
 * them refuse a lower one than they have seen.
 *
 * <p>It belongs to no thread, and is not reentrant, unlike {@link FencedLock}. Any number of
 * threads may use it.
 */
public final class Lock implements AutoCloseable {

  /** The time to live of a lock, unless another one is given. */
  public static final Duration USUAL_TIME_TO_LIVE = Duration.ofSeconds(10);

  private final AbstractApexClient client;
  private final String name;
  private final long token;
  private final Renewals renewals;
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  /** A ticket, which may still wait. */
  Lock(AbstractApexClient client, String name, long token, Renewals renewals) {
    this.client = client;
    this.name = name;
    this.token = token;
    this.renewals = renewals;
  }

  /** The key in which the server keeps the lock's queue. */
  public String name() {
    return name;
  }

  /** The fencing token: it is higher than that of each earlier holder of this lock. */
  public long token() {
    return token;
  }

  /** A client whose writes are applied only while this lock is held. */
  public ApexClient fenced() {
    return client.fenced(new Fence(name, token), renewals.era());
  }

  /**
   * Completes when the lock is gone without {@link #close}, or may be because no renewal was
   * confirmed in time. It is then not renewed any more. Callbacks may run on the client's own
   * thread.
   */
  public CompletableFuture<Void> lost() {
    return renewals.lost();
  }

  /**
   * Gives the lock to the next in line. If the cluster does not answer, the client goes on trying.
   */
  @Override
  public void close() {
    client.awaitEnd(closeAsync());
  }

  /** See {@link #close}. */
  public CompletableFuture<Void> closeAsync() {
    renewals.stop(); // before any allocation, so that the lock expires if the heap is full
    CompletableFuture<Void> released = renewals.release(new Transaction().dropTicket(name, token));
    closed.complete(null);
    return released;
  }

  /** Whether the lock is neither closed nor known to be lost. */
  boolean isHeld() {
    return renewals.isActive();
  }

  /** Completes when the lock is closed or lost. */
  CompletableFuture<?> ended() {
    return CompletableFuture.anyOf(closed, lost());
  }
}
