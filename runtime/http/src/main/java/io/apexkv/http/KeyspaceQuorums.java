package io.apexkv.http;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.Holding;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceReport;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Computes a quorum keyspace's availability from the servers that responded. The dashboard and the
 * command line share it, so that they agree.
 *
 * @param reports by server id
 */
public record KeyspaceQuorums(Keyspace keyspace, Map<Integer, KeyspaceReport> reports) {

  /** A server's state for the keyspace; null if it did not respond, or does not serve it now. */
  public @Nullable Holding holding(int server) {
    KeyspaceReport report = reports.get(server);
    return report == null ? null : report.holding(keyspace.id());
  }

  /** The states of all servers that serve the keyspace. */
  public Stream<Holding> holdings() {
    return reports.values().stream()
        .map(report -> report.holding(keyspace.id()))
        .filter(Objects::nonNull);
  }

  /** How many servers lack the memory for their copies. */
  public long serversWithoutMemory() {
    return holdings().filter(holding -> holding.steps().lacksMemory()).count();
  }

  /** The given servers that did not respond, or do not serve the keyspace; ascending. */
  public List<Integer> absent(Collection<Integer> servers) {
    return servers.stream().filter(server -> holding(server) == null).distinct().sorted().toList();
  }

  /**
   * Whether all responding servers serve the keyspace with free memory, and each key has a quorum.
   */
  public boolean isHealthy() {
    return absent(reports.keySet()).isEmpty()
        && serversWithoutMemory() == 0
        && partitionsWithoutQuorum() == 0;
  }

  /** How many partitions {@link #lacksQuorum(int) lack a quorum}. */
  public long partitionsWithoutQuorum() {
    return IntStream.range(0, Keyspace.PARTITIONS).filter(this::lacksQuorum).count();
  }

  /** Whether too few servers answer for the reads of a partition, or for its writes. */
  public boolean lacksQuorum(int partition) {
    return answering(partition) < Math.max(keyspace.settings().read(), keyspace.settings().write());
  }

  /** The servers that count for a partition's quorums. In a move, the fewer of old and new. */
  public int answering(int partition) {
    if (!keyspace.isPlaced()) {
      return 0;
    }
    return keyspace.settings().isSloppy()
        ? answering(reports.keySet())
        : Math.min(
            answering(keyspace.copies().get(partition)), answering(keyspace.next().get(partition)));
  }

  private int answering(Collection<Integer> servers) {
    return servers.size() - absent(servers).size();
  }
}
