package io.apexkv.kernel.map;

import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.Configuration.Row;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The map after servers were lost for good, and with them the majority of some groups.
 *
 * <p>The lost servers are gone at once, so all others refuse them. A group that may have lost its
 * majority has no reported configuration any more. That permits one survivor to begin a new one
 * with its own log, and the group's other survivors follow it.
 */
public final class LostMajority {

  /** Lost servers may have used ids from maps that no survivor has; so many are skipped. */
  private static final long SKIPPED_REPLICAS = 1 << 16;

  private LostMajority() {}

  /** Whether a group waits to be refounded, or for a leader that proves this wrong. */
  public static boolean awaitsRefounding(Assignment assignment) {
    return assignment.reported().rows().isEmpty();
  }

  /** The index of the configuration that the map shows; -1 if it shows none. */
  public static long shownIndex(Assignment assignment) {
    return awaitsRefounding(assignment) ? -1 : assignment.reported().index();
  }

  /** Whether the voters of each kind have a majority without some servers. */
  public static boolean survives(List<Row> rows, List<Integer> lost) {
    int now = 0;
    int before = 0;
    boolean isJoint = false;
    for (Row row : rows) {
      int counts = lost.contains(row.server()) ? -1 : 1;
      now += row.votes() ? counts : 0;
      before += row.votedBefore() ? counts : 0;
      isJoint |= row.votedBefore();
    }
    return now > 0 && (before > 0 || !isJoint);
  }

  /** Whether a partition survives the loss of some servers, at each step of its present move. */
  public static boolean survives(Assignment assignment, List<Integer> lost) {
    return survives(assignment.reported().rows(), lost) && survives(assignment.target(), lost);
  }

  static ClusterMap without(ClusterMap before, MapChange.GiveUp giveUp, Liveness.Seen seen) {
    List<Integer> lost = giveUp.servers();
    List<ServerRow> servers = new ArrayList<>(before.servers());
    boolean removesAny = servers.removeIf(server -> lost.contains(server.id()));
    ClusterMap map =
        new ClusterMap(
            before.highestServer(),
            before.highestReplica() + (removesAny ? SKIPPED_REPLICAS : 0),
            before.policy(),
            before.level(),
            servers,
            before.assignments(),
            before.keyspaces(),
            before.identity());
    for (Assignment assignment : before.assignments()) {
      boolean survives =
          assignment.group() == ClusterMap.GROUP
              || (survives(assignment, lost) && !giveUp.stuck().contains((int) assignment.group()));
      List<Row> target = new ArrayList<>(assignment.target());
      if (!survives) {
        addReported(assignment.reported(), target);
        target.removeIf(
            row ->
                giveUp
                    .stateless()
                    .contains(new MapChange.Stateless(assignment.group(), row.replica())));
      }
      target.removeIf(row -> lost.contains(row.server()) || before.isGone(row.server()));
      if (target.isEmpty()) {
        int server = firstToAnswer(servers, seen);
        target.add(
            Row.voter(
                server,
                assignment.group() == ClusterMap.GROUP ? server : map.highestReplica() + 1));
      }
      if (!target.equals(assignment.target()) || !survives) {
        target.sort(Comparator.comparing(Row::isLearner));
        target.set(0, target.get(0).with(true, false));
        Configuration reported = survives ? assignment.reported() : Configuration.FIRST;
        map =
            map.with(new Assignment(assignment.group(), target, reported, Assignment.Reason.LOST));
      }
    }
    return map;
  }

  /**
   * A replica that was about to leave may have the best log. It can't have been dropped yet, so its
   * server has no other one.
   */
  private static void addReported(Configuration reported, List<Row> target) {
    for (Row row : reported.rows()) {
      if (Configuration.ofReplica(target, row.replica()) == null) {
        target.removeIf(wanted -> wanted.server() == row.server());
        target.add(row.with(!row.isLearner(), false));
      }
    }
  }

  /** There is one: the leader of group 0 answers, so it is not lost. */
  private static int firstToAnswer(List<ServerRow> servers, Liveness.Seen seen) {
    for (ServerRow server : servers) {
      if (seen.of(server.id()).answers()) {
        return server.id();
      }
    }
    return servers.get(0).id();
  }
}
