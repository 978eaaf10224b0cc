package io.apexkv.sim.mutants;

import java.util.List;
import java.util.Set;

/** Bugs of clusters that change. */
final class MembershipMutants {
  private static final String RAFT = "io.apexkv.kernel.raft.";
  private static final Set<FaultFamily> CHANGES = Set.of(FaultFamily.SERVERS);

  private static final Mutant JOINT_COUNTS_THE_UNION =
      new Mutant(
          90,
          "joint-counts-the-union",
          "In a joint configuration, a majority of all voters together is enough.",
          "Each decision needs a majority of the old voters and one of the new (Raft, section 6).",
          List.of(
              new Edit(RAFT + "Replicas", "if (row.votes()) {", "if (!row.isLearner()) {"),
              new Edit(RAFT + "Replicas", "if (row.votedBefore()) {", "if (false) {")),
          CHANGES,
          Checker.DURABILITY);

  private static final Mutant CONFIGURATION_SURVIVES =
      new Mutant(
              91,
              "configuration-survives",
              "A replica keeps a configuration whose entry was cut from its log.",
              "A replica goes back to the configuration before (thesis, 4.1).",
              List.of(new Edit(RAFT + "RaftLog", "configurations.truncateFrom(fromIndex);", "")),
              CHANGES,
              Checker.CONFIGURATIONS)
          .alsoIn("configuration-is-cut");

  private static final Mutant LEARNER_REFUSES =
      new Mutant(
              92,
              "learner-refuses",
              "A replica gives no pre-vote if its own log says that it has no vote.",
              "A replica answers every candidate, who counts by its own configuration (thesis,"
                  + " 4.1).",
              List.of(
                  new Edit(
                      RAFT + "Elections",
                      "askedTerm > hardState.term()",
                      "standing.mayCampaign() && askedTerm > hardState.term()")),
              CHANGES,
              Checker.PLACEMENT)
          .alsoIn("promoted-learner-votes")
          .rareSince(
              "A learner must miss its promotion, and then another voter must be lost for good.");

  private static final Mutant DROPPED_MADE_ANEW =
      new Mutant(
              93,
              "dropped-made-anew",
              "A late message makes a founder's replica anew, empty, after it was dropped.",
              "No replica lives twice, because it would forget what it has acknowledged.",
              List.of(
                  new Edit(
                      RAFT + "RaftMessages",
                      "if (!isFor(group, PeerFrame.receiver(buffer, offset))) {",
                      """
                      if (group.replicas().isVacant() && PeerFrame.receiver(buffer, offset) == node.config().node()) {
                        group.become(node.config().node());
                      }
                      if (!isFor(group, PeerFrame.receiver(buffer, offset))) {\
                      """)),
              CHANGES,
              Checker.HOSTING)
          .alsoIn("dropped-replica-stays-dropped");

  private static final Mutant OUTRUNS_THE_MAP =
      new Mutant(
              94,
              "outruns-the-map",
              "A leader appends the next configuration before the map shows the last one.",
              "Each configuration is reported before the next one, so that no server drops a"
                  + " voter.",
              List.of(
                  new Edit(
                      RAFT + "Change",
                      "if (shownIndex != now.index()) {",
                      "if (shownIndex != now.index() && !now.isJoint() && hasVotesOf(target, now)"
                          + " && withLearnersOf(target, now).equals(now.rows())) {")),
              CHANGES,
              Checker.HOSTING)
          .alsoIn("newcomer-is-called-off");

  private static final Mutant SHRINKS_FIRST =
      new Mutant(
              95,
              "shrinks-first",
              "The map takes a replica from a server that is going, and only then adds its"
                  + " successor.",
              "Nothing is taken away before its successor votes.",
              List.of(
                  new Edit(
                      "io.apexkv.kernel.ring.Moves",
                      "if (surplus > 0) {",
                      "if (surplus > 0 || (surplus == 0 && going != 0)) {")),
              CHANGES,
              Checker.PLACEMENT)
          .alsoIn("dead-server-is-replaced");

  private static final Mutant NEWCOMER_SKIPS_THE_PAST =
      new Mutant(
          98,
          "newcomer-skips-the-past",
          "A new replica does not apply the entries from before its own configuration.",
          "Every replica applies the same entries in the same order (Raft, figure 3).",
          List.of(
              new Edit(
                  "io.apexkv.kernel.replica.Applier",
                  "    touchNext();",
                  """
                  long self = group.view().replica();
                  boolean isPast = self >= io.apexkv.kernel.wire.Configuration.FIRST_GIVEN_ID
                      && io.apexkv.kernel.wire.Configuration.ofReplica(
                          group.view().configurationAt(applied + 1).rows(), self) == null;
                  if (isPast) {
                    applied = index;
                    group.applied(index);
                    entryRun.next();
                    return true;
                  }
                  touchNext();\
                  """)),
          CHANGES,
          Checker.LINEARIZABLE);

  static final List<Mutant> ALL =
      List.of(
          JOINT_COUNTS_THE_UNION,
          CONFIGURATION_SURVIVES,
          LEARNER_REFUSES,
          DROPPED_MADE_ANEW,
          OUTRUNS_THE_MAP,
          SHRINKS_FIRST,
          NEWCOMER_SKIPS_THE_PAST);

  private MembershipMutants() {}
}
