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
 * Whether the servers that answered are enough for a quorum keyspace. The dashboard and the command
 * line both judge by this, so that they agree.
 *
 * @param reports by server
 */
public record KeyspaceQuorums(Keyspace keyspace, Map<Integer, KeyspaceReport> reports) {

  /** What a server has of it; null if that server did not answer, or does not serve it now. */
  public @Nullable Holding holding(int server) {
    KeyspaceReport report = reports.get(server);
    return report == null ? null : report.holding(keyspace.id());
  }

  /** Of all servers that serve it. */
  public Stream<Holding> holdings() {
    return reports.values().stream()
        .map(report -> report.holding(keyspace.id()))
        .filter(Objects::nonNull);
  }

  /** How many servers lack the memory for their copies. */
  public long serversWithoutMemory() {
    return holdings().filter(holding -> holding.steps().lacksMemory()).count();
  }

  /** Those of some servers that did not answer, or do not serve it; ascending. */
  public List<Integer> absent(Collection<Integer> servers) {
    return servers.stream().filter(server -> holding(server) == null).distinct().sorted().toList();
  }

  /** Whether all servers that answered serve it and have room, and each key has a quorum. */
  public boolean isWell() {
    return absent(reports.keySet()).isEmpty()
        && serversWithoutMemory() == 0
        && partitionsWithoutQuorum() == 0;
  }

  /** How many {@link #lacksQuorum(int) lack a quorum}. */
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
