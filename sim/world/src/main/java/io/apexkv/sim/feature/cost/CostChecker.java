package io.apexkv.sim.feature.cost;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.sim.disk.SimDisk;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import io.apexkv.sim.world.WorldObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Measures requests in a {@link ProbeCluster}, and reports those that exceed their bounds. */
final class CostChecker implements WorldObserver {

  /** A flush may take a step of each of several tasks, and a step visits a key several times. */
  private static final int MAX_FLUSH_KEYS = 16 * ProbeCluster.STEP_KEYS;

  /** A bystander may wait as long as so many ordinary writes take. */
  private static final int MAX_WAIT_WRITES = 5;

  /** A log entry must overlap at least so many of its disk reads. */
  private static final int MIN_PARALLEL_READS = 4;

  private static final int SAMPLES = 3;
  private static final byte[] BYSTANDER_KEY = {'~'};

  private final ProbeCluster cluster;
  private final World world;
  private final Consumer<String> onExcess;
  private final ProbeClient bystander;

  /** By node: the keys that it had visited at its last flush. */
  private final long[] visited;

  private long maxFlushKeys;

  CostChecker(ProbeCluster cluster, Consumer<String> onExcess) {
    this.cluster = cluster;
    this.onExcess = onExcess;
    world = cluster.world;
    bystander = cluster.newClient();
    visited = new long[world.size() + 1];
    world.observe(this);
  }

  @Override
  public void flushed(SimNode node) {
    long keys = Objects.requireNonNull(node.subject()).visitedKeys();
    maxFlushKeys = Math.max(maxFlushKeys, keys - visited[node.id()]);
    visited[node.id()] = keys;
  }

  /**
   * Checks a read: beside a bystander, and then alone against its budget. One sample may exceed the
   * budget, because a scan can trigger a compaction.
   */
  void read(String what, Cost budget, Runnable request) {
    stepwise(what, 0, request);
    List<Cost> excessive = new ArrayList<>();
    for (int i = 0; i < SAMPLES; i++) {
      awaitIdleDisks();
      Cost before = total();
      request.run();
      Cost cost = total().minus(before);
      if (!cost.isWithin(budget)) {
        excessive.add(cost);
      }
    }
    if (excessive.size() > 1) {
      onExcess.accept(what + " costs " + excessive.getLast() + ", expected at most " + budget);
    }
  }

  /**
   * Checks work that must advance in steps, of which each changes at most so many keys. The small
   * block cache may evict what a step has prefetched, so each key may take a whole seek.
   */
  void stepwise(String what, int stepKeys, Runnable work) {
    checkWait(what, longestWaitNanos(work), stepKeys * Cost.READS_PER_SEEK);
    if (maxFlushKeys > MAX_FLUSH_KEYS) {
      onExcess.accept(
          what
              + " visits "
              + maxFlushKeys
              + " keys in one flush, expected at most "
              + MAX_FLUSH_KEYS);
    }
  }

  /**
   * Checks that a write holds the log no longer than it takes to read so many keys in parallel. The
   * best sample counts, because any write can stall for a memtable flush.
   *
   * @param writes prepares a write of other keys each time
   */
  void atomic(String what, int keys, Supplier<Runnable> writes) {
    long waitNanos = Long.MAX_VALUE;
    for (int i = 0; i < SAMPLES; i++) {
      waitNanos = Math.min(waitNanos, longestWaitNanos(writes.get()));
    }
    checkWait(what, waitNanos, keys / MIN_PARALLEL_READS);
  }

  private long longestWaitNanos(Runnable work) {
    Supplier<ClientRequest> write = () -> ClientRequest.put(BYSTANDER_KEY, BYSTANDER_KEY);
    bystander.call(write.get());
    awaitIdleDisks();
    maxFlushKeys = 0;
    long pauseNanos = cluster.writeNanos();
    RequestLoop writes =
        new RequestLoop(world, pauseNanos, done -> bystander.send(write.get(), done));
    RequestLoop reads =
        new RequestLoop(
            world, pauseNanos, done -> bystander.send(ClientRequest.get(BYSTANDER_KEY), done));
    work.run();
    return Math.max(writes.stop(), reads.stop());
  }

  private void checkWait(String what, long waitNanos, int serialReads) {
    long maxNanos = MAX_WAIT_WRITES * cluster.writeNanos() + serialReads * cluster.diskNanos();
    if (waitNanos > maxNanos) {
      onExcess.accept(
          what
              + " delays a bystander by "
              + Plan.seconds(waitNanos)
              + ", expected at most "
              + Plan.seconds(maxNanos));
    }
  }

  /** Lets compactions finish, so that their reads are not charged to a request. */
  void awaitIdleDisks() {
    long deadlineNanos = world.nowNanos() + ProbeClient.TIMEOUT_NANOS;
    for (long before = -1; before != total().reads(); ) {
      if (world.nowNanos() > deadlineNanos) {
        throw new Violation(CostFeature.NAME, "an idle cluster keeps reading its tables");
      }
      before = total().reads();
      world.runUntil(world.nowNanos() + 100 * cluster.diskNanos());
    }
  }

  private Cost total() {
    Cost sum = new Cost(0, 0, 0);
    for (int id = 1; id <= world.size(); id++) {
      SimDisk disk = world.node(id).disk();
      sum = sum.plus(new Cost(disk.tableReads(), disk.tableReadBytes(), visited[id]));
    }
    return sum;
  }
}
