package io.apexkv.sim.search;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Streams;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.PlanOverrides;
import io.apexkv.sim.world.ReplicaView;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.World;
import io.apexkv.sim.world.WorldObserver;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Collects the abstract states of a run. Code coverage does not show what else was happening when a
 * branch ran, so each trace event and each fault is sampled with its context:
 *
 * <ul>
 *   <li>the event, with its node's role and work in progress;
 *   <li>the set of roles and log relations among the group's replicas.
 * </ul>
 *
 * <p>Node ids, terms and indexes are left out, so that symmetric states are equal. Each mark also
 * counts as a state. As in AFL, states are hashed into a bitmap, and collisions are ignored.
 */
public final class AbstractStates implements WorldObserver {
  /** The size of the bitmap. */
  static final int BITS = 1 << 14;

  /** A mark counts as a new state at 1, 4, 16 and this many hits: more hits are more chances. */
  private static final int MAX_MARK_HITS = 64;

  private enum LogRelation {
    EQUAL,
    BEHIND,
    NEEDS_SNAPSHOT,
    DIVERGED
  }

  private final World world;
  private final BitSet states = new BitSet();
  private final List<Feedback.Sighting> sightings = new ArrayList<>();

  /** Observes a world that has not started yet. */
  public AbstractStates(World world) {
    this.world = world;
    world.observe(this);
  }

  /** The result, after the run. */
  public Feedback feedback() {
    world
        .marks()
        .forEach(
            (mark, hits) -> {
              for (int bucket = 1; bucket <= Math.min(hits, MAX_MARK_HITS); bucket *= 4) {
                states.set(hash(mark, -bucket));
              }
            });
    return new Feedback(states, sightings, Feedback.cost(world));
  }

  @Override
  public void traced(SimNode node, Trace event, long group, long first, long second) {
    sample(event.name(), node, group);
  }

  @Override
  public void struck(Fault fault, int nodes) {
    if (!fault.kind().isWeather()) {
      sample(
          fault.kind().label(),
          world.node(1 + Integer.numberOfTrailingZeros(nodes)),
          fault.group());
    }
  }

  private void sample(String event, SimNode node, long eventGroup) {
    int group = Math.clamp(eventGroup, 1, world.plan().cluster().groups());
    ReplicaView replica = replica(node, group);
    if (replica != null) {
      reach(hash(event, workInProgress(node, replica)), node);
      reach(hash("group", relations(replica)), node);
    }
  }

  private static int workInProgress(SimNode node, ReplicaView replica) {
    return bits(
        replica.leads(),
        replica.lastIndex() > replica.commitIndex(),
        replica.commitIndex() > replica.appliedIndex(),
        replica.isInDoubt() || replica.isStateLost(),
        replica.configuration().isJoint(),
        node.disk().isWriting(FileId.Kind.SNAPSHOT) || node.disk().isWriting(FileId.Kind.TABLE));
  }

  /** One bit for each combination of role, term and log relation that some replica has. */
  @SuppressWarnings("EnumOrdinal") // states are compared only within one build
  private int relations(ReplicaView sampled) {
    List<ReplicaView> replicas = new ArrayList<>();
    ReplicaView newest = sampled;
    for (int id = 1; id <= world.size(); id++) {
      ReplicaView replica = replica(world.node(id), sampled.group());
      if (replica != null) {
        replicas.add(replica);
        if (replica.term() > newest.term()
            || (replica.term() == newest.term() && replica.leads())) {
          newest = replica;
        }
      }
    }
    int relations = 0;
    for (ReplicaView replica : replicas) {
      int role = bits(replica.leads(), replica.term() < newest.term(), replica.isInDoubt());
      relations |= 1 << (role << 2 | relation(replica, newest).ordinal());
    }
    return relations;
  }

  private static LogRelation relation(ReplicaView replica, ReplicaView newest) {
    long last = replica.lastIndex();
    if (last > newest.lastIndex()) {
      return LogRelation.DIVERGED;
    }
    if (last > 0 && newest.termAt(last) != replica.termAt(last)) {
      return newest.termAt(last) < 0 ? LogRelation.NEEDS_SNAPSHOT : LogRelation.DIVERGED;
    }
    return last < newest.lastIndex() ? LogRelation.BEHIND : LogRelation.EQUAL;
  }

  private static @Nullable ReplicaView replica(SimNode node, int group) {
    Subject subject = node.subject();
    ReplicaView view = subject == null || subject.bootId() == 0 ? null : subject.replica(group);
    return view == null || view.replica() == 0 ? null : view;
  }

  private void reach(int state, SimNode node) {
    if (!states.get(state) && PlanOverrides.Injection.isAllowedAt(world.plan(), world.nowNanos())) {
      sightings.add(new Feedback.Sighting(state, node.id(), (int) (world.nowNanos() / 1000)));
    }
    states.set(state);
  }

  private static int bits(boolean... flags) {
    int bits = 0;
    for (boolean flag : flags) {
      bits = bits << 1 | (flag ? 1 : 0);
    }
    return bits;
  }

  private static int hash(String name, int context) {
    return (int) Streams.below(Streams.draw(name.hashCode(), context, 0, 0, 0), BITS);
  }
}
