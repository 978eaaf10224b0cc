package io.apexkv.kernel.commands;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.NodeState;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.Metrics;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.raft.Role;
import io.apexkv.kernel.replica.GroupService;
import io.apexkv.kernel.replica.GroupServices;
import io.apexkv.kernel.replica.LogView;
import io.apexkv.kernel.replica.MapService;
import io.apexkv.kernel.store.snapshot.Snapshots;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.Placement;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Answers PING, METRICS and DESCRIBE: what this node knows of itself, the cluster and its groups.
 * In a description each row begins with its length, so that clients can skip what they do not know.
 */
public final class Descriptions implements CommandHandler {

  private static final int VERSION = 2;

  // Row sizes, including length prefixes but not string contents.
  private static final int NODE_BYTES = 112;
  private static final int PARTITION_BYTES = 12;
  private static final int MEMBER_BYTES = 12;
  private static final int GROUP_BYTES = 52;

  /** Sent while the incarnation is unknown. */
  private static final long NOT_KNOWN_YET = -1;

  // Role codes that follow Raft's.
  private static final int LEARNER = 4;
  private static final int NO_REPLICA = 5;

  private final Config config;
  private final KernelClock clock;
  private final Lifecycle life;
  private final Answers answers;
  private final Metrics metrics;
  private final LogView log;
  private final Snapshots snapshots;
  private final BooleanSupplier lacksFetchSpace;
  private final GroupServices groups;
  private final MapService maps;

  private final Placement placement;
  private int at;

  public Descriptions(
      Config config,
      KernelClock clock,
      Lifecycle life,
      Answers answers,
      Metrics metrics,
      GroupServices groups,
      MapService maps,
      LogView log,
      Snapshots snapshots,
      BooleanSupplier lacksFetchSpace) {
    this.lacksFetchSpace = lacksFetchSpace;
    this.config = config;
    this.clock = clock;
    this.life = life;
    this.answers = answers;
    this.metrics = metrics;
    this.groups = groups;
    this.maps = maps;
    this.log = log;
    this.snapshots = snapshots;
    placement = config.placement();
  }

  @Override
  public boolean handle(Request request, ByteBuffer frame, int offset, int length) {
    int code = request.command;
    if (code != ClientCommand.PING
        && code != ClientCommand.METRICS
        && code != ClientCommand.DESCRIBE) {
      return false;
    }
    if (length != ClientFrame.HEADER_BYTES) {
      answers.error(request, unwantedPayload(length));
    } else if (code == ClientCommand.PING) {
      answers.empty(request, ClientAnswer.PONG);
    } else if (code == ClientCommand.METRICS) {
      answers.metrics(request, metrics);
    } else {
      describe(request);
    }
    return true;
  }

  /** The error for a frame of this length whose command has no payload. */
  static String unwantedPayload(int length) {
    int bytes = length - ClientFrame.HEADER_BYTES;
    return "MALFORMED: this command has no payload, but " + bytes + " bytes came";
  }

  private void describe(Request request) {
    int bytes = bytes();
    if (!answers.begin(request, bytes)) {
      return;
    }
    ByteBuffer buffer = answers.buffer();
    int offset = answers.offset();
    int payloadBytes = bytes - ClientFrame.HEADER_BYTES;
    ClientFrame.header(
        buffer, offset, ClientAnswer.DESCRIPTION, 0, config.node(), payloadBytes, request.sequence);
    at = offset + ClientFrame.HEADER_BYTES;
    u32(buffer, VERSION << 16);
    node(buffer);
    partitions(buffer);
    members(buffer);
    groups(buffer);
    Check.that(at - offset == bytes, "a description has its computed length", at - offset);
    answers.end(request, bytes);
  }

  private int bytes() {
    int bytes = ClientFrame.HEADER_BYTES + 4 + NODE_BYTES + disk().length();
    bytes += 4 + placement.partitions() * PARTITION_BYTES;
    bytes += 4;
    for (Member member : addressedMembers()) {
      bytes += MEMBER_BYTES + member.address().length();
    }
    return bytes + 4 + config.groups() * GROUP_BYTES;
  }

  private void node(ByteBuffer buffer) {

    int row = beginRow();
    u64(buffer, config.cluster().high());
    u64(buffer, config.cluster().low());
    u32(buffer, config.node());
    u32(
        buffer,
        life.state().ordinal() << 24
            | config.durability().ordinal() << 16
            | electionTimeoutTenths());
    u64(buffer, life.bootCounter());
    u64(buffer, life.uptimeNanos(clock.nowNanos()));
    u64(buffer, log.usedBytes());
    u64(buffer, log.budgetBytes());
    u64(buffer, metrics.gets());
    u64(buffer, metrics.puts());
    u64(buffer, metrics.p99GetMicros());
    u64(buffer, metrics.p99PutMicros());
    string(buffer, disk());
    u64(buffer, snapshots.fileBytes());
    u64(buffer, incarnation());
    endRow(buffer, row);
  }

  /** In tenths of a second, rounded up. */
  private int electionTimeoutTenths() {
    long tenths = (config.timing().electionTimeoutNanos() - 1) / 100_000_000L + 1;
    return (int) Math.min(tenths, 0xFFFF);
  }

  /** If a node reports 0 and knows a leader, clients assume that the cluster has no incarnation. */
  private long incarnation() {
    long incarnation = maps.map().incarnation();
    boolean isUnsure =
        life.state() == NodeState.RECOVERING
            || maps.isReplaying()
            || !maps.knowsThisServer()
            || (incarnation == 0 && maps.isBehind());
    return isUnsure ? NOT_KNOWN_YET : incarnation;
  }

  private String disk() {
    String mode = config.diskMode();
    return log.isFull() || lacksFetchSpace.getAsBoolean()
        ? ErrorCause.DISK_FULL.message(mode)
        : mode;
  }

  private void partitions(ByteBuffer buffer) {
    int partitions = placement.partitions();
    u32(buffer, partitions);
    for (int partition = 0; partition < partitions; partition++) {
      int row = beginRow();
      u64(buffer, placement.groupAt(partition));
      endRow(buffer, row);
    }
  }

  /** An address that only the map has is unknown until the map is recovered. */
  private List<Member> addressedMembers() {
    List<Member> members = new ArrayList<>(maps.members());
    members.removeIf(member -> !member.hasAddress() || maps.withholds(member.node()));
    return members;
  }

  private void members(ByteBuffer buffer) {
    List<Member> members = addressedMembers();
    u32(buffer, members.size());
    for (Member member : members) {
      int row = beginRow();
      u32(buffer, member.node());
      string(buffer, member.address());
      endRow(buffer, row);
    }
  }

  private void groups(ByteBuffer buffer) {
    u32(buffer, config.groups());
    for (int number = 1; number <= config.groups(); number++) {
      GroupService group = groups.get(number);
      Group raft = group.raft();
      int memory = group.gate().isRefusing() ? 2 : 0;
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

  /** Reserves space for a row's length; returns its offset for {@link #endRow}. */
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
