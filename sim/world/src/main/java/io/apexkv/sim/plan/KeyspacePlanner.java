package io.apexkv.sim.plan;

import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.map.KeyspaceSettings;
import java.util.ArrayList;
import java.util.List;

/** Draws the quorum keyspaces of a plan. They follow from its seed and its number of servers. */
final class KeyspacePlanner {

  private record Quorums(int copies, int read, int write) {}

  private static final Quorums USUAL = new Quorums(3, 2, 2);
  private static final List<Quorums> QUORUMS =
      List.of(
          USUAL,
          USUAL,
          USUAL,
          USUAL,
          new Quorums(3, 1, 3),
          new Quorums(3, 3, 1),
          new Quorums(2, 1, 2),
          new Quorums(2, 2, 1),
          new Quorums(1, 1, 1),
          new Quorums(4, 2, 3),
          new Quorums(4, 3, 2),
          new Quorums(5, 3, 3));

  private KeyspacePlanner() {}

  /** One or two; none if the plan has no clients for them. */
  static List<PlannedKeyspace> keyspaces(Plan plan) {
    if (plan.workload().keyspaceClients() == 0) {
      return List.of();
    }
    Prng prng = Planner.section(plan, 32);
    List<PlannedKeyspace> keyspaces = new ArrayList<>();
    keyspaces.add(new PlannedKeyspace(settings("carts", prng, plan), PlannedKeyspace.NEVER));
    if (plan.workload().has(ExtraWorkload.HINTS)) {
      keyspaces.add(new PlannedKeyspace(withStandIns("seen", prng, plan), PlannedKeyspace.NEVER));
    } else if (prng.chance(1, 2)) {
      KeyspaceSettings settings = settings("seen", prng, plan);
      long dropNanos = prng.chance(1, 3) ? prng.below(10_000_000_000L) : PlannedKeyspace.NEVER;
      boolean isInTime = dropNanos < plan.safetyNanos();
      keyspaces.add(new PlannedKeyspace(settings, isInTime ? dropNanos : PlannedKeyspace.NEVER));
    }
    return keyspaces;
  }

  private static KeyspaceSettings settings(String name, Prng prng, Plan plan) {
    int servers = lastServers(plan);
    List<Quorums> fitting = QUORUMS.stream().filter(each -> each.copies <= servers).toList();
    Quorums drawn = fitting.get((int) prng.below(fitting.size()));
    if (plan.workload().isDense() && name.equals("carts") && fitting.contains(USUAL)) {
      drawn = USUAL; // it has all guarantees, and still serves without one copy
    }
    boolean isSloppy = prng.chance(1, 2);
    long graceMillis = KeyspaceSettings.MIN_GRACE_MILLIS << prng.below(4);
    return new KeyspaceSettings(name, drawn.copies, drawn.read, drawn.write, isSloppy, graceMillis);
  }

  /** A write that needs all copies uses a stand-in as soon as one of them is away. */
  private static KeyspaceSettings withStandIns(String name, Prng prng, Plan plan) {
    int servers = Math.min(lastServers(plan), Math.max(3, plan.cluster().founders()));
    int copies = Math.clamp(servers - 1, 1, USUAL.copies);
    long graceMillis = KeyspaceSettings.MIN_GRACE_MILLIS << prng.below(4);
    return new KeyspaceSettings(name, copies, 1, copies, true, graceMillis);
  }

  /** The servers that are left if the cluster grants every change. */
  private static int lastServers(Plan plan) {
    int servers = plan.cluster().founders();
    for (Fault fault : plan.faults()) {
      servers +=
          switch (fault.kind()) {
            case JOIN -> 1;
            case LEAVE, DESTROY, REPLACE -> -1;
            case REFOUND -> -Integer.bitCount(fault.nodes());
            default -> 0;
          };
    }
    return Math.max(1, servers);
  }
}
