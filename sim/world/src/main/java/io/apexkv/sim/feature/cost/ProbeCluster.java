package io.apexkv.sim.feature.cost;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.apexkv.client.core.ClientSettings;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.MemtableFlushPolicy;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.client.CoreDriver;
import io.apexkv.sim.event.Latency;
import io.apexkv.sim.feature.DrillPlans;
import io.apexkv.sim.plan.Cluster;
import io.apexkv.sim.plan.KnobOverride;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * A fault-free cluster for one cost probe. Its memtable, block cache and work budgets are scaled
 * down, so that a few thousand keys behave as millions do in production.
 */
final class ProbeCluster {

  /** The value of the knobs that bound one step of long work. */
  static final int STEP_KEYS = 64;

  /** An idle node has fewer sorted runs. */
  static final int MAX_RUNS = 4;

  static final int MAX_VALUE_BYTES = 64 << 10;
  static final int VALUE_BYTES = 256;

  /** An upper bound for a key, its value and its header. */
  static final int ITEM_BYTES = VALUE_BYTES + 128;

  /** The keys that one transaction writes. */
  static final int BATCH_KEYS = 50;

  static final long MILLI = 1_000_000;

  private static final long MICRO = 1_000;
  private static final int CHUNK_BYTES = 256 << 10;
  private static final Latency LINK = new Latency(20 * MICRO, 10 * MICRO, 0, 1);

  private static final List<Knob> STEP_KNOBS =
      List.of(
          Knob.EXPIRY_BATCH_KEYS,
          Knob.EXPIRY_CHECK_KEYS,
          Knob.RANGE_PAGE_KEYS,
          Knob.RANGE_PASS_SKIPS,
          Knob.RANGE_COMPACTION_SKIPS,
          Knob.MVCC_PAGE_VISITS,
          Knob.MVCC_EXPIRED_KEYS,
          Knob.MVCC_GC_CHANGES);

  private static final Limits LIMITS =
      Limits.DEFAULT
          .but()
          .maxValueBytes(MAX_VALUE_BYTES)
          .walSegmentBytes(1 << 20)
          .tailBytes(1 << 20)
          .appendBytes(64 << 10)
          .appendWindowBytes(256 << 10)
          .pendingBytes(1 << 20)
          .connectionBytes(256 << 10)
          .build();

  final World world;
  final ProbeClient client;
  final CostChecker check;

  /** How many keys a probe writes: a multiple of {@link #BATCH_KEYS}. */
  final int keys;

  private final Prng prng;
  private int clients;

  ProbeCluster(World parent, Prng prng, Consumer<String> onExcess) {
    this.prng = prng;
    keys = BATCH_KEYS * (40 + random(20));
    world = new World(plan(parent.plan()), parent.factory());
    client = newClient();
    check = new CostChecker(this, onExcess);
    ProbeClient.await(world, world::hasIdentity);
    world.runUntil(world.nowNanos() + 3_000 * MILLI);
  }

  private Plan plan(Plan parent) {
    List<KnobOverride> knobs = new ArrayList<>();
    STEP_KNOBS.forEach(
        knob -> knobs.add(new KnobOverride(knob, STEP_KEYS, KnobOverride.ALL_NODES)));
    knobs.add(new KnobOverride(Knob.COMPACTION_URGENT_RUNS, MAX_RUNS, KnobOverride.ALL_NODES));
    // In memory nothing waits for the disk, so only the work budgets end a flush.
    long memtableBytes = prng.chance(1, 5) ? Long.MAX_VALUE : (96L + random(160)) << 10;
    Timing timing = new Timing(1_000 * MILLI, 100 * MILLI);
    Cluster cluster =
        new Cluster(prng.chance(1, 6) ? 3 : 1, 1, timing, LIMITS, CHUNK_BYTES, 1024)
            .with(new MemtableFlushPolicy(MemtableFlushPolicy.Mode.ALWAYS, memtableBytes))
            .withKnobs(knobs);
    Latency disk = new Latency((200 + random(400)) * MICRO, 50 * MICRO, 0, 1);
    return DrillPlans.of(parent, prng.next(), cluster, LINK, disk, 0);
  }

  ProbeClient newClient() {
    long timeout = ProbeClient.TIMEOUT_NANOS;
    ClientSettings settings =
        CoreDriver.usual(world, clients)
            .withSessions(false)
            .withTimeouts(timeout, timeout, timeout);
    return new ProbeClient(world, new CoreDriver(world, clients++, settings));
  }

  /** The longest time of a disk operation. */
  long diskNanos() {
    return world.plan().shapes().disk().mostNanos();
  }

  /** The latency of an ordinary write: four hops, the log write in flight, its own, and a seek. */
  long writeNanos() {
    return 4 * LINK.mostNanos() + (2 + Cost.READS_PER_SEEK) * diskNanos();
  }

  int random(int bound) {
    return (int) prng.below(bound);
  }

  List<byte[]> randomKeys(int count) {
    return IntStream.generate(() -> random(keys))
        .distinct()
        .limit(count)
        .mapToObj(ProbeCluster::key)
        .toList();
  }

  /** Runs the simulation until the end of the background work that is due at a time. */
  void finishWorkAt(long dueNanos) {
    world.runUntil(dueNanos + 300 * MILLI);
    check.awaitIdleDisks();
  }

  /** Keys sort by their numbers. */
  static byte[] key(int number) {
    return ("k" + (100_000 + number)).getBytes(US_ASCII);
  }

  /** All keys in batches. Each batch spans the whole key range, so all sorted runs overlap. */
  List<List<byte[]>> batches() {
    int count = keys / BATCH_KEYS;
    return IntStream.range(0, count)
        .mapToObj(
            batch -> IntStream.range(0, BATCH_KEYS).mapToObj(i -> key(i * count + batch)).toList())
        .toList();
  }
}
