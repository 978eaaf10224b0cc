package io.apexkv.cli.exchange;

import io.apexkv.client.ApexClient;
import io.apexkv.client.ApexException;
import io.apexkv.client.core.KeyValue;
import io.apexkv.client.core.OperationResult;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.TransactionResult;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.Placement;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Gatherers;

/**
 * Looks up the expiry of scanned keys of the default keyspace, because a plain scan does not return
 * it. Value and expiry are always consistent: if the key has changed since the scan, both are read
 * again in one transaction.
 */
final class ExpiryReader {

  /**
   * @param indexes the batch positions of keys in one Raft group
   */
  private record TtlQuery(List<Integer> indexes, CompletableFuture<TimestampedResult> answer) {}

  /** TTLs count from the arrival of the response, so that no key expires early. */
  private record TimestampedResult(TransactionResult result, long wallMillis) {

    static TimestampedResult now(TransactionResult result) {
      return new TimestampedResult(result, System.currentTimeMillis());
    }

    PortableEntry key(byte[] key, byte[] value, OperationResult timeToLive) {
      long millis = timeToLive.number();
      Instant expiry = millis < 0 ? null : Instant.ofEpochMilli(wallMillis + millis);
      return new PortableEntry(KeyspaceSettings.DEFAULT_NAME, key, value, expiry);
    }
  }

  private final ApexClient client;
  private final Placement placement;

  ExpiryReader(ApexClient client) {
    this.client = client;
    placement = client.describe().placement();
  }

  /**
   * Returns the keys in order with their expiry, omitting keys that no longer exist.
   *
   * @throws ApexException if the cluster does not respond in time
   */
  List<PortableEntry> read(List<KeyValue> batch) {
    @Nullable PortableEntry[] keys = new PortableEntry[batch.size()];
    for (TtlQuery query : ask(batch)) {
      TimestampedResult answer = await(query.answer());
      for (int i = 0; i < query.indexes().size(); i++) {
        int index = query.indexes().get(i);
        KeyValue scanned = batch.get(index);
        OperationResult timeToLive = answer.result().get(i);
        if (timeToLive.found()) {
          keys[index] =
              timeToLive.version() == scanned.version()
                  ? answer.key(scanned.key(), scanned.value(), timeToLive)
                  : readAgain(scanned.key());
        }
      }
    }
    return Arrays.stream(keys).filter(Objects::nonNull).toList();
  }

  private List<TtlQuery> ask(List<KeyValue> batch) {
    Map<Long, List<Integer>> byGroup = new TreeMap<>();
    for (int index = 0; index < batch.size(); index++) {
      byte[] key = batch.get(index).key();
      long group = placement.groupOf(ByteBuffer.wrap(key), 0, key.length);
      byGroup.computeIfAbsent(group, any -> new ArrayList<>()).add(index);
    }
    return byGroup.values().stream()
        .flatMap(indexes -> indexes.stream().gather(Gatherers.windowFixed(Clauses.MOST)))
        .map(indexes -> ask(batch, indexes))
        .toList();
  }

  private TtlQuery ask(List<KeyValue> batch, List<Integer> indexes) {
    Transaction transaction = new Transaction();
    indexes.forEach(index -> transaction.timeToLive(batch.get(index).key()));
    return new TtlQuery(
        indexes, client.transactAsync(transaction).thenApply(TimestampedResult::now));
  }

  private @Nullable PortableEntry readAgain(byte[] key) {
    TimestampedResult answer =
        TimestampedResult.now(client.transact(new Transaction().get(key).timeToLive(key)));
    byte[] value = answer.result().get(0).value();
    return value == null ? null : answer.key(key, value, answer.result().get(1));
  }

  private static TimestampedResult await(CompletableFuture<TimestampedResult> answer) {
    try {
      return answer.join();
    } catch (CompletionException wrapped) {
      throw wrapped.getCause() instanceof ApexException failed ? failed : wrapped;
    }
  }
}
