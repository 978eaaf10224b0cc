package io.apexkv.sim.feature.plain;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.Trace;
import io.apexkv.sim.client.Journal;
import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Exemption;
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

/** Tests GET, PUT, DEL and CAS, with and without sessions. Every run has this feature. */
public final class PlainFeature implements Feature {

  /** Time for the last write, including all retries until the client times out. */
  private static final long WRITE_NANOS = 20_000_000_000L;

  /** The clients of most plans exceed a session limit below this one. */
  private static final int FEW_SESSIONS = 8;

  /** With this many, the clients may exceed the usual limit too. */
  private static final int MANY_HOARDERS = 4;

  private static final long FEW_SESSIONS_TTL_MILLIS = 5_000;

  /** Plans with clients that have no session. */
  private static final Predicate<Plan> PLAIN = plan -> plan.workload().rawClients() > 0;

  /** Plans with clients whose requests are forwarded. */
  private static final Predicate<Plan> FORWARDED =
      PLAIN.and(plan -> plan.workload().forwardPerMillion() > 0);

  public static final FeatureKind KIND =
      new FeatureKind(
              Needs.NOTHING,
              PlainFeature::new,
              "connection-order",
              "exactly-once",
              "linearizable",
              "sessions-in-use")
          .drawing(PlainFeature::withEvictableSessions);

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

  private final RunContext context;
  private final LastClient lastClient;

  private PlainFeature(RunContext context) {
    this.context = context;
    World world = context.world();
    Journal journal = context.journal();
    SessionsInUse sessions = context.oracles().sessions();
    Workload workload = context.plan().workload();
    PrivateKeys privateKeys = new PrivateKeys(workload);
    ConnectionOrder order =
        new ConnectionOrder(context.isOn("connection-order") ? workload.keys() : Integer.MAX_VALUE);
    context.oracles().onLoss(order::writesWereLost);
    context.oracles().onLoss(context::checkJournal); // no client has seen the first loss yet

    for (int client = 0; client < workload.clients(); client++) {
      context.add(
          client < workload.sessionClients()
              ? new SessionClient(world, journal, sessions, client)
              : new RawClient(world, journal, order, privateKeys, client));
    }
    lastClient =
        context.add(new LastClient(world, journal, sessions, privateKeys, workload.clients()));
    for (Fault fault : context.plan().faults()) {
      if (fault.kind() == FaultKind.HOARD_SESSIONS) {
        context.add(new Hoarder(world, workload.clients() + 1, fault));
      }
    }
  }

  /** With few sessions, the liveness phase must first wait until abandoned ones can be evicted. */
  private static Plan withEvictableSessions(Plan plan) {
    Limits limits = plan.cluster().limits();
    long hoarders =
        plan.faults().stream().filter(fault -> fault.kind() == FaultKind.HOARD_SESSIONS).count();
    if ((limits.sessions() >= FEW_SESSIONS && hoarders < MANY_HOARDERS)
        || limits.sessionMillis() <= FEW_SESSIONS_TTL_MILLIS) {
      return plan;
    }
    Limits shorter = limits.but().sessionMillis(FEW_SESSIONS_TTL_MILLIS).build();
    return plan.with(plan.cluster().with(shorter), plan.workload());
  }

  /**
   * Checks that a full memory allowed all keys to be deleted, private keys too, and accepts writes
   * again. With several groups it may still reject writes: each leader reserves the whole headroom
   * for other leaders' writes, and for buffers that have already taken part of it.
   */
  @Override
  public void settle() {
    Cluster cluster = context.plan().cluster();
    if (context.isMemoryFull()) {
      context.convergence().deletable(unserved());
      if (!context.world().exempts(Exemption.FULL_MEMORY_OF_SEVERAL_GROUPS, cluster.groups() > 1)) {
        write();
      }
    } else if (context.world().traced(Trace.DISK_FULL) > 0 && !cluster.hasFewChunks()) {
      write(); // disks have had free space since the liveness phase began
    }
  }

  /** Checks that a store that was full accepts a value of maximum size again. */
  private void write() {
    lastClient.writeLongest();
    context.drain(WRITE_NANOS);
    context.convergence().writable(unserved());
  }

  private int unserved() {
    return context.isServiceRequired() ? lastClient.unserved() : 0;
  }

  @Override
  public void verify() {
    context.checkJournal();
    Journal.Service required = context.requiredService();
    context.convergence().served(required.ok(), required.all());
  }

  @Override
  public long acknowledged(boolean areReads) {
    return areReads
        ? context.journal().acknowledgedReads()
        : context.journal().acknowledgedWrites();
  }
}
