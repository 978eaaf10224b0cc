package io.apexkv.sim.feature.revisions;

import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistoryFailure;
import io.apexkv.client.history.HistoryFailure.Reason;
import io.apexkv.client.history.KeyVersion;
import io.apexkv.client.history.LeaseState;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.RevisionRequest;
import io.apexkv.kernel.wire.RevisionRow;
import io.apexkv.sim.feature.Scene;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Creates a keyspace, perhaps loads it, and compacts it again and again. It has no session, so it
 * repeats a request until it hears that the work is done.
 */
final class Curator extends RevisionClient {
  private static final long RETRY_NANOS = 40 * MILLI;
  private static final long MEAN_LIFE_NANOS = 1_000 * MILLI;
  private static final long LOADED_LEASE = -1;
  private static final int MOST_LOADED_REVISION = 1000;

  private final boolean drops;
  private int names;
  private @Nullable Scribe scribe;

  /**
   * @param drops whether it soon drops each keyspace, and makes another one
   */
  Curator(Scene scene, List<RevisionLedger> ledgers, int number, boolean drops) {
    super(scene, ledgers, number, false);
    this.drops = drops;
  }

  /** That of its last keyspace. */
  @Nullable
  Scribe scribe() {
    return scribe;
  }

  @Override
  public void start() {
    think(drops ? MEAN_LIFE_NANOS : MILLI, this::create);
  }

  private void create() {
    String name = (drops ? "passing" : "lasting") + ++names;
    boolean loads = prng.chance(1, 2);
    Consumer<HistoryCalls> use =
        calls -> {
          if (loads) {
            this.<LeaseState>achieve(
                told -> calls.grant(LOADED_LEASE, RevisionHabits.LONG_LEASE_MILLIS, told),
                Reason.LEASE_EXISTS,
                () -> load(calls, drawKeys(), 0));
          } else {
            begin(new RevisionLedger(scene, calls.keyspace(), 1, 0), List.of());
          }
        };
    this.<HistoryCalls>achieve(
        told -> HistoryCalls.create(sender(), name, habits.graceMillis(), loads, told),
        Reason.NAME_TAKEN,
        () -> insist(told -> HistoryCalls.find(sender(), name, told), use, this::giveUp));
  }

  /** Several keys may have one revision. */
  private List<KeyVersion> drawKeys() {
    TreeMap<String, byte[]> values = new TreeMap<>();
    habits.keys().stream()
        .filter(_ -> prng.chance(1, 2))
        .forEach(key -> values.put(key, draws.value()));
    for (int crowd = 0; crowd < habits.crowds() && !drops; crowd++) {
      RevisionDraws.crowdKeys(crowd).forEach(key -> values.put(key, ModelVersion.bytes(key)));
    }
    List<KeyVersion> keys = new ArrayList<>();
    values.forEach(
        (key, value) -> {
          long revision = 1 + prng.below(prng.chance(1, 2) ? 4 : MOST_LOADED_REVISION);
          keys.add(
              new KeyVersion(
                  ModelVersion.bytes(key),
                  value,
                  revision,
                  1 + prng.below(revision),
                  1 + prng.below(3),
                  prng.chance(1, 3) ? LOADED_LEASE : 0));
        });
    return keys;
  }

  private void load(HistoryCalls calls, List<KeyVersion> keys, int done) {
    if (done == keys.size()) {
      open(calls, keys);
      return;
    }
    long room =
        (long) habits.mostValueBytes() + RevisionRequest.MOST_KEY_BYTES - bytes(keys.get(done));
    int end = done + 1;
    while (end < keys.size() && room >= bytes(keys.get(end))) {
      room -= bytes(keys.get(end++));
    }
    List<KeyVersion> part = keys.subList(done, end);
    this.<Long>insist(
        told -> calls.load(part, told), _ -> load(calls, keys, done + part.size()), this::giveUp);
  }

  private static int bytes(KeyVersion row) {
    return RevisionRow.FIXED_BYTES + row.key().length + row.value().length;
  }

  private void open(HistoryCalls calls, List<KeyVersion> keys) {
    long wanted = 1 + prng.below(2L * MOST_LOADED_REVISION);
    long first = keys.stream().mapToLong(KeyVersion::revision).reduce(wanted, Math::max);
    this.<Long>achieve(
        told -> calls.open(wanted, told),
        Reason.NOT_LOADING,
        () -> {
          RevisionLedger ledger = new RevisionLedger(scene, calls.keyspace(), first, first);
          ledger
              .leases()
              .granted(
                  LOADED_LEASE,
                  RevisionHabits.LONG_LEASE_MILLIS,
                  new LeaseLedger.Fact(0, world.nowNanos(), first));
          world.mark(RevisionFeature.LOADED);
          begin(ledger, keys);
        });
  }

  private void begin(RevisionLedger ledger, List<KeyVersion> keys) {
    ledgers.add(ledger);
    scribe = new Scribe(scene, ledger, new HistoryCalls(core::submit, ledger.id()));
    scribe.beginAt(ledger.firstRevision(), keys);
    compactSoon(ledger, scribe);
    if (drops) {
      think(MEAN_LIFE_NANOS, () -> drop(ledger));
    }
  }

  /** Never beyond what the scribe has, so that it misses nothing. */
  private void compactSoon(RevisionLedger ledger, Scribe its) {
    think(
        habits.compactNanos(),
        () -> {
          if (!ledger.mayBeDropped()) {
            new JudgedCalls(scene, ledger, calls(ledger), () -> compactSoon(ledger, its))
                .compact(Math.min(its.complete(), draws.revision(ledger)));
          }
        });
  }

  private void drop(RevisionLedger ledger) {
    ledger.dropping();
    this.<Long>achieve(
        calls(ledger)::drop,
        Reason.NO_KEYSPACE,
        () -> {
          world.mark(RevisionFeature.DROPPED);
          start();
        });
  }

  /**
   * @param done what it is told if an earlier attempt has worked
   */
  private <T> void achieve(Consumer<HistoryCallback<T>> call, Reason done, Runnable then) {
    insist(
        call,
        _ -> then.run(),
        failure -> {
          if (failure.reason() == done) {
            then.run();
          } else {
            giveUp(failure);
          }
        });
  }

  private <T> void insist(
      Consumer<HistoryCallback<T>> call, Consumer<T> then, Consumer<HistoryFailure> refused) {
    if (isStopped()) {
      return;
    }
    call.accept(
        HistoryCallback.of(
            then,
            failure -> {
              if (PatientCalls.mayPass(failure)) {
                think(RETRY_NANOS, () -> insist(call, then, refused));
              } else {
                refused.accept(failure);
              }
            }));
  }

  /** Only lost writes excuse that. */
  private void giveUp(HistoryFailure failure) {
    RevisionCheck.REVISIONS.require(
        scene, false, () -> "a keyspace can't be made or dropped: " + failure.message());
    start();
  }
}
