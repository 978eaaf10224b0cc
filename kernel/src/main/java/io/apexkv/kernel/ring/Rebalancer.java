package io.apexkv.kernel.ring;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.map.Assignment;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Liveness;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.Configuration.Row;
import java.util.List;

/**
 * Computes the next map, on the leader of group 0. Each call changes one group or removes one
 * server. It mends the first of these goals that is broken and can be mended:
 *
 * <ol>
 *   <li>Each partition has the policy's copies, none on a server that leaves, is lost or is dead.
 *   <li>The replicas of each partition are spread over the zones as evenly as possible.
 *   <li>Each server is within one replica of its {@link Shares share}.
 *   <li>Each server is within one of its share of first places, which become leaderships.
 * </ol>
 *
 * <p>It keeps these rules:
 *
 * <ul>
 *   <li>A replica that left a target returns only while it is reported as a voter. A new one has a
 *       new id, and goes to a ready member that the group does not have.
 *   <li>A target's replicas change only when it is settled, or to take out a newcomer that is
 *       going.
 *   <li>A replica stays in the target until there is a successor, unless there are too many.
 *   <li>One replica at a time comes to a server, and one leaves it.
 *   <li>Most voters of each new target answer.
 *   <li>No partition changes while a third of the members do not answer. That is more likely a
 *       fault of the network. A server that was declared lost is no member. A policy that lists its
 *       voters has no such pause, because an operator has asked for each change.
 * </ul>
 */
public final class Rebalancer {

  private Rebalancer() {}

  /** The next map; the same object if nothing is to do now. */
  public static ClusterMap next(ClusterMap map, Liveness.Seen seen) {
    if (map.assignments().isEmpty()) {
      return map;
    }
    if (map.policy().hasObsoleteFlags()) {
      return map.with(map.policy().withoutObsoleteFlags());
    }
    Survey survey = new Survey(map, seen);
    Assignment mapGroup = map.assignment(ClusterMap.GROUP);
    for (int place = 0; place < map.servers().size(); place++) {
      ServerRow server = map.servers().get(place);
      if (!ServerSets.has(survey.members | survey.used, place)
          && !mapGroup.hasServer(server.id())) {
        return map.without(server.id());
      }
    }
    Assignment changed = MapGroup.next(survey);
    if (changed == null && !isPaused(survey)) {
      changed = Moves.next(survey);
      changed = changed == null ? Leads.next(survey) : changed;
    }
    if (changed == null) {
      return map;
    }
    checkRules(survey, map.assignment(changed.group()), changed.target());
    return map.with(changed);
  }

  private static void checkRules(Survey survey, Assignment old, List<Row> target) {
    Check.that(survey.hasMajority(target), "most voters of a new target answer", old.group());
    int copies = Math.min(old.target().size(), survey.map.policy().copies());
    Check.that(
        target.size() >= copies || !old.isSettled() || old.group() == ClusterMap.GROUP,
        "a replica stays until it has a successor");
    for (Row row : target) {
      if (Configuration.ofReplica(old.target(), row.replica()) == null
          && Configuration.ofReplica(old.reported().rows(), row.replica()) == null) {
        Check.that(row.replica() > survey.map.highestReplica(), "a new replica has a new id");
        Check.that(
            survey.isOn(survey.ready & ~survey.receiving & ~survey.serversOf(old.target()), row),
            "a new replica goes to a ready server that neither has nor gets one");
      }
    }
  }

  /** Whether so many members do not answer that no partition changes. */
  public static boolean isPaused(ClusterMap map, Liveness.Seen seen) {
    return isPaused(new Survey(map, seen));
  }

  /** A silent member without replicas does not count: it was never started, or is mended. */
  private static boolean isPaused(Survey survey) {
    int silent = Long.bitCount(survey.members & survey.used & ~survey.answering);
    return silent > 0
        && survey.map.policy().voters().isEmpty()
        && 3 * silent >= silent + Long.bitCount(survey.answering);
  }
}
