package io.apexkv.sim.mutants;

import java.util.List;
import java.util.Set;

/** Mutants of cross-partition transactions. Many are also bugs of {@code TwoPhaseCommit.tla}. */
final class TwoPhaseCommitMutants {

  private static final String STEPS = "commands.TxnStepRequests";
  private static final String RECOVERY = "txn.TxnRecovery";

  /** Contention, a full memory or an answer that a client drops is enough. */
  private static final Set<FaultFamily> NO_FAULT = Set.of();

  /** Almost any fault can depose a leader, lose a step, or make a replica load a snapshot. */
  private static final Set<FaultFamily> ANY_FAULT = Set.of(FaultFamily.values());

  static final List<Mutant> ALL =
      List.of(
          mutant(
              520,
              "write-ignores-intent",
              "A write changes a locked key.",
              NO_FAULT,
              Checker.BANK_TOTAL,
              edit("state.StateMachine", "&& records.hasIntents()", "&& false"),
              edit("route.Routes", "held.meetsLock(", "!needsRoom && held.meetsLock(")),
          mutant(
              521,
              "nobody-resolves",
              "No participant asks about an old intent or receipt.",
              ANY_FAULT,
              Checker.NOTHING_LEFT,
              edit(RECOVERY, "resolve(group.number(), part);", "")),
          mutant(
              522,
              "decision-not-resumed",
              "A new leader does not finish stored decisions.",
              ANY_FAULT,
              Checker.NOTHING_LEFT,
              edit(RECOVERY, "coordinator.resume(group, id, decision)", "{}")),
          mutant(
              523,
              "intent-times-out",
              "A participant releases an old intent, whatever its coordinator says.",
              NO_FAULT,
              Checker.BANK_TOTAL,
              edit(RECOVERY, "reply.code() == ClientAnswer.NOT_FOUND", "true")),
          mutant(
              524,
              "completes-early",
              "A decision is removed although one of its COMMITs has failed.",
              ANY_FAULT,
              Checker.BANK_TOTAL,
              edit("txn.CommitPhase", "reply.code() == ClientAnswer.ERROR", "false")),
          mutant(
              525,
              "intents-not-indexed",
              "The records in a loaded snapshot are not indexed.",
              ANY_FAULT,
              Checker.NOTHING_LEFT,
              edit("state.StateMachine", "records.reload();", ""),
              edit(
                  "state.TxnRecords",
                  "Objects.requireNonNull(parts.get(id))",
                  "Objects.requireNonNullElse(parts.get(id), new Part(id, 1, List.of(), 0))")),
          mutant(
                  526,
                  "commit-needs-memory",
                  "A full memory refuses COMMIT.",
                  NO_FAULT,
                  Checker.NOTHING_LEFT,
                  edit(
                      STEPS,
                      "growth.none()",
                      "step == TxnStep.COMMIT ? growth.item(MemoryDemand.Kind.VALUE, 1,"
                          + " maxValueBytes) : growth.none()"))
              .alsoIn("commit-in-a-full-memory")
              .rareSince("Memory stays full only without tables."),
          mutant(
              527,
              "newest-prepare-first",
              "A PREPARE passes those that wait for the same keys.",
              NO_FAULT,
              Checker.HOT_KEYS,
              edit(
                  "route.HeldRequests",
                  "line.requests.addLast(held);",
                  "if (isStep(request)) line.requests.addFirst(held); else"
                      + " line.requests.addLast(held);")),
          mutant(
              529,
              "resolves-while-running",
              "RESOLVE releases an intent of an attempt that still collects votes.",
              NO_FAULT,
              Checker.BANK_TOTAL,
              edit(STEPS, "step == TxnStep.RESOLVE && isRunning", "false")),
          mutant(
                  531,
                  "steps-not-synced",
                  "With unsafe durability, a step counts before it is on disk.",
                  Set.of(FaultFamily.CRASH, FaultFamily.POWER_LOSS),
                  Checker.BANK_TOTAL,
                  edit("raft.CommitRule", "&& !log.awaitsSync()", ""))
              .alsoIn("unsafe-steps-are-synced")
              .rareSince(
                  "Groups share a log, so they mostly lose their entries from the same moment on."),
          mutant(
              532,
              "read-ignores-intent",
              "A read returns the old value of a locked key.",
              NO_FAULT,
              Checker.SERIALIZABLE,
              edit("replica.ReadExecutor", "!records.hasIntents()", "true"),
              edit("route.Routes", "held.meetsLock(", "needsRoom && held.meetsLock(")),
          mutant(
              533,
              "locked-key-expires",
              "A tick removes a key between its PREPARE and its COMMIT.",
              NO_FAULT,
              Checker.SERIALIZABLE,
              edit(
                  "state.TxnRecords",
                  "millis = Math.min(millis, parts.valueAt(i).firstExpiryMillis);",
                  "")),
          mutant(
              534,
              "retry-decides-again",
              "The retry of a decided transaction gets a second decision.",
              NO_FAULT,
              Checker.SERIALIZABLE,
              edit(
                  "state.TxnStepEntries",
                  "admission != SessionTable.NEW || records.isDecided(command)",
                  "false"),
              edit("txn.TxnCoordinator", "earlier != null", "false")));

  private TwoPhaseCommitMutants() {}

  private static Edit edit(String kernelClass, String text, String replacement) {
    return new Edit("io.apexkv.kernel." + kernelClass, text, replacement);
  }

  private static Mutant mutant(
      int number,
      String name,
      String bug,
      Set<FaultFamily> families,
      Checker checker,
      Edit... edits) {
    String rule = "A transaction is atomic and isolated, and it ends (two-phase-commit.md).";
    return new Mutant(number, name, bug, rule, List.of(edits), families, checker);
  }
}
