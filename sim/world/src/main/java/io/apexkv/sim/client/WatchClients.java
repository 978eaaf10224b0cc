package io.apexkv.sim.client;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.oracle.Oracles;
import io.apexkv.sim.oracle.WatchObserver;
import io.apexkv.sim.oracle.WatchedChanges;
import io.apexkv.sim.world.BothObservers;
import io.apexkv.sim.world.World;
import io.apexkv.sim.world.WorldObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The watching clients of a run, with their check. Plans without transactions have none. */
public final class WatchClients implements SimClient {
  static final int COUNT = 3;

  /** Time to get the last changes: for a slow reader's last pause, and a client's patience. */
  private static final long CATCH_UP_NANOS = 10_000_000_000L;

  private static final long STEP_NANOS = 50_000_000;

  private final World world;
  private final WatchedChanges oracle;
  private final WorldObserver observer;
  private final List<WatchClient> clients = new ArrayList<>();

  /**
   * @param off names of checks that don't judge
   */
  public WatchClients(World world, Oracles oracles, Set<String> off) {
    this.world = world;
    oracle = new WatchedChanges(world.plan().cluster().groups());
    boolean judges = !off.contains(oracle.name());
    if (!judges) {
      oracle.stopJudging();
    }
    boolean areWanted = world.plan().workload().transactionClients() > 0;
    observer =
        areWanted ? new BothObservers(new WatchObserver(world, oracle, judges), oracles) : oracles;
    for (int i = 0; areWanted && i < COUNT; i++) {
      int endpoint = i % (world.plan().workload().clients() + 1);
      clients.add(new WatchClient(world, oracle, oracles.sessions(), i, endpoint));
    }
  }

  /** The other oracles, and what this check must see of the world. */
  public WorldObserver observer() {
    return observer;
  }

  /** Committed entries are gone, as unsafe durability allows. */
  public void writesWereLost() {
    oracle.stopJudging();
  }

  @Override
  public void start() {
    clients.forEach(WatchClient::start);
  }

  /** They go on reading until {@link #catchUp}. */
  @Override
  public void stop() {
    clients.forEach(WatchClient::hurry);
  }

  @Override
  public int pending() {
    return 0;
  }

  /**
   * Within a bound, each has a watch that has got all changes so far. Then they end. Time in which
   * they get events does not count: a small window can be megabytes behind (seed 323).
   */
  public void catchUp() {
    long[] versions = oracle.lastVersions();
    long bound = world.nowNanos() + CATCH_UP_NANOS;
    String lack = lack(versions);
    while (lack != null && world.nowNanos() < bound) {
      long before = eventsOfThoseBehind(versions);
      world.runUntil(world.nowNanos() + STEP_NANOS);
      bound += eventsOfThoseBehind(versions) > before ? STEP_NANOS : 0;
      lack = lack(versions);
    }
    if (lack != null) {
      oracle.owed(lack + ", although the cluster is healed");
    }
    clients.forEach(WatchClient::stop);
  }

  private long eventsOfThoseBehind(long[] versions) {
    return clients.stream()
        .filter(client -> client.lack(versions) != null)
        .mapToLong(WatchClient::events)
        .sum();
  }

  private @Nullable String lack(long[] versions) {
    for (WatchClient client : clients) {
      String lack = client.lack(versions);
      if (lack != null) {
        return lack;
      }
    }
    return null;
  }
}
