package io.apexkv.sim.scenario;

import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.FaultTrigger;
import io.apexkv.sim.plan.PlannedDamage;
import java.util.stream.Stream;

/**
 * A declared fault as a line.
 *
 * <pre>
 *   fault KIND on leader | all | NODES [group N] from TIME [until TIME] [clients NUMBERS] [magnitude N]
 *   fault KIND on anyone | all | NODES ... when CUE
 *   fault damage on ... HARM SITE [of group N|local] [when CUE]
 * </pre>
 *
 * <p>Without {@code until} it lasts no time. The group is 1 where a leader is struck and 0, none,
 * elsewhere. Magnitudes are in the units of {@link Fault#magnitude}.
 */
final class FaultLine {

  private static final ValueFormat<FaultKind> KIND = new ValueFormats.Names<>(FaultKind.values());

  private static final ValueFormat<FaultTrigger> CUE =
      new ValueFormats.Names<>(
          Stream.of(FaultTrigger.values()).filter(cue -> cue != FaultTrigger.NONE).toList());

  private FaultLine() {}

  /** Reads what follows the word {@code fault}; the settings are those of the whole scenario. */
  static Fault read(WordReader words, Settings settings) {
    FaultKind kind = KIND.read(words);
    words.must("on");
    int everyNode = settings.everyNode();
    boolean isAnyone = words.take("anyone");
    int nodes =
        isAnyone || words.take("leader")
            ? 0
            : words.take("all")
                ? everyNode
                : some(words, everyNode, "leader, all, or some of the nodes ");
    int usualGroup = usualGroup(kind, nodes);
    ValueFormat<Integer> groups =
        ValueFormats.number(
            settings.founders() < settings.nodes() ? 0 : usualGroup, settings.groups());
    int group = words.take("group") ? groups.read(words) : usualGroup;
    words.must("from");
    long from = ValueFormats.DURATION.read(words);
    long until = from;
    if (words.take("until")) {
      String word = String.valueOf(words.peek());
      until = ValueFormats.DURATION.read(words);
      if (until < from) {
        throw words.wrong(word, "a time not before " + ValueFormats.DURATION.write(from));
      }
    }
    int clients =
        words.take("clients") ? some(words, settings.everyClient(), "some of the clients ") : 0;
    int magnitude = Magnitudes.read(words, kind, settings.nodes());
    if (isAnyone) {
      words.must("when");
    }
    FaultTrigger cue =
        isAnyone || (nodes != 0 && words.take("when")) ? CUE.read(words) : FaultTrigger.NONE;
    return new Fault(kind, from, until, nodes, group, clients, magnitude, cue);
  }

  private static int some(WordReader words, int every, String expected) {
    String word = String.valueOf(words.peek());
    int some = ValueFormats.NODES.read(words);
    if (some == 0 || (some & ~every) != 0) {
      throw words.wrong(word, expected + ValueFormats.NODES.write(every));
    }
    return some;
  }

  /** The least that makes sense: a leader leads a group. */
  private static int usualGroup(FaultKind kind, int nodes) {
    return nodes == 0 || kind == FaultKind.CRASH_ELECTING ? 1 : 0;
  }

  /** The line of a fault. */
  static String write(Fault fault, int everyNode) {
    StringBuilder line = new StringBuilder("fault ").append(KIND.write(fault.kind()));
    String whom =
        fault.strikesLeader()
            ? fault.waits() ? "anyone" : "leader"
            : fault.nodes() == everyNode ? "all" : ValueFormats.NODES.write(fault.nodes());
    line.append(" on ").append(whom);
    if (fault.group() != usualGroup(fault.kind(), fault.nodes())) {
      line.append(" group ").append(fault.group());
    }
    line.append(" from ").append(ValueFormats.DURATION.write(fault.atNanos()));
    if (fault.untilNanos() != fault.atNanos()) {
      line.append(" until ").append(ValueFormats.DURATION.write(fault.untilNanos()));
    }
    if (fault.clients() != 0) {
      line.append(" clients ").append(ValueFormats.NODES.write(fault.clients()));
    }
    if (fault.kind() == FaultKind.DAMAGE) {
      line.append(' ').append(PlannedDamage.of(fault.magnitude()));
    } else if (fault.magnitude() != 0) {
      line.append(" magnitude ").append(fault.magnitude());
    }
    if (fault.waits()) {
      line.append(" when ").append(CUE.write(fault.cue()));
    }
    return line.append('\n').toString();
  }
}
