package io.apexkv.etcd.member;

import io.apexkv.client.HistoryKeyspace;
import io.apexkv.client.history.HistoryStep;
import io.apexkv.client.history.KeyComparison;
import io.apexkv.client.history.KeyVersion;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Stores the member rows as one key of an internal history keyspace. The key is the cluster's
 * lineage, so a restored cluster starts without rows.
 */
record MemberStore(HistoryKeyspace keyspace, long lineage) {
  /**
   * @param revision 0 if nothing is stored
   */
  record Version(long revision, List<ClusterMember> rows) {
    static final Version NONE = new Version(0, List.of());
  }

  CompletableFuture<Version> read() {
    return keyspace
        .getAsync(key(), 0)
        .thenApply(found -> found.map(MemberStore::decode).orElse(Version.NONE));
  }

  /** Compare-and-swap. False if another change came first. */
  boolean replace(Version old, List<ClusterMember> rows) {
    byte[] value =
        rows.stream()
            .map(ClusterMember::encode)
            .collect(Collectors.joining("\n"))
            .getBytes(StandardCharsets.UTF_8);
    return keyspace
        .transact(
            new HistoryStep.If(
                List.of(KeyComparison.revisionIs(key(), old.revision)),
                List.of(new HistoryStep.Put(key(), value, 0L)),
                List.of()))
        .held();
  }

  private byte[] key() {
    return Long.toHexString(lineage).getBytes(StandardCharsets.UTF_8);
  }

  private static Version decode(KeyVersion stored) {
    return new Version(
        stored.revision(),
        new String(stored.value(), StandardCharsets.UTF_8)
            .lines()
            .map(ClusterMember::decode)
            .toList());
  }
}
