package io.apexkv.http;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.access.FairShareTracker;
import io.apexkv.server.access.RemoteCaller;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Limits how many requests may do something at a time that takes much heap. Callers that wait take
 * turns. One that waits for a second closes a connection of the largest {@linkplain
 * FairShareTracker share}.
 */
final class Quota {

  private static final int WAIT_SECONDS = 3;

  private final String limit;

  // Guarded by this.
  private int freePlaces;
  private final FairShareTracker<Claim> holders = new FairShareTracker<>();
  private final SequencedMap<RemoteCaller, SequencedSet<Claim>> waiting = new LinkedHashMap<>();

  Quota(int most, String what) {
    freePlaces = most;
    limit = most + " " + what;
  }

  /** A claim that holds nothing yet. */
  Claim claim(HttpConnection connection) {
    return claim(connection, 1);
  }

  /** The same for a request that counts as several. It must not wait. */
  Claim claim(HttpConnection connection, int places) {
    return new Claim(connection, places);
  }

  private synchronized boolean grant(Claim claim) {
    if (!claim.held && claim.places <= freePlaces) {
      freePlaces -= claim.places;
      holders.add(claim.caller, claim, claim.places);
      claim.held = true;
    }
    return claim.held;
  }

  private synchronized boolean grantOrQueue(Claim claim) {
    if (!grant(claim)) {
      waiting.computeIfAbsent(claim.caller, _ -> new LinkedHashSet<>()).add(claim);
    }
    return claim.held;
  }

  private synchronized void leaveQueue(Claim claim) {
    SequencedSet<Claim> queue = waiting.get(claim.caller);
    if (queue != null && queue.remove(claim) && queue.isEmpty()) {
      waiting.remove(claim.caller);
    }
  }

  private synchronized void release(Claim claim) {
    claim.held = false;
    freePlaces += claim.places;
    holders.remove(claim);
    while (!waiting.isEmpty() && grant(waiting.firstEntry().getValue().getFirst())) {
      Map.Entry<RemoteCaller, SequencedSet<Claim>> served = waiting.pollFirstEntry();
      served.getValue().removeFirst().turn.release();
      if (!served.getValue().isEmpty()) {
        waiting.putLast(served.getKey(), served.getValue());
      }
    }
  }

  private synchronized @Nullable HttpConnection yieldingTo(Claim claim) {
    Claim other = claim.held ? null : holders.victimFor(claim.caller, claim.places);
    if (other == null) {
      return null;
    }
    holders.remove(other); // so that nobody chooses it again while it ends
    return other.connection;
  }

  /** Of one request. Closing it gives back what it holds. */
  final class Claim implements AutoCloseable {
    private final HttpConnection connection;
    private final RemoteCaller caller;
    private final int places;
    private final Semaphore turn = new Semaphore(0);
    private volatile boolean held;

    private Claim(HttpConnection connection, int places) {
      this.connection = connection;
      this.places = places;
      caller = connection.caller();
    }

    HttpConnection connection() {
      return connection;
    }

    boolean isHeld() {
      return held;
    }

    boolean tryTake() {
      return grant(this);
    }

    /** A connection that has to be closed for this claim; null if none has to. */
    @Nullable
    HttpConnection rival() {
      return yieldingTo(this);
    }

    void take() throws HttpRefusal {
      if (!grantOrQueue(this)) {
        awaitTurn();
      }
      takeAtOnce();
    }

    private void awaitTurn() {
      try {
        int seconds = 0;
        while (!turn.tryAcquire(1, TimeUnit.SECONDS) && ++seconds < WAIT_SECONDS) {
          HttpConnection rival = rival();
          if (rival != null) {
            rival.abort();
          }
        }
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
      } finally {
        leaveQueue(this);
      }
    }

    private void takeAtOnce() throws HttpRefusal {
      if (!tryTake()) {
        throw new HttpRefusal(
            503,
            "BUSY",
            "This node is at its limit of "
                + limit
                + " at a time. Try again, or ask another node.");
      }
    }

    @Override
    public void close() {
      if (held) {
        release(this);
      }
    }
  }
}
