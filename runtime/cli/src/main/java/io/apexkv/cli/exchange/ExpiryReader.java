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
 * Adds the expiry to keys of the default keyspace, because a scan does not tell it. A key's value
 * and expiry are always those of one moment: if the key has changed since the scan, both are read
 * again in one transaction.
 */
final class ExpiryReader {

  /**
   * @param places in the batch, of keys in one group
   */
  private record Question(List<Integer> places, CompletableFuture<DatedResult> answer) {}

  /** Times to live count from when the answer came. So no key expires earlier than it should. */
  private record DatedResult(TransactionResult result, long wallMillis) {

    static DatedResult now(TransactionResult result) {
      return new DatedResult(result, System.currentTimeMillis());
    }

    PlainKey key(byte[] key, byte[] value, OperationResult timeToLive) {
      long millis = timeToLive.number();
      Instant expiry = millis < 0 ? null : Instant.ofEpochMilli(wallMillis + millis);
      return new PlainKey(KeyspaceSettings.DEFAULT_NAME, key, value, expiry);
    }
  }

  private final ApexClient client;
  private final Placement placement;

  ExpiryReader(ApexClient client) {
    this.client = client;
    placement = client.describe().placement();
  }

  /**
   * The same keys in the same order, without those that are gone by now.
   *
   * @throws ApexException if the cluster does not answer in time
   */
  List<PlainKey> read(List<KeyValue> batch) {
    @Nullable PlainKey[] keys = new PlainKey[batch.size()];
    for (Question question : ask(batch)) {
      DatedResult answer = await(question.answer());
      for (int i = 0; i < question.places().size(); i++) {
        int place = question.places().get(i);
        KeyValue scanned = batch.get(place);
        OperationResult timeToLive = answer.result().get(i);
        if (timeToLive.found()) {
          keys[place] =
              timeToLive.version() == scanned.version()
                  ? answer.key(scanned.key(), scanned.value(), timeToLive)
                  : readAgain(scanned.key());
        }
      }
    }
    return Arrays.stream(keys).filter(Objects::nonNull).toList();
  }

  private List<Question> ask(List<KeyValue> batch) {
    Map<Long, List<Integer>> byGroup = new TreeMap<>();
    for (int place = 0; place < batch.size(); place++) {
      byte[] key = batch.get(place).key();
      long group = placement.groupOf(ByteBuffer.wrap(key), 0, key.length);
      byGroup.computeIfAbsent(group, any -> new ArrayList<>()).add(place);
    }
    return byGroup.values().stream()
        .flatMap(places -> places.stream().gather(Gatherers.windowFixed(Clauses.MOST)))
        .map(places -> ask(batch, places))
        .toList();
  }

  private Question ask(List<KeyValue> batch, List<Integer> places) {
    Transaction transaction = new Transaction();
    places.forEach(place -> transaction.timeToLive(batch.get(place).key()));
    return new Question(places, client.transactAsync(transaction).thenApply(DatedResult::now));
  }

  private @Nullable PlainKey readAgain(byte[] key) {
    DatedResult answer =
        DatedResult.now(client.transact(new Transaction().get(key).timeToLive(key)));
    byte[] value = answer.result().get(0).value();
    return value == null ? null : answer.key(key, value, answer.result().get(1));
  }

  private static DatedResult await(CompletableFuture<DatedResult> answer) {
    try {
      return answer.join();
    } catch (CompletionException wrapped) {
      throw wrapped.getCause() instanceof ApexException failed ? failed : wrapped;
    }
  }
}
