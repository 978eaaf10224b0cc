package io.apexkv.sim.world;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.kernel.wire.VoteAnswer;
import io.apexkv.sim.marks.RarePath;
import java.nio.ByteBuffer;
import java.util.List;

/** Follows the cluster's map, and finds the rare paths of a change. It changes nothing. */
final class ChangeDetector {
  private final World world;
  private final int groups;

  /** By node and group: the index of its newest configuration after its last batch. */
  private final long[][] configured;

  /** By node and group: whether it has ever dropped a replica. */
  private final boolean[][] hasDropped;

  private ClusterMap newestMap;
  private long newestVersion;

  ChangeDetector(World world) {
    this.world = world;
    groups = world.plan().cluster().groups();
    configured = new long[world.size() + 1][groups + 1];
    hasDropped = new boolean[world.size() + 1][groups + 1];
    newestMap = ClusterMap.ofFounders(World.founders(world.plan().cluster()), groups);
  }

  ClusterMap newestMap() {
    return newestMap;
  }

  void flushed(SimNode node) {
    Subject subject = node.subject();
    if (subject == null || subject.bootId() == 0 || subject.firstGroup() > 0) {
      return;
    }
    if (subject.mapVersion() > newestVersion) {
      newestVersion = subject.mapVersion();
      newestMap = subject.map();
    }
    for (int group = 0; group <= groups; group++) {
      Configuration configuration = subject.replica(group).configuration();
      if (configuration.index() != configured[node.id()][group]) {
        node.wasOnlyVoter |= isOnlyVoter(node, configuration);
      }
      configured[node.id()][group] = configuration.index();
    }
  }

  private static boolean isOnlyVoter(SimNode node, Configuration configuration) {
    List<Configuration.Row> voters =
        configuration.rows().stream().filter(Configuration.Row::votes).toList();
    return voters.size() == 1 && voters.getFirst().server() == node.id();
  }

  void traced(SimNode node, Trace event, int group, long first) {
    Subject subject = node.subject();
    if (event == Trace.RECOVERED) {
      markIf(node.lives() > 1 && hasOutlivedAll(node), RarePath.BACK_AMONG_STRANGERS);
    }
    if (subject == null || group < subject.firstGroup()) {
      return;
    }
    ReplicaView view = subject.replica(group);
    switch (event) {
      case LEADER -> markIf(view.configuration().isJoint(), RarePath.JOINT_UNDER_NEW_LEADER);
      case TRUNCATED ->
          markIf(configured[node.id()][group] >= first, RarePath.CONFIGURATION_TRUNCATED);
      case HANDS_OVER ->
          markIf(view.configuration().isJoint() && !staysVoter(view), RarePath.LEADER_MAKES_WAY);
      case SNAPSHOT_FETCHED ->
          markIf(
              view.replica() >= Configuration.FIRST_GIVEN_ID
                  && view.configuration().index() > 0
                  && view.configuration().index() <= first,
              RarePath.CONFIGURATION_FETCHED);
      case REPLICA_DROPPED -> hasDropped[node.id()][group] = true;
      case REPLICA_CREATED -> markIf(hasDropped[node.id()][group], RarePath.GROUP_COMES_BACK);

      default -> {}
    }
  }

  private static boolean staysVoter(ReplicaView view) {
    Configuration.Row row = Configuration.ofReplica(view.configuration().rows(), view.replica());
    return row != null && row.votes();
  }

  /** Whether the node is still in the map, but none of the others that it was formatted with. */
  private boolean hasOutlivedAll(SimNode node) {
    return node.members().size() > 1
        && node.members().stream()
            .allMatch(member -> newestMap.isGone(member.node()) == (member.node() != node.id()));
  }

  /** Whole frames leave a node. */
  void sent(SimNode node, ByteBuffer frames, int offset, int length) {
    Subject subject = node.subject();
    if (subject == null || subject.firstGroup() > 0) {
      return;
    }
    for (int at = offset; at < offset + length; at += frames.getInt(at)) {
      if (PeerFrame.kind(frames, at) == PeerFrame.VOTE_ANSWER
          && VoteAnswer.ballot(frames, at + PeerFrame.HEADER_BYTES).isGranted()) {
        ReplicaView view = subject.replica((int) PeerFrame.group(frames, at));
        Configuration.Row row =
            Configuration.ofReplica(view.configuration().rows(), view.replica());
        markIf(row != null && row.isLearner(), RarePath.LEARNER_VOTES);
      }
    }
  }

  /** A process is about to die. */
  void dying(SimNode node, Subject subject) {
    if (subject.bootId() == 0) {
      return;
    }
    for (FileId file : node.disk().files()) {
      int group = (int) (file.id() >>> 8);
      if (file.kind() == FileId.Kind.SNAPSHOT
          && Config.isPartition(group)
          && subject.replica(group).replica() == 0) {
        world.mark(RarePath.CRASH_IN_DROP);
        return;
      }
    }
  }

  private void markIf(boolean happened, RarePath path) {
    if (happened) {
      world.mark(path);
    }
  }
}
