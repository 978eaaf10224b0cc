package io.apexkv.tools.chaos;

import io.apexkv.checker.history.ByteString;
import io.apexkv.kernel.base.Nullable;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The settings of a run.
 *
 * @param seconds how long, at least 10
 * @param nodes of the cluster, at least 3
 * @param keys at least 100
 * @param clients at least 4, four to a connection; every fourth connection writes without sessions
 * @param operationsASecond of all clients together; after an outage they catch up
 * @param seed what faults and operations are drawn from
 * @param bug what half of the clients do wrong, as fast as they can; usually nothing
 */
record ChaosPlan(
    int seconds,
    int nodes,
    int keys,
    int clients,
    int operationsASecond,
    long seed,
    @Nullable ClientBug bug) {

  /** Small logs, so that nodes save snapshots and forget entries many times a minute. */
  static final Map<String, String> NODE_OPTIONS =
      Map.of("segment-bytes", "3m", "log-budget", "12m");

  /** The log, with the segments that it may exceed its budget by, and snapshots. */
  private static final long DISK_BYTES_OF_A_NODE = 64 << 20;

  /** {@link #NODE_OPTIONS} with a memory limit. */
  static Map<String, String> withMemory(long bytes) {
    Map<String, String> options = new TreeMap<>(NODE_OPTIONS);
    options.put("memory", (bytes >> 20) + "m");
    return Map.copyOf(options);
  }

  /** The keys that the clients share. */
  List<ByteString> keyNames() {
    return IntStream.rangeClosed(1, keys).mapToObj(key -> ByteString.of("key-" + key)).toList();
  }

  String summary() {
    return seconds + " seconds, " + nodes + " nodes, " + clients + " clients; seed " + seed;
  }

  /** What so many nodes take of the disk. */
  static long diskBytes(int nodes) {
    return nodes * DISK_BYTES_OF_A_NODE;
  }
}
