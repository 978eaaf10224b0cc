package io.apexkv.kernel.raft;

import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.Configuration.Row;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * What a leader does next to bring its group to a target. There is one road for every change: add
 * learners, let them catch up, change the votes through a joint configuration, remove the rest.
 */
sealed interface Change {

  /** Nothing, for now. */
  record Wait() implements Change {}

  /** Tells the cluster's map the newest configuration. */
  record Report() implements Change {}

  /** Appends a configuration. */
  record Append(List<Row> rows) implements Change {}

  /** Hands over to any voter, because this leader loses its vote. */
  record Resign() implements Change {}

  /** Hands over to the replica that should lead, when that is fit for it. */
  record Prefer(int server) implements Change {}

  /** What a leader knows of its followers. */
  interface CaughtUp {

    /** Whether the replica on a server answers, and lacks at most a window of entries. */
    boolean test(int server);
  }

  /**
   * The next step.
   *
   * @param now the leader's newest configuration. It is committed, and so is an entry of the
   *     leader's term (Ongaro's correction of 2015)
   * @param shownIndex of the configuration that the map shows. Each one is reported before the next
   *     one is appended, so no server drops a replica that has a vote
   * @param target the first row should lead
   * @param server the leader's
   */
  static Change next(
      Configuration now, long shownIndex, List<Row> target, int server, CaughtUp caughtUp) {
    if (shownIndex != now.index()) {
      return new Report();
    }
    Row own = now.onServer(server);
    if (own == null || !own.votes()) {
      return new Resign();
    }
    if (now.isJoint()) {
      return new Append(withoutOldVotes(now));
    }
    List<Row> withLearners = withLearnersOf(target, now);
    if (!withLearners.equals(now.rows())) {
      return new Append(withLearners);
    }
    if (!hasVotesOf(target, now)) {
      return mayVote(target, now, caughtUp) ? new Append(joint(target, now)) : new Wait();
    }
    Row first = target.get(0);
    return first.server() == server || !first.votes() ? new Wait() : new Prefer(first.server());
  }

  private static List<Row> withoutOldVotes(Configuration now) {
    List<Row> rows = new ArrayList<>();
    for (Row row : now.rows()) {
      rows.add(row.with(row.votes(), false));
    }
    return rows;
  }

  /** The voters of now, and each other replica of the target as a learner. */
  private static List<Row> withLearnersOf(List<Row> target, Configuration now) {
    List<Row> rows = new ArrayList<>(now.rows());
    rows.removeIf(Row::isLearner);
    for (Row wanted : target) {
      if (Configuration.onServer(rows, wanted.server()) == null) {
        rows.add(wanted.with(false, false));
      }
    }
    rows.sort(Comparator.comparingInt(Row::server));
    return rows;
  }

  private static boolean hasVotesOf(List<Row> target, Configuration now) {
    for (Row row : now.rows()) {
      if (row.votes() != shallVote(target, row)) {
        return false;
      }
    }
    return true;
  }

  /** Whether each new voter has caught up, and a majority of all that shall vote. */
  private static boolean mayVote(List<Row> target, Configuration now, CaughtUp caughtUp) {
    int voters = 0;
    int ready = 0;
    for (Row row : now.rows()) {
      if (shallVote(target, row)) {
        boolean isReady = caughtUp.test(row.server());
        if (!isReady && !row.votes()) {
          return false;
        }
        voters++;
        ready += isReady ? 1 : 0;
      }
    }
    return ready > voters / 2;
  }

  private static List<Row> joint(List<Row> target, Configuration now) {
    List<Row> rows = new ArrayList<>();
    for (Row row : now.rows()) {
      rows.add(row.with(shallVote(target, row), row.votes()));
    }
    return rows;
  }

  private static boolean shallVote(List<Row> target, Row row) {
    Row wanted = Configuration.ofReplica(target, row.replica());
    return wanted != null && wanted.votes();
  }
}
