package io.apexkv.sim.scenario;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.network.FrameRule.Fate;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.PlannedDamage;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;

/** Reads the steps of a script. */
final class StepReader {

  /** The words that begin a step. */
  static final List<String> WORDS =
      List.of(
          "start",
          "stop",
          "kill",
          "power-off",
          "pause",
          "resume",
          "corrupt",
          "damage",
          "alter",
          "name",
          "given",
          "cut",
          "heal",
          "drop",
          "hold",
          "copy",
          "pass",
          "fault",
          "elect",
          "run",
          "await",
          "expect",
          "put",
          "get",
          "del",
          "cas",
          "send",
          "answer",
          "join",
          "leave",
          "destroy",
          "replace",
          "refound",
          "wipe",
          "set");

  private static final long USUAL_WAIT_NANOS = 5_000_000_000L;

  private static final ValueFormat<Step.Deed> DEED = new ValueFormats.Names<>(Step.Deed.values());
  private static final ValueFormat<Fate> FATE = new ValueFormats.Names<>(Fate.values());
  private static final ValueFormat<FaultKind> KIND = new ValueFormats.Names<>(FaultKind.values());

  private static final ValueFormat<FaultKind> SETTING =
      new ValueFormats.Names<>(
          List.of(FaultKind.COPIES, FaultKind.DEAD_AFTER, FaultKind.ZONE, FaultKind.WEIGHT));

  /** A given log is written as one batch, and the smallest log takes so many entries in one. */
  private static final int MOST_GIVEN = 500;

  private static final ValueFormat<Long> TERM = ValueFormats.wide(1, 1 << 20);

  private final Settings settings;
  private final Set<String> names = new TreeSet<>();
  private final CallReader calls;
  private final Processes processes = new Processes();

  StepReader(Settings settings) {
    this.settings = settings;
    this.calls = new CallReader(settings, names);
  }

  /** The names of keys so far. */
  List<String> keys() {
    return calls.keys;
  }

  /** Reads a whole line. */
  Step read(WordReader words) {
    String word = words.next("a step");
    if (CallReader.begins(word)) {
      return calls.read(word, words, false);
    }
    return switch (word) {
      case "start", "stop", "kill", "power-off", "pause", "resume" -> deed(words);
      case "corrupt" -> words.take("log") ? corruptLog(words) : frames(words);
      case "damage" -> damage(words);
      case "alter" -> toNodes(Step.Deed.ALTER, words);
      case "name" -> name(words);
      case "given" -> given(words);
      case "cut" -> cut(words);
      case "heal" -> new Step.Heal();
      case "drop", "hold", "copy" -> frames(words);
      case "pass" -> words.hasNext() ? frames(words) : new Step.PassAll();
      case "fault" -> inject(words);
      case "join", "leave", "destroy", "replace", "wipe" -> change(words);
      case "set" -> set(words);
      case "refound" -> {
        words.must("without");
        processes.strike(FaultKind.DESTROY);
        yield new Step.Refound(who(words));
      }
      case "elect" -> {
        NodeSelector who = who(words);
        processes.elect(fixed(who), words);
        yield new Step.Elect(who);
      }
      case "run" -> new Step.RunFor(ValueFormats.DURATION.read(words));
      case "await" -> {
        Condition condition = conditions().read(words);
        boolean isBounded = words.take("within");
        yield new Step.Await(
            condition, isBounded ? ValueFormats.DURATION.read(words) : USUAL_WAIT_NANOS);
      }
      case "expect" -> new Step.Expect(conditions().read(words));
      case "send" -> {
        String kind = words.next("put, get, del or cas");
        if (!CallReader.begins(kind)) {
          throw words.wrong(kind, "put, get, del or cas");
        }
        yield calls.read(kind, words, true);
      }
      case "answer" -> calls.answer(words);
      default -> throw words.wrong(word, "a step: " + String.join(", ", WORDS));
    };
  }

  private ConditionReader conditions() {
    return new ConditionReader(settings.nodes(), names);
  }

  private NodeSelector who(WordReader words) {
    return NodeSelector.read(words, settings.nodes(), names);
  }

  private OptionalInt fixed(NodeSelector who) {
    return who.fixed(settings.nodes());
  }

  private Step deed(WordReader words) {
    return toNodes(DEED.read(words.again()), words);
  }

  private Step corruptLog(WordReader words) {
    words.must("of");
    return toNodes(Step.Deed.CORRUPT, words);
  }

  private Step damage(WordReader words) {
    PlannedDamage damage = DamageParser.read(words);
    words.must("on");
    NodeSelector who = who(words);
    processes.damage(fixed(who));
    return new Step.Harms(damage, who);
  }

  private Step toNodes(Step.Deed deed, WordReader words) {
    NodeSelector who = who(words);
    processes.act(deed, fixed(who), words);
    return new Step.ToNodes(deed, who);
  }

  private Step name(WordReader words) {
    String name = words.next("a name");
    if (NodeSelector.isTaken(name)) {
      throw words.wrong(name, "a name of small letters that has no other meaning");
    }
    words.must("=");
    NodeSelector who = who(words);
    names.add(name);
    return new Step.Name(name, who);
  }

  private Step given(WordReader words) {
    NodeSelector who = who(words);
    processes.give(fixed(who), words);
    words.must("log");
    List<Long> terms = ConditionReader.terms(words);
    if (terms.size() > MOST_GIVEN) {
      throw words.wrong(words.text(), "at most " + MOST_GIVEN + " entries");
    }
    long last = terms.isEmpty() ? 1 : terms.getLast();
    if (!words.take("term")) {
      return new Step.Given(who, terms, last);
    }
    String word = String.valueOf(words.peek());
    long term = TERM.read(words);
    if (term < last) {
      throw words.wrong(word, "at least the term of the last entry");
    }
    return new Step.Given(who, terms, term);
  }

  private Step cut(WordReader words) {
    NodeSelector from = whoOrClients(words);
    boolean oneWay = words.take("to");
    if (!oneWay) {
      words.must("from");
    }
    NodeSelector to = whoOrClients(words);
    if (isNothingCut(from, to)) {
      throw words.wrong(words.text(), "two different sides");
    }
    return new Step.Cut(from, to, !oneWay);
  }

  /** A node that is on both sides belongs to the first. */
  private boolean isNothingCut(@Nullable NodeSelector from, @Nullable NodeSelector to) {
    if (from == null || to == null) {
      return from == null && to == null;
    }
    OptionalInt fixed = fixed(to);
    return fixed.isPresent() && (fixed.getAsInt() & ~fixed(from).orElse(0)) == 0;
  }

  private @Nullable NodeSelector whoOrClients(WordReader words) {
    return words.take("clients") ? null : who(words);
  }

  private Step frames(WordReader words) {
    Fate fate = FATE.read(words.again());
    FrameKinds kinds = FrameKinds.read(words);
    NodeSelector from = words.take("from") ? who(words) : NodeSelector.all();
    NodeSelector to = words.take("to") ? who(words) : NodeSelector.all();
    return new Step.Frames(fate, kinds, from, to);
  }

  private Step change(WordReader words) {
    FaultKind kind = KIND.read(words.again());
    processes.strike(kind);
    return new Step.ChangeCluster(kind, who(words), 0);
  }

  private Step set(WordReader words) {
    FaultKind kind = SETTING.read(words);
    NodeSelector who = NodeSelector.all();
    if (kind == FaultKind.ZONE || kind == FaultKind.WEIGHT) {
      words.must("of");
      who = who(words);
    }
    return new Step.ChangeCluster(kind, who, Magnitudes.readNumber(words, kind, settings.nodes()));
  }

  private Step inject(WordReader words) {
    FaultKind kind = KIND.read(words);
    words.must("on");
    NodeSelector who = who(words);
    words.must("for");
    long nanos = ValueFormats.DURATION.read(words);
    int magnitude = Magnitudes.read(words, kind, settings.nodes());
    processes.strike(kind);
    return new Step.Inject(kind, who, nanos, magnitude);
  }
}
