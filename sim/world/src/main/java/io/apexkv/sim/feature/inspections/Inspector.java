package io.apexkv.sim.feature.inspections;

import io.apexkv.kernel.Claim;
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
import io.apexkv.sim.world.AdministratorLink;
import io.apexkv.sim.world.ReplicaView;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import java.nio.ByteBuffer;
import java.util.TreeMap;

/**
 * Asks one node after another what the tools of an operator ask, and is the check {@code reports}.
 * Each question gets its kind of answer, or a refusal that may pass. Numbers that only grow are
 * between what the process had when it was asked, and what it has afterwards.
 */
final class Inspector extends SimClient {
  static final String NAME = "reports";

  private static final long MEAN_THINK_NANOS = 100_000_000;
  private static final int PAYLOAD = ClientFrame.HEADER_BYTES;

  private enum Question {
    PING(ClientCommand.PING, ClientAnswer.PONG),
    METRICS(ClientCommand.METRICS, ClientAnswer.METRICS_RESPONSE),
    GET_MAP(ClientCommand.GET_MAP, ClientAnswer.MAP),
    GET_CLAIM(ClientCommand.GET_CLAIM, ClientAnswer.CLAIM),
    GET_GROUP(ClientCommand.GET_GROUP, ClientAnswer.GROUP),
    GET_KEYSPACES(ClientCommand.GET_KEYSPACES, ClientAnswer.KEYSPACES),
    GET_REPAIRS(ClientCommand.GET_REPAIRS, ClientAnswer.REPAIRS),
    SCRUB(ClientCommand.SCRUB, ClientAnswer.REPAIRS);

    final int command;
    final int answer;

    Question(int command, int answer) {
      this.command = command;
      this.answer = answer;
    }
  }

  /** What a process has at a moment, of one group and of the map. */
  private record Sight(long bootId, long replica, long term, long commit, long mapVersion) {}

  /** The last METRICS of a process. */
  private record Counts(long bootId, long gets, long puts) {}

  private final boolean judges;
  private final Prng prng;
  private final AdministratorLink link;
  private final TreeMap<Integer, Counts> counts = new TreeMap<>();
  private boolean isAsking;

  Inspector(World world, boolean judges) {
    super(world);
    this.judges = judges;
    prng = new Prng(world.luck().draw(Purpose.INSPECTIONS, 0, 0, 0));
    link = new AdministratorLink(world);
  }

  @Override
  public void start() {
    later(1 + prng.below(2 * MEAN_THINK_NANOS), this::ask);
  }

  @Override
  public boolean isUnderWay() {
    return isAsking;
  }

  private void ask() {
    isAsking = true;
    int node = 1 + (int) prng.below(world.size());
    int group = 1 + (int) prng.below(world.plan().cluster().groups());
    Question question = Question.values()[(int) prng.below(Question.values().length)];
    ByteBuffer payload =
        question == Question.GET_GROUP
            ? ByteBuffer.allocate(Long.BYTES).putLong(0, group)
            : ByteBuffer.allocate(0);
    Sight before = look(node, group);
    link.askOnce(
        node,
        question.command,
        payload,
        answer -> {
          String wrong = answer == null ? "" : kindObjection(question, answer);
          Sight after = look(node, group);
          if (answer != null
              && ClientFrame.command(answer, 0) == question.answer
              && before != null
              && after != null
              && before.bootId == after.bootId) {
            wrong = objection(node, question, answer, before, after);
          }
          if (judges && !wrong.isEmpty()) {
            throw new Violation(NAME, "node " + node + " answers " + question + " with " + wrong);
          }
          isAsking = false;
          start();
        });
  }

  /** Null unless the node serves. */
  private @Nullable Sight look(int node, int group) {
    Subject subject = world.node(node).subject();
    if (subject == null || subject.bootId() == 0) {
      return null;
    }
    ReplicaView view = subject.replica(group);
    return new Sight(
        subject.bootId(), view.replica(), view.term(), view.commitIndex(), subject.mapVersion());
  }

  private static String kindObjection(Question question, ByteBuffer answer) {
    int code = ClientFrame.command(answer, 0);
    if (code != ClientAnswer.ERROR) {
      return code == question.answer ? "" : "the code " + code;
    }
    String message = RawFrames.text(answer);
    return switch (RawFrames.errorWord(message)) {
      case RECOVERING, STOPPING, BUSY -> "";
      default -> message;
    };
  }

  private String objection(
      int node, Question question, ByteBuffer answer, Sight before, Sight after) {
    int bytes = answer.capacity() - PAYLOAD;
    return switch (question) {
      case PING -> bytes == 0 ? "" : "a payload";
      case METRICS ->
          objection(
              node, new Counts(after.bootId, answer.getLong(PAYLOAD), answer.getLong(PAYLOAD + 8)));
      case GET_MAP -> objection(MapCodec.decodeReport(answer, PAYLOAD, bytes), before, after);
      case GET_CLAIM -> objection(node, Claim.decode(answer, PAYLOAD, bytes), after);
      case GET_GROUP -> objection(GroupReport.decode(answer, PAYLOAD, bytes), before, after);
      case GET_KEYSPACES -> objection(KeyspaceCodec.decodeReport(answer, PAYLOAD, bytes));
      case GET_REPAIRS, SCRUB -> objection(RepairReport.decode(answer.slice(PAYLOAD, bytes)));
    };
  }

  private String objection(int node, Counts now) {
    Counts last = counts.put(node, now);
    boolean fell =
        last != null && last.bootId == now.bootId && (now.gets < last.gets || now.puts < last.puts);
    return fell ? now + " after " + last : "";
  }

  private static String objection(int node, @Nullable Claim claim, Sight sight) {
    boolean fits = claim != null && claim.node() == node && claim.bootId() == sight.bootId;
    return fits ? "" : "the claim " + claim + ", but has " + sight;
  }

  private static String objection(@Nullable MapReport report, Sight before, Sight after) {
    if (report == null) {
      return "no report";
    }
    boolean fits = isBetween(before.mapVersion, report.version(), after.mapVersion);
    return fits ? "" : "version " + report.version() + ", between " + before + " and " + after;
  }

  private static String objection(@Nullable GroupReport report, Sight before, Sight after) {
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

  private String objection(@Nullable KeyspaceReport report) {
    if (report == null) {
      return "no report";
    }
    boolean fits = report.holdings().isEmpty() || !world.plan().keyspaces().isEmpty();
    return fits ? "" : report.holdings() + ", but there is no keyspace";
  }

  private static String objection(@Nullable RepairReport report) {
    if (report == null) {
      return "no report";
    }
    boolean fits =
        report.damages().size() == Math.min(report.open(), RepairReport.MOST_DAMAGES)
            && report.scrubs().readBytes() <= report.scrubs().totalBytes();
    return fits ? "" : report.toString();
  }

  private static boolean isBetween(long least, long number, long most) {
    return least <= number && number <= most;
  }
}
