package io.apexkv.client.core;

import io.apexkv.kernel.base.Nullable;

/**
 * An open session of one group: numbers commands and knows which of them are unsettled (Raft,
 * section 8; Ongaro's thesis, 6.3).
 *
 * <p>A number is settled when its command has an outcome, even UNKNOWN: then nobody will ask for
 * its answer again. Once a command with a {@code lowestUnanswered} above n was applied, no late
 * copy of command n can be applied any more. Until then it can, which UNKNOWN allows.
 */
final class Session {

  private static final int MIN_LIMIT = 64;

  /** The quota of cached results has space for this much in every session. */
  private static final int SHORT_RESULTS_BYTES = 2048;

  private final long id;
  private final int window;
  private final long timeToLiveNanos;

  /**
   * Unsettled calls of the numbers from {@link #lowest} to {@link #next} - 1, each at its number
   * modulo the length; null is settled. It grows with use, up to the window.
   */
  private @Nullable Call[] calls = new @Nullable Call[1];

  private long lowest = 1;
  private long next = 1;

  /** No later than the last use that the group is known to have noticed. */
  private long usedNanos;

  /** The congestion window: how much of {@link #window} it uses now. */
  private int limit;

  /** How long the last answered sending took. */
  private long latencyNanos;

  /** At least the bytes of the received results that the group still caches. */
  private long cachedBytes;

  /**
   * @param openedNanos when the request that opened it was sent
   */
  Session(long id, int window, long timeToLiveNanos, long openedNanos) {
    this.id = id;
    this.window = window;
    this.limit = window;
    this.timeToLiveNanos = timeToLiveNanos;
    this.usedNanos = openedNanos;
  }

  long id() {
    return id;
  }

  /** No number below it is waited for; it never goes back. */
  long lowestUnanswered() {
    return lowest;
  }

  /** Whether one more command fits the window. */
  boolean hasRoom() {
    return next - lowest < limit;
  }

  boolean isIdle() {
    return lowest == next;
  }

  /** Whether the group caches long results that no pending command will confirm. */
  boolean pinsResults() {
    return isIdle() && cachedBytes > SHORT_RESULTS_BYTES;
  }

  /** Whether half of its time to live has passed unused, so that it is not to be trusted. */
  boolean isStale(long nowNanos) {
    return nowNanos - usedNanos >= timeToLiveNanos / 2;
  }

  /** Gives a call the next number. There must be room. */
  void number(Call call) {
    if (next - lowest == calls.length) {
      grow();
    }
    cachedBytes = isIdle() ? 0 : cachedBytes; // it confirms all earlier results
    call.session = this;
    call.number = next++;
    calls[place(call.number)] = call;
  }

  /**
   * A call got its answer from the group, which noticed a use after its first sending: not after
   * its last one, since a repetition that gets an old answer is no use.
   */
  void used(Call call, int resultBytes, long nowNanos) {
    cachedBytes += resultBytes;
    latencyNanos = nowNanos - call.sentNanos;
    usedNanos = Math.max(usedNanos, call.firstSentNanos);
  }

  /**
   * Adapts the congestion window to a command that has just ended. While commands are slow, none
   * replaces them. So a backlog waits in the client, and not where its writes would become UNKNOWN.
   */
  void adaptLimit(boolean wasSlow) {
    long wanted = wasSlow ? Math.min(limit, next - lowest) : limit + 1;
    limit = (int) Math.min(window, Math.max(MIN_LIMIT, wanted));
  }

  /** Takes the next write to send from a queue; under overload, one that can finish in time. */
  @Nullable
  Call pollFrom(CallQueue queued, long nowNanos) {
    return queued.pollViable(limit, nowNanos + 2 * latencyNanos);
  }

  /** Passes a call's unsettled number to another call. */
  void transfer(Call source, Call target) {
    target.session = this;
    target.group = source.group;
    target.number = source.number;
    target.firstSentNanos = source.firstSentNanos;
    target.doubt = true;
    calls[place(source.number)] = target;
    source.session = null;
  }

  /** A call has its outcome. */
  void settle(Call call) {
    calls[place(call.number)] = null;
    while (lowest < next && calls[place(lowest)] == null) {
      lowest++;
    }
  }

  private void grow() {
    @Nullable Call[] more = new @Nullable Call[Math.min(window, 2 * calls.length)];
    for (long number = lowest; number < next; number++) {
      more[(int) (number % more.length)] = calls[place(number)];
    }
    calls = more;
  }

  private int place(long number) {
    return (int) (number % calls.length);
  }
}
