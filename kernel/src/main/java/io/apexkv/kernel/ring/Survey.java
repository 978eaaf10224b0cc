package io.apexkv.kernel.ring;

import static io.apexkv.kernel.ring.ServerSets.has;
import static io.apexkv.kernel.ring.ServerSets.only;

import io.apexkv.kernel.map.Assignment;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Liveness;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.map.Zones;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.Configuration.Row;
import java.util.ArrayList;
import java.util.List;

/** What one pass over a map shows. The sets are {@link ServerSets}; nothing changes afterwards. */
final class Survey {

  /**
   * A partition that has what its target asks for, and a majority that answers.
   *
   * @param holders the servers of its replicas
   */
  record Settled(Assignment assignment, long holders) {}

  final ClusterMap map;
  final Shares shares;
  final List<Settled> settled = new ArrayList<>();
  final List<Assignment> unsettled = new ArrayList<>();

  /** By place: the replicas in the partitions' targets. */
  final int[] replicas;

  long members;
  long answering;

  /** The members that may get a replica. */
  long ready;

  /** The servers that shall lose their replicas: they leave, or are lost or dead. */
  long going;

  /** The servers that some partition has or shall have, also of a quorum keyspace. */
  long used;

  /** The servers to which a replica is on its way. */
  long receiving;

  /** The servers from which a replica is on its way. */
  long giving;

  /** Whether any partition is in a change that can end. */
  boolean isMoving;

  private final int[] ids;
  private final long[] zones;

  Survey(ClusterMap map, Liveness.Seen seen) {
    this.map = map;
    ids = new int[map.servers().size()];
    zones = ServerSets.zones(Zones.servers(map));
    replicas = new int[ids.length];
    for (int place = 0; place < ids.length; place++) {
      ServerRow server = map.servers().get(place);
      Liveness liveness = seen.of(server.id());
      ids[place] = server.id();
      members |= server.isMember() ? only(place) : 0;
      answering |= liveness.answers() ? only(place) : 0;
      ready |= server.isMember() && liveness == Liveness.READY ? only(place) : 0;
      boolean keeps = map.keyspaces().hasCopyOn(server.id()) || seen.mayHaveHints(server.id());
      used |= keeps ? only(place) : 0;
      going |= !server.isMember() || liveness == Liveness.DEAD ? only(place) : 0;
    }
    for (Assignment partition : map.partitions()) {
      count(partition);
    }
    // A new leader of group 0 sees a dead server as silent again. That must not bring back a share.
    shares = new Shares(map, ~going & (answering | used));
  }

  private void count(Assignment partition) {
    long holders = 0;
    for (Row row : partition.target()) {
      int place = place(row);
      holders |= only(place);
      replicas[place]++;
    }
    used |= holders;
    if (!partition.isSettled()) {
      countChange(partition);
    } else if (hasMajority(partition.target())) {
      settled.add(new Settled(partition, holders));
    }
  }

  private void countChange(Assignment partition) {
    List<Row> reported = partition.reported().rows();
    unsettled.add(partition);
    used |= serversOf(reported);
    if (!hasMajority(reported) || !hasMajority(partition.target())) {
      return; // it may never end, so it must not hold up the others
    }
    isMoving = true;
    for (Row row : partition.target()) {
      Row present = Configuration.ofReplica(reported, row.replica());
      boolean isComing = present == null || (row.votes() && present.isLearner());
      receiving |= isComing ? only(place(row)) : 0;
    }
    giving |= serversOf(reported) & ~serversOf(partition.target());
  }

  /** The place of a replica's server. A reported learner can be on a server that has none. */
  int place(Row row) {
    for (int place = 0; place < ids.length; place++) {
      if (ids[place] == row.server()) {
        return place;
      }
    }
    return ServerSets.NONE;
  }

  int id(int place) {
    return ids[place];
  }

  long serversOf(List<Row> rows) {
    long set = 0;
    for (Row row : rows) {
      set |= only(place(row));
    }
    return set;
  }

  /** Whether a replica is on one of some servers. */
  boolean isOn(long set, Row row) {
    return has(set, place(row));
  }

  /** How many of some servers are in the zone of a server, not counting that one. */
  int crowd(long set, int place) {
    return Long.bitCount(set & zones[place] & ~only(place));
  }

  /** How far a server is above its share, in the unit of shares; negative if it is below. */
  long excess(int place) {
    return replicas[place] * Shares.ONE - shares.at(place);
  }

  /** Whether most voters answer; in a joint configuration, most voters of each kind. */
  boolean hasMajority(List<Row> rows) {
    int lead = 0;
    int leadBefore = 0;
    boolean isJoint = false;
    for (Row row : rows) {
      int voice = isOn(answering, row) ? 1 : -1;
      lead += row.votes() ? voice : 0;
      leadBefore += row.votedBefore() ? voice : 0;
      isJoint |= row.votedBefore();
    }
    return lead > 0 && (leadBefore > 0 || !isJoint);
  }

  /** Why the replicas on a server that is going must move. */
  Assignment.Reason reasonToLeave(int place) {
    return switch (map.servers().get(place).state()) {
      case MEMBER -> Assignment.Reason.DEAD;
      case LEAVING -> Assignment.Reason.LEAVING;
      case LOST -> Assignment.Reason.LOST;
    };
  }

  /** Whether all of some servers answer and stay. */
  boolean areWell(long set) {
    return (set & (going | ~answering)) == 0;
  }
}
