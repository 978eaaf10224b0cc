package io.apexkv.etcd.member;

import com.google.common.collect.Iterables;
import io.apexkv.etcd.link.OtherKeyspaces;
import io.apexkv.etcd.member.ClusterMember.State;
import io.apexkv.kernel.base.Mix;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.LostMajority;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.RevisionKeys;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The stored members, merged with a cluster map, and the rules for changing them. Rejections are
 * thrown as etcd's errors.
 *
 * <p>The quorum is always etcd's. When a cluster grows to an even size, the policy's minimum of
 * voters gives the last member a vote. When it shrinks to an even size, the removed member stops,
 * and keeps its place until it has a successor. The first learner or other removal makes the policy
 * list the voters. No place stays vacant after that.
 *
 * @param live the servers that the reporting node is connected to, and that node
 * @param rows includes removed members whose servers are still in the map
 */
public record MemberTable(ClusterMap map, Set<Integer> live, List<ClusterMember> rows) {

  /** Stores the rows. A member creates it just before the cluster serves its first call. */
  public static final String KEYSPACE = OtherKeyspaces.MEMBERS;

  /**
   * @param scheme of the peer URLs of servers that have no row, such as "https://"
   */
  static MemberTable merge(
      ClusterMap map, Set<Integer> live, List<ClusterMember> stored, String scheme) {
    List<ClusterMember> rows = new ArrayList<>(stored);
    rows.removeIf(row -> row.server() != 0 && map.isGone(row.server()));
    for (ServerRow server : map.servers()) {
      int at = Iterables.indexOf(rows, row -> row.server() == server.id());
      if (at < 0 && server.isMember()) {
        at =
            Iterables.indexOf(
                rows, row -> row.server() == 0 && row.address().equals(server.address()));
      }
      if (at >= 0) {
        ClusterMember row = rows.get(at).on(server);
        // A refound gives the surviving learner a vote.
        boolean isPromoted =
            row.state() == State.LEARNER && map.policy().voters().contains(server.id());
        rows.set(at, isPromoted ? row.with(State.VOTER) : row);
      } else {
        long id = (Mix.mix64(map.identity().lineage() + server.id()) >>> 1) | 1;
        rows.add(
            new ClusterMember(
                id, server.id(), State.VOTER, "", scheme + server.address(), List.of()));
      }
    }
    return new MemberTable(map, live, List.copyOf(rows));
  }

  /** etcd's member list. */
  public List<ClusterMember> members() {
    return rows.stream().filter(row -> !row.isRemoved() && !isLost(row)).toList();
  }

  /** The row of a server, even if it was removed. */
  public Optional<ClusterMember> ofServer(int server) {
    return rows.stream().filter(row -> server != 0 && row.server() == server).findAny();
  }

  /** Whether a server has started before, and has published this name and these URLs. */
  boolean lists(int server, String name, String scheme, List<String> clientUrls) {
    return ofServer(server)
        .filter(row -> !name.isEmpty() && row.name().equals(name))
        .filter(row -> row.scheme().equals(scheme) && row.clientUrls().equals(clientUrls))
        .isPresent();
  }

  ClusterMember member(long id) {
    return members().stream()
        .filter(row -> row.id() == id)
        .findAny()
        .orElseThrow(() -> error(Status.NOT_FOUND, "member not found"));
  }

  void requireOwnAddress(ClusterMember member) {
    if (members().stream()
        .anyMatch(row -> row.id() != member.id() && row.address().equals(member.address()))) {
      throw error(Status.FAILED_PRECONDITION, "Peer URLs already exists");
    }
  }

  MemberTable add(ClusterMember added) {
    requireOwnAddress(added);
    if (members().size() >= ClusterMap.Policy.MAX_COPIES) {
      throw Status.FAILED_PRECONDITION
          .withDescription(
              "apexkv: a cluster has at most " + ClusterMap.Policy.MAX_COPIES + " members")
          .asRuntimeException();
    }
    return with(added);
  }

  MemberTable remove(long id) {
    ClusterMember gone = member(id);
    if (gone.server() == 0) {
      return new MemberTable(map, live, rows.stream().filter(row -> row.id() != id).toList());
    }
    List<Integer> rest = joined().stream().filter(server -> server != gone.server()).toList();
    List<Integer> voters = voters().stream().filter(rest::contains).toList();
    if (voters.isEmpty()) {
      throw error(
          Status.FAILED_PRECONDITION, "re-configuration failed due to not enough started members");
    }
    List<Integer> running = rest.stream().filter(live::contains).toList();
    boolean stops = !listsVoters() && rest.size() % 2 == 0;
    if (live.contains(gone.server())
        && (2 * voters.stream().filter(live::contains).count() <= voters.size()
            || (stops && !keepsQuorum(running)))) {
      throw error(Status.UNAVAILABLE, "unhealthy cluster");
    }
    return with(gone.with(stops ? State.STOPPING : State.LEAVING));
  }

  private boolean keepsQuorum(List<Integer> running) {
    List<Integer> absent =
        map.servers().stream().map(ServerRow::id).filter(id -> !running.contains(id)).toList();
    return map.assignments().stream()
        .allMatch(
            group ->
                LostMajority.survives(group.reported().rows(), absent)
                    && LostMajority.survives(group.target(), absent));
  }

  /** Adds a row, or replaces the row with its id. */
  MemberTable with(ClusterMember changed) {
    Map<Long, ClusterMember> byId = new LinkedHashMap<>();
    rows.forEach(row -> byId.put(row.id(), row));
    byId.put(changed.id(), changed);
    return new MemberTable(map, live, List.copyOf(byId.values()));
  }

  /** The changes that the map still needs, so that all members and no others have a replica. */
  List<MapChange> pendingChanges() {
    List<MapChange> changes = new ArrayList<>();
    ClusterMap.Policy policy = wantedPolicy();
    if (!policy.equals(map.policy())) {
      changes.add(new MapChange.SetPolicy(policy));
    }
    for (ClusterMember row : rows) {
      ServerRow server = map.server(row.server());
      if (server != null && row.isRemoved() && !isLost(row)) {
        if (!live.contains(server.id())) {
          changes.add(new MapChange.Replace(server.id()));
        } else if (row.state() == State.LEAVING && server.isMember()) {
          changes.add(new MapChange.Leave(server.id()));
        }
      }
    }
    return changes;
  }

  private ClusterMap.Policy wantedPolicy() {
    int size = Math.min(joined().size(), ClusterMap.Policy.MAX_COPIES);
    int copies = map.policy().copies();
    int wanted = listsVoters() ? size : size | 1;
    if (copies < size || (copies > wanted && mayLowerCopies())) {
      copies = wanted;
    }
    List<Integer> voters = voters();
    // All founders vote anyway, and a changed map would start to move leaders.
    boolean setsMinimum = !listsVoters() && !map.isAsFounded();
    return new ClusterMap.Policy(
        copies,
        map.policy().deadAfterMillis(),
        setsMinimum ? voters.size() : 0,
        map.policy().flags(),
        listsVoters() ? voters : List.of());
  }

  /** With listed voters, the map first learns who leaves, so that the right replica is dropped. */
  private boolean mayLowerCopies() {
    long staying = map.servers().stream().filter(ServerRow::isMember).count();
    return rows.stream().anyMatch(ClusterMember::isRemoved)
        && (!listsVoters() || staying == joined().size());
  }

  private boolean listsVoters() {
    return needsVoterList() || !map.policy().voters().isEmpty();
  }

  /** Whether the map must still learn who votes, because a learner comes or a member leaves. */
  boolean needsVoterList() {
    return map.policy().voters().isEmpty()
        && rows.stream()
            .anyMatch(row -> row.state() == State.LEARNER || row.state() == State.LEAVING);
  }

  /** The servers of the members that vote, or that will once they have caught up. */
  private List<Integer> voters() {
    return members().stream()
        .filter(row -> row.server() != 0 && (row.state() == State.VOTER || votes(row.server())))
        .map(ClusterMember::server)
        .sorted()
        .toList();
  }

  /** Whether a server counts in the quorum of etcd's keys. */
  public boolean votes(int server) {
    Configuration.Row replica = map.assignment(RevisionKeys.GROUP).reported().onServer(server);
    return replica != null && replica.votes();
  }

  /** Whether a removed member that is to lose its votes still counts in a quorum. */
  boolean stillNeeds(long id) {
    return rows.stream()
        .filter(row -> row.id() == id && row.state() == State.LEAVING)
        .flatMap(
            row -> map.assignments().stream().map(group -> group.reported().onServer(row.server())))
        .anyMatch(replica -> replica != null && !replica.isLearner());
  }

  boolean mustStop(int server) {
    return ofServer(server)
        .filter(row -> row.state() == State.STOPPING || (row.isRemoved() && isLost(row)))
        .isPresent();
  }

  private List<Integer> joined() {
    return members().stream().map(ClusterMember::server).filter(server -> server != 0).toList();
  }

  boolean isLost(ClusterMember row) {
    ServerRow server = map.server(row.server());
    return server != null && server.state() == ServerRow.State.LOST;
  }

  static StatusRuntimeException error(Status code, String text) {
    return code.withDescription("etcdserver: " + text).asRuntimeException();
  }
}
