package io.apexkv.kernel.ring;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.Assignment;
import io.apexkv.kernel.map.Assignment.Reason;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.wire.Configuration.Row;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * Plans group 0. Every member has a replica of it, and so has every other server until no partition
 * needs that one. An odd number of them vote, at most five, spread over the zones. The policy's
 * minimum of voters may make the number even.
 *
 * <p>A voter that is going keeps its vote until another server can take it. So the death of one of
 * three servers does not leave the map to a single voter.
 */
final class MapGroup {

  private static final int MOST_VOTERS = 5;

  private final Survey survey;
  private final Assignment assignment;

  private MapGroup(Survey survey) {
    this.survey = survey;
    this.assignment = survey.map.assignment(ClusterMap.GROUP);
  }

  /** The new assignment of group 0, or null if it needs none now. */
  static @Nullable Assignment next(Survey survey) {
    MapGroup group = new MapGroup(survey);
    return group.assignment.isSettled() || group.waitsInVain() ? group.plan() : null;
  }

  /** Whether the target gives a new vote to a server that is going. */
  private boolean waitsInVain() {
    for (Row row : assignment.target()) {
      if (row.votes() && !hasVote(row) && isGoing(row)) {
        return true;
      }
    }
    return false;
  }

  private @Nullable Assignment plan() {
    List<Row> needed = new ArrayList<>(assignment.target());
    needed.removeIf(row -> !survey.isOn(survey.members | survey.used, row));
    List<Row> voters = voters(needed);
    List<Row> target = new ArrayList<>();
    boolean hasLeader = false;
    for (Row row : needed) {
      boolean leads = !hasLeader && voters.contains(row) && !isGoing(row);
      hasLeader |= leads;
      target.add(leads ? 0 : target.size(), row.with(voters.contains(row), false));
    }
    if (target.equals(assignment.target()) || !hasLeader || !survey.hasMajority(target)) {
      return null;
    }
    return assignment.withTarget(target, reason(target));
  }

  private List<Row> voters(List<Row> needed) {
    List<Row> candidates = new ArrayList<>(needed);
    candidates.removeIf(
        row -> !hasVote(row) && !survey.isOn(survey.ready, row) && (!row.votes() || isGoing(row)));
    candidates.retainAll(survey.map.policy().eligibleVoters(candidates));
    int count = Math.min(MOST_VOTERS, candidates.size());
    int wanted = count <= survey.map.policy().allVoteUpTo() ? count : count - (1 - count % 2);
    List<Row> voters = new ArrayList<>();
    while (voters.size() < wanted) {
      long chosen = survey.serversOf(voters);
      Row best =
          Collections.min(
              candidates,
              Comparator.comparing(this::isGoing)
                  .thenComparingInt(
                      row -> isGoing(row) ? 0 : survey.crowd(chosen, survey.place(row)))
                  .thenComparing(Row::isLearner)
                  .thenComparing(row -> !survey.isOn(survey.answering, row)));
      candidates.remove(best);
      voters.add(best);
    }
    return isSaferWithThree(voters) ? voters.subList(0, 3) : voters;
  }

  /** Whether the first three of five voters survive the loss of any zone, but the five do not. */
  private boolean isSaferWithThree(List<Row> voters) {
    if (voters.size() < MOST_VOTERS || survey.map.policy().allVoteUpTo() > 3) {
      return false;
    }
    List<Row> three = voters.subList(0, 3);
    return (survey.serversOf(three) & survey.going) == 0
        && survivesZoneLoss(three)
        && !survivesZoneLoss(voters);
  }

  private boolean survivesZoneLoss(List<Row> voters) {
    long servers = survey.serversOf(voters);
    for (Row row : voters) {
      if (2 * (1 + survey.crowd(servers, survey.place(row))) >= voters.size()) {
        return false;
      }
    }
    return true;
  }

  /** Names the first server that loses its vote or its replica. */
  private Reason reason(List<Row> target) {
    for (Row row : assignment.target()) {
      if (isGoing(row) && !target.contains(row)) {
        return survey.reasonToLeave(survey.place(row));
      }
    }
    return Reason.COPIES;
  }

  private boolean hasVote(Row row) {
    Row reported = assignment.reported().onServer(row.server());
    return reported != null && reported.votes();
  }

  private boolean isGoing(Row row) {
    return survey.isOn(survey.going, row);
  }
}
