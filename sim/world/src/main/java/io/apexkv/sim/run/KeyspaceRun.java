package io.apexkv.sim.run;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.client.StampedClient;
import io.apexkv.sim.client.StampedProbe;
import io.apexkv.sim.client.StampedScanClient;
import io.apexkv.sim.client.UsedKeyspace;
import io.apexkv.sim.oracle.Convergence;
import io.apexkv.sim.oracle.EqualCopies;
import io.apexkv.sim.oracle.Forgotten;
import io.apexkv.sim.oracle.StampedCall.Verb;
import io.apexkv.sim.oracle.StampedCall.Wish;
import io.apexkv.sim.oracle.StampedHistory;
import io.apexkv.sim.oracle.StampedOracle;
import io.apexkv.sim.plan.PlannedKeyspace;
import io.apexkv.sim.world.BothObservers;
import io.apexkv.sim.world.KeyspaceDetector;
import io.apexkv.sim.world.KeyspaceSteward;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.StoredWrite;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import io.apexkv.sim.world.WorldObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/** The part of a run that is about its quorum keyspaces. Without any, it does nothing. */
final class KeyspaceRun implements SimClient, WorldObserver {
  /**
   * Election timeouts until copies are equal. They compare after 64 at the latest, and a hint that
   * arrives just then needs a second comparison. The rest is for deliveries and moves.
   */
  private static final int EQUAL_TIMEOUTS = 2 * 64 + 32;

  /** Forgetting ends the round that has begun, and makes another. Each waits for the grace time. */
  private static final int ROUNDS = 2;

  private static final int TIMEOUTS_OF_ROUND = 32;
  private static final long MILLI = 1_000_000L;

  /** What clocks that drift can add to a grace time, after they were set. */
  private static final long DRIFT_NANOS = 4_000 * MILLI;

  private static final long HEAD_START_NANOS = 1_000 * MILLI;
  private static final long STEP_NANOS = 100 * MILLI;

  private final World world;
  private final Set<String> off;
  private final List<UsedKeyspace> keyspaces = new ArrayList<>();
  private final List<SimClient> clients = new ArrayList<>();
  private final StampedProbe probe;
  private final Set<Integer> destroyed = new TreeSet<>();

  KeyspaceRun(World world, Set<String> off) {
    this.world = world;
    this.off = off;
    probe = new StampedProbe(world);
    for (PlannedKeyspace planned : world.plan().keyspaces()) {
      StampedHistory history = new StampedHistory(planned.settings());
      keyspaces.add(new UsedKeyspace(new KeyspaceSteward(world, planned), history));
    }
    for (int client = 0; client < world.plan().workload().keyspaceClients(); client++) {
      clients.add(new StampedClient(world, keyspaces, client));
    }
    if (!clients.isEmpty() && !keyspaces.isEmpty()) {
      clients.add(new StampedScanClient(world, keyspaces));
    }
  }

  /** Other observers, and what this part must see of the world. */
  WorldObserver besides(WorldObserver others) {
    return keyspaces.isEmpty()
        ? others
        : new BothObservers(new BothObservers(this, new KeyspaceDetector(world)), others);
  }

  /**
   * Asks for the keyspaces. With a small memory the clients wait for that. In a full memory the
   * first pages of the map and of the local group would use up the reserve, which is one small
   * chunk here. Then no session could be opened to delete a key (seed 176).
   */
  void create() {
    keyspaces.forEach(keyspace -> keyspace.steward().create());
    if (!keyspaces.isEmpty() && world.plan().cluster().hasFewChunks()) {
      world.runUntil(HEAD_START_NANOS);
    }
  }

  @Override
  public void start() {
    clients.forEach(SimClient::start);
  }

  @Override
  public void stop() {
    clients.forEach(SimClient::stop);
  }

  @Override
  public int pending() {
    return clients.stream().mapToInt(SimClient::pending).sum();
  }

  @Override
  public void booted(SimNode node) {
    Subject subject = node.subject();
    if (subject != null) {
      subject.observeWrites(this::stored);
    }
  }

  private void stored(StoredWrite write) {
    for (UsedKeyspace keyspace : keyspaces) {
      if (keyspace.steward().id() == write.keyspace()) {
        keyspace.history().stored(write);
      }
    }
  }

  /** A server that has left in order takes nothing with it. */
  @Override
  public void died(SimNode node) {
    boolean isForGood = !node.isSpare() && !node.isInService();
    if (isForGood && !world.newestMap().isGone(node.id()) && destroyed.add(node.id())) {
      keyspaces.forEach(keyspace -> keyspace.history().lostDisk());
    }
  }

  /**
   * In the healed cluster, copies become equal and tombstones go. Then every key is read.
   *
   * @param hasRoom false if memory may be too full for the writes that a copy lacks
   */
  void settle(boolean hasRoom) {
    if (keyspaces.isEmpty() || !hasRoom) {
      return;
    }
    long timeoutNanos = world.plan().cluster().timing().electionTimeoutNanos();
    await(EQUAL_TIMEOUTS * timeoutNanos, this::inequality);
    for (UsedKeyspace keyspace : kept()) {
      for (ServerRow server : servers()) {
        ask(server.id(), keyspace, List.of(new Wish(Verb.DEL, "last", "")));
      }
    }
    long graceNanos =
        keyspaces.stream().mapToLong(each -> each.history().settings().graceMillis()).sum() * MILLI;
    await(DRIFT_NANOS + ROUNDS * (graceNanos + TIMEOUTS_OF_ROUND * timeoutNanos), this::garbage);
    await(EQUAL_TIMEOUTS * timeoutNanos, this::inequality);
    for (UsedKeyspace keyspace : kept()) {
      List<Wish> reads =
          keyspace.history().keys().stream().map(key -> new Wish(Verb.GET, key, "")).toList();
      ask(servers().getLast().id(), keyspace, reads);
    }
  }

  private List<UsedKeyspace> kept() {
    return keyspaces.stream().filter(keyspace -> !keyspace.steward().isDropping()).toList();
  }

  /** A lost server stays in the map if too few others can take its replicas. */
  private List<ServerRow> servers() {
    return world.newestMap().servers().stream()
        .filter(row -> row.state() != ServerRow.State.LOST)
        .toList();
  }

  private void await(long mostNanos, Supplier<@Nullable Violation> objection) {
    long bound = world.nowNanos() + mostNanos;
    Violation found = objection.get();
    while (found != null && world.nowNanos() < bound) {
      world.runUntil(world.nowNanos() + STEP_NANOS);
      found = objection.get();
    }
    if (found != null && !off.contains(found.check())) {
      throw found;
    }
  }

  private void ask(int node, UsedKeyspace keyspace, List<Wish> wishes) {
    String error = probe.ask(node, keyspace, wishes);
    Convergence convergence = new Convergence();
    if (!off.contains(convergence.name())) {
      convergence.coordinated(node, error);
    }
  }

  private @Nullable Violation inequality() {
    Violation found = null;
    for (UsedKeyspace keyspace : kept()) {
      int id = keyspace.steward().id();
      Keyspace row = world.newestMap().keyspaces().find(id);
      Keyspace known = row == null ? Keyspace.unplaced(id, keyspace.history().settings()) : row;
      Map<Integer, List<StoredWrite>> servers = writes();
      servers.values().forEach(writes -> writes.removeIf(write -> write.keyspace() != id));
      if (found == null) {
        found = new EqualCopies().objection(keyspace.history(), known, servers);
      }
    }
    return found;
  }

  private @Nullable Violation garbage() {
    for (Map.Entry<Integer, List<StoredWrite>> server : writes().entrySet()) {
      Violation found =
          new Forgotten()
              .objection(world.newestMap().keyspaces(), server.getKey(), server.getValue());
      if (found != null) {
        return found;
      }
    }
    return null;
  }

  /** By server of the map: all that it stores. */
  private Map<Integer, List<StoredWrite>> writes() {
    Map<Integer, List<StoredWrite>> writes = new TreeMap<>();
    for (ServerRow server : servers()) {
      Subject subject = world.node(server.id()).subject();
      writes.put(server.id(), new ArrayList<>(subject == null ? List.of() : subject.writes()));
    }
    return writes;
  }

  /** Judges what clients were told. */
  void judge() {
    for (StampedOracle oracle : StampedOracle.all()) {
      if (!off.contains(oracle.name())) {
        keyspaces.forEach(keyspace -> oracle.check(keyspace.history()));
      }
    }
  }

  /** How many reads, or else writes, were answered with a stamp. */
  long answered(boolean areReads) {
    return keyspaces.stream().mapToLong(each -> each.history().answers(areReads)).sum();
  }
}
