package io.apexkv.sim.plan;

import io.apexkv.kernel.MemtableFlushPolicy;
import io.apexkv.kernel.ReadLeaseMode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * All that a run depends on, besides the luck that belongs to its seed.
 *
 * @param seed the seed of everything
 * @param cluster servers and configuration
 * @param shapes ordinary latencies and batches
 * @param workload what clients do
 * @param enabled the kinds that this seed switched on, in the order of their enum
 * @param faults in order of time
 * @param safetyNanos length of the phase in which anything may happen
 * @param livenessNanos length of the phase in which the core must serve
 * @param core nodes that are healed for it, a bit a node
 * @param outsiders what is wrong with the others
 * @param strikes single frames that suffer besides those that the faults' noise strikes
 * @param enoughServiceNanos the liveness phase ends early if the core has served well for so long;
 *     0: it never does
 */
public record Plan(
    long seed,
    Cluster cluster,
    Shapes shapes,
    Workload workload,
    List<FaultKind> enabled,
    List<Fault> faults,
    long safetyNanos,
    long livenessNanos,
    int core,
    Outsiders outsiders,
    List<Strike> strikes,
    long enoughServiceNanos) {

  public Plan {
    enabled = List.copyOf(enabled);
    faults = List.copyOf(faults);
    strikes = List.copyOf(strikes);
  }

  /** Whether the cluster has spare servers, or somebody changes its map. */
  public boolean changesCluster() {
    return cluster.spares() > 0 || faults.stream().anyMatch(fault -> fault.kind().isChange());
  }

  /** Whether half of the reads ask to be served by any replica: always where replicas move. */
  public boolean readsAtReplicas() {
    return workload.has(ExtraWorkload.REPLICA_READS) || changesCluster();
  }

  /** The quorum keyspaces that its clients use. */
  public List<PlannedKeyspace> keyspaces() {
    return KeyspacePlanner.keyspaces(this);
  }

  /** The same plan but for these. */
  private Plan with(
      Shapes newShapes,
      List<FaultKind> newEnabled,
      List<Fault> newFaults,
      long newSafetyNanos,
      long newLivenessNanos,
      int newCore,
      List<Strike> newStrikes) {
    return new Plan(
        seed,
        cluster,
        newShapes,
        workload,
        newEnabled,
        newFaults,
        newSafetyNanos,
        newLivenessNanos,
        newCore,
        outsiders,
        newStrikes,
        enoughServiceNanos);
  }

  /** The faults that are never injected, because the safety phase ends before them. */
  public List<Fault> lateFaults() {
    return faults.stream().filter(fault -> fault.atNanos() >= safetyNanos).toList();
  }

  /** The same plan with other faults, for tests and shrinking. */
  public Plan withFaults(List<Fault> others) {
    return with(shapes, enabled, others, safetyNanos, livenessNanos, core, strikes);
  }

  /** The same plan with other faults, of which some may be of a kind that was not enabled. */
  public Plan withFaults(List<Fault> others, FaultKind kind) {
    List<FaultKind> kinds =
        Stream.concat(enabled.stream(), Stream.of(kind)).distinct().sorted().toList();
    return with(shapes, kinds, others, safetyNanos, livenessNanos, core, strikes);
  }

  /** The same plan with more faults, whose kinds are then enabled. */
  public Plan plus(List<Fault> more) {
    List<Fault> all =
        Stream.concat(faults.stream(), more.stream())
            .sorted(Comparator.comparingLong(Fault::atNanos))
            .toList();
    List<FaultKind> kinds =
        Stream.concat(enabled.stream(), more.stream().map(Fault::kind))
            .distinct()
            .sorted()
            .toList();
    return with(shapes, kinds, all, safetyNanos, livenessNanos, core, strikes);
  }

  /** The same plan with another fault in a place. */
  public Plan withFault(int place, Fault other) {
    List<Fault> others = new ArrayList<>(faults);
    others.set(place, other);
    return withFaults(others);
  }

  /** The same plan with other frames that suffer. */
  public Plan withStrikes(List<Strike> others) {
    return with(shapes, enabled, faults, safetyNanos, livenessNanos, core, others);
  }

  /** The same plan with phases of other lengths. */
  public Plan withPhases(long newSafetyNanos, long newLivenessNanos) {
    return with(shapes, enabled, faults, newSafetyNanos, newLivenessNanos, core, strikes);
  }

  /** The same plan without the faults of some kinds. */
  public Plan without(List<FaultKind> kinds) {
    List<Fault> kept = new ArrayList<>();
    for (Fault fault : faults) {
      if (!kinds.contains(fault.kind())) {
        kept.add(fault);
      }
    }
    return withFaults(kept);
  }

  /** The same plan, where ordinary delays have no tails: calm weather, besides no storms. */
  public Plan withoutTails() {
    return with(shapes.withoutTails(), enabled, faults, safetyNanos, livenessNanos, core, strikes);
  }

  /** The same plan without clients of transactions. */
  public Plan withoutTransactions() {
    return with(cluster, workload.withTransactionClients(0));
  }

  /** The same plan with another cluster and workload. */
  public Plan with(Cluster newCluster, Workload newWorkload) {
    return new Plan(
        seed,
        newCluster,
        shapes,
        newWorkload,
        enabled,
        faults,
        safetyNanos,
        livenessNanos,
        core,
        outsiders,
        strikes,
        enoughServiceNanos);
  }

  /** The same plan with all nodes in the core, so that nothing is wrong with any in the end. */
  public Plan withWholeCore() {
    return with(shapes, enabled, faults, safetyNanos, livenessNanos, cluster.everyNode(), strikes);
  }

  /** The whole plan as lines for a person. */
  public String print() {
    StringBuilder text = new StringBuilder();
    line(text, "seed", seed);
    String spares = cluster.spares() == 0 ? "" : cluster.spares() + " of them spare, ";
    line(text, "cluster", cluster.nodes() + " nodes, " + spares + cluster.groups() + " groups");
    line(
        text,
        "timing",
        "election "
            + seconds(cluster.timing().electionTimeoutNanos())
            + ", heartbeat "
            + seconds(cluster.timing().heartbeatNanos()));
    if (cluster.timing().gossip().isOn()) {
      line(text, "gossip", "every " + seconds(cluster.timing().gossip().intervalNanos()));
    }
    if (cluster.timing().readLeases() == ReadLeaseMode.USED) {
      line(text, "reads", "under the leader's lease");
    }
    if (cluster.timing().scrubNanos() > 0) {
      line(text, "scrub", "every " + seconds(cluster.timing().scrubNanos()));
    }
    line(
        text,
        "memory",
        cluster.memoryChunks() + " chunks of " + PlanText.bytes(cluster.chunkBytes()));
    if (cluster.spilling().mode() != MemtableFlushPolicy.Mode.NEVER) {
      long bytes = cluster.spilling().memtableBytes();
      line(
          text,
          "spills",
          FaultKind.labelOf(cluster.spilling().mode().name())
              + (bytes == Long.MAX_VALUE ? "" : ", beyond " + PlanText.bytes(bytes)));
    }
    line(text, "durability", cluster.durability().label());
    PlanText sections = new PlanText(text);
    sections.limits(cluster.limits());
    cluster.knobs().forEach(knob -> line(text, "knob", knob));
    sections.shapes(shapes);
    sections.workload(workload);
    keyspaces().forEach(keyspace -> line(text, "keyspace", keyspace));
    StringBuilder kinds = new StringBuilder();
    for (FaultKind kind : enabled) {
      kinds.append(kinds.isEmpty() ? "" : ", ").append(kind.label());
    }
    line(text, "fault kinds", kinds.isEmpty() ? "none" : kinds);
    for (Fault fault : faults) {
      line(text, "fault", fault);
    }
    for (Strike strike : strikes) {
      line(text, "strike", strike);
    }
    line(text, "safety until", seconds(safetyNanos));
    line(
        text,
        "liveness until",
        seconds(safetyNanos + livenessNanos) + ", core " + set(core) + ", others " + outsiders);
    if (enoughServiceNanos > 0) {
      line(text, "enough service", seconds(enoughServiceNanos));
    }
    return text.toString();
  }

  private static void line(StringBuilder text, String name, Object value) {
    text.append(name).append(": ").append(value).append('\n');
  }

  /** A time as {@code 12.345678s}. */
  public static String seconds(long nanos) {
    long micros = nanos / 1000;
    String fraction = Long.toString(1_000_000 + micros % 1_000_000).substring(1);
    return micros / 1_000_000 + "." + fraction + "s";
  }

  /** A bit set as {@code {1,3}}. */
  public static String set(int bits) {
    StringBuilder text = new StringBuilder("{");
    for (int bit = 0; bit < Integer.SIZE; bit++) {
      if ((bits & 1 << bit) != 0) {
        text.append(text.length() > 1 ? "," : "").append(bit + 1);
      }
    }
    return text.append('}').toString();
  }

  /** Whether the cluster gets users. */
  public boolean hasUsers() {
    return workload.has(ExtraWorkload.USERS);
  }
}
