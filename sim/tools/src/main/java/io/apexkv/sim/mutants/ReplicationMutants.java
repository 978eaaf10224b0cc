package io.apexkv.sim.mutants;

import static io.apexkv.sim.mutants.ElectionMutants.WHAT_CHANGES_LEADERS;
import static io.apexkv.sim.mutants.FaultFamily.CRASH;
import static io.apexkv.sim.mutants.FaultFamily.POWER_LOSS;

import java.util.List;
import java.util.Set;

/** Bugs of replication: what followers accept and acknowledge, and what leaders count. */
final class ReplicationMutants {

  private static final String RECEIVER = "io.apexkv.kernel.raft.AppendReceiver";

  private static final Mutant COMMIT_UNVERIFIED =
      new Mutant(
          6,
          "commit-unverified",
          "A leader tells all followers the same commit index, and a follower accepts it up to the"
              + " end of its own log, even if nothing proved that the logs match. (Either mistake"
              + " alone is harmless: the other side guards against it.)",
          "Raft, figure 2, AppendEntries, receiver, 5: up to the last entry of this message.",
          List.of(
              new Edit(
                  RECEIVER,
                  "long known = Math.min(leaderCommit, verifiedIndex);",
                  "long known = Math.min(leaderCommit, log.lastIndex());"),
              new Edit(
                  "io.apexkv.kernel.raft.GroupHeartbeats",
                  "return Math.min(CommitRule.toldTo(follower, log),"
                      + " follower.progress.matchIndex());",
                  "return log.commitIndex();")),
          WHAT_CHANGES_LEADERS,
          Checker.CANONICAL_HISTORY);

  private static final Mutant TRUNCATES_ALWAYS =
      new Mutant(
          7,
          "truncates-always",
          "A follower that receives entries which it already has drops them and all later ones,"
              + " although nothing conflicts. So a late or repeated append removes acknowledged"
              + " entries.",
          "Raft, figure 2, AppendEntries, receiver, 3: only if an existing entry conflicts.",
          List.of(
              new Edit(
                  RECEIVER,
                  "if (log.matches(index, EntryCodec.term(buffer, at))) {",
                  "if (index <= log.commitIndex()) {")),
          WHAT_CHANGES_LEADERS,
          Checker.DURABILITY);

  private static final Mutant LAST_ACKNOWLEDGED =
      new Mutant(
              8,
              "last-acknowledged",
              "A follower acknowledges all that is on its disk, not only what it knows to match the"
                  + " leader's log.",
              "Raft, 5.3 and figure 2: success says that the follower's log matches up to there.",
              List.of(
                  new Edit(
                      RECEIVER,
                      "Math.min(verifiedIndex, log.heldIndex());",
                      "log.durableIndex();")),
              WHAT_CHANGES_LEADERS,
              Checker.CANONICAL_HISTORY)
          .alsoIn("unmatched-tail-is-not-acknowledged");

  private static final Mutant ACK_BEFORE_SYNC =
      new Mutant(
          10,
          "ack-before-sync",
          "A follower acknowledges entries that are not on its disk yet.",
          "Raft, 5.3 and figure 2: the log is persistent before a follower answers.",
          List.of(
              new Edit(RECEIVER, "Math.min(verifiedIndex, log.heldIndex());", "verifiedIndex;")),
          Set.of(CRASH, POWER_LOSS),
          Checker.DURABILITY);

  private static final Mutant LEADER_COUNTS_UNSYNCED =
      new Mutant(
          11,
          "leader-counts-unsynced",
          "A leader counts its own copy of an entry before the copy is on its disk.",
          "Thesis, 10.2.1: a leader may write to its disk while followers do, but counts itself"
              + " only when its write is durable.",
          List.of(
              new Edit(
                  "io.apexkv.kernel.raft.Replication",
                  "replicas.self().heldIndex = log.heldIndex();",
                  "replicas.self().heldIndex = log.lastIndex();")),
          Set.of(CRASH, POWER_LOSS),
          Checker.DURABILITY);

  static final List<Mutant> ALL =
      List.of(
          COMMIT_UNVERIFIED,
          TRUNCATES_ALWAYS,
          LAST_ACKNOWLEDGED,
          ACK_BEFORE_SYNC,
          LEADER_COUNTS_UNSYNCED);

  private ReplicationMutants() {}
}
