package io.apexkv.kernel.ring;

import static io.apexkv.kernel.ring.ServerSets.NONE;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.Assignment;
import io.apexkv.kernel.map.Assignment.Reason;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.Configuration.Row;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps the best of the moves that are offered to it. The shares decide first: best is the move
 * from the fullest server to the emptiest. Among equals the ring decides.
 */
final class Choice {

  private final Survey survey;
  private final Ring ring;

  private @Nullable Assignment best;
  private long bestGap;
  private long bestDistance;

  Choice(Survey survey) {
    this.survey = survey;
    this.ring = new Ring(survey.map.servers());
  }

  /** The new assignment that the best move makes, or null if none was possible. */
  @Nullable
  Assignment best() {
    return best;
  }

  /**
   * Offers a move. It is not taken if most voters of its target would not answer.
   *
   * @param from the place that loses its replica, or {@link ServerSets#NONE}
   * @param to the place that gets a new one, or {@link ServerSets#NONE}
   */
  void offer(Assignment partition, int from, int to, Reason reason) {
    long gap = (from == NONE ? 0 : survey.excess(from)) - (to == NONE ? 0 : survey.excess(to));
    if (best != null && gap < bestGap) {
      return;
    }
    long group = partition.group();
    long distance = to == NONE ? -ring.distance(group, from) : ring.distance(group, to);
    if (best != null && gap == bestGap && distance >= bestDistance) {
      return;
    }
    List<Row> target = target(partition, from, to);
    if (survey.hasMajority(target)) {
      best = partition.withTarget(target, reason);
      bestGap = gap;
      bestDistance = distance;
    }
  }

  /**
   * A successor takes the position and the vote of the replica that it follows. A newcomer without
   * a successor gives them back to the voter that it was to replace.
   */
  private List<Row> target(Assignment partition, int from, int to) {
    List<Row> old = partition.target();
    long replica = survey.map.highestReplica() + 1;
    List<Row> rows = new ArrayList<>();
    for (Row row : old) {
      if (survey.place(row) != from) {
        rows.add(row);
      } else if (to != NONE) {
        rows.add(new Row(survey.id(to), replica, row.votes(), false));
      } else {
        rows.addAll(replacedVoters(partition));
      }
    }
    if (from == NONE) {
      rows.add(Row.learner(survey.id(to), replica));
    }
    // A group that is short of a copy through bad luck must not lose a voter as well.
    boolean isShort = rows.size() < Math.min(old.size(), survey.map.policy().copies());
    return isShort && old.size() % 2 == 1 ? rows : Votes.give(rows, survey);
  }

  /** Those that vote still and are not in the target. No server has dropped such a replica. */
  private static List<Row> replacedVoters(Assignment partition) {
    List<Row> voters = new ArrayList<>();
    for (Row row : partition.reported().rows()) {
      if (row.votes() && Configuration.onServer(partition.target(), row.server()) == null) {
        voters.add(row.with(true, false));
      }
    }
    return voters;
  }
}
