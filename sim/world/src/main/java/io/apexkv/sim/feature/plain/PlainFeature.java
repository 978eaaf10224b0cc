package io.apexkv.sim.feature.plain;

import io.apexkv.kernel.Trace;
import io.apexkv.sim.client.Journal;
import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.Scene;
import io.apexkv.sim.marks.Mark;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.oracle.SessionsInUse;
import io.apexkv.sim.plan.Cluster;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.Workload;
import io.apexkv.sim.world.World;
import java.util.function.Predicate;

/** GET, PUT, DEL and CAS, with sessions and without. Every run has them. */
public final class PlainFeature implements Feature {

  /** Time for the last write, as often as it is tried, until the client's patience is over. */
  private static final long WRITE_NANOS = 20_000_000_000L;

  /** Clients without sessions. */
  private static final Predicate<Plan> PLAIN = plan -> plan.workload().rawClients() > 0;

  /** Clients whose requests are forwarded. */
  private static final Predicate<Plan> FORWARDED =
      PLAIN.and(plan -> plan.workload().forwardPerMillion() > 0);

  public static final FeatureKind KIND =
      new FeatureKind(
          Needs.NOTHING,
          PlainFeature::new,
          "connection-order",
          "exactly-once",
          "linearizable",
          "sessions-in-use");

  static final Mark READ_WAITED_FOR_DEPOSED_LEADER =
      KIND.mark(
          "read waited for deposed leader",
          "a leader was deposed while a read waited for its majority",
          PLAIN.and(Needs.CHANGES));
  static final Mark READ_OUTLIVED_ITS_LEADER =
      KIND.mark(
          "read outlived its leader",
          "a forwarded read was answered after a new leader had taken over: it may have been sent"
              + " again",
          FORWARDED.and(Needs.CHANGES));

  private final Scene scene;
  private final LastClient lastClient;

  private PlainFeature(Scene scene) {
    this.scene = scene;
    World world = scene.world();
    Journal journal = scene.journal();
    SessionsInUse sessions = scene.oracles().sessions();
    Workload workload = scene.plan().workload();
    PrivateKeys privateKeys = new PrivateKeys(workload);
    ConnectionOrder order =
        new ConnectionOrder(scene.isOn("connection-order") ? workload.keys() : Integer.MAX_VALUE);
    scene.oracles().onLoss(order::writesWereLost);
    for (int client = 0; client < workload.clients(); client++) {
      scene.add(
          client < workload.sessionClients()
              ? new SessionClient(world, journal, sessions, client)
              : new RawClient(world, journal, order, privateKeys, client));
    }
    lastClient =
        scene.add(new LastClient(world, journal, sessions, privateKeys, workload.clients()));
    for (Fault fault : scene.plan().faults()) {
      if (fault.kind() == FaultKind.HOARD_SESSIONS) {
        scene.add(new Hoarder(world, workload.clients() + 1, fault));
      }
    }
  }

  /**
   * A memory that was full has let every key be deleted, private ones too, and takes writes again.
   * With several groups it need not take them: each leader leaves the whole headroom to what the
   * others may admit, and to buffers that have taken their part of it already.
   */
  @Override
  public void settle() {
    Cluster cluster = scene.plan().cluster();
    if (scene.isMemoryFull()) {
      scene.convergence().deletable(unserved());
      if (cluster.groups() == 1) {
        write();
      }
    } else if (scene.world().traced(Trace.DISK_FULL) > 0 && !cluster.hasFewChunks()) {
      write(); // disks have had room again since the liveness phase began
    }
  }

  /** What was full has room again, so it takes the longest value. */
  private void write() {
    lastClient.writeLongest();
    scene.rest(WRITE_NANOS);
    scene.convergence().writable(unserved());
  }

  private int unserved() {
    return scene.isServiceOwed() ? lastClient.unserved() : 0;
  }

  @Override
  public void judge() {
    scene.judgeJournal();
    Journal.Service owed = scene.serviceOwed();
    scene.convergence().served(owed.ok(), owed.all());
  }

  @Override
  public long acknowledged(boolean areReads) {
    return areReads ? scene.journal().acknowledgedReads() : scene.journal().acknowledgedWrites();
  }
}
