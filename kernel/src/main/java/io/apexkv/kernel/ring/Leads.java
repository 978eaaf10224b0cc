package io.apexkv.kernel.ring;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.Assignment;
import io.apexkv.kernel.ring.Survey.Settled;
import io.apexkv.kernel.wire.Configuration.Row;
import java.util.ArrayList;
import java.util.List;

/**
 * Spreads the first places of the targets, which become leaderships. Each partition counts in equal
 * parts for the shares of its voters: a server that votes in 12 groups of three shall lead 4.
 */
final class Leads {

  /** One leadership. Each number of voters up to nine divides it. */
  private static final long ONE = 2520;

  private Leads() {}

  /** A partition's assignment with another first replica, or null if none needs one now. */
  static @Nullable Assignment next(Survey survey) {
    long[] excess = excess(survey);
    for (Settled partition : survey.settled) {
      if (survey.isOn(survey.going, partition.assignment().target().getFirst())) {
        int heir = lowest(excess, takers(partition, survey));
        if (heir != ServerSets.NONE) {
          return ledBy(partition.assignment(), heir, survey);
        }
      }
    }
    return survey.isMoving ? null : balanced(new Balance(excess, ONE), survey);
  }

  private static long[] excess(Survey survey) {
    long[] excess = new long[survey.replicas.length];
    for (Settled partition : survey.settled) {
      List<Row> target = partition.assignment().target();
      int voters = 0;
      for (Row row : target) {
        voters += row.votes() && !survey.isOn(survey.going, row) ? 1 : 0;
      }
      for (Row row : target) {
        if (row.votes() && !survey.isOn(survey.going, row)) {
          excess[survey.place(row)] -= ONE / voters;
        }
      }
      excess[leader(partition, survey)] += ONE;
    }
    return excess;
  }

  private static @Nullable Assignment balanced(Balance balance, Survey survey) {
    if (balance.isEven()) {
      return null;
    }
    for (Settled partition : survey.settled) {
      if (ServerSets.has(survey.answering, leader(partition, survey))) {
        balance.allow(leader(partition, survey), takers(partition, survey));
      }
    }
    Balance.Step step = balance.any();
    if (step != null) {
      for (Settled partition : survey.settled) {
        if (leader(partition, survey) == step.from()
            && ServerSets.has(takers(partition, survey), step.to())) {
          return ledBy(partition.assignment(), step.to(), survey);
        }
      }
    }
    return null;
  }

  private static int leader(Settled partition, Survey survey) {
    return survey.place(partition.assignment().target().getFirst());
  }

  /** The servers that could lead a partition in place of its first one. */
  private static long takers(Settled partition, Survey survey) {
    long voters = 0;
    for (Row row : partition.assignment().target()) {
      voters |= row.votes() ? ServerSets.only(survey.place(row)) : 0;
    }
    return voters & survey.ready & ~ServerSets.only(leader(partition, survey));
  }

  private static int lowest(long[] excess, long candidates) {
    int lowest = ServerSets.NONE;
    for (long set = candidates; set != 0; set = ServerSets.rest(set)) {
      if (lowest == ServerSets.NONE || excess[ServerSets.first(set)] < excess[lowest]) {
        lowest = ServerSets.first(set);
      }
    }
    return lowest;
  }

  private static Assignment ledBy(Assignment partition, int place, Survey survey) {
    List<Row> target = new ArrayList<>();
    for (Row row : partition.target()) {
      target.add(survey.place(row) == place ? 0 : target.size(), row);
    }
    Check.that(
        target.getFirst().votes() && survey.isOn(survey.ready, target.getFirst()),
        "a ready voter gets the first place");
    return partition.withTarget(target, partition.reason());
  }
}
