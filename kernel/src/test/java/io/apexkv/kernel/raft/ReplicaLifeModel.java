package io.apexkv.kernel.raft;

import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.map.Assignment;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.store.superblock.Life;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.Configuration.Row;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * One partition whose target keeps changing, and six servers that make and drop its replicas. They
 * lag behind the map, and read its log again after a restart. Leaders change, and reports are late.
 *
 * <p>The rules are the real ones: {@link Change#next}, {@link ClusterMap#hasEnded} and the order of
 * {@link Life}s. The model stands for the parts that call them.
 */
final class ReplicaLifeModel {

  /** A rule that is left out. */
  enum Flaw {
    NONE,
    /** A leader reports only the last configuration of a change. */
    LATE_REPORT,
    /** A server makes the replica that its map wants, even if it has had that or a later one. */
    NO_FENCE,
    /** A server drops a replica because of a map that is older than the replica. */
    OLD_MAP_ENDS
  }

  /** How a run has ended. */
  enum Outcome {
    CORRECT,
    VOTER_DROPPED,
    REPLICA_MADE_TWICE,
    TARGET_NOT_REACHED
  }

  private static final long GROUP = 1;
  private static final int FOUNDERS = 3;
  private static final int SERVERS = 6;
  private static final int STORMY_STEPS = 600;
  private static final int CALM_STEPS = 2_000;

  private final SplittableRandom random;
  private final Flaw flaw;

  /** All versions of the map. */
  private final List<ClusterMap> maps = new ArrayList<>();

  /** By server: the version of its map, and its {@link Life}. */
  private final int[] versions = new int[SERVERS + 1];

  private final long[] lives = new long[SERVERS + 1];
  private final Set<Long> made = new HashSet<>();
  private final List<Configuration> reports = new ArrayList<>();
  private Configuration committed;

  /** The last one in the leader's log. */
  private Configuration newest;

  private int leader = 1;
  private Outcome outcome = Outcome.CORRECT;

  ReplicaLifeModel(long seed, Flaw flaw) {
    this.flaw = flaw;
    random = new SplittableRandom(seed);
    maps.add(ClusterMap.ofFounders(Configs.members(FOUNDERS), 1));
    committed = assignment().reported();
    newest = committed;
    committed.rows().forEach(row -> made.add(row.replica()));
  }

  /** A storm, and then a calm in which the group must reach its last target. */
  Outcome run() {
    for (int i = 0; i < STORMY_STEPS + CALM_STEPS && outcome == Outcome.CORRECT; i++) {
      int server = 1 + random.nextInt(SERVERS);
      if (i < STORMY_STEPS && random.nextInt(12) == 0) {
        disturb(server);
      } else {
        step(server);
      }
      if (!hasAllVoters(committed) || !hasAllVoters(newest)) {
        outcome = Outcome.VOTER_DROPPED;
      }
    }
    return outcome != Outcome.CORRECT || isAtTarget() ? outcome : Outcome.TARGET_NOT_REACHED;
  }

  /** How many configurations the group has committed. */
  long configurations() {
    return committed.index();
  }

  private void disturb(int server) {
    switch (random.nextInt(3)) {
      case 0 -> versions[server] = random.nextInt(versions[server] + 1);
      case 1 -> {
        newest = random.nextBoolean() ? newest : committed;
        elect();
      }
      default -> moveTo(server);
    }
  }

  private void step(int server) {
    switch (random.nextInt(5)) {
      case 0 -> lead();
      case 1 -> takeReport();
      default -> {
        versions[server] = random.nextInt(versions[server], maps.size());
        host(server);
      }
    }
  }

  private Assignment assignment() {
    return maps.getLast().assignment(GROUP);
  }

  /** The target gets a new replica on a server, in place of another one. */
  private void moveTo(int server) {
    if (!assignment().hasServer(server)) {
      List<Row> target = new ArrayList<>(assignment().target());
      long replica = maps.getLast().highestReplica() + 1;
      target.set(random.nextInt(target.size()), Row.voter(server, replica));
      maps.add(maps.getLast().with(assignment().withTarget(target, Assignment.Reason.SHARE)));
    }
  }

  /** As the leader of group 0 does. */
  private void takeReport() {
    if (!reports.isEmpty()) {
      Configuration report = reports.remove(random.nextInt(reports.size()));
      if (report.index() > assignment().reported().index()) {
        maps.add(maps.getLast().with(assignment().withReported(report)));
      }
    }
  }

  /** As {@code Hosting} does. */
  private void host(int server) {
    ClusterMap map = maps.get(versions[server]);
    long replica = replicaOn(server);
    Row wanted = Configuration.onServer(map.assignment(GROUP).target(), server);
    if (replica != 0) {
      boolean hasEnded =
          flaw == Flaw.OLD_MAP_ENDS
              ? !map.assignment(GROUP).hasReplica(replica)
              : map.hasEnded(GROUP, replica);
      lives[server] = hasEnded ? Life.after(replica) : lives[server];
    } else if (wanted != null
        && (Life.of(wanted.replica()) > lives[server] || flaw == Flaw.NO_FENCE)) {
      lives[server] = Life.of(wanted.replica());
      outcome = made.add(wanted.replica()) ? outcome : Outcome.REPLICA_MADE_TWICE;
    }
  }

  /** As {@link Reconfiguration} does, by the map of the leader's server. */
  private void lead() {
    if (!newest.equals(committed)) {
      committed = newest;
      return;
    }
    Assignment known = maps.get(versions[leader]).assignment(GROUP);
    long shownIndex = flaw == Flaw.LATE_REPORT ? newest.index() : known.reported().index();
    switch (Change.next(newest, shownIndex, known.target(), leader, this::hasReplicaOn)) {
      case Change.Append append -> newest = new Configuration(newest.index() + 1, append.rows());
      case Change.Resign _ -> elect();
      case Change.Report _ -> reports.add(newest);
      case Change.Wait _, Change.Prefer _ -> {
        if (flaw == Flaw.LATE_REPORT) {
          reports.add(newest);
        }
      }
    }
  }

  private void elect() {
    List<Row> voters = newest.rows().stream().filter(row -> !row.isLearner()).toList();
    leader = voters.get(random.nextInt(voters.size())).server();
  }

  private long replicaOn(int server) {
    return Life.replica(lives[server], server <= FOUNDERS ? server : 0);
  }

  /** Whether a server has the replica that the leader expects there. */
  private boolean hasReplicaOn(int server) {
    Row row = newest.onServer(server);
    return row != null && row.replica() == replicaOn(server);
  }

  private boolean hasAllVoters(Configuration configuration) {
    return configuration.rows().stream()
        .allMatch(row -> row.isLearner() || row.replica() == replicaOn(row.server()));
  }

  /** Whether the group has the replicas of its target, and no server has another one. */
  private boolean isAtTarget() {
    for (int server = 1; server <= SERVERS; server++) {
      if (replicaOn(server) != 0 && !hasReplicaOn(server)) {
        return false;
      }
    }
    return assignment().isSettled() && assignment().reported().equals(newest);
  }
}
