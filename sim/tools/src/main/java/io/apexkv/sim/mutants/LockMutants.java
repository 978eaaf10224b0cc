package io.apexkv.sim.mutants;

import java.util.List;
import java.util.Set;

/** Bugs of locks and leases. Their clients are careless by themselves, so none needs a fault. */
final class LockMutants {

  private static final String DRAFT = "io.apexkv.kernel.state.Draft";
  private static final String DRAFT_LEASES = "io.apexkv.kernel.state.DraftLeases";
  private static final String LEASE = "io.apexkv.kernel.state.LeaseKeys";
  private static final String QUEUE = "io.apexkv.kernel.wire.LockQueue";

  private static final Mutant WAITER_PASSES_THE_FENCE =
      new Mutant(
          140,
          "waiter-passes-the-fence",
          "A write is applied if its token is anywhere in the queue of the lock.",
          "A lock has one holder (locks.md).",
          List.of(new Edit(DRAFT, "queue.holder() == named", "queue.placeOf(named) >= 0")),
          Set.of(),
          Checker.SERIALIZABLE);

  private static final Mutant OLD_TOKEN_PASSES_THE_FENCE =
      new Mutant(
          141,
          "old-token-passes-the-fence",
          "A write is applied if its token is not above that of the holder.",
          "No write with an old token is applied (locks.md).",
          List.of(new Edit(DRAFT, "queue.holder() == named", "queue.holder() >= named")),
          Set.of(),
          Checker.SERIALIZABLE);

  private static final Mutant EXPIRED_TICKET_STAYS =
      new Mutant(
          142,
          "expired-ticket-stays",
          "A ticket that has expired counts as long as a later one keeps the key alive.",
          "A lock that is not renewed goes to the next in line (locks.md).",
          List.of(new Edit(QUEUE, "expiries[count] > nowMillis ? 1 : 0", "1")),
          Set.of(),
          Checker.SERIALIZABLE);

  private static final Mutant LAST_TICKET_JUMPS_THE_QUEUE =
      new Mutant(
          143,
          "last-ticket-jumps-the-queue",
          "The last ticket takes the place of one that is removed.",
          "A lock is granted in the order of the requests (locks.md).",
          List.of(
              new Edit(
                  QUEUE,
                  "    count--;\n",
                  "count--; if (place < count) { tokens[place] = tokens[count]; timesToLive[place]"
                      + " = timesToLive[count]; expiries[place] = expiries[count]; return; }\n")),
          Set.of(),
          Checker.SERIALIZABLE);

  private static final Mutant RENEWAL_FORGETS_KEYS =
      new Mutant(
          144,
          "renewal-forgets-keys",
          "RENEW gives the new time to live to the first key of a lease only.",
          "All keys of a lease end together (leases.md).",
          List.of(
              new Edit(
                  LEASE,
                  "key.keyLength(), newEnd)",
                  "key.keyLength(), steps.keys() == 0 ? newEnd : key.expiryField())")),
          Set.of(),
          Checker.SERIALIZABLE);

  private static final Mutant LATER_LEASE_PASSES_FOR_EARLIER =
      new Mutant(
          145,
          "later-lease-passes-for-earlier",
          "A guard accepts any lease that has the name now, whatever its id.",
          "A lease that has ended stays ended (leases.md).",
          List.of(new Edit(DRAFT_LEASES, "(named == 0 || named == guarded)", "true")),
          Set.of(),
          Checker.SERIALIZABLE);

  private static final Mutant APPEND_LEAVES_ITS_LEASE =
      new Mutant(
          146,
          "append-leaves-its-lease",
          "After APPEND a key keeps its time to live, but does not belong to its lease.",
          "Only PUT, CAS, EXPIRE and PERSIST take a key out of its lease (leases.md).",
          List.of(
              new Edit(
                  DRAFT,
                  "keptBytes, keptExpiry(isPresent), keptLease(isPresent));",
                  "keptBytes, keptExpiry(isPresent), 0);")),
          Set.of(),
          Checker.SERIALIZABLE);

  /** What the kernel did until a review found it. */
  private static final Mutant GUARD_READS_THE_LAST_DRAFT =
      new Mutant(
          147,
          "guard-reads-the-last-draft",
          "A guard behind a comparison of the same key finds what an earlier transaction left.",
          "An entry contains everything that its result depends on (disk-format.md).",
          List.of(
              new Edit(
                  DRAFT,
                  "itemAfter[i] = UNCHANGED;",
                  "itemAfter[i] = itemAfter[i] == ABSENT ? ABSENT : UNCHANGED;")),
          Set.of(),
          Checker.SERIALIZABLE);

  static final List<Mutant> ALL =
      List.of(
          WAITER_PASSES_THE_FENCE,
          OLD_TOKEN_PASSES_THE_FENCE,
          EXPIRED_TICKET_STAYS,
          LAST_TICKET_JUMPS_THE_QUEUE,
          RENEWAL_FORGETS_KEYS,
          LATER_LEASE_PASSES_FOR_EARLIER,
          APPEND_LEAVES_ITS_LEASE,
          GUARD_READS_THE_LAST_DRAFT);

  private LockMutants() {}
}
