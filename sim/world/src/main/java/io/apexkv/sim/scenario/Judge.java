package io.apexkv.sim.scenario;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.oracle.ConfigurationChain;
import io.apexkv.sim.oracle.ReplicaLives;
import io.apexkv.sim.oracle.SettledPlacement;
import io.apexkv.sim.world.ReplicaView;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/** Says whether conditions hold, and if not, what is true instead. */
final class Judge {

  private final World world;
  private final Stage stage;
  private final Tracer tracer;
  private final ScriptCalls calls;
  private final ReplicaLives lives;

  Judge(World world, Stage stage, Tracer tracer, ScriptCalls calls, ReplicaLives lives) {
    this.lives = lives;
    this.calls = calls;
    this.world = world;
    this.stage = stage;
    this.tracer = tracer;
  }

  /** Empty if a condition holds, else what is not as it says. */
  String objection(Condition condition) {
    return switch (condition) {
      case Condition.Leads leads -> leads(leads.who());
      case Condition.NobodyLeads none ->
          stage.leader() == 0 ? "" : "node " + stage.leader() + " leads";
      case Condition.IsRole is ->
          each(
              is.who(),
              id -> stage.replica(id) != null && stage.role(id).equals(is.role()),
              id -> stage.replica(id) == null ? "is not up" : "is " + stage.role(id));
      case Condition.Term term ->
          replicas(
              term.who(),
              replica -> fits(replica.term(), term.orMore(), term.term()),
              replica -> "is in term " + replica.term());
      case Condition.Vote vote ->
          replicas(
              vote.who(),
              replica -> replica.votedFor() == vote.candidate(),
              replica -> "voted for " + replica.votedFor());
      case Condition.Log log ->
          replicas(
              log.who(),
              replica -> holds(replica, log.terms()),
              replica -> "has log " + Stage.terms(replica));
      case Condition.Commit commit ->
          replicas(
              commit.who(),
              replica -> fits(replica.commitIndex(), commit.orMore(), commit.index()),
              replica -> "has committed up to " + replica.commitIndex());
      case Condition.Runs runs ->
          runs.up()
              ? each(runs.who(), id -> stage.replica(id) != null, id -> "is not up")
              : each(runs.who(), stage::isDown, id -> "is not down");
      case Condition.Reported event ->
          each(
              event.who(),
              id -> tracer.reported(id, event.event()) > 0,
              id -> "never reported " + ValueFormats.label(event.event()));
      case Condition.NeverReported event ->
          each(
              event.who(),
              id -> tracer.reported(id, event.event()) == 0,
              id -> "reported " + ValueFormats.label(event.event()));
      case Condition.Unanswered none ->
          calls.isAnswered(none.client())
              ? "client "
                  + none.client()
                  + " was told "
                  + Expected.told(calls.answer(none.client()))
              : "";
      case Condition.Voters voters ->
          replicas(
              voters.who(),
              replica -> ConfigurationChain.voters(replica.configuration()).equals(voters.voters()),
              replica -> "has voters " + ConfigurationChain.voters(replica.configuration()));
      case Condition.HasReplica has ->
          replicas(
              has.who(),
              replica -> (replica.replica() != 0) == has.has(),
              replica -> has.has() ? "has no replica" : "has a replica");
      case Condition.Settled settled -> {
        Violation found = unsettled();
        yield found == null ? "" : String.valueOf(found.getMessage());
      }
      case Condition.Converged converged -> converged();
    };
  }

  /** Why the cluster has not settled; null if it has. */
  @Nullable
  Violation unsettled() {
    return new SettledPlacement().objection(world, lives);
  }

  private String leads(NodeSelector who) {
    int leader = stage.leader();
    ReplicaView replica = leader == 0 ? null : stage.replica(leader);
    if (replica == null) {
      return "nobody leads";
    }
    if (replica.term() < stage.newestTerm()) {
      return "node " + leader + " leads in term " + replica.term() + ", which is over";
    }
    return Stage.has(stage.bits(who), leader) ? "" : "node " + leader + " leads";
  }

  private static boolean fits(long found, boolean orMore, long expected) {
    return found == expected || (orMore && found > expected);
  }

  private static boolean holds(ReplicaView replica, List<Long> terms) {
    boolean same = replica.lastIndex() == terms.size();
    for (int i = 0; same && i < terms.size(); i++) {
      same = replica.termAt(i + 1) == terms.get(i);
    }
    return same;
  }

  private String each(NodeSelector who, IntPredicate test, IntFunction<String> found) {
    int bits = stage.bits(who);
    if (bits == 0) {
      return "there is no such node";
    }
    for (int id = 1; id <= world.size(); id++) {
      if (Stage.has(bits, id) && !test.test(id)) {
        return "node " + id + " " + found.apply(id);
      }
    }
    return "";
  }

  private String replicas(
      NodeSelector who, Predicate<ReplicaView> test, Function<ReplicaView, String> found) {
    return each(
        who,
        id -> {
          ReplicaView replica = stage.replica(id);
          return replica != null && test.test(replica);
        },
        id -> {
          ReplicaView replica = stage.replica(id);
          return replica == null ? "is not up" : found.apply(replica);
        });
  }

  private String converged() {
    ReplicaView other = null;
    int otherNode = 0;
    for (int id = 1; id <= world.size(); id++) {
      ReplicaView replica = stage.replica(id);
      if (replica == null ? stage.isDown(id) : replica.replica() == 0) {
        continue;
      }
      if (replica == null) {
        return "node " + id + " is recovering";
      }
      if (replica.appliedIndex() != replica.lastIndex()) {
        return "node "
            + id
            + " has applied "
            + replica.appliedIndex()
            + " of "
            + replica.lastIndex()
            + " entries";
      }
      if (other != null && !agree(replica, other)) {
        return "the logs of nodes " + otherNode + " and " + id + " differ";
      }
      other = replica;
      otherNode = id;
    }
    return other == null ? "no node is up" : "";
  }

  /** Whether two logs end alike, and are equal where neither has forgotten entries. */
  private static boolean agree(ReplicaView one, ReplicaView other) {
    boolean agree = one.lastIndex() == other.lastIndex();
    for (long index = one.lastIndex(); agree && index > 0; index--) {
      long term = one.termAt(index);
      long otherTerm = other.termAt(index);
      agree = term == otherTerm || term < 0 || otherTerm < 0;
    }
    return agree;
  }
}
