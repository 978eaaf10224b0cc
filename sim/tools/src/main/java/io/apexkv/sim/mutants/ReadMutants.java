package io.apexkv.sim.mutants;

import static io.apexkv.sim.mutants.ElectionMutants.WHAT_CHANGES_LEADERS;
import static io.apexkv.sim.mutants.FaultFamily.NOISE;
import static io.apexkv.sim.mutants.FaultFamily.PARTITION;
import static io.apexkv.sim.mutants.FaultFamily.PAUSE;

import java.util.List;
import java.util.Set;

/** Bugs of reads: stale answers. */
final class ReadMutants {

  private static final String READ_INDEX = "io.apexkv.kernel.raft.ReadIndex";
  private static final String PROCESS = "io.apexkv.sim.world.Process";

  /** Reads ask no majority; only CheckQuorum protects them. */
  static final Edit ASKS_NOBODY =
      new Edit(
          READ_INDEX,
          "long confirmedRound = answeredByMajority();",
          "long confirmedRound = sentRound;");

  private static final Mutant DEPOSED_LEADER_READS =
      new Mutant(
          27,
          "deposed-leader-reads",
          "A leader that is cut off goes on serving reads: it does not ask a majority before a"
              + " read, and does not step down when it hears none. (The first mistake alone would"
              + " stay hidden: a leader that steps down in time has a lease in effect.)",
          "Raft, section 8; thesis, 6.2 and 6.4, step 3: a leader makes sure that no newer one"
              + " exists before it answers a read.",
          List.of(
              // In an hour, and not never: a group at rest sets its timer to this.
              new Edit(
                  "io.apexkv.kernel.raft.Leadership",
                  ": replication.majorityHeardNanos(nowNanos) + electionTimeoutNanos",
                  ": nowNanos + 3_600_000_000_000L"),
              ASKS_NOBODY),
          // A leader that never steps down also keeps its group from being refounded.
          Set.of(PARTITION, PAUSE, NOISE, FaultFamily.CLIENT_RETRY, FaultFamily.SERVERS),
          Checker.LINEARIZABLE);

  private static final Mutant READ_BEFORE_FIRST_COMMIT =
      new Mutant(
          28,
          "read-before-first-commit",
          "A new leader serves reads at the commit index that it knows, before an entry of its own"
              + " term is committed.",
          "Raft, section 8; thesis, 6.4, step 1: a leader knows what is committed only after an"
              + " entry of its own term is committed.",
          List.of(
              new Edit(
                  "io.apexkv.kernel.raft.Leadership",
                  "return Math.max(log.commitIndex(), firstIndexOfTerm);",
                  "return log.commitIndex();")),
          WHAT_CHANGES_LEADERS,
          Checker.LINEARIZABLE);

  private static final Mutant EARLIER_ACK_COUNTS =
      new Mutant(
              29,
              "earlier-ack-counts",
              "A read counts every answer to a heartbeat that arrives after the read, even if the"
                  + " heartbeat was sent before it.",
              "Thesis, 6.4, step 3: the leader issues a new round of heartbeats.",
              List.of(
                  new Edit(
                      "io.apexkv.kernel.raft.Group",
                      "readIndex.answered(from, readRound);\n      from.memoryLevel",
                      "readIndex.answered(from, readIndex.sentRound());\n"
                          + "      from.memoryLevel")),
              Set.of(PARTITION, PAUSE, NOISE),
              Checker.LINEARIZABLE)
          .alsoIn("late-answers-confirm-no-read");

  /**
   * Rare: none of 500 seeds kills it, though 125 of them pause a machine that is cut off together
   * with clients. One of these clients must begin a read during the pause, after a write at another
   * node. But most clients still wait for an older answer, or give up and ask other nodes.
   */
  private static final Mutant TIME_BEFORE_BYTES =
      new Mutant(
              31,
              "time-before-bytes",
              "The host samples the clock, stands still, and then reads its sockets. So the kernel"
                  + " gets new bytes with an old time. A leader then takes its lease for valid.",
              "A batch's time is sampled after the last of its bytes was read.",
              List.of(
                  new Edit(
                      PROCESS,
                      "private long freezeNanos;",
                      "private long freezeNanos;\n  private long sampledNanos = -1;"),
                  new Edit(
                      PROCESS,
                      "      wake(node.pausedUntilNanos);\n      return;",
                      "      sampledNanos = sampledNanos < 0 ? world.nowNanos() : sampledNanos;\n"
                          + "      wake(node.pausedUntilNanos);\n      return;"),
                  new Edit(
                      PROCESS,
                      "long now = node.clock().monotonicNanos(worldNow);",
                      "long now = node.clock().monotonicNanos(sampledNanos < 0 ? worldNow :"
                          + " sampledNanos);\n"
                          + "    sampledNanos = -1;")),
              Set.of(PAUSE),
              Checker.LINEARIZABLE)
          .alsoIn("time-is-sampled-after-the-bytes")
          .rareSince(
              "The leader must stand still, cut off, until another leader has served a write. Then"
                  + " it must find a read that was sent before it woke up, but its clients mostly"
                  + " still wait for older answers.");

  private static final Mutant JOINS_EARLIER_INDEX =
      new Mutant(
          32,
          "joins-earlier-index",
          "A follower serves a read at an index that it had asked the leader for before the read"
              + " came.",
          "Thesis, 6.4: a follower asks the leader for a current read index.",
          List.of(
              new Edit(
                  "io.apexkv.kernel.route.ReplicaReadLine",
                  "for (int i = 0; i < asked; i++) {",
                  "while (indexes.size() < slots.size()) {")),
          Set.of(),
          Checker.LINEARIZABLE);

  private static final Mutant READ_BEFORE_APPLIED =
      new Mutant(
          33,
          "read-before-applied",
          "A follower serves a read as soon as it has the leader's index, even if it has not"
              + " applied its log that far.",
          "Thesis, 6.4, step 4: a read waits until the state has reached the read index.",
          List.of(
              new Edit(
                  "io.apexkv.kernel.route.ReplicaReads",
                  "line.firstIndex() <= group.applied()",
                  "line.firstIndex() < Long.MAX_VALUE")),
          Set.of(),
          Checker.LINEARIZABLE);

  static final List<Mutant> ALL =
      List.of(
          DEPOSED_LEADER_READS,
          READ_BEFORE_FIRST_COMMIT,
          EARLIER_ACK_COUNTS,
          TIME_BEFORE_BYTES,
          JOINS_EARLIER_INDEX,
          READ_BEFORE_APPLIED);

  private ReadMutants() {}
}
