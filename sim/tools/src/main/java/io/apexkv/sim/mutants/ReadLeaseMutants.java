package io.apexkv.sim.mutants;

import static io.apexkv.sim.mutants.ElectionMutants.WHAT_CHANGES_LEADERS;

import java.util.List;
import java.util.Set;

/** Mutants of leader leases for reads: another leader is elected while a lease is valid. */
final class ReadLeaseMutants {

  private static final String RAFT = "io.apexkv.kernel.raft.";

  /** Few plans ask for leases, so these bugs are planted in a kernel that always uses them. */
  private static final Edit[] ALWAYS = {
    new Edit(RAFT + "ReadLease", "== ReadLeaseMode.USED", "!= null"),
    new Edit(RAFT + "Standing", "!= ReadLeaseMode.NONE", "!= null")
  };

  private static final Mutant LEASE_OUTLASTS_PROMISE =
      new Mutant(
              280,
              "lease-outlasts-promise",
              "A lease is twice as long as the promises of the followers.",
              "Thesis, 6.4.1: the lease ends before any of the majority may vote again.",
              List.of(
                  new Edit(
                      RAFT + "ReadLease", "LeasePromise.NANOS / 5 * 4", "LeasePromise.NANOS * 2")),
              Set.of(),
              Checker.SOLE_LEASE)
          .on(ALWAYS)
          .alsoIn("lease-ends-before-the-election");

  private static final Mutant CLOSING_ENDS_PROMISE =
      new Mutant(
              281,
              "closing-ends-promise",
              "A follower takes a closed connection for the leader's death, and forgets its"
                  + " promise.",
              "A leader whose connections have closed may still live, and serve reads.",
              List.of(
                  new Edit(
                      RAFT + "Standing",
                      "wasDisconnected = true;",
                      "wasDisconnected = true; promise.release();")),
              WHAT_CHANGES_LEADERS,
              Checker.SOLE_LEASE)
          .on(ALWAYS);

  private static final Mutant RESTART_ENDS_PROMISE =
      new Mutant(
              282,
              "restart-ends-promise",
              "A node votes right after its start, although it may have given a promise before.",
              "Thesis, 6.4.1: a promise is a duration, and outlasts the process that gave it.",
              List.of(new Edit(RAFT + "Standing", "promise.give(nowNanos);", "promise.release();")),
              WHAT_CHANGES_LEADERS,
              Checker.SOLE_LEASE)
          .on(ALWAYS)
          .alsoIn("promise-outlasts-a-restart")
          .rareSince(
              "A voter must restart, and vote in an election, within 80 ms of a read at a leader"
                  + " that still runs.");

  private static final Mutant LEASE_OUTLASTS_HAND_OVER =
      new Mutant(
              283,
              "lease-outlasts-hand-over",
              "A leader agrees to a takeover, and keeps its lease.",
              "Thesis, 6.4.1: a leader lets its lease expire before it transfers leadership.",
              List.of(new Edit(RAFT + "LeadershipTransfer", "readIndex.lease().giveUp();", "")),
              WHAT_CHANGES_LEADERS,
              Checker.SOLE_LEASE)
          .on(ALWAYS)
          .alsoIn("hand-over-ends-the-lease");

  static final List<Mutant> ALL =
      List.of(
          LEASE_OUTLASTS_PROMISE,
          CLOSING_ENDS_PROMISE,
          RESTART_ENDS_PROMISE,
          LEASE_OUTLASTS_HAND_OVER);

  private ReadLeaseMutants() {}
}
