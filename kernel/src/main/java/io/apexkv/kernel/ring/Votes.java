package io.apexkv.kernel.ring;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.wire.Configuration.Row;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Says which replicas of a partition vote. Of an odd number, all do. Of an even number the last one
 * learns, because its vote would not let the group survive one more failure. The policy's minimum
 * of voters overrides that, and its list of voters can exclude replicas.
 */
final class Votes {

  private Votes() {}

  /** The same replicas with their votes. A learner stays one unless another is a better choice. */
  static List<Row> give(List<Row> rows, Survey survey) {
    List<Row> eligible = survey.map.policy().eligibleVoters(rows);
    List<Row> target = new ArrayList<>();
    for (Row row : eligible) {
      target.add(row.with(true, false));
    }
    if (eligible.size() % 2 == 0 && !needsAllVotes(eligible, survey)) {
      Row learner = target.remove(learner(eligible, survey));
      target.add(learner.with(false, false));
    }
    for (Row row : rows) {
      if (!eligible.contains(row)) {
        target.add(row.with(false, false));
      }
    }
    Check.that(survey.serversOf(target) == survey.serversOf(rows), "votes move no replica");
    return target;
  }

  private static boolean needsAllVotes(List<Row> rows, Survey survey) {
    boolean needsAll = rows.size() <= survey.map.policy().allVoteUpTo();
    for (Row row : rows) {
      needsAll &= row.votes() || survey.isOn(survey.ready, row);
    }
    return needsAll;
  }

  /** The index of the replica whose vote is worth the least. */
  private static int learner(List<Row> rows, Survey survey) {
    long holders = survey.serversOf(rows);
    Comparator<Row> byUselessness =
        // A learner that does not answer can't catch up, so it would never get its vote.
        Comparator.comparing((Row row) -> row.isLearner() && !survey.isOn(survey.answering, row))
            .thenComparing(row -> survey.isOn(survey.going & ~survey.answering, row))
            .thenComparingInt(row -> survey.crowd(holders, survey.place(row)))
            .thenComparing(Row::isLearner);
    int learner = 0;
    for (int i = 1; i < rows.size(); i++) {
      if (byUselessness.compare(rows.get(i), rows.get(learner)) >= 0) {
        learner = i;
      }
    }
    return learner;
  }
}
