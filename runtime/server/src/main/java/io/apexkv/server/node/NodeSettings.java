package io.apexkv.server.node;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.Compatibility;
import io.apexkv.kernel.DurabilityMode;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.MemtableFlushPolicy;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.access.Audit;
import io.apexkv.server.net.ClusterKeys;
import io.apexkv.server.net.NetBounds;
import io.apexkv.server.protocol.redis.RedisAtomicity;
import io.apexkv.server.tls.ServerTls;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/**
 * The settings of a node.
 *
 * @param node its id
 * @param bind the address to listen on
 * @param port the port for clients and servers
 * @param members every server of the cluster, this one included, ascending by id
 * @param dataDirectory formatted for this node
 * @param cluster the cluster that the directory must belong to, or null if the directory tells
 * @param memoryBytes the kernel's chunks: values, the log's tail, buffers
 * @param drainMillis how long a stop waits for pending requests
 * @param record where to record, or null
 * @param recordBytes the longest recording
 * @param keys what seals its gossip
 * @param compatibility its cap on the cluster's level
 * @param redisAtomicity what its Redis port does with keys of several partitions
 * @param tls whom it lets in, and how
 * @param spilling when keys leave its memory
 * @param audit hears who calls it
 * @param otherListeners further addresses that serve the same as the port
 * @param allowsPlainText whether anonymous callers and plain text may come from beyond loopback
 * @param bootstrapPeers the founders with which an empty directory would found a new cluster, this
 *     node included; empty if its options rule that out
 * @param foundsWithTransactions whether a new cluster gets cross-partition transactions
 */
public record NodeSettings(
    int node,
    String bind,
    int port,
    List<Member> members,
    Path dataDirectory,
    @Nullable ClusterId cluster,
    Limits limits,
    Timing timing,
    DurabilityMode durability,
    NetBounds bounds,
    long memoryBytes,
    long drainMillis,
    @Nullable Path record,
    long recordBytes,
    ClusterKeys keys,
    Compatibility compatibility,
    RedisAtomicity redisAtomicity,
    ServerTls tls,
    MemtableFlushPolicy spilling,
    Audit audit,
    List<InetSocketAddress> otherListeners,
    boolean allowsPlainText,
    List<String> bootstrapPeers,
    boolean foundsWithTransactions) {

  /** Memory of a node that is not told otherwise. */
  public static final long DEFAULT_MEMORY_BYTES = 1L << 30;

  /** Longest recording of a node that is not told otherwise. */
  public static final long DEFAULT_RECORD_BYTES = 4L << 30;

  private static final long DEFAULT_DRAIN_MILLIS = 5_000;

  public NodeSettings {
    members = List.copyOf(members);
  }

  /** A node with the usual bounds. */
  public static NodeSettings of(
      int node, String bind, int port, List<Member> members, Path dataDirectory) {
    return new NodeSettings(
        node,
        bind,
        port,
        members,
        dataDirectory,
        null,
        Limits.forMemory(DEFAULT_MEMORY_BYTES),
        Timing.DEFAULT,
        DurabilityMode.DURABLE,
        NetBounds.DEFAULT,
        DEFAULT_MEMORY_BYTES,
        DEFAULT_DRAIN_MILLIS,
        null,
        DEFAULT_RECORD_BYTES,
        ClusterKeys.NONE,
        Compatibility.DEFAULT,
        RedisAtomicity.WHOLE,
        ServerTls.NONE,
        MemtableFlushPolicy.ALWAYS,
        Audit.NONE,
        List.of(),
        /* allowsPlainText= */ false,
        List.of(),
        /* foundsWithTransactions= */ true);
  }

  /** Whether it listens only on loopback, and lists no member elsewhere. It resolves no name. */
  public boolean isOnLoopback() {
    return isLoopback(bind) && listsOnlyLoopback();
  }

  /** Whether all listed members are dialled on loopback. A proxy may forward to a loopback port. */
  public boolean listsOnlyLoopback() {
    return members.stream()
        .filter(Member::hasAddress)
        .allMatch(member -> isLoopback(member.address().replaceFirst(":\\d+$", "")));
  }

  /** Judges a host by its text alone, so that all servers agree. */
  public static boolean isLoopback(String host) {
    return host.matches("localhost|127\\.[\\d.]+|\\[?::1]?");
  }

  /** The same, which must belong to a cluster. */
  public NodeSettings withCluster(@Nullable ClusterId itsCluster) {
    return but(copy -> copy.cluster = itsCluster);
  }

  /** The same with other bounds of the kernel. */
  public NodeSettings withLimits(Limits others, Timing otherTiming, long otherMemoryBytes) {
    return but(
        copy -> {
          copy.limits = others;
          copy.timing = otherTiming;
          copy.memoryBytes = otherMemoryBytes;
        });
  }

  /** The same with another rule for when an entry is stored. */
  public NodeSettings withDurability(DurabilityMode mode) {
    return but(copy -> copy.durability = mode);
  }

  /** The same, recorded. */
  public NodeSettings withRecord(@Nullable Path file, long bytes) {
    return but(
        copy -> {
          copy.record = file;
          copy.recordBytes = bytes;
        });
  }

  /** The same with the cluster's keys. */
  public NodeSettings withKeys(ClusterKeys others) {
    return but(copy -> copy.keys = others);
  }

  /** Returns a copy with another cap on the cluster's level. */
  public NodeSettings withCompatibility(Compatibility other) {
    return but(copy -> copy.compatibility = other);
  }

  /** The same with another rule for Redis commands about several partitions. */
  public NodeSettings withRedisAtomicity(RedisAtomicity other) {
    return but(copy -> copy.redisAtomicity = other);
  }

  /** The same with other rules for TLS. */
  public NodeSettings withTls(ServerTls other) {
    return but(copy -> copy.tls = other);
  }

  /** The same with another rule for full memory. */
  public NodeSettings withSpilling(MemtableFlushPolicy other) {
    return but(copy -> copy.spilling = other);
  }

  /** The same with an audit log. */
  public NodeSettings withAudit(Audit other) {
    return but(copy -> copy.audit = other);
  }

  /** Returns a copy of these settings with additional addresses to listen on. */
  public NodeSettings withOtherListeners(List<InetSocketAddress> addresses) {
    return but(copy -> copy.otherListeners = addresses);
  }

  /** Returns a copy of these settings that admits anonymous callers from anywhere, or does not. */
  public NodeSettings withPlainText(boolean isAllowed) {
    return but(copy -> copy.allowsPlainText = isAllowed);
  }

  /** Returns a copy of these settings with the addresses of other bootstrap peers. */
  public NodeSettings withBootstrapPeers(List<String> addresses) {
    return but(copy -> copy.bootstrapPeers = addresses);
  }

  /** Returns a copy of these settings with another choice for a new cluster. */
  public NodeSettings foundingWithTransactions(boolean areAllowed) {
    return but(copy -> copy.foundsWithTransactions = areAllowed);
  }

  private NodeSettings but(Consumer<Copy> change) {
    Copy copy = new Copy();
    change.accept(copy);
    return new NodeSettings(
        node,
        bind,
        port,
        members,
        dataDirectory,
        copy.cluster,
        copy.limits,
        copy.timing,
        copy.durability,
        bounds,
        copy.memoryBytes,
        drainMillis,
        copy.record,
        copy.recordBytes,
        copy.keys,
        copy.compatibility,
        copy.redisAtomicity,
        copy.tls,
        copy.spilling,
        copy.audit,
        copy.otherListeners,
        copy.allowsPlainText,
        copy.bootstrapPeers,
        copy.foundsWithTransactions);
  }

  /** The components that a {@code with} method can change. */
  private final class Copy {
    @Nullable ClusterId cluster = cluster();
    Limits limits = limits();
    Timing timing = timing();
    DurabilityMode durability = durability();
    long memoryBytes = memoryBytes();
    @Nullable Path record = record();
    long recordBytes = recordBytes();
    ClusterKeys keys = keys();
    Compatibility compatibility = compatibility();
    RedisAtomicity redisAtomicity = redisAtomicity();
    ServerTls tls = tls();
    MemtableFlushPolicy spilling = spilling();
    Audit audit = audit();
    List<InetSocketAddress> otherListeners = otherListeners();
    boolean allowsPlainText = allowsPlainText();
    List<String> bootstrapPeers = bootstrapPeers();
    boolean foundsWithTransactions = foundsWithTransactions();
  }

  /** Where the node's own process reaches it. The advertised address may not work from there. */
  public String localAddress() {
    String host = bind.equals("0.0.0.0") || bind.equals("::") ? "127.0.0.1" : bind;
    return (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + port;
  }
}
