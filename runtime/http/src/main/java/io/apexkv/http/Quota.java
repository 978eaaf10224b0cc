package io.apexkv.http;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Limits how many requests may do something at a time that takes much heap. */
final class Quota {

  private static final int WAIT_SECONDS = 3;

  private final Semaphore free;
  private final String limit;

  Quota(int most, String what) {
    free = new Semaphore(most, true);
    limit = most + " " + what;
  }

  /** A claim that holds nothing yet. */
  Claim claim() {
    return claim(1);
  }

  /** The same for a request that counts as several. */
  Claim claim(int places) {
    return new Claim(places);
  }

  /** Of one request. Closing it gives back what it holds. */
  final class Claim implements AutoCloseable {
    private final int places;
    private boolean held;

    private Claim(int places) {
      this.places = places;
    }

    boolean isHeld() {
      return held;
    }

    boolean tryTake() {
      held = held || free.tryAcquire(places);
      return held;
    }

    void take() throws HttpRefusal {
      try {
        held = held || free.tryAcquire(places, WAIT_SECONDS, TimeUnit.SECONDS);
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
      }
      takeAtOnce();
    }

    void takeAtOnce() throws HttpRefusal {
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
        held = false;
        free.release(places);
      }
    }
  }
}
