package io.apexkv.sim.mutants;

import java.util.List;
import java.util.Set;

/** Mutants of TTL handling: keys expire too early, too late, or not for every request. */
final class ExpiryMutants {

  private static final String TICKS = "io.apexkv.kernel.replica.ExpiryTicks";
  private static final String REAL_TIME = "io.apexkv.kernel.raft.LogTimeSync";
  private static final String DUE = "io.apexkv.kernel.state.DueKeys";
  private static final String DRAFT = "io.apexkv.kernel.state.Draft";

  private static final Mutant READ_WAITS_FOR_NO_TICK =
      new Mutant(
          115,
          "read-waits-for-no-tick",
          "A leader serves a read of a key that is due without waiting for an entry that lets it"
              + " expire.",
          "A GET of a due key waits for it (expiry.md).",
          List.of(new Edit(TICKS, "neededMillis > sessions.logTimeMillis()", "false")),
          Set.of(),
          Checker.SERIALIZABLE);

  private static final Mutant REPLICA_READS_DUE_KEY =
      new Mutant(
          116,
          "replica-reads-due-key",
          "A leader gives a replica a read index at which due keys have not expired yet.",
          "A read at a replica is as fresh as one at the leader (expiry.md).",
          List.of(new Edit(TICKS, "read.isQuestion() ? nowMillis : 0", "0")),
          Set.of(),
          Checker.SERIALIZABLE);

  private static final Mutant PLAIN_WRITE_SEES_DUE_KEY =
      new Mutant(
          117,
          "plain-write-sees-due-key",
          "PUT, DEL and CAS find a key that has expired, until its memory is freed.",
          "From its expiry time on, a key is absent for every entry (expiry.md).",
          List.of(
              new Edit(
                  DUE,
                  "&& item.expiresAtMillis() <= logTimeMillis) {\n      engine.delete",
                  "&& false) { engine.delete")),
          Set.of(),
          Checker.SERIALIZABLE);

  private static final Mutant APPEND_ENDS_EXPIRY =
      new Mutant(
          118,
          "append-ends-expiry",
          "APPEND and INCR remove the time to live of their key.",
          "Only PUT, CAS and PERSIST remove a time to live (expiry.md).",
          List.of(
              new Edit(DRAFT, "isPresent ? current.expiryField() : Items.NEVER", "Items.NEVER")),
          Set.of(),
          Checker.SERIALIZABLE);

  private static final Mutant TICK_REMOVES_EARLY =
      new Mutant(
          119,
          "tick-removes-early",
          "An empty entry also removes keys that are due within the next second.",
          "No key expires before its time (expiry.md).",
          List.of(
              new Edit(
                  "io.apexkv.kernel.state.DueKeys",
                  "openDue(toMillis)",
                  "openDue(toMillis + 1000)")),
          Set.of(),
          Checker.SERIALIZABLE);

  private static final Mutant DOWNTIME_STANDS_STILL =
      new Mutant(
              200,
              "downtime-stands-still",
              "Log time stands still while all nodes are down, as it does below level 2.",
              "A time to live runs through every downtime (expiry.md).",
              List.of(
                  new Edit(
                      "io.apexkv.kernel.node.ClockOffsetSaver", "&& !skipsDowntime", "&& false")),
              Set.of(FaultFamily.POWER_LOSS),
              Checker.TIME_TO_LIVE)
          .alsoIn("keys-expire-in-a-downtime");

  private static final Mutant LOG_TIME_FOLLOWS_WALL =
      new Mutant(
          201,
          "log-time-follows-wall",
          "Log time runs up to a tenth faster or slower to meet the wall clock, as it does below"
              + " level 2.",
          "Running nodes count monotonic time (expiry.md).",
          List.of(new Edit(REAL_TIME, "clock.count(", "clock.stamp(")),
          Set.of(FaultFamily.POWER_LOSS),
          Checker.TIME_TO_LIVE);

  private static final Mutant FASTEST_CLOCK_DECIDES =
      new Mutant(
              202,
              "fastest-clock-decides",
              "A new leader takes the longest downtime that any voter tells.",
              "One wrong clock ends no key (expiry.md).",
              List.of(
                  new Edit(
                      REAL_TIME,
                      "foundMillis = agreedMillis(nowNanos);",
                      "foundMillis = readingMillis(nowNanos); for (Replica other :"
                          + " replicas.others()) { foundMillis = Math.max(foundMillis,"
                          + " readingOf(other, nowNanos)); }")),
              Set.of(FaultFamily.POWER_LOSS, FaultFamily.CLOCK),
              Checker.TIME_TO_LIVE)
          .alsoIn("keys-expire-in-a-downtime");

  private static final Mutant OUTAGE_ENDS_LEASES =
      new Mutant(
              203,
              "outage-ends-leases",
              "A new leader gives leases and locks no fresh time.",
              "Leases and locks get fresh time after an outage (leases.md).",
              List.of(
                  new Edit(
                      "io.apexkv.kernel.state.TtlReset",
                      "task.begin(step::visit)",
                      "task.begin(_ -> {})")),
              Set.of(FaultFamily.POWER_LOSS),
              Checker.TIME_TO_LIVE)
          .alsoIn("keys-expire-in-a-downtime");

  private static final Mutant RESET_STOPS_EARLY =
      new Mutant(
              460,
              "reset-stops-early",
              "A TTL reset ends with its first step, and skips the later leases and locks.",
              "Leases and locks get fresh time after an outage (leases.md).",
              List.of(
                  new Edit(
                      "io.apexkv.kernel.state.TtlReset",
                      "sessions.setPendingTtlReset(reset.doneUntil(item.expiresAtMillis() - 1));",
                      "")),
              Set.of(FaultFamily.POWER_LOSS),
              Checker.TIME_TO_LIVE)
          .alsoIn("ttl-reset-in-steps")
          .rareSince("An outage must end just before a lease or lock would expire.");

  static final List<Mutant> ALL =
      List.of(
          READ_WAITS_FOR_NO_TICK,
          REPLICA_READS_DUE_KEY,
          PLAIN_WRITE_SEES_DUE_KEY,
          APPEND_ENDS_EXPIRY,
          TICK_REMOVES_EARLY,
          DOWNTIME_STANDS_STILL,
          LOG_TIME_FOLLOWS_WALL,
          FASTEST_CLOCK_DECIDES,
          OUTAGE_ENDS_LEASES,
          RESET_STOPS_EARLY);

  private ExpiryMutants() {}
}
