package io.apexkv.sim.scenario;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.client.Caller;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.feature.restores.RestoreFeature;
import io.apexkv.sim.network.FrameRule;
import io.apexkv.sim.network.Reach;
import io.apexkv.sim.oracle.Linearizable;
import io.apexkv.sim.plan.CorruptionKind;
import io.apexkv.sim.plan.CorruptionSite;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.PlannedDamage;
import io.apexkv.sim.world.Administrator;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.SubjectFactory;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;

/** Does the steps of a script in order, with every check on. */
final class ScriptRun {

  /** The name of the check that the scenario itself is: its expectations. */
  static final String EXPECTATIONS = "expectation";

  /** What is wrong with a history of which the checker can't say whether it is linearizable. */
  static final String UNDECIDED = "the history could not be decided";

  /** Clients a to h. */
  static final int CLIENTS = 8;

  private static final int ALL_CLIENTS = (1 << CLIENTS) - 1;

  private static final long MOST_WAIT_NANOS = 5_000_000_000L;

  /** How many election timeouts one election may take. */
  private static final int ELECTION_TIMEOUTS = 40;

  private final Scenario scenario;
  private final World world;
  private final RunContext scene;
  private final RestoreFeature restores;
  private final Transcript text = new Transcript();
  private final Tracer tracer;
  private final Stage stage;
  private final Judge judge;
  private final Rules rules = new Rules();
  private final ScriptCalls calls;

  /**
   * @param off names of checks that don't judge; {@link #EXPECTATIONS} may be one
   */
  ScriptRun(Scenario scenario, SubjectFactory factory, Set<String> off) {
    this.scenario = scenario;
    this.world = World.idle(scenario.plan(), factory);
    this.scene = new RunContext(world, off);
    this.restores = new RestoreFeature(scene, text::state);
    this.tracer = new Tracer(world, text);
    this.stage = new Stage(world, tracer);
    Caller[] callers = new Caller[CLIENTS];
    for (int client = 0; client < CLIENTS; client++) {
      callers[client] = new Caller(world, scene.journal(), scene.oracles().sessions(), client);
    }
    this.calls = new ScriptCalls(world, text, callers, scenario.keys());
    this.judge = new Judge(world, stage, tracer, calls, scene.oracles().lives());
    world.observe(tracer);
    world.operator().decide(rules);
  }

  /** Runs to the end, or to the first failure. */
  ScenarioResult run() {
    Scenario.Statement current = scenario.script().getFirst();
    ScenarioResult.Failure failure = null;
    try {
      for (Scenario.Statement statement : scenario.script()) {
        current = statement;
        text.step(statement.text());
        act(statement.step());
        stage.show(text);
      }
      judgeHistory();
      restores.verify();
    } catch (RuntimeException end) {
      Violation violation = Violation.of(end);
      failure = failure(violation.check(), String.valueOf(violation.getMessage()), current);
    }
    if (failure != null) {
      text.state("FAILED " + failure.check() + ": " + failure.message());
    }
    return new ScenarioResult(
        scenario, failure, text.text(), world.traceHash().value(), world.nowNanos());
  }

  private static ScenarioResult.Failure failure(
      String check, String message, Scenario.Statement at) {
    return new ScenarioResult.Failure(check, message, at.line(), at.text());
  }

  private void judgeHistory() {
    scene.checkJournal();
    if (scene.isUndecided()) {
      throw new Violation(new Linearizable().name(), UNDECIDED);
    }
  }

  /** The scenario says what should be, and it is not. */
  private void disappoint(String what) {
    if (scene.isOn(EXPECTATIONS)) {
      throw new Violation(EXPECTATIONS, what);
    }
  }

  private void act(Step step) {
    switch (step) {
      case Step.ToNodes deed -> eachOf(deed.who(), node -> act(deed.deed(), node));
      case Step.Harms harms -> eachOf(harms.who(), node -> damage(node, harms.damage()));
      case Step.Name name -> stage.name(name.name(), some(name.who()));
      case Step.Given given -> eachOf(given.who(), node -> give(node, given));
      case Step.Cut cut -> cut(cut);
      case Step.Heal heal -> world.operator().heal();
      case Step.Frames frames -> {
        rules.add(frames.fate(), frames.kinds(), some(frames.from()), some(frames.to()));
        world.operator().decide(rules);
      }
      case Step.PassAll pass -> {
        rules.clear();
        world.operator().decide(rules);
      }
      case Step.Inject fault -> inject(fault, some(fault.who()));
      case Step.ChangeCluster change -> change(change);
      case Step.Refound refound -> {
        List<Integer> lost = new ArrayList<>();
        eachOf(refound.lost(), lost::add);
        world.administrator().refound(lost);
        awaitAdministrator();
      }
      case Step.Elect elect -> eachOf(elect.who(), this::elect);
      case Step.RunFor run -> world.runUntil(world.nowNanos() + run.nanos());
      case Step.Await await -> await(await.condition(), await.withinNanos());
      case Step.Expect expect -> {
        String objection = judge.objection(expect.condition());
        if (!objection.isEmpty()) {
          disappoint(objection);
        }
      }
      case Step.Call call -> call(call);
      case Step.Answer answer -> answer(answer.client(), answer.outcome());
    }
  }

  private void inject(Step.Inject fault, int whom) {
    long now = world.nowNanos();
    if (whom != 0) { // which would mean the leader
      world
          .operator()
          .inject(
              new Fault(
                  fault.kind(), now, now + fault.nanos(), whom, 1, ALL_CLIENTS, fault.magnitude()));
    }
  }

  private void change(Step.ChangeCluster change) {
    inject(new Step.Inject(change.kind(), change.who(), 0, change.magnitude()), some(change.who()));
    awaitAdministrator();
  }

  private void awaitAdministrator() {
    Administrator administrator = world.administrator();
    if (!waitUntil(administrator::isIdle, MOST_WAIT_NANOS)) {
      disappoint("the cluster has neither granted nor refused the change");
    } else if (!administrator.refusal().isEmpty()) {
      disappoint(administrator.refusal());
    }
  }

  /** Those nodes, of whom there has to be one. */
  private int some(NodeSelector who) {
    int bits = stage.bits(who);
    if (bits == 0) {
      disappoint("there is no such node now: " + String.join(",", who.some()));
    }
    return bits;
  }

  private void eachOf(NodeSelector who, IntConsumer action) {
    int bits = some(who);
    for (int id = 1; id <= world.size(); id++) {
      if (Stage.has(bits, id)) {
        action.accept(id);
      }
    }
  }

  private void act(Step.Deed deed, int node) {
    boolean needsProcess = deed == Step.Deed.STOP || deed == Step.Deed.KILL;
    if (deed == Step.Deed.START ? !stage.isDown(node) : needsProcess && stage.isDown(node)) {
      disappoint("node " + node + (needsProcess ? " does not run" : " runs already"));
      return;
    }
    switch (deed) {
      case START -> {
        if (!world.node(node).isInService()) {
          disappoint("node " + node + " has not joined, or has ended for good");
        }
        world.operator().start(node);
      }
      case STOP -> stop(node);
      case KILL -> world.operator().kill(node);
      case POWER_OFF -> world.operator().losePower(node);
      case PAUSE -> world.operator().pause(node);
      case RESUME -> world.operator().resume(node);
      case ALTER -> {
        Subject subject = world.node(node).subject();
        if (subject == null || subject.alterItem(1, 0) == null) {
          disappoint("node " + node + " has no value to alter");
        }
      }
      case CORRUPT -> {
        PlannedDamage flip = new PlannedDamage(CorruptionKind.FLIPPED, CorruptionSite.LAST_BATCH);
        if (!stage.isDown(node) || !world.wounds().inject(world.node(node), flip)) {
          disappoint("node " + node + " runs, or has no log to corrupt");
        }
      }
    }
  }

  private void damage(int node, PlannedDamage damage) {
    if (!world.wounds().inject(world.node(node), damage)) {
      String orWithheld = damage.isRepairable() ? ", or the cluster could not repair it" : "";
      disappoint(
          "node " + node + " has no such " + damage.site().label() + " to damage" + orWithheld);
    }
  }

  /** Lets a kernel drain, and ends its process. */
  private void stop(int node) {
    int before = tracer.reported(node, Trace.DRAINED);
    world.operator().drain(node);
    if (!waitUntil(() -> tracer.reported(node, Trace.DRAINED) > before, MOST_WAIT_NANOS)) {
      disappoint("node " + node + " does not drain");
    }
    world.operator().kill(node);
  }

  private void give(int node, Step.Given given) {
    GivenLog.write(world, node, given.terms(), given.term());
    readDisk(node);
  }

  /** Tells the oracles that a disk holds something that they did not see being written. */
  private void readDisk(int node) {
    scene.oracles().synced(world.node(node), new FileId(FileId.Kind.WAL, 1));
  }

  private void cut(Step.Cut cut) {
    List<Integer> from = endpoints(cut.from());
    List<Integer> to = endpoints(cut.to());
    to.removeAll(from);
    for (int one : from) {
      for (int other : to) {
        world.operator().cut(one, other);
        if (cut.bothWays()) {
          world.operator().cut(other, one);
        }
      }
    }
  }

  /** Those nodes, or all clients, as endpoints of the network. */
  private List<Integer> endpoints(@Nullable NodeSelector who) {
    List<Integer> endpoints = new ArrayList<>();
    if (who == null) {
      for (int client = 0; client < CLIENTS; client++) {
        endpoints.add(Reach.client(client));
      }
    } else {
      eachOf(who, node -> endpoints.add(Reach.node(node)));
    }
    return endpoints;
  }

  /** Others' campaigns, and whatever would keep this node from one, are lost until it leads. */
  private void elect(int node) {
    long before = stage.newestTerm();
    int others = stage.everyNode() & ~(1 << (node - 1));
    rules.add(FrameRule.Fate.DROP, FrameKinds.CAMPAIGN, others, stage.everyNode());
    world.operator().decide(rules);
    long bound = ELECTION_TIMEOUTS * scenario.plan().cluster().timing().electionTimeoutNanos();
    boolean elected = waitUntil(() -> stage.leader() == node && stage.newestTerm() > before, bound);
    rules.removeLast();
    world.operator().decide(rules);
    if (!elected) {
      disappoint("node " + node + " was not elected");
    }
  }

  private void await(Condition condition, long withinNanos) {
    if (!waitUntil(() -> judge.objection(condition).isEmpty(), withinNanos)) {
      // That the map settles is also a check of its own, which may be the only one that judges.
      Violation unsettled = condition instanceof Condition.Settled ? judge.unsettled() : null;
      if (unsettled != null && scene.isOn(unsettled.check())) {
        throw unsettled;
      }
      disappoint(
          "within " + ValueFormats.DURATION.write(withinNanos) + ", " + judge.objection(condition));
    }
  }

  /** Lets event after event happen; false if the time is over before something holds. */
  private boolean waitUntil(BooleanSupplier holds, long withinNanos) {
    long bound = world.nowNanos() + withinNanos;
    boolean held = holds.getAsBoolean();
    while (!held && world.queue().stepUntil(bound)) {
      held = holds.getAsBoolean();
    }
    return held;
  }

  private void call(Step.Call call) {
    NodeSelector at = call.at();
    int whom = at == null ? 0 : some(at);
    if (at != null && whom == 0) {
      return;
    }
    int node = at == null ? 0 : 1 + Integer.numberOfTrailingZeros(whom);
    if (call.sentOnly()) {
      calls.send(call, call.requests().getFirst(), node);
      return;
    }
    calls.begin();
    for (int i = 0; i < call.requests().size(); i++) {
      calls.send(call, call.requests().get(i), node);
      answer(call.client(), call.outcome());
    }
    calls.end(call);
  }

  private void answer(char client, Expected expected) {
    if (!waitUntil(() -> calls.isAnswered(client), MOST_WAIT_NANOS)) {
      disappoint("client " + client + " has no answer");
    } else if (!expected.isMetBy(calls.answer(client))) {
      disappoint(
          "client "
              + client
              + " was told "
              + Expected.told(calls.answer(client))
              + ", expected "
              + expected);
    }
  }
}
