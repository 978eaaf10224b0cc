package io.apexkv.kernel;

import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.Placement;
import java.util.List;

/**
 * What a kernel is made from, validated.
 *
 * @param cluster the cluster's identity, equal to the data directory's
 * @param node this server's id, one of the members' and equal to the data directory's
 * @param members the founders of the cluster, in ascending order of id; at first all of them vote
 *     in all groups. If this server has joined: all servers at that time, including this one
 * @param groups Raft groups, numbered from 1, each with one partition of the keys
 * @param timing Raft's clocks
 * @param limits the bounds of everything
 * @param memory see {@link MemoryPools}; a chunk holds the largest log batch
 * @param durability when this node counts an entry as stored
 * @param diskMode how the host makes writes durable, in words for a person; shown by DESCRIBE
 * @param joined whether this server came after the cluster was founded
 * @param compatibility the level at which it holds the cluster
 * @param spilling when keys leave its memory
 * @param knobs its internal batch sizes and budgets
 */
public record Config(
    ClusterId cluster,
    int node,
    List<Member> members,
    int groups,
    Timing timing,
    Limits limits,
    Memory memory,
    DurabilityMode durability,
    String diskMode,
    boolean joined,
    Compatibility compatibility,
    MemtableFlushPolicy spilling,
    Knobs knobs) {

  /** Most groups of a cluster, a bound on tables that have a row for each. */
  public static final int MAX_GROUPS = 1024;

  /**
   * The group in which a server keeps its copies and hints of all quorum keyspaces. Each server has
   * its own, and is its only voter. It begins with the cluster's first keyspace.
   */
  public static final long LOCAL_GROUP = MAX_GROUPS + 1;

  /** Most servers of a cluster, including those that leave. */
  public static final int MAX_SERVERS = 32;

  /** Most founders of a cluster. */
  public static final int MAX_FOUNDERS = 9;

  /**
   * The config of a founder that holds no level, keeps all keys in memory and has default knobs.
   */
  public Config(
      ClusterId cluster,
      int node,
      List<Member> members,
      int groups,
      Timing timing,
      Limits limits,
      Memory memory,
      DurabilityMode durability,
      String diskMode) {
    this(
        cluster,
        node,
        members,
        groups,
        timing,
        limits,
        memory,
        durability,
        diskMode,
        false,
        Compatibility.DEFAULT,
        MemtableFlushPolicy.NEVER,
        Knobs.DEFAULT);
  }

  public Config {
    members = List.copyOf(members);
    boolean listed = false;
    for (int i = 0; i < members.size(); i++) {
      listed |= members.get(i).node() == node;
      if (i > 0 && members.get(i - 1).node() >= members.get(i).node()) {
        throw new IllegalArgumentException(
            "members come in ascending order of node id, each once, but got " + members);
      }
    }
    if (!listed) {
      throw new IllegalArgumentException("node " + node + " is not one of the members " + members);
    }
    int most = joined ? MAX_SERVERS : MAX_FOUNDERS;
    if (members.size() > most) {
      throw new IllegalArgumentException("at most " + most + " members, but got " + members.size());
    }
    if (groups < 1 || groups > MAX_GROUPS) {
      throw new IllegalArgumentException("1 to " + MAX_GROUPS + " groups, but got " + groups);
    }
    int leastChunks = MemoryPools.leastChunks(groups, members.size(), limits, memory.chunkBytes());
    if (memory.available() < leastChunks) {
      throw new IllegalArgumentException(
          "a node of "
              + groups
              + (groups == 1 ? " group" : " groups")
              + " needs at least "
              + leastChunks
              + " chunks of memory ("
              + (((long) leastChunks * memory.chunkBytes()) >> 20)
              + " MiB), but has "
              + memory.available()
              + " ("
              + (((long) memory.available() * memory.chunkBytes()) >> 20)
              + " MiB)");
    }
    int largestBatch = largestBatchBytes(limits, groups);
    if (memory.chunkBytes() < largestBatch || limits.walSegmentBytes() < largestBatch) {
      throw new IllegalArgumentException(
          "a chunk of memory and a log segment hold the largest log batch ("
              + largestBatch
              + " bytes), but have "
              + memory.chunkBytes()
              + " and "
              + limits.walSegmentBytes());
    }
    if (MemoryPools.mostSessionBytes(limits) > memory.chunkBytes()) {
      throw new IllegalArgumentException(
          "a chunk of memory holds a session with all the answers of its window ("
              + MemoryPools.mostSessionBytes(limits)
              + " bytes), but has "
              + memory.chunkBytes());
    }
    // What is sent to a peer at once is a chunk. An append that never fits would never be read back
    // from the log; a forwarded frame that never fits beside one would never be forwarded.
    long message = (long) limits.appendBytes() + largestClientFrameBytes(limits);
    if (message > memory.chunkBytes()) {
      throw new IllegalArgumentException(
          "a chunk of memory holds the entries of an append and the largest client frame ("
              + message
              + " bytes), but has "
              + memory.chunkBytes());
    }
  }

  /** Most rows of a log batch's directory; part of the format. */
  public static final int MAX_DIRECTORY_ROWS = 512;

  /** Bytes on disk of the largest log batch that a single entry may need. */
  public static int largestBatchBytes(Limits limits, int groups) {
    int largestEntry = 2 * limits.maxValueBytes() + Limits.MAX_KEY_BYTES + 128; // a compare-and-set
    int payload = largestEntry + 32 * MAX_DIRECTORY_ROWS + 96 * groups + 128;
    int sectors = payload / 496 + 1;
    return (sectors * 512 + Memory.ALIGNMENT_BYTES - 1) & -Memory.ALIGNMENT_BYTES;
  }

  /** Bytes of the largest client frame, a compare-and-set, with the headers that it travels in. */
  private static long largestClientFrameBytes(Limits limits) {
    return 2L * limits.maxValueBytes() + Limits.MAX_KEY_BYTES + 4096;
  }

  /**
   * Entries under way to a follower that lags, in bytes: {@link Limits#appendWindowBytes}, but at
   * least a chunk of memory, which is what its disk writes at once.
   */
  public int largestAppendWindowBytes() {
    return Math.max(limits.appendWindowBytes(), memory.chunkBytes());
  }

  /** The configuration that a group begins with, as far as this server knows it. */
  public Configuration firstConfiguration(long group) {
    if (group == LOCAL_GROUP) {
      return new Configuration(0, List.of(Configuration.Row.voter(node, node)));
    }
    return joined ? Configuration.FIRST : Configuration.ofFounders(members);
  }

  /** The id of the replica of a group that this server begins with; 0 if it has none. */
  public long firstReplica(long group) {
    return joined && isPartition(group) ? 0 : node;
  }

  /** Whether a group holds linearizable keys: it is neither the map's nor the local one. */
  public static boolean isPartition(long group) {
    return group >= 1 && group <= MAX_GROUPS;
  }

  /** When an entry of a group counts as stored. Only partitions can be unsafe. */
  public DurabilityMode durability(long group) {
    boolean isSpared = !isPartition(group) && durability == DurabilityMode.UNSAFE;
    return isSpared ? DurabilityMode.DURABLE : durability;
  }

  /** Which group has which key. */
  public Placement placement() {
    return Placement.dealt(groups);
  }

  /** Returns a copy with another held level. */
  public Config with(Compatibility other) {
    return with(memory, other, spilling, knobs);
  }

  /** The same with another rule for when keys leave memory. */
  public Config with(MemtableFlushPolicy other) {
    return with(memory, compatibility, other, knobs);
  }

  /** The same with another view of its memory. */
  public Config with(Memory other) {
    return with(other, compatibility, spilling, knobs);
  }

  /** A copy with other knobs. */
  public Config with(Knobs other) {
    return with(memory, compatibility, spilling, other);
  }

  private Config with(
      Memory newMemory,
      Compatibility newCompatibility,
      MemtableFlushPolicy newSpilling,
      Knobs newKnobs) {
    return new Config(
        cluster,
        node,
        members,
        groups,
        timing,
        limits,
        newMemory,
        durability,
        diskMode,
        joined,
        newCompatibility,
        newSpilling,
        newKnobs);
  }
}
