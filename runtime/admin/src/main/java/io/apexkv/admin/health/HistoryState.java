package io.apexkv.admin.health;

import io.apexkv.client.ApexClient;
import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistoryName;
import io.apexkv.client.history.HistoryStatus;
import io.apexkv.server.meter.HistoryTraffic;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A history keyspace with its size and revision.
 *
 * @param status empty while an import loads the keyspace, or if the leader did not answer
 */
public record HistoryState(HistoryName keyspace, Optional<HistoryStatus> status) {

  /** Asks the leader of group 1 for all history keyspaces. Empty if it does not list them. */
  public static Optional<List<HistoryState>> askAll(ApexClient client) {
    CompletableFuture<Optional<List<HistoryName>>> names = new CompletableFuture<>();
    HistoryCalls.list(client::submit, completing(names));
    return names.join().map(all -> ask(client, all));
  }

  /** Asks for the states of these keyspaces, and sorts them by name. */
  public static List<HistoryState> ask(ApexClient client, List<HistoryName> names) {
    var pending =
        names.stream()
            .sorted(Comparator.comparing(HistoryName::name))
            .map(name -> askAsync(client, name))
            .toList();
    return pending.stream().map(CompletableFuture::join).toList();
  }

  private static CompletableFuture<HistoryState> askAsync(ApexClient client, HistoryName name) {
    CompletableFuture<Optional<HistoryStatus>> status = new CompletableFuture<>();
    new HistoryCalls(client::submit, name.id()).status(completing(status));
    return status.thenApply(answer -> new HistoryState(name, answer));
  }

  private static <T> HistoryCallback<T> completing(CompletableFuture<Optional<T>> future) {
    return HistoryCallback.of(
        value -> future.complete(Optional.of(value)), _ -> future.complete(Optional.empty()));
  }

  /** The JSON fields that {@code /v1/keyspaces}, {@code status} and {@code keyspace list} share. */
  public Map<String, Object> fields() {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("name", keyspace.name());
    fields.put("kind", "history");
    fields.put("loading", keyspace.isLoading());
    status.ifPresent(
        known -> {
          fields.put("keys", known.keys());
          fields.put("revision", known.revision());
          fields.put("compacted", known.floor());
          fields.put("bytes", known.bytes());
        });
    return fields;
  }

  /** The same fields, with this keyspace's part of the nodes' traffic. */
  public Map<String, Object> fields(List<HistoryTraffic> traffic) {
    HistoryTraffic sum = HistoryTraffic.sum(keyspace.id(), traffic);
    Map<String, Object> fields = fields();
    fields.put("reads", sum.reads());
    fields.put("writes", sum.writes());
    fields.put("readsPerSecond", sum.readsPerSecond());
    fields.put("writesPerSecond", sum.writesPerSecond());
    return fields;
  }
}
