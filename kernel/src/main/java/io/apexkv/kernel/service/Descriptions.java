package io.apexkv.kernel.service;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.raft.Role;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientFrame;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Encodes DESCRIPTION: what this node knows of itself, the cluster and its groups. Each row begins
 * with its length, so that clients can skip what they do not know.
 */
final class Descriptions {

  private static final int VERSION = 2;

  // Rows with their lengths, and without what is in their strings.
  private static final int NODE_BYTES = 112;
  private static final int PARTITION_BYTES = 12;
  private static final int MEMBER_BYTES = 12;
  private static final int GROUP_BYTES = 52;

  /** In place of the incarnation. */
  private static final long NOT_KNOWN_YET = -1;

  // Roles behind those of Raft.
  private static final int LEARNER = 4;
  private static final int NO_REPLICA = 5;

  private final ServiceContext context;
  private final GroupServices groups;
  private final MapService maps;

  private int at;

  Descriptions(ServiceContext context, GroupServices groups, MapService maps) {
    this.context = context;
    this.groups = groups;
    this.maps = maps;
  }

  void answer(Request request) {
    int bytes = bytes();
    if (!context.answers.begin(request, bytes)) {
      return;
    }
    ByteBuffer buffer = context.answers.buffer();
    int offset = context.answers.offset();
    int payloadBytes = bytes - ClientFrame.HEADER_BYTES;
    ClientFrame.header(
        buffer,
        offset,
        ClientAnswer.DESCRIPTION,
        0,
        context.config.node(),
        payloadBytes,
        request.sequence);
    at = offset + ClientFrame.HEADER_BYTES;
    u32(buffer, VERSION << 16);
    node(buffer);
    partitions(buffer);
    members(buffer);
    groups(buffer);
    Check.that(at - offset == bytes, "a description has its computed length", at - offset);
    context.answers.end(request, bytes);
  }

  private int bytes() {
    int bytes = ClientFrame.HEADER_BYTES + 4 + NODE_BYTES + disk().length();
    bytes += 4 + context.placement.partitions() * PARTITION_BYTES;
    bytes += 4;
    for (Member member : maps.members()) {
      bytes += MEMBER_BYTES + member.address().length();
    }
    return bytes + 4 + context.config.groups() * GROUP_BYTES;
  }

  private void node(ByteBuffer buffer) {
    Config config = context.config;
    Metrics metrics = context.metrics;
    int row = beginRow();
    u64(buffer, config.cluster().high());
    u64(buffer, config.cluster().low());
    u32(buffer, config.node());
    u32(buffer, context.state.ordinal() << 24 | config.durability().ordinal() << 16);
    u64(buffer, context.bootCounter);
    u64(buffer, context.nowNanos - context.bootedNanos);
    u64(buffer, context.log.usedBytes());
    u64(buffer, config.limits().logBudgetBytes());
    u64(buffer, metrics.gets());
    u64(buffer, metrics.puts());
    u64(buffer, metrics.p99GetMicros());
    u64(buffer, metrics.p99PutMicros());
    string(buffer, disk());
    u64(buffer, context.snapshots.fileBytes());
    u64(buffer, incarnation());
    endRow(buffer, row);
  }

  /** Clients take a node that says 0 and knows a leader for one of a cluster that has none. */
  private long incarnation() {
    long incarnation = maps.map().incarnation();
    boolean isUnsure =
        context.state == NodeState.RECOVERING
            || maps.isReplaying()
            || !maps.knowsThisServer()
            || (incarnation == 0 && maps.isBehind());
    return isUnsure ? NOT_KNOWN_YET : incarnation;
  }

  private String disk() {
    String mode = context.config.diskMode();
    return context.log.isFull() ? "full (" + mode + ")" : mode;
  }

  private void partitions(ByteBuffer buffer) {
    int partitions = context.placement.partitions();
    u32(buffer, partitions);
    for (int partition = 0; partition < partitions; partition++) {
      int row = beginRow();
      u64(buffer, context.placement.groupAt(partition));
      endRow(buffer, row);
    }
  }

  private void members(ByteBuffer buffer) {
    List<Member> members = maps.members();
    u32(buffer, members.size());
    for (Member member : members) {
      int row = beginRow();
      u32(buffer, member.node());
      string(buffer, member.address());
      endRow(buffer, row);
    }
  }

  private void groups(ByteBuffer buffer) {
    u32(buffer, context.config.groups());
    for (int number = 1; number <= context.config.groups(); number++) {
      GroupService group = groups.get(number);
      Group raft = group.raft();
      int memory = (raft.view().isStalled() ? 1 : 0) | (group.isRefusing() ? 2 : 0);
      int doubt = raft.view().isInDoubt() ? 1 : 0;
      int row = beginRow();
      u64(buffer, group.number());
      u32(buffer, raft.leaderNode());
      u32(buffer, role(raft.view()) << 24 | memory << 16 | doubt << 8);
      u64(buffer, raft.view().term());
      u64(buffer, raft.view().commitIndex());
      u64(buffer, group.applied());
      u64(buffer, raft.view().lastIndex());
      endRow(buffer, row);
    }
  }

  private static int role(GroupView view) {
    if (view.replica() == 0) {
      return NO_REPLICA;
    }
    boolean learns = view.role() == Role.FOLLOWER && !view.configuration().hasVote(view.replica());
    return learns ? LEARNER : view.role().ordinal();
  }

  /** Leaves room for the length of a row; returns its place for {@link #endRow}. */
  private int beginRow() {
    int row = at;
    at += 4;
    return row;
  }

  private void endRow(ByteBuffer buffer, int row) {
    buffer.putInt(row, at - row - 4);
  }

  private void u32(ByteBuffer buffer, int value) {
    buffer.putInt(at, value);
    at += 4;
  }

  private void u64(ByteBuffer buffer, long value) {
    buffer.putLong(at, value);
    at += 8;
  }

  private void string(ByteBuffer buffer, String ascii) {
    u32(buffer, ascii.length());
    for (int i = 0; i < ascii.length(); i++) {
      buffer.put(at + i, (byte) ascii.charAt(i));
    }
    at += ascii.length();
  }
}
