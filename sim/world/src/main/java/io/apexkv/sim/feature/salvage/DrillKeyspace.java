package io.apexkv.sim.feature.salvage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.Stamped;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistoryStep;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.client.history.LeaseState;
import io.apexkv.client.history.RangeQuery;
import io.apexkv.client.history.RangeResult;
import io.apexkv.client.history.StepResult;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.sim.client.CoreDriver;
import io.apexkv.sim.world.AdministratorLink;
import io.apexkv.sim.world.World;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A blocking client of one keyspace of any kind. */
final class DrillKeyspace {

  enum Kind {
    PLAIN,
    HISTORY,
    QUORUM
  }

  /** The value of an absent key. Writing it deletes the key. */
  static final String ABSENT = "";

  private static final String KEYSPACE = "drill";

  final Kind kind;

  private final DrillCluster cluster;
  private final CoreDriver core;
  private final Optional<HistoryCalls> history;
  private final long lease;

  DrillKeyspace(DrillCluster cluster, Kind kind) {
    this.cluster = cluster;
    this.kind = kind;
    World world = cluster.world;
    long timeout = 10 * DrillCluster.ELECTION_NANOS;
    core =
        new CoreDriver(
            world, 0, CoreDriver.usual(world, 0).withTimeouts(timeout, timeout, timeout));
    if (kind == Kind.QUORUM) {
      int quorum = world.size() / 2 + 1;
      KeyspaceSettings settings =
          new KeyspaceSettings(
              KEYSPACE, world.size(), quorum, quorum, false, KeyspaceSettings.DEFAULT_GRACE_MILLIS);
      new AdministratorLink(world).change(new MapChange.CreateKeyspace(settings), _ -> {});
    }
    cluster.pause(timeout);
    history =
        kind == Kind.HISTORY
            ? call(then -> HistoryCalls.create(core::submit, KEYSPACE, 50, false, then))
            : Optional.empty();
    lease =
        history
            .flatMap(calls -> this.<LeaseState>call(then -> calls.grant(0, 3_600_000, then)))
            .map(LeaseState::id)
            .orElse(0L);
  }

  /** Returns whether the write was acknowledged. */
  boolean write(String name, String text) {
    byte[] key = name.getBytes(ISO_8859_1);
    byte[] value = text.getBytes(ISO_8859_1);
    boolean deletes = text.equals(ABSENT);
    Optional<?> result =
        switch (kind) {
          case PLAIN -> submit(deletes ? ClientRequest.delete(key) : ClientRequest.put(key, value));
          case QUORUM ->
              submit(
                  deletes
                      ? ClientRequest.deleteIn(KEYSPACE, key)
                      : ClientRequest.putIn(KEYSPACE, key, value));
          case HISTORY -> {
            HistoryStep step =
                deletes
                    ? new HistoryStep.Delete(KeyInterval.prefix(key))
                    : new HistoryStep.Put(key, value, name.hashCode() % 2 == 0 ? lease : 0);
            yield this.<StepResult>call(then -> history.orElseThrow().run(step, then));
          }
        };
    return result.isPresent();
  }

  /** Repeats a transaction on plain keys until it is acknowledged. */
  void transact(Transaction transaction) {
    cluster.await("a transaction", () -> submit(ClientRequest.transact(transaction)).isPresent());
  }

  /** Empty after an error. No key may be a prefix of another key. */
  Optional<String> read(String name) {
    byte[] key = name.getBytes(ISO_8859_1);
    if (kind == Kind.HISTORY) {
      return this.<RangeResult>call(
              then -> history.orElseThrow().range(RangeQuery.of(KeyInterval.prefix(key)), then))
          .map(RangeResult::versions)
          .map(
              found -> found.isEmpty() ? ABSENT : new String(found.getFirst().value(), ISO_8859_1));
    }
    return submit(kind == Kind.QUORUM ? ClientRequest.getIn(KEYSPACE, key) : ClientRequest.get(key))
        .map(
            outcome ->
                switch (outcome) {
                  case Outcome.Value found -> new String(found.bytes(), ISO_8859_1);
                  case Stamped found -> new String(found.value().orElse(new byte[0]), ISO_8859_1);
                  default -> ABSENT;
                });
  }

  /** Whether a range of stored keys may hold a key. A history also stores keys by revision. */
  boolean mayBeIn(KeySpan span, String name) {
    ByteBuffer key = ISO_8859_1.encode(name);
    if (kind == Kind.QUORUM) {
      int leaf = Keyspace.leafOf(key, 0, key.limit());
      return span.lower().getChar(4) <= leaf && leaf < span.upper().getChar(4);
    }
    return kind == Kind.HISTORY || span.contains(key, 0, key.limit());
  }

  private Optional<Outcome> submit(ClientRequest request) {
    List<Outcome> outcomes = new ArrayList<>();
    core.submit(request, outcomes::add);
    cluster.await("a request", () -> !outcomes.isEmpty());
    return Optional.of(outcomes.getFirst())
        .filter(
            outcome -> !(outcome instanceof Outcome.Failed || outcome instanceof Outcome.Unknown));
  }

  private <T> Optional<T> call(Consumer<HistoryCallback<T>> call) {
    List<Optional<T>> results = new ArrayList<>();
    call.accept(
        HistoryCallback.of(
            result -> results.add(Optional.of(result)), _ -> results.add(Optional.empty())));
    cluster.await("a request", () -> !results.isEmpty());
    return results.getFirst();
  }
}
