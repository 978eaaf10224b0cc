package io.apexkv.sim.plan;

import io.apexkv.kernel.DurabilityMode;
import io.apexkv.kernel.GossipTiming;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.MemoryPools;
import io.apexkv.kernel.MemtableFlushPolicy;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.wire.Placement;
import java.util.List;

/**
 * The cluster of a run and its configuration.
 *
 * @param nodes servers, spare ones included: 1 to 9 in a run, and up to 12 in a probe
 * @param groups Raft groups, each with one partition of the keys
 * @param timing the clocks of Raft and of gossip
 * @param limits small, so that every bound is reached
 * @param chunkBytes size of a chunk of memory
 * @param memoryChunks budget of a kernel
 * @param durability of all nodes
 * @param spares how many of the nodes, the last ones, are no founders; they run once they have
 *     joined
 * @param spilling when keys leave the memory of a node
 * @param knobs the kernel's internal limits that are lowered
 */
public record Cluster(
    int nodes,
    int groups,
    Timing timing,
    Limits limits,
    int chunkBytes,
    int memoryChunks,
    DurabilityMode durability,
    int spares,
    MemtableFlushPolicy spilling,
    List<KnobOverride> knobs) {

  public Cluster {
    knobs = List.copyOf(knobs);
    for (KnobOverride each : knobs) {
      if (each.nodes() >>> nodes != 0) {
        throw new IllegalArgumentException("a knob names nodes from 1 to " + nodes);
      }
    }
  }

  /** A cluster with the default knobs, whose keys all stay in memory. */
  public Cluster(
      int nodes,
      int groups,
      Timing timing,
      Limits limits,
      int chunkBytes,
      int memoryChunks,
      DurabilityMode durability,
      int spares) {
    this(
        nodes,
        groups,
        timing,
        limits,
        chunkBytes,
        memoryChunks,
        durability,
        spares,
        MemtableFlushPolicy.NEVER,
        List.of());
  }

  /** A cluster of founders with the usual durability. */
  public Cluster(
      int nodes, int groups, Timing timing, Limits limits, int chunkBytes, int memoryChunks) {
    this(nodes, groups, timing, limits, chunkBytes, memoryChunks, DurabilityMode.DURABLE, 0);
  }

  /** The same cluster with another durability. */
  public Cluster with(DurabilityMode other) {
    return with(timing, limits, other, spilling, knobs);
  }

  /** The same cluster with another rule for when keys leave memory. */
  public Cluster with(MemtableFlushPolicy other) {
    return with(timing, limits, durability, other, knobs);
  }

  /** The same cluster with other servers. */
  public Cluster withServers(int newNodes, int newSpares) {
    return new Cluster(
        newNodes,
        groups,
        timing,
        limits,
        chunkBytes,
        memoryChunks,
        durability,
        newSpares,
        spilling,
        knobs.stream().map(each -> each.resized(newNodes)).toList());
  }

  /** The same cluster with other limits. */
  public Cluster with(Limits other) {
    return with(timing, other, durability, spilling, knobs);
  }

  /** The same cluster with a memory that no run fills. */
  public Cluster withLargeMemory() {
    int chunks = Math.max(memoryChunks, Planner.MEMORY_CHUNKS);
    return new Cluster(
        nodes, groups, timing, limits, chunkBytes, chunks, durability, spares, spilling, knobs);
  }

  /** The same cluster with other clocks of gossip. */
  public Cluster with(GossipTiming gossip) {
    return with(timing.with(gossip));
  }

  /** The same cluster with other timeouts and periods. */
  public Cluster with(Timing other) {
    return with(other, limits, durability, spilling, knobs);
  }

  /** The same cluster with other lowered knobs. */
  public Cluster withKnobs(List<KnobOverride> other) {
    return with(timing, limits, durability, spilling, other);
  }

  private Cluster with(
      Timing newTiming,
      Limits newLimits,
      DurabilityMode newDurability,
      MemtableFlushPolicy newPolicy,
      List<KnobOverride> newKnobs) {
    return new Cluster(
        nodes,
        groups,
        newTiming,
        newLimits,
        chunkBytes,
        memoryChunks,
        newDurability,
        spares,
        newPolicy,
        newKnobs);
  }

  /** Whether any node overrides this knob. */
  public boolean lowers(Knob knob) {
    return knobs.stream().anyMatch(each -> each.knob() == knob);
  }

  /** The knobs of one node. */
  public Knobs knobsOf(int node) {
    Knobs values = Knobs.DEFAULT;
    for (KnobOverride each : knobs) {
      values = each.appliesTo(node) ? values.with(each.knob(), each.value()) : values;
    }
    return values;
  }

  /** How many servers the cluster begins with. They have the lowest ids. */
  public int founders() {
    return nodes - spares;
  }

  /** Whether entries count before they are on disk. */
  public boolean isUnsafe() {
    return durability == DurabilityMode.UNSAFE;
  }

  /** Which group has which key. */
  public Placement placement() {
    return Placement.dealt(groups);
  }

  /** A bit for every node. */
  public int everyNode() {
    return (1 << nodes) - 1;
  }

  /** Whether a kernel's memory is so small that it can be filled in a run. */
  public boolean hasFewChunks() {
    return memoryChunks < Planner.MEMORY_CHUNKS;
  }

  /** Chunks of memory without which a kernel does not start. */
  public int leastChunks() {
    return MemoryPools.leastChunks(groups, nodes, limits, chunkBytes);
  }

  /** The least majority. */
  public int quorum() {
    return nodes / 2 + 1;
  }
}
