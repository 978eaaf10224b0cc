package io.apexkv.kernel.kit;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.Compatibility;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.DurabilityMode;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.Memory;
import io.apexkv.kernel.MemtableFlushPolicy;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.store.superblock.Superblock;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;

/** Configurations of small clusters. */
public final class Configs {

  /** The cluster of all tests that need no other one. */
  public static final ClusterId CLUSTER = new ClusterId(0xA9, 1);

  /** Bounds that are reached soon. */
  public static final Limits SMALL =
      Limits.DEFAULT
          .but()
          .maxValueBytes(8 << 10)
          .walSegmentBytes(256 << 10)
          .logBudgetBytes(8 << 20)
          .tailBytes(1 << 20)
          .appendBytes(32 << 10)
          .appendWindowBytes(128 << 10)
          .pendingBytes(1 << 20)
          .connectionBytes(256 << 10)
          .sessionWindow(16)
          .sessions(100)
          .sessionMillis(60_000)
          .build();

  private Configs() {}

  /** Servers 1 to {@code count}, at 127.0.0.1:7001 and so on. */
  public static List<Member> members(int count) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(node -> new Member(node, "127.0.0.1:" + (7000 + node)))
        .toList();
  }

  /** One server of a cluster. */
  public static Config of(int node, int nodes, int groups, Limits limits, Memory memory) {
    return new Config(
        CLUSTER,
        node,
        members(nodes),
        groups,
        Timing.DEFAULT,
        limits,
        memory,
        DurabilityMode.DURABLE,
        "model");
  }

  /** One server of a cluster with one group and {@linkplain #SMALL small} bounds. */
  public static Config of(int node, int nodes) {
    return of(node, nodes, 1, SMALL, new HeapMemory(64));
  }

  /** The same founder with other clocks. */
  public static Config with(Config config, Timing timing) {
    return new Config(
        config.cluster(),
        config.node(),
        config.members(),
        config.groups(),
        timing,
        config.limits(),
        config.memory(),
        config.durability(),
        config.diskMode());
  }

  /** The same server with another durability. */
  public static Config with(Config config, DurabilityMode durability) {
    return new Config(
        config.cluster(),
        config.node(),
        config.members(),
        config.groups(),
        config.timing(),
        config.limits(),
        config.memory(),
        durability,
        config.diskMode(),
        config.joined(),
        Compatibility.DEFAULT,
        MemtableFlushPolicy.NEVER,
        Knobs.DEFAULT);
  }

  /** The superblock file of a server that never ran. */
  public static byte[] superblock(Config config) {
    ByteBuffer file = ByteBuffer.allocate(Superblock.FILE_BYTES);
    Superblock first =
        config.joined()
            ? Superblock.joined(config.cluster(), config.node(), config.groups())
            : Superblock.formatted(config.cluster(), config.node(), config.groups());
    first.encode(file, (int) Superblock.slotOffset(1));
    first.withSequence(2).encode(file, (int) Superblock.slotOffset(2));
    return file.array();
  }
}
