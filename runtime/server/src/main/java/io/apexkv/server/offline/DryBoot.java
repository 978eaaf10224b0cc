package io.apexkv.server.offline;

import io.apexkv.kernel.Compatibility;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.DurabilityMode;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.Memory;
import io.apexkv.kernel.MemoryPools;
import io.apexkv.kernel.MemtableFlushPolicy;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.node.Kernel;
import io.apexkv.kernel.store.EngineFactory;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.store.wal.LogLoss;
import io.apexkv.server.disk.DirectMemory;
import io.apexkv.server.node.Node;
import java.util.List;
import java.util.Map;

/**
 * Whether a stopped node would start again. The kernel recovers from its files as at every boot, up
 * to the moment when it would serve, but nothing that it writes gets to the disk.
 */
final class DryBoot {

  private static final int MOST_SEGMENT_BYTES = 1 << 30;

  /**
   * What a start would do.
   *
   * @param refusal why the node would halt, or null if it would serve
   * @param loss why its replicas would be in doubt from damage, or null if they would not
   * @param hasHoles whether it would need entries from its peers
   */
  record Outcome(@Nullable String refusal, @Nullable String loss, boolean hasHoles) {}

  private DryBoot() {}

  /**
   * Tries it.
   *
   * @param superblock the newest copy
   * @param lostGroups judges by the log, if the node would serve
   */
  static Outcome of(StoppedFiles files, Superblock superblock, LostGroups lostGroups) {
    ReadOnlyHost host = new ReadOnlyHost(files);
    Kernel kernel = new Kernel(config(files, superblock), 0, host, EngineFactory.MEMORY);
    kernel.booted(0, 0);
    kernel.flush(0);
    while (kernel.bootId() == 0
        && host.complete(
            (ticket, status, buffer, length) ->
                kernel.diskDone(0, ticket, status, buffer, length))) {
      kernel.flush(0);
    }
    if (host.halted() == null) {
      lostGroups.evaluate(kernel, superblock);
    }
    LogLoss loss = kernel.logLoss();
    String earlier = superblock.has(Superblock.DAMAGED) ? "its log was cut after damage" : null;
    return new Outcome(host.halted(), loss == null ? earlier : loss.message(), kernel.hasHoles());
  }

  /** What a node needs at least to recover from these files. */
  private static Config config(StoppedFiles files, Superblock superblock) {
    int node = (int) superblock.node();
    List<Member> members =
        superblock.voters().isEmpty()
            ? List.of(member(node))
            : superblock.voters().stream()
                .filter(voter -> !voter.cameLater())
                .map(voter -> member((int) voter.node()))
                .toList();
    int notedBytes = superblock.logNotes().segmentBytes();
    int segmentBytes = notedBytes == 0 ? segmentBytes(files, superblock.groups()) : notedBytes;
    Limits limits =
        Limits.forMemory(0)
            .but()
            .walSegmentBytes(segmentBytes)
            .logBudgetBytes(Math.max(Limits.DEFAULT.logBudgetBytes(), 2L * segmentBytes))
            .build();
    long chunks =
        MemoryPools.leastChunks(superblock.groups(), members.size(), limits, Node.CHUNK_BYTES);
    return new Config(
        superblock.cluster(),
        node,
        members,
        superblock.groups(),
        Timing.DEFAULT,
        limits,
        new DirectMemory(Node.CHUNK_BYTES, chunks * Node.CHUNK_BYTES),
        DurabilityMode.DURABLE,
        "",
        superblock.has(Superblock.JOINED),
        Compatibility.DEFAULT,
        MemtableFlushPolicy.NEVER,
        Knobs.DEFAULT);
  }

  private static Member member(int node) {
    return new Member(node, "");
  }

  /** All segments have one size. Those that were cut short are smaller. */
  private static int segmentBytes(StoppedFiles files, int groups) {
    int least = Config.largestBatchBytes(Limits.DEFAULT, groups);
    return files.sizes().entrySet().stream()
        .filter(file -> file.getKey().kind() == FileId.Kind.WAL)
        .mapToLong(Map.Entry::getValue)
        .filter(bytes -> bytes >= least && bytes % Memory.ALIGNMENT_BYTES == 0)
        .mapToInt(bytes -> (int) Math.min(bytes, MOST_SEGMENT_BYTES))
        .max()
        .orElse(Limits.DEFAULT.walSegmentBytes());
  }
}
