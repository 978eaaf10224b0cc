package io.apexkv.sim.feature.inspections;

import static java.util.Objects.requireNonNull;

import io.apexkv.kernel.BootId;
import io.apexkv.kernel.HandshakeClaim;
import io.apexkv.kernel.RepairReport;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.map.KeyspaceCodec;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.map.MapCodec;
import io.apexkv.kernel.map.MapReport;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.GroupReport;
import io.apexkv.sim.client.RawFrames;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.feature.inspections.ObservedCounters.Counter;
import io.apexkv.sim.world.AdministratorLink;
import io.apexkv.sim.world.ReplicaView;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Sends operators' status commands to random nodes, and implements the check {@code reports}. Each
 * command must get its response type or a transient error. Monotonic values must lie between the
 * node's actual values before the request and after the response.
 */
final class StatusClient extends SimClient {
  static final String NAME = "reports";

  private static final long MEAN_THINK_NANOS = 100_000_000;
  private static final int PAYLOAD = ClientFrame.HEADER_BYTES;

  /** The role of a leader in a DESCRIPTION. */
  private static final int LEADER = 3;

  private enum StatusQuery {
    PING(ClientCommand.PING, ClientAnswer.PONG),
    METRICS(ClientCommand.METRICS, ClientAnswer.METRICS_RESPONSE),
    DESCRIBE(ClientCommand.DESCRIBE, ClientAnswer.DESCRIPTION),
    GET_MAP(ClientCommand.GET_MAP, ClientAnswer.MAP),
    GET_CLAIM(ClientCommand.GET_CLAIM, ClientAnswer.CLAIM),
    GET_GROUP(ClientCommand.GET_GROUP, ClientAnswer.GROUP),
    GET_KEYSPACES(ClientCommand.GET_KEYSPACES, ClientAnswer.KEYSPACES),
    GET_REPAIRS(ClientCommand.GET_REPAIRS, ClientAnswer.REPAIRS),
    SCRUB(ClientCommand.SCRUB, ClientAnswer.REPAIRS),
    /** Of a range that is not lost, so it must fail. */
    SALVAGE(ClientCommand.SALVAGE, ClientAnswer.ERROR);

    final int command;
    final int answer;

    StatusQuery(int command, int answer) {
      this.command = command;
      this.answer = answer;
    }
  }

  /** A node's actual state at one moment, for one group and the cluster map. */
  private record ActualState(
      long bootId,
      long replica,
      long term,
      long commit,
      long mapVersion,
      int group,
      boolean leads,
      List<Long> counters) {
    long count(Counter counter) {
      return counters.get(counter.ordinal());
    }
  }

  /** The last METRICS of a process. */
  private record Counts(long bootId, long gets, long puts) {}

  private final boolean isCheckEnabled;
  private final Prng prng;
  private final AdministratorLink link;
  private final TreeMap<Integer, Counts> counts = new TreeMap<>();
  private final ObservedCounters observed;
  private boolean isAsking;

  StatusClient(World world, boolean isCheckEnabled) {
    super(world);
    this.isCheckEnabled = isCheckEnabled;
    prng = new Prng(world.luck().draw(Purpose.INSPECTIONS, 0, 0, 0));
    link = new AdministratorLink(world);
    observed = new ObservedCounters(world);
    world.observe(observed);
  }

  @Override
  public void start() {
    later(thinkNanos(prng, MEAN_THINK_NANOS), this::ask);
  }

  @Override
  public boolean isUnderWay() {
    return isAsking;
  }

  private void ask() {
    isAsking = true;
    int node = 1 + (int) prng.below(world.size());
    int group = 1 + (int) prng.below(world.plan().cluster().groups());
    StatusQuery question = StatusQuery.values()[(int) prng.below(StatusQuery.values().length)];
    ActualState before = stateOf(node, group);
    ByteBuffer payload =
        switch (question) {
          case GET_GROUP -> ByteBuffer.allocate(Long.BYTES).putLong(0, group);
          case SALVAGE -> salvageOfAllKeys(group, before == null ? 0 : before.replica);
          default -> ByteBuffer.allocate(0);
        };
    link.askOnce(
        node,
        question.command,
        payload,
        answer -> {
          String wrong = answer == null ? "" : codeMismatch(question, answer);
          ActualState after = stateOf(node, group);
          if (answer != null
              && ClientFrame.command(answer, 0) == question.answer
              && before != null
              && after != null
              && before.bootId == after.bootId) {
            wrong = mismatch(node, question, answer, before, after);
            wrong = wrong.isEmpty() ? codecMismatch(question, answer) : wrong;
          }
          if (isCheckEnabled && !wrong.isEmpty()) {
            throw new Violation(NAME, "node " + node + " answers " + question + " with " + wrong);
          }
          isAsking = false;
          start();
        });
  }

  /** No corrupt range is open at both ends. */
  private static ByteBuffer salvageOfAllKeys(int group, long replica) {
    return ByteBuffer.allocate(2 * Long.BYTES + 2 * Integer.BYTES)
        .putLong(group)
        .putLong(replica)
        .clear();
  }

  /** Null unless the node serves. */
  private @Nullable ActualState stateOf(int node, int group) {
    Subject subject = world.node(node).subject();
    if (subject == null || subject.bootId() == 0) {
      return null;
    }
    ReplicaView view = subject.replica(group);
    return new ActualState(
        subject.bootId(),
        view.replica(),
        view.term(),
        view.commitIndex(),
        subject.mapVersion(),
        group,
        view.leads(),
        observed.of(node));
  }

  private static String codeMismatch(StatusQuery question, ByteBuffer answer) {
    int code = ClientFrame.command(answer, 0);
    if (code != ClientAnswer.ERROR) {
      return code == question.answer ? "" : "the code " + code;
    }
    String message = RawFrames.text(answer);
    return switch (RawFrames.errorWord(message)) {
      case RECOVERING, STOPPING, BUSY -> "";
      case REFUSED, NO_LEADER -> question == StatusQuery.SALVAGE ? "" : message;
      default -> message;
    };
  }

  private String mismatch(
      int node, StatusQuery question, ByteBuffer answer, ActualState before, ActualState after) {
    int bytes = answer.capacity() - PAYLOAD;
    return switch (question) {
      case PING -> bytes == 0 ? "" : "a payload";
      case METRICS -> metricsMismatch(node, answer.slice(PAYLOAD, bytes), before);
      case DESCRIBE -> descriptionMismatch(node, answer.slice(PAYLOAD, bytes), before, after);
      case GET_MAP -> mismatch(MapCodec.decodeReport(answer, PAYLOAD, bytes), before, after);
      case GET_CLAIM -> mismatch(node, HandshakeClaim.decode(answer, PAYLOAD, bytes), after);
      case GET_GROUP -> mismatch(GroupReport.decode(answer, PAYLOAD, bytes), before, after);
      case GET_KEYSPACES -> mismatch(KeyspaceCodec.decodeReport(answer, PAYLOAD, bytes));
      case SALVAGE -> "";
      case GET_REPAIRS, SCRUB ->
          mismatch(question, RepairReport.decode(answer.slice(PAYLOAD, bytes)), before, after);
    };
  }

  /** A round trip through the codec also checks the fields that have no model. */
  private static String codecMismatch(StatusQuery question, ByteBuffer answer) {
    int bytes = answer.capacity() - PAYLOAD;
    ByteBuffer sent = answer.slice(PAYLOAD, bytes);
    ByteBuffer again =
        switch (question) {
          case GET_MAP -> MapCodec.encode(requireNonNull(MapCodec.decodeReport(sent, 0, bytes)));
          case GET_CLAIM ->
              ByteBuffer.wrap(requireNonNull(HandshakeClaim.decode(sent, 0, bytes)).encode());
          case GET_GROUP -> {
            ByteBuffer out = ByteBuffer.allocate(bytes);
            requireNonNull(GroupReport.decode(sent, 0, bytes)).encode(out, 0);
            yield out;
          }
          case GET_KEYSPACES ->
              KeyspaceCodec.encode(requireNonNull(KeyspaceCodec.decodeReport(sent, 0, bytes)));
          case GET_REPAIRS, SCRUB -> requireNonNull(RepairReport.decode(sent.duplicate())).encode();
          case PING, METRICS, DESCRIBE, SALVAGE -> sent;
        };
    int at = sent.mismatch(again.rewind());
    return at < 0 ? "" : "a report whose byte " + at + " changes if it is decoded and encoded";
  }

  private String descriptionMismatch(
      int node, ByteBuffer in, ActualState before, ActualState after) {
    ByteBuffer nodeRow = nextRow(in.position(Integer.BYTES));
    if (nodeRow.getInt(16) != node
        || nodeRow.get(21) != world.plan().cluster().durability().ordinal()
        || nodeRow.getLong(24) != BootId.counter(after.bootId)) {
      return "a wrong id, durability or boot counter";
    }
    nextTable(in); // partitions
    nextTable(in); // members
    ByteBuffer row = nextTable(in).get(after.group - 1);
    boolean leads = row.get(12) == LEADER;
    long term = row.getLong(16);
    long commit = row.getLong(24);
    boolean ledThroughout = before.leads && after.leads && before.term == after.term;
    boolean fits =
        isBetween(before.term, term, after.term)
            && isBetween(before.commit, commit, after.commit)
            && commit <= row.getLong(40)
            && (!ledThroughout || (leads && row.getInt(8) == node));
    return fits || before.replica != after.replica || after.replica == 0
        ? metricsMismatch(node, nodeRow.position(56), before)
        : "role "
            + row.get(12)
            + ", term "
            + term
            + " and commit index "
            + commit
            + ", between "
            + before
            + " and "
            + after;
  }

  private static List<ByteBuffer> nextTable(ByteBuffer in) {
    List<ByteBuffer> rows = new ArrayList<>();
    for (int left = in.getInt(); left > 0; left--) {
      rows.add(nextRow(in));
    }
    return rows;
  }

  private static ByteBuffer nextRow(ByteBuffer in) {
    byte[] row = new byte[in.getInt()];
    in.get(row);
    return ByteBuffer.wrap(row);
  }

  private String metricsMismatch(int node, ByteBuffer in, ActualState before) {
    Counts now = new Counts(before.bootId, in.getLong(), in.getLong());
    if (now.gets < before.count(Counter.READS) || now.puts < before.count(Counter.WRITES)) {
      return now + ", but has served more: " + before;
    }
    long firstP99Micros = in.getLong();
    long p99Micros = Math.max(firstP99Micros, in.getLong());
    if (!isBetween(0, p99Micros, 2 * world.nowNanos() / 1000)) {
      return "a latency of " + p99Micros + " microseconds, which is longer than the run";
    }
    Counts last = counts.put(node, now);
    boolean fell =
        last != null && last.bootId == now.bootId && (now.gets < last.gets || now.puts < last.puts);
    return fell ? now + " after " + last : "";
  }

  private static String mismatch(int node, @Nullable HandshakeClaim claim, ActualState state) {
    boolean fits = claim != null && claim.node() == node && claim.bootId() == state.bootId;
    return fits ? "" : "the claim " + claim + ", but has " + state;
  }

  private static String mismatch(
      @Nullable MapReport report, ActualState before, ActualState after) {
    if (report == null) {
      return "no report";
    }
    boolean fits = isBetween(before.mapVersion, report.version(), after.mapVersion);
    return fits ? "" : "version " + report.version() + ", between " + before + " and " + after;
  }

  private static String mismatch(
      @Nullable GroupReport report, ActualState before, ActualState after) {
    if (report == null) {
      return "no report";
    }
    boolean isOneReplica = before.replica == after.replica && after.replica != 0;
    boolean fits =
        report.replica() == after.replica
            && isBetween(before.term, report.term(), after.term)
            && isBetween(before.commit, report.commitIndex(), after.commit)
            && report.commitIndex() <= report.lastIndex()
            && report.lastTerm() <= report.term();
    return fits || !isOneReplica ? "" : report + ", between " + before + " and " + after;
  }

  private String mismatch(@Nullable KeyspaceReport report) {
    if (report == null) {
      return "no report";
    }
    boolean fits = report.holdings().isEmpty() || !world.plan().keyspaces().isEmpty();
    return fits ? "" : report.holdings() + ", but there is no keyspace";
  }

  private static String mismatch(
      StatusQuery question, @Nullable RepairReport report, ActualState before, ActualState after) {
    if (report == null) {
      return "no report";
    }
    boolean mayBeQueued = question == StatusQuery.SCRUB && report.scrubs().isRunning();
    long maxScrubs = after.count(Counter.SCRUBS) + (mayBeQueued ? 1 : 0);
    boolean fits =
        report.damages().size() == Math.min(report.open(), RepairReport.MAX_DAMAGES)
            && report.scrubs().readBytes() <= report.scrubs().totalBytes()
            && isBetween(Counter.DAMAGES_FOUND, before, report.found(), after)
            && isBetween(Counter.DAMAGES_REPAIRED, before, report.repaired(), after)
            && isBetween(before.count(Counter.SCRUBS), report.scrubs().ended(), maxScrubs);
    return fits ? "" : report + ", between " + before + " and " + after;
  }

  private static boolean isBetween(
      Counter counter, ActualState before, long count, ActualState after) {
    return isBetween(before.count(counter), count, after.count(counter));
  }

  private static boolean isBetween(long min, long number, long max) {
    return min <= number && number <= max;
  }
}
