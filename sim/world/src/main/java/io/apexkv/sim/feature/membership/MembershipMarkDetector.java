package io.apexkv.sim.feature.membership;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.kernel.wire.VoteAnswer;
import io.apexkv.sim.marks.Mark;
import io.apexkv.sim.world.ReplicaView;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.World;
import io.apexkv.sim.world.WorldObserver;
import java.nio.ByteBuffer;

/** Records coverage marks for the rare paths of membership changes that no kernel reports. */
final class MembershipMarkDetector implements WorldObserver {
  private final World world;

  /** By node and group: whether it has ever dropped a replica. */
  private final boolean[][] hasDropped;

  MembershipMarkDetector(World world) {
    this.world = world;
    hasDropped = new boolean[world.size() + 1][world.plan().cluster().groups() + 1];
  }

  @Override
  public void traced(SimNode node, Trace event, long inGroup, long first, long second) {
    int group = (int) inGroup;
    Subject subject = node.subject();
    if (event == Trace.RECOVERED) {
      markIf(node.lives() > 1 && hasOutlivedAll(node), MembershipFeature.BACK_AMONG_STRANGERS);
    }
    if (subject == null || inGroup == Config.LOCAL_GROUP || group < subject.firstGroup()) {
      return;
    }
    ReplicaView view = subject.replica(group);
    switch (event) {
      case LEADER ->
          markIf(view.configuration().isJoint(), MembershipFeature.JOINT_UNDER_NEW_LEADER);
      case TRUNCATED ->
          markIf(
              world.configurationIndex(node, group) >= first,
              MembershipFeature.CONFIGURATION_TRUNCATED);
      case HANDS_OVER ->
          markIf(
              view.configuration().isJoint() && !staysVoter(view),
              MembershipFeature.LEADER_MAKES_WAY);
      case SNAPSHOT_FETCHED ->
          markIf(
              view.replica() >= Configuration.FIRST_GIVEN_ID
                  && view.configuration().index() > 0
                  && view.configuration().index() <= first,
              MembershipFeature.CONFIGURATION_FETCHED);
      case REPLICA_DROPPED -> hasDropped[node.id()][group] = true;
      case REPLICA_CREATED ->
          markIf(hasDropped[node.id()][group], MembershipFeature.GROUP_COMES_BACK);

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
            .allMatch(
                member -> world.newestMap().isGone(member.node()) == (member.node() != node.id()));
  }

  @Override
  public void sent(SimNode node, int peer, ByteBuffer frames, int offset, int length) {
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
        markIf(row != null && row.isLearner(), MembershipFeature.LEARNER_VOTES);
      }
    }
  }

  @Override
  public void dying(SimNode node, Subject subject, boolean losesPower) {
    if (subject.bootId() == 0) {
      return;
    }
    for (FileId file : node.disk().files()) {
      int group = (int) (file.id() >>> 8);
      if (file.kind() == FileId.Kind.SNAPSHOT
          && Config.isPartition(group)
          && subject.replica(group).replica() == 0) {
        world.mark(MembershipFeature.CRASH_IN_DROP);
        return;
      }
    }
  }

  private void markIf(boolean happened, Mark mark) {
    if (happened) {
      world.mark(mark);
    }
  }
}
