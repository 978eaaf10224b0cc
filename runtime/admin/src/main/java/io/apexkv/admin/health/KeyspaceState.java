package io.apexkv.admin.health;

import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.Holding;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.quorum.storage.Stamp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One quorum keyspace, as the servers that answered see it.
 *
 * @param reports by server
 * @param outOfReach servers that run, but that the caller can't ask. They count for quorums
 */
public record KeyspaceState(
    Keyspace keyspace, Map<Integer, KeyspaceReport> reports, List<Integer> outOfReach) {

  public KeyspaceState(Keyspace keyspace, Map<Integer, KeyspaceReport> reports) {
    this(keyspace, reports, List.of());
  }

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
    return servers.stream()
        .filter(server -> holding(server) == null && !outOfReach.contains(server))
        .distinct()
        .sorted()
        .toList();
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
        ? answering(reports.keySet()) + outOfReach.size()
        : Math.min(
            answering(keyspace.copies().get(partition)), answering(keyspace.next().get(partition)));
  }

  private int answering(Collection<Integer> servers) {
    return servers.size() - absent(servers).size();
  }

  /** Whether a server serves it in the epoch that the map has. */
  public boolean isServedBy(int server) {
    Holding holding = holding(server);
    return keyspace.isPlaced() && holding != null && holding.epoch() == keyspace.epoch();
  }

  /** Exact if all copies answer and are equal. Else an estimate from those that answer. */
  public long keys() {
    long copies = 0;
    for (int server : reports.keySet()) {
      copies += holding(server) == null ? 0 : Long.bitCount(keyspace.partitionsOn(server));
    }
    long keys = holdings().mapToLong(Holding::keys).sum();
    return Math.round((double) keys * Keyspace.PARTITIONS / Math.max(1, copies));
  }

  /** Writes that wait on stand-ins. */
  public long hints() {
    return holdings().mapToLong(Holding::hints).sum();
  }

  /** Copies of partitions that may lack writes, as their servers tell. */
  public long differing() {
    return holdings().mapToLong(Holding::differing).sum();
  }

  /** The age of the oldest tombstone, by the clock of its server. */
  public Optional<Duration> oldestTombstone() {
    List<Duration> ages = new ArrayList<>();
    for (KeyspaceReport report : reports.values()) {
      Holding holding = report.holding(keyspace.id());
      if (holding != null && holding.tombstones() > 0) {
        ages.add(Duration.ofMillis(oldestTombstoneMillis(report, holding)));
      }
    }
    return ages.stream().max(Duration::compareTo);
  }

  /** No tombstone of a server's holding is older than this; 0 if it has none. */
  public static long oldestTombstoneMillis(KeyspaceReport report, Holding holding) {
    return holding.oldestTombstone() == 0
        ? 0
        : Stamp.ageMillis(holding.oldestTombstone(), report.stampMillis());
  }

  /** The partitions whose copies have different digests, among those that answered. */
  public List<Integer> unequalPartitions() {
    return IntStream.range(0, keyspace.copies().size()).filter(this::isUnequal).boxed().toList();
  }

  private boolean isUnequal(int partition) {
    return keyspace.copies().get(partition).stream()
            .map(this::holding)
            .filter(Objects::nonNull)
            .map(holding -> holding.digests().get(partition))
            .distinct()
            .count()
        > 1;
  }

  /** Such as {@code 3 hints, 40 copies may differ, oldest tombstone 2m5s}. */
  public String summary() {
    List<String> parts = new ArrayList<>();
    parts.add(hints() == 0 ? "no hints" : Amounts.count(hints(), "hint"));
    parts.add(differing() == 0 ? "no copies differ" : copies(differing()) + " may differ");
    oldestTombstone().ifPresent(age -> parts.add("oldest tombstone " + Amounts.span(age)));
    if (keyspace.isMoving()) {
      parts.add("moving");
    }
    List<Integer> idle = absent(reports.keySet());
    if (!idle.isEmpty()) {
      parts.add(
          "not served by "
              + Amounts.numbered("server", idle)
              + " (loading, damaged, or out of memory)");
    }
    long full = serversWithoutMemory();
    if (full > 0) {
      parts.add("no memory for their copies on " + Amounts.count(full, "server"));
    }
    long stuck = partitionsWithoutQuorum();
    if (stuck > 0) {
      parts.add("no quorum answers for " + stuck + " of " + Keyspace.PARTITIONS + " partitions");
    }
    return String.join(", ", parts);
  }

  /** {@code 1 copy}, {@code 3 copies}. */
  public static String copies(long count) {
    return count + (count == 1 ? " copy" : " copies");
  }

  /** For programs. */
  public Facts facts() {
    return addSettings(
            new Facts().add("name", keyspace.name()).add("kind", "quorum"), keyspace.settings())
        .add("epoch", keyspace.epoch())
        .add("moving", keyspace.isMoving())
        .add("keys", keys())
        .add("hints", hints())
        .add("differingCopies", differing())
        .add("partitionsWithoutQuorum", partitionsWithoutQuorum())
        .add("oldestTombstoneMillis", oldestTombstone().orElse(Duration.ZERO).toMillis());
  }

  /** Adds the JSON fields that status, backups and exports share. */
  public static Facts addSettings(Facts facts, KeyspaceSettings settings) {
    return facts
        .add("name", settings.name())
        .add("copies", settings.copies())
        .add("read", settings.read())
        .add("write", settings.write())
        .add("sloppy", settings.isSloppy())
        .add("graceMillis", settings.graceMillis());
  }

  /** Such as {@code N = 3, R = 2, W = 2, sloppy}. */
  public static String describe(KeyspaceSettings settings) {
    String sloppy = settings.isSloppy() ? ", sloppy" : "";
    return "N = %d, R = %d, W = %d%s"
        .formatted(settings.copies(), settings.read(), settings.write(), sloppy);
  }
}
