package io.apexkv.sim.world;

import io.apexkv.kernel.AdminOrder;
import io.apexkv.kernel.Config;
import io.apexkv.sim.network.FrameRule;
import io.apexkv.sim.network.Reach;
import io.apexkv.sim.plan.Fault;
import java.util.ArrayList;
import java.util.List;

/** Acts on a world directly, between two moments, as the steps of a script do. */
public final class Operator {

  /** From one endpoint to another. */
  private record Cut(int from, int to) {}

  private final World world;
  private final Reach reach;
  private final List<Cut> cuts = new ArrayList<>();

  Operator(World world, Reach reach) {
    this.world = world;
    this.reach = reach;
  }

  /** Starts a process, unless one runs. */
  public void start(int node) {
    world.node(node).boot();
  }

  /** The process dies at once; its machine goes on. */
  public void kill(int node) {
    world.node(node).kill();
  }

  /** The machine loses power: of what its disk had not synced, luck decides. */
  public void losePower(int node) {
    world.node(node).losePower();
  }

  /** Tells a kernel to drain; it reports {@link io.apexkv.kernel.Trace#DRAINED}. */
  public void drain(int node) {
    Process process = world.node(node).process();
    if (process != null) {
      process.admin(AdminOrder.DRAIN);
    }
  }

  /** The process stands still, and does not notice, until {@link #resume}. */
  public void pause(int node) {
    world.node(node).pausedUntilNanos = Long.MAX_VALUE;
  }

  /** The process goes on. */
  public void resume(int node) {
    world.node(node).pausedUntilNanos = 0;
    Process process = world.node(node).process();
    if (process != null) {
      process.wake(world.nowNanos());
    }
  }

  /** Frames from one endpoint don't reach another one, see {@link Reach}. */
  public void cut(int from, int to) {
    reach.cut(from, to);
    cuts.add(new Cut(from, to));
  }

  /** Partitions a client from all nodes. Only the returned action ends that, not {@link #heal}. */
  public Runnable isolateClient(int client) {
    List<Cut> own = new ArrayList<>();
    for (int node = 1; node <= world.size(); node++) {
      own.add(new Cut(Reach.client(client), Reach.node(node)));
      own.add(new Cut(Reach.node(node), Reach.client(client)));
    }
    own.forEach(cut -> reach.cut(cut.from, cut.to));
    return () -> own.forEach(cut -> reach.mend(cut.from, cut.to));
  }

  /** Takes back all cuts. */
  public void heal() {
    for (Cut cut : cuts) {
      reach.mend(cut.from, cut.to);
    }
    cuts.clear();
    world.peers().reachChanged();
  }

  /** Lets somebody decide about single frames, and those that waited and may pass arrive. */
  public void decide(FrameRule rule) {
    world.peers().decide(rule);
    world.peers().release();
  }

  /** A fault of a plan begins now. */
  public void inject(Fault fault) {
    world.faults().begin(fault);
  }

  /** The configuration of a node that is used while no process runs there. */
  public Config config(int node) {
    return world.config(world.node(node), world.newMemory(world.node(node)));
  }
}
