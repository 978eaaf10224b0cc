package io.apexkv.etcd.member;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.client.ApexException;
import io.apexkv.client.core.Address;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Deadline;
import io.apexkv.etcd.link.ClusterLink;
import io.apexkv.etcd.member.ClusterMember.State;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.RevisionKeys;
import io.apexkv.server.node.RemovalMarker;
import io.etcd.jetcd.api.AlarmMember;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/** etcd's cluster operations. All methods block, and throw etcd's errors. */
public record MemberAdmin(LocalMember local) {
  /** As in etcd, a learner needs this part of the log for its promotion. */
  private static final double CAUGHT_UP = 0.9;

  /** Announces a member. It gets its server when it {@linkplain MemberJoin joins}. */
  public ClusterMember add(List<String> peerUrls, boolean isLearner) {
    String url = validUrl(peerUrls);
    String scheme = local.settings().scheme();
    if (!url.startsWith(scheme)) {
      throw Status.INVALID_ARGUMENT
          .withDescription("apexkv: a new member's peer URL must begin with " + scheme)
          .asRuntimeException();
    }
    ClusterMember added =
        new ClusterMember(
            ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE),
            0,
            isLearner ? State.LEARNER : State.VOTER,
            "",
            url,
            List.of());
    update(table -> table.add(added));
    await(() -> !local.table().needsVoterList());
    return added;
  }

  private static String validUrl(List<String> peerUrls) {
    String url = peerUrls.size() == 1 ? peerUrls.getFirst() : "";
    if (!url.matches("https?://[\\w.:\\[\\]-]{3,255}")
        || Address.problem(url.substring(url.indexOf("//") + 2)) != null) {
      throw MemberTable.error(Status.INVALID_ARGUMENT, "given member URLs are invalid");
    }
    return url;
  }

  /** Changes a member's peer URL. Once the member has joined, its address is in the cluster map. */
  public void move(long id, List<String> peerUrls) {
    String url = validUrl(peerUrls);
    update(
        table -> {
          ClusterMember moved = table.member(id).at(url);
          table.requireOwnAddress(moved);
          try {
            if (moved.server() != 0) {
              local.changeMap(new MapChange.Move(moved.server(), moved.address()));
            }
          } catch (UserMistake failed) {
            throw Status.FAILED_PRECONDITION
                .withDescription("apexkv: " + failed.getMessage())
                .asRuntimeException();
          }
          return table.with(moved);
        });
    await(() -> local.table().member(id).peerUrl().equals(url));
  }

  /** Returns when the quorum is etcd's, so that the member can be shut down. */
  public void remove(long id) {
    update(table -> table.remove(id));
    await(() -> !local.table().stillNeeds(id) || (id == local.id() && hasLeft()));
  }

  /** A server may halt before it receives the map that drops it. */
  private boolean hasLeft() {
    return RemovalMarker.isIn(local.settings().directory());
  }

  /** Returns when the member counts in the quorum. */
  public void promote(long id) {
    update(
        table -> {
          ClusterMember member = table.member(id);
          if (member.state() != State.LEARNER) {
            throw MemberTable.error(
                Status.FAILED_PRECONDITION, "can only promote a learner member");
          }
          if (member.server() == 0 || !table.map().isSettled() || !isCaughtUp(member)) {
            throw MemberTable.error(
                Status.FAILED_PRECONDITION,
                "can only promote a learner member which is in sync with leader");
          }
          return table.with(member.with(State.VOTER));
        });
    await(() -> local.table().votes(local.table().member(id).server()));
  }

  private boolean isCaughtUp(ClusterMember member) {
    try {
      return LocalMember.raftOf(
                  local.call(member.server(), member.address(), NodeConnection::describe))
              .applied()
          > CAUGHT_UP * local.raft().commit();
    } catch (IOException unreachable) {
      return false;
    }
  }

  public void moveLeader(long id) {
    MemberTable table = local.table();
    int target =
        table.members().stream()
            .filter(member -> member.id() == id && member.state() == State.VOTER)
            .mapToInt(ClusterMember::server)
            .findAny()
            .orElse(0);
    if (!table.votes(target)) {
      throw MemberTable.error(Status.FAILED_PRECONDITION, "bad leader transferee");
    }
    long[] request = {RevisionKeys.GROUP, target, 1 /* urgent */};
    AdminClient node = AdminClient.of(local.settings().address(), LocalMember.NODE_TIMEOUT);
    await(
        () -> {
          var _ =
              node.tryCall(connection -> connection.ask(ClientCommand.TRANSFER_LEADER, request));
          return local.raft().leader() == target;
        });
  }

  /** The conditions of the reachable members for which etcd would raise an alarm. */
  public List<AlarmMember> alarms() {
    var _ = local.pollNode();
    MemberTable table = local.table();
    List<ClusterMember> live =
        table.members().stream().filter(member -> table.live().contains(member.server())).toList();
    return AdminClient.fanOut(live, this::alarmsOf).stream().flatMap(List::stream).toList();
  }

  private List<AlarmMember> alarmsOf(ClusterMember member) {
    try {
      List<Alarm> alarms =
          member.server() == local.settings().server()
              ? local.alarms()
              : local.call(
                  member.server(),
                  member.address(),
                  node -> Alarm.of(node.describe(), node.repairs()));
      return alarms.stream()
          .map(
              alarm ->
                  AlarmMember.newBuilder()
                      .setMemberID(member.id())
                      .setAlarmValue(alarm.type)
                      .build())
          .toList();
    } catch (IOException unreachable) {
      return List.of();
    }
  }

  private void update(UnaryOperator<MemberTable> change) {
    await(
        () -> {
          try {
            local.update(change);
            return true;
          } catch (IOException beforeTheWrite) {
            return false;
          } catch (ApexException | CompletionException unavailable) {
            throw timeout();
          }
        });
  }

  private void await(BooleanSupplier condition) {
    Deadline deadline = Deadline.after(local.requestTimeout);
    for (long seen = local.refreshed.count();
        !condition.getAsBoolean();
        seen = local.refreshed.count()) {
      if (deadline.hasPassed() || Thread.currentThread().isInterrupted()) {
        throw timeout();
      }
      local.refreshed.await(seen, ClusterLink.POLL_INTERVAL);
    }
  }

  private static StatusRuntimeException timeout() {
    return MemberTable.error(Status.UNAVAILABLE, "request timed out");
  }
}
