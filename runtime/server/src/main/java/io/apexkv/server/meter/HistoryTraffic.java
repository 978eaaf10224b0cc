package io.apexkv.server.meter;

import java.net.ProtocolException;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The served requests to one history keyspace: totals since a node's start, and recent rates.
 *
 * @param keyspace its id
 */
public record HistoryTraffic(
    int keyspace, long reads, long writes, double readsPerSecond, double writesPerSecond) {

  /** The sum of those rows that belong to a keyspace. */
  public static HistoryTraffic sum(int keyspace, List<HistoryTraffic> rows) {
    return rows.stream()
        .filter(row -> row.keyspace == keyspace)
        .reduce(new HistoryTraffic(keyspace, 0, 0, 0, 0), HistoryTraffic::plus);
  }

  private HistoryTraffic plus(HistoryTraffic other) {
    return new HistoryTraffic(
        keyspace,
        reads + other.reads,
        writes + other.writes,
        readsPerSecond + other.readsPerSecond,
        writesPerSecond + other.writesPerSecond);
  }

  /** One line each, with the components in their order. */
  public static String encode(List<HistoryTraffic> rows) {
    return rows.stream().map(HistoryTraffic::line).collect(Collectors.joining("\n"));
  }

  private String line() {
    return keyspace + " " + reads + " " + writes + " " + readsPerSecond + " " + writesPerSecond;
  }

  /** The inverse of {@link #encode}. It ignores further fields. */
  public static List<HistoryTraffic> decode(String text) throws ProtocolException {
    try {
      return text.lines().map(HistoryTraffic::parse).toList();
    } catch (NumberFormatException | IndexOutOfBoundsException malformed) {
      throw new ProtocolException("malformed request counts: " + malformed.getMessage());
    }
  }

  private static HistoryTraffic parse(String line) {
    String[] fields = line.split(" ", -1);
    return new HistoryTraffic(
        Integer.parseInt(fields[0]),
        Long.parseLong(fields[1]),
        Long.parseLong(fields[2]),
        Double.parseDouble(fields[3]),
        Double.parseDouble(fields[4]));
  }
}
