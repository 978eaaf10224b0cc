package io.apexkv.sim.feature.revisions;

import io.apexkv.sim.feature.Scene;
import io.apexkv.sim.plan.Plan;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What clients have learned of the leases of one keyspace. An id may be granted again, but always
 * with the same time to live. Times are the world's, so a downtime takes nothing from a lease.
 */
final class LeaseLedger {
  private static final long NEVER = Long.MAX_VALUE;

  /** A leader's clock may be 5 % fast. */
  private static final long LEAST_NANOS_A_MILLI = 950_000;

  /** Log time has whole milliseconds. */
  private static final long ROUNDING_MILLIS = 2;

  /** Something held at a moment between two times, when the keyspace had this revision. */
  record Fact(long fromNanos, long untilNanos, long revision) {
    boolean isBefore(Fact other) {
      return untilNanos < other.fromNanos || revision < other.revision;
    }
  }

  /** A grant or revocation. Until it is answered, it may take effect at any time. */
  static final class Order {
    private final long fromNanos;
    private long untilNanos = NEVER;

    private Order(long fromNanos) {
      this.fromNanos = fromNanos;
    }

    void answered(long nowNanos) {
      untilNanos = nowNanos;
    }

    void failed() {
      untilNanos = -1;
    }

    private boolean mayLieBetween(Fact earlier, Fact later) {
      return untilNanos >= earlier.fromNanos && fromNanos <= later.untilNanos;
    }
  }

  private static final class Life {
    long millis;
    final List<Order> grants = new ArrayList<>();
    final List<Order> revocations = new ArrayList<>();
    final List<Fact> renewed = new ArrayList<>();
    final List<Fact> alive = new ArrayList<>();
    final List<Fact> gone = new ArrayList<>();
  }

  private final Scene scene;
  private final RevisionModel model;
  private final TreeMap<Long, Life> lives = new TreeMap<>();
  private final List<Long> granted = new ArrayList<>();
  private final TreeSet<Long> electionNanos = new TreeSet<>();

  LeaseLedger(Scene scene, RevisionModel model) {
    this.scene = scene;
    this.model = model;
  }

  /** So much log time takes at least this long. */
  static long leastNanos(long millis) {
    return (millis - ROUNDING_MILLIS) * LEAST_NANOS_A_MILLI;
  }

  /** The ids that were told, the oldest first. */
  List<Long> granted() {
    return granted;
  }

  long millisOf(long id) {
    return life(id).millis;
  }

  Order granting(long id) {
    return order(life(id).grants);
  }

  Order revoking(long id) {
    return order(life(id).revocations);
  }

  private Order order(List<Order> orders) {
    orders.add(new Order(scene.world().nowNanos()));
    return orders.getLast();
  }

  void granted(long id, long millis, Fact fact) {
    granted.add(id);
    life(id).millis = millis;
    renewed(id, fact);
  }

  void renewed(long id, Fact fact) {
    life(id).renewed.add(fact);
    alive(id, fact);
  }

  void alive(long id, Fact fact) {
    life(id).alive.add(fact);
  }

  void gone(long id, Fact fact) {
    life(id).gone.add(fact);
  }

  /** A list of all leases has these. */
  void onlyAlive(List<Long> ids, Fact fact) {
    lives.forEach(
        (id, life) -> {
          if (id != 0) {
            (ids.contains(id) ? life.alive : life.gone).add(fact);
          }
        });
  }

  /** Its keys went in a revision, of which a client knew at this time. */
  void endedAt(long id, long revision, long knownNanos) {
    gone(id, new Fact(0, knownNanos, revision));
    if (life(id).revocations.isEmpty()) {
      scene.world().mark(RevisionFeature.LEASE_EXPIRED);
    }
  }

  /** From now on, only this leader or a later one can serve. */
  void elected() {
    electionNanos.add(scene.world().nowNanos());
  }

  private Life life(long id) {
    return lives.computeIfAbsent(id, _ -> new Life());
  }

  void judge() {
    lives.forEach((id, life) -> life.gone.forEach(gone -> judge(id, life, gone)));
  }

  private void judge(long id, Life life, Fact gone) {
    require(
        !model.has(gone.revision) || model.keysOfLease(id, gone.revision).isEmpty(),
        id,
        gone,
        "still has keys");
    for (Fact renewed : life.renewed) {
      require(
          !isEarly(life, renewed, renewed.fromNanos, gone),
          id,
          gone,
          "was renewed at " + Plan.seconds(renewed.fromNanos));
    }
    for (Fact alive : life.alive) {
      Long elected = electionNanos.lower(alive.fromNanos);
      if (elected != null) {
        require(
            !isEarly(life, alive, elected, gone),
            id,
            gone,
            "has outlived the election at " + Plan.seconds(elected));
      }
      require(
          !gone.isBefore(alive)
              || life.grants.stream().anyMatch(grant -> grant.mayLieBetween(gone, alive)),
          id,
          gone,
          "is back at revision " + alive.revision);
    }
  }

  private static boolean isEarly(Life life, Fact alive, long sinceNanos, Fact gone) {
    return alive.isBefore(gone)
        && gone.untilNanos < sinceNanos + leastNanos(life.millis)
        && life.revocations.stream().noneMatch(order -> order.mayLieBetween(alive, gone));
  }

  private void require(boolean holds, long id, Fact gone, String but) {
    RevisionCheck.LEASE_ENDS.require(
        scene,
        holds,
        () ->
            ("lease " + id + " of " + millisOf(id) + " ms is gone at revision " + gone.revision)
                + (" and " + Plan.seconds(gone.untilNanos) + ", but it " + but));
  }
}
