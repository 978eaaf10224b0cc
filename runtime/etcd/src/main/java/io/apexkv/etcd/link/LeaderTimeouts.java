package io.apexkv.etcd.link;

import com.google.common.collect.Comparators;
import io.apexkv.kernel.Timing;
import java.time.Duration;

/**
 * How long an endpoint tolerates a cluster without a leader. As in etcd, the limits follow the
 * election timeout. None is shorter than an endpoint needs to find a new leader by polling.
 *
 * <p>They count from the leader's last response. etcd counts from the start of the election, which
 * is one to two election timeouts later.
 */
public record LeaderTimeouts(Duration election) {

  /** For one request, with its retries. This is etcd's formula. */
  public Duration request() {
    return atLeast(2, 2).plusSeconds(5);
  }

  /** Until probes fail, and new calls that require a leader. */
  public Duration leader() {
    return atLeast(3, 2);
  }

  /** Until open streams end that require a leader. They outlast an ordinary election. */
  public Duration streams() {
    return atLeast(3, 4);
  }

  /** Until the user table is so old that calls wait for a newer one. A revocation outwaits it. */
  public Duration freshUsers() {
    return Duration.ofNanos(Timing.userGraceNanos(election.toNanos()));
  }

  /** Until the user table is so old that calls are refused without a wait. */
  public Duration users() {
    return atLeast(10, 10);
  }

  /** The shortest TTL of a lease. This is etcd's formula. */
  public long minLeaseSeconds() {
    return Math.max(2, Math.ceilDiv(election.toMillis() * 3 / 2, 1000));
  }

  private Duration atLeast(int seconds, int elections) {
    return Comparators.max(Duration.ofSeconds(seconds), election.multipliedBy(elections));
  }
}
