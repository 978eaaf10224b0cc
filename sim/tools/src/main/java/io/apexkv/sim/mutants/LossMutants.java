package io.apexkv.sim.mutants;

import java.util.List;
import java.util.Set;

/** Bugs of nodes that have lost something, or hear somebody who has. */
final class LossMutants {

  private static final Mutant OLD_DISK_WELCOME =
      new Mutant(
              71,
              "old-disk-welcome",
              "A node listens to one that runs on an older copy of its disk.",
              "What a node has acknowledged must not be forgotten: others count on it"
                  + " (disk-format.md).",
              List.of(
                  new Edit("io.apexkv.kernel.cluster.HeardPeer", "return loss;", "return \"\";")),
              Set.of(FaultFamily.BACKUP),
              Checker.LEADER_COMPLETENESS)
          .alsoIn("old-disk-is-refused");

  private static final Mutant VOTES_IN_DOUBT =
      new Mutant(
              72,
              "votes-in-doubt",
              "The vote of a replica that may have lost entries counts like any other.",
              "A majority elects only without replicas in doubt (memory-and-log.md).",
              List.of(
                  new Edit(
                      "io.apexkv.kernel.raft.VoteCount",
                      "voter.ballot == Ballot.GRANTED",
                      "voter.ballot.isGranted()")),
              Set.of(FaultFamily.CRASH, FaultFamily.POWER_LOSS, FaultFamily.MEMORY),
              Checker.LEADER_COMPLETENESS)
          .alsoIn("vote-in-doubt-does-not-count");

  private static final Mutant MATCH_KEPT =
      new Mutant(
              73,
              "match-kept-over-boot",
              "A leader counts what a follower had acknowledged before its restart.",
              "What a node acknowledged before a boot is confirmed again" + " (peer-protocol.md).",
              List.of(
                  new Edit(
                      "io.apexkv.kernel.raft.Replica",
                      "if (newBootId != bootId) {",
                      "if (bootId == 0) {")),
              Set.of(FaultFamily.CRASH, FaultFamily.POWER_LOSS, FaultFamily.MEMORY),
              Checker.CONVERGENCE)
          .alsoIn("lost-entries-are-sent-again")
          .rareSince(
              "A follower must lose acknowledged entries, and no later election or snapshot"
                  + " may repair it before the run ends.");

  private static final Mutant DOUBT_ENDED_BY_HEARTBEAT =
      new Mutant(
              74,
              "doubt-ended-by-heartbeat",
              "A replica in doubt takes the commit index of a heartbeat for all that it"
                  + " needs.",
              "A heartbeat commits only what the follower has (memory-and-log.md).",
              List.of(
                  new Edit(
                      "io.apexkv.kernel.raft.Group",
                      "receiver.heartbeat(commit, readRound);",
                      "receiver.heartbeat(commit, readRound); standing.doubt().heard(commit);")),
              Set.of(FaultFamily.CRASH, FaultFamily.POWER_LOSS, FaultFamily.MEMORY),
              Checker.LEADER_COMPLETENESS)
          .alsoIn("vote-in-doubt-does-not-count")
          .rareSince(
              "A follower must lose a committed entry, hear a heartbeat but no append,"
                  + " and then elect the one node that never had the entry.");

  private static final Mutant TERM_BEGINS_IN_MEMORY =
      new Mutant(
          75,
          "term-begins-in-memory",
          "With unsafe durability, the first entry of a term counts before it is on" + " disk.",
          "It commits older entries, which must not be overwritten (Raft, figure" + " 8).",
          List.of(
              new Edit(
                  "io.apexkv.kernel.raft.CommitRule",
                  "log.termAt(log.durableIndex()) == log.lastTerm()",
                  "true")),
          Set.of(FaultFamily.CRASH, FaultFamily.POWER_LOSS, FaultFamily.MEMORY),
          Checker.DURABILITY);

  private static final Mutant STRICT_IGNORED =
      new Mutant(
              76,
              "strict-ignored",
              "With strict durability, a leader commits what its own disk lacks.",
              "The leader is one of the majority (memory-and-log.md).",
              List.of(
                  new Edit(
                      "io.apexkv.kernel.raft.CommitRule",
                      "Math.min(heldByMajority, heldByLeader)",
                      "heldByMajority")),
              Set.of(FaultFamily.CRASH, FaultFamily.POWER_LOSS, FaultFamily.MEMORY),
              Checker.DURABILITY)
          .alsoIn("strict-leader-waits-for-its-disk");

  private static final Mutant STRANGER_BELIEVED =
      new Mutant(
              181,
              "stranger-believed",
              "A node takes any server with its cluster's id for one of its own.",
              "Two clusters can have one id, so only a proven witness may halt a node"
                  + " (peer-protocol.md).",
              List.of(
                  new Edit(
                      "io.apexkv.kernel.HandshakeClaim",
                      "return mine.isEmpty() ? other.rejectionReasonFor(this) : mine;",
                      "return \"\";"),
                  new Edit(
                      "io.apexkv.kernel.cluster.PeerRejectionHandler",
                      "peer.isWitness = other.isWitnessOf(own);",
                      "peer.isWitness = true;")),
              Set.of(FaultFamily.STRANGER),
              Checker.KERNEL_HALT)
          .alsoIn("stranger-halts-nobody");

  private static final Mutant DAMAGED_REPLICA_VOTES =
      new Mutant(
              230,
              "damaged-replica-votes",
              "A replica with a damaged log votes like one that has crashed with unsafe"
                  + " durability.",
              "In doubt from damage, a replica neither votes nor campaigns (healing.md).",
              List.of(new Edit("io.apexkv.kernel.raft.Doubt", "abstains = true;", "")),
              Set.of(FaultFamily.DAMAGE),
              Checker.LEADER_COMPLETENESS)
          .alsoIn("damaged-replicas-do-not-vote")
          .rareSince("All replicas that have a committed entry must lose it together.");

  private static final Mutant CUT_WITHOUT_DOUBT =
      new Mutant(
              231,
              "cut-without-doubt",
              "A node cuts its damaged log, and has its doubt only in memory.",
              "The doubt is durable before the cut (healing.md).",
              List.of(
                  new Edit(
                      "io.apexkv.kernel.store.wal.LogTruncation",
                      "current.with(Superblock.DAMAGED)",
                      "current")),
              Set.of(FaultFamily.DAMAGE),
              Checker.LEADER_COMPLETENESS)
          .alsoIn("doubt-outlives-the-cut");

  private static final Mutant ZEROS_ARE_UNWRITTEN =
      new Mutant(
              232,
              "zeros-are-unwritten",
              "A boot takes zeros at the end of the log for space that was never written.",
              "Unwritten space holds blanks, so zeros are damage (disk-format.md, Recovery).",
              List.of(
                  new Edit(
                      "io.apexkv.kernel.store.wal.Recovery", "sectors.withoutZeros()", "sectors")),
              Set.of(FaultFamily.DAMAGE),
              Checker.LEADER_COMPLETENESS)
          .alsoIn("erased-end-of-the-log")
          .rareSince("A crash must erase a bare majority's entry before the superblock notes it.");

  static final List<Mutant> ALL =
      List.of(
          OLD_DISK_WELCOME,
          VOTES_IN_DOUBT,
          MATCH_KEPT,
          DOUBT_ENDED_BY_HEARTBEAT,
          TERM_BEGINS_IN_MEMORY,
          STRICT_IGNORED,
          STRANGER_BELIEVED,
          DAMAGED_REPLICA_VOTES,
          CUT_WITHOUT_DOUBT,
          ZEROS_ARE_UNWRITTEN);

  private LossMutants() {}
}
