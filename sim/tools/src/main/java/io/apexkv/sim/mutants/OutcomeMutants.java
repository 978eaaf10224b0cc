package io.apexkv.sim.mutants;

import static io.apexkv.sim.mutants.ElectionMutants.WHAT_CHANGES_LEADERS;

import java.util.List;
import java.util.Set;

/** Bugs of sessions and answers: what clients are told about their writes. */
final class OutcomeMutants {

  private static final Mutant SESSIONS_DROPPED =
      new Mutant(
          36,
          "sessions-dropped",
          "A new leader's term begins with a session table that remembers no answers.",
          "Raft, section 8; thesis, 6.3: sessions are replicated, so the next leader still knows a"
              + " command that is retried.",
          List.of(
              new Edit(
                  "io.apexkv.kernel.state.StateMachine",
                  "case EntryCodec.NOOP, EntryCodec.CONFIGURATION -> Outcome.NONE;",
                  """
                  case EntryCodec.CONFIGURATION -> Outcome.NONE; case EntryCodec.NOOP -> {
                            sessions.dropAnswers(EntryCodec.term(buffer, entry));
                            yield Outcome.NONE;
                          }\
                  """),
              new Edit(
                  "io.apexkv.kernel.session.SessionTable",
                  "  /** A digest of everything in the table",
                  """
                    private long lastTerm;

                    public void dropAnswers(long term) {
                      boolean isNewTerm = lastTerm != 0 && term != lastTerm; // ticks are NOOPs too
                      lastTerm = term;
                      if (!isNewTerm) {
                        return;
                      }
                      rowId = NO_SESSION;
                      for (long at = worked.oldest(); at != Records.NONE; at = row.newer()) {
                        row.pointAt(records, at);
                        for (int i = 0; i < 1 << row.answerBits(); i++) {
                          row.setAnswer(row.lowest() + i, NEW, 0);
                        }
                      }
                    }

                    /** A digest of everything in the table\
                  """)),
          WHAT_CHANGES_LEADERS,
          Checker.EXACTLY_ONCE);

  private static final Mutant FAILED_AFTER_APPEND =
      new Mutant(
          37,
          "failed-after-append",
          "A leader that is deposed tells clients that the writes in its log failed, although the"
              + " next leader may commit them.",
          "An answer that says FAILED promises that the command never takes effect.",
          List.of(
              new Edit(
                  "io.apexkv.kernel.replica.GroupWrites",
                  "\"UNKNOWN: leadership was lost before",
                  "\"NO_LEADER: leadership was lost before")),
          WHAT_CHANGES_LEADERS,
          Checker.EXACTLY_ONCE);

  private static final Mutant FAILED_BY_HAND_OVER =
      new Mutant(
              80,
              "failed-by-hand-over",
              "A leader that hands over tells clients that the writes which it could not finish"
                  + " failed, although its successor has them.",
              "An answer that says FAILED promises that the command never takes effect.",
              List.of(
                  new Edit(
                      "io.apexkv.kernel.replica.GroupWrites",
                      "      writes.removeFirst(answering);\n      if (answering.ordered()) {",
"""
writes.removeFirst(answering);
if (raft.leadershipTransfer().isUnderWay()) {
  fail("NO_LEADER: the leader has handed over");
} else if (answering.ordered()) {\
""")),
              Set.of(FaultFamily.CRASH, FaultFamily.DISK, FaultFamily.MEMORY),
              Checker.LINEARIZABLE)
          .alsoIn("hand-over-cuts-off-a-write")
          .rareSince(
              "A leader finishes its writes before it hands over. Only a second fault cuts one off,"
                  + " and a client must then read that very value.");

  static final List<Mutant> ALL =
      List.of(SESSIONS_DROPPED, FAILED_AFTER_APPEND, FAILED_BY_HAND_OVER);

  private OutcomeMutants() {}
}
