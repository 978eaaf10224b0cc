package io.apexkv.kernel.session;

import io.apexkv.kernel.base.Streams;
import io.apexkv.kernel.wire.LockQueue;
import java.util.ArrayList;
import java.util.List;

/**
 * The progress of a TTL reset that takes several entries. It is replicated state, which snapshots
 * save with the sessions.
 *
 * @param outages the outages that some lease or lock may not reflect yet, oldest first
 * @param doneMillis the keys that expire by this log time are reset
 */
public record PendingTtlReset(List<Outage> outages, long doneMillis) {

  public static final PendingTtlReset NONE = new PendingTtlReset(List.of(), 0);

  private static final int PURPOSE_DIGEST = 0x771;

  /** The log times of the entries before and after an outage. */
  public record Outage(long startMillis, long endMillis) {}

  public boolean isEmpty() {
    return outages.isEmpty();
  }

  /** Adds an outage, which restarts the reset. Adjacent outages are merged. */
  public PendingTtlReset plus(long startMillis, long endMillis) {
    List<Outage> all = new ArrayList<>(outages);
    boolean isAdjacent = !isEmpty() && all.getLast().endMillis == startMillis;
    all.add(new Outage(isAdjacent ? all.removeLast().startMillis : startMillis, endMillis));
    return new PendingTtlReset(List.copyOf(all), startMillis);
  }

  public PendingTtlReset doneUntil(long millis) {
    return new PendingTtlReset(outages, millis);
  }

  /** Resets a lock's tickets, idempotently; returns whether any has changed. */
  public boolean applyTo(LockQueue queue) {
    boolean isChanged = false;
    for (Outage outage : outages) {
      isChanged |= queue.renewAll(outage.startMillis, outage.endMillis);
    }
    return isChanged;
  }

  /** 0 if no reset is pending. */
  long digest() {
    long digest = 0;
    for (Outage outage : outages) {
      digest =
          Streams.draw(digest, PURPOSE_DIGEST, outage.startMillis, outage.endMillis, doneMillis);
    }
    return digest;
  }
}
