package io.apexkv.sim.mutants;

import static io.apexkv.sim.mutants.ElectionMutants.WHAT_CHANGES_LEADERS;
import static io.apexkv.sim.mutants.FaultFamily.CRASH;
import static io.apexkv.sim.mutants.FaultFamily.POWER_LOSS;

import java.util.List;
import java.util.Set;

/** Bugs of this project's prototypes, each planted in today's kernel. */
final class PrototypeMutants {

  private static final String HARD_STATE = "io.apexkv.kernel.raft.HardState";
  private static final String COUNTS_AS_DURABLE = "\n    staged();\n    durable();";

  private static final Mutant ACK_BEFORE_QUORUM =
      new Mutant(
          101,
          "ack-before-quorum",
          "A leader commits and acknowledges writes that are on its own disk alone, and serves"
              + " reads without asking a majority. (If it did so only for writes, they would"
              + " overtake reads on a connection, and clients would see that without any fault.)",
          "Raft, 5.3: an entry is committed once a majority has it.",
          List.of(
              new Edit(
                  "io.apexkv.kernel.raft.Replication",
                  "reachedByMajority(voter -> voter.heldIndex);",
                  "reachedByMajority(voter -> log.durableIndex());"),
              ReadMutants.ASKS_NOBODY),
          WHAT_CHANGES_LEADERS,
          Checker.DURABILITY);

  private static final Mutant SERVES_AFTER_DEPOSITION =
      new Mutant(
          102,
          "serves-after-deposition",
          "A leader that learns of a newer leader answers its waiting reads from its own state.",
          "Raft, section 8; thesis, 6.4: a read is served after a majority confirmed its leader, or"
              + " not at all.",
          List.of(
              new Edit(
                  "io.apexkv.kernel.replica.GroupReads",
                  "failRead(slot, rerouter);",
                  "      turns.serve(slot);")),
          WHAT_CHANGES_LEADERS,
          Checker.LINEARIZABLE);

  private static final Mutant TORN_TAIL_IGNORED =
      new Mutant(
          103,
          "torn-tail-ignored",
          "After a torn write, the log continues behind the torn part, where no recovery finds it."
              + " All later entries are acknowledged but not durable.",
          "docs/reference/disk-format.md: a batch begins where the last intact one ends.",
          List.of(
              new Edit(
                  "io.apexkv.kernel.store.wal.Wal",
                  "recoverySink.tornTailCut(segments.file(segment).id(), last.end());",
                  "recoverySink.tornTailCut(segments.file(segment).id(), last.end());\n"
                      + "      last.set(\n"
                      + "          last.sequence, last.segment, last.offset, last.bytes +"
                      + " Sectors.BLOCK_BYTES);")),
          Set.of(CRASH, POWER_LOSS),
          Checker.DURABILITY);

  private static final Mutant VOTES_IN_MEMORY =
      new Mutant(
          104,
          "votes-in-memory",
          "Votes for others, and their terms, are in memory only. After a restart, a node knows"
              + " only the term of its last log entry, and votes again. (If the term were on disk,"
              + " it would hide the lost vote: a node that has seen a term gives no pre-vote for"
              + " it.)",
          "Raft, figure 2: currentTerm and votedFor are persistent state.",
          List.of(
              new Edit(
                  "io.apexkv.kernel.raft.Elections",
                  "hardState.vote(candidate.id());",
                  "hardState.vote(candidate.id());\n"
                      + "      hardState.staged();\n      hardState.durable();"),
              new Edit(
                  HARD_STATE,
                  "term = laterTerm;\n    votedFor = NOBODY;",
                  "term = laterTerm;\n    votedFor = NOBODY;" + COUNTS_AS_DURABLE),
              new Edit(
                  "io.apexkv.kernel.raft.Group",
                  "    invariants.begin(view);",
                  "    hardState.recover(log.lastTerm(), HardState.NOBODY);\n"
                      + "    invariants.begin(view);")),
          Set.of(), // the check of durability reads the log as if after a crash
          Checker.ONE_LEADER);

  static final List<Mutant> ALL =
      List.of(ACK_BEFORE_QUORUM, SERVES_AFTER_DEPOSITION, TORN_TAIL_IGNORED, VOTES_IN_MEMORY);

  private PrototypeMutants() {}
}
