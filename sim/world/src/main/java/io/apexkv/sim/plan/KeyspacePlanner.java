package io.apexkv.sim.plan;

import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.sim.event.Luck;
import java.util.ArrayList;
import java.util.List;

/** Gives a plan quorum keyspaces. Which ones follows from its seed and its number of servers. */
public final class KeyspacePlanner {
  /** The map with two keyspaces that move fits into a value of this length. */
  private static final int LEAST_VALUE_BYTES = 4096;

  /** The least memory has no room for the tables and keys of the map and of the local group. */
  private static final int MORE_CHUNKS = 4;

  /** A small memory replays its log slowly: without snapshots, that took 12 s in seed 6. */
  private static final long MOST_KEPT_LOG_BYTES = 1 << 20;

  /** The other clients think so many times as long. */
  private static final int SLOWER = 8;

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

  /** The plan of a seed with {@code --keyspaces}, and no other option. */
  public static Plan plan(long seed) {
    return withKeyspaces(Planner.plan(seed));
  }

  /**
   * A seed's plan with clients of keyspaces in place of those of transactions. All its nodes are
   * healed in the end, because copies become equal only then.
   */
  public static Plan withKeyspaces(Plan usual) {
    int clients = 3 + (int) Planner.section(new Luck(usual.seed()), 31).below(3);
    Plan plan =
        usual
            .with(withRoom(usual.cluster()), usual.workload().withKeyspaceClients(clients, SLOWER))
            .withWholeCore()
            .withoutTransactions()
            .withPhases(usual.safetyNanos(), usual.livenessNanos() / 2);
    // Like the only voter of a group, such a copy answers before anybody can tell it of its disk.
    boolean servesAlone = keyspaces(plan).stream().anyMatch(PlannedKeyspace::hasQuorumOfOne);
    return servesAlone ? plan.without(List.of(FaultKind.OLD_DISK)) : plan;
  }

  private static Cluster withRoom(Cluster usual) {
    int valueBytes = Math.max(LEAST_VALUE_BYTES, usual.limits().maxValueBytes());
    long keptLogBytes =
        Math.min(
            usual.limits().keptLogBytes(),
            usual.hasFewChunks() ? MOST_KEPT_LOG_BYTES : Long.MAX_VALUE);
    return new Cluster(
        usual.nodes(),
        usual.groups(),
        usual.timing(),
        usual.limits().but().maxValueBytes(valueBytes).keptLogBytes(keptLogBytes).build(),
        usual.chunkBytes(),
        usual.memoryChunks() + (usual.hasFewChunks() ? MORE_CHUNKS : 0),
        usual.durability(),
        usual.spares(),
        usual.level());
  }

  /** One or two; none if the plan has no clients for them. */
  static List<PlannedKeyspace> keyspaces(Plan plan) {
    if (plan.workload().keyspaceClients() == 0) {
      return List.of();
    }
    Prng prng = Planner.section(new Luck(plan.seed()), 32);
    List<PlannedKeyspace> keyspaces = new ArrayList<>();
    keyspaces.add(new PlannedKeyspace(settings("carts", prng, plan), PlannedKeyspace.NEVER));
    if (prng.chance(1, 2)) {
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
    boolean isSloppy = prng.chance(1, 2);
    long graceMillis = KeyspaceSettings.MIN_GRACE_MILLIS << prng.below(4);
    return new KeyspaceSettings(name, drawn.copies, drawn.read, drawn.write, isSloppy, graceMillis);
  }

  /** The servers that are left if the cluster grants every change. */
  private static int lastServers(Plan plan) {
    int servers = plan.cluster().founders();
    for (Fault fault : plan.faults()) {
      servers +=
          switch (fault.kind()) {
            case JOIN -> 1;
            case LEAVE, DESTROY, REPLACE -> -1;
            default -> 0;
          };
    }
    return Math.max(1, servers);
  }
}
