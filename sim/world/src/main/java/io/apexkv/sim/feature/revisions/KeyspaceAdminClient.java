package io.apexkv.sim.feature.revisions;

import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistoryFailure;
import io.apexkv.client.history.HistoryFailure.Reason;
import io.apexkv.client.history.KeyVersion;
import io.apexkv.client.history.LeaseState;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.RevisionRequest;
import io.apexkv.kernel.wire.RevisionRow;
import io.apexkv.sim.feature.RunContext;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Creates an MVCC keyspace, optionally bulk-loads it, and compacts it periodically. It has no
 * session, so it retries each request until a response shows that it took effect.
 */
final class KeyspaceAdminClient extends MvccSimClient {
  private static final long RETRY_NANOS = 40 * MILLI;
  private static final long MEAN_LIFE_NANOS = 1_000 * MILLI;
  private static final long LOADED_LEASE = -1;
  private static final int MAX_LOADED_REVISION = 1000;

  private final boolean drops;
  private int names;
  private @Nullable ChangeRecorder recorder;

  /**
   * @param drops whether to drop each keyspace soon, and create another
   */
  KeyspaceAdminClient(RunContext context, List<MvccChecker> checkers, int number, boolean drops) {
    super(context, checkers, number, false);
    this.drops = drops;
  }

  /** The change recorder of the most recent keyspace. */
  @Nullable
  ChangeRecorder recorder() {
    return recorder;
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
            this.<LeaseState>retryUntilDone(
                callback ->
                    calls.grant(LOADED_LEASE, MvccWorkloadProfile.LONG_LEASE_MILLIS, callback),
                Reason.LEASE_EXISTS,
                () -> load(calls, drawKeys(), 0));
          } else {
            begin(new MvccChecker(context, calls.keyspace(), 1, 0), List.of());
          }
        };
    this.<HistoryCalls>retryUntilDone(
        callback -> HistoryCalls.create(sender(), name, profile.graceMillis(), loads, callback),
        Reason.NAME_TAKEN,
        () -> retry(callback -> HistoryCalls.find(sender(), name, callback), use, this::giveUp));
  }

  /** Several keys may have one revision. */
  private List<KeyVersion> drawKeys() {
    TreeMap<String, byte[]> values = new TreeMap<>();
    profile.keys().stream()
        .filter(_ -> prng.chance(1, 2))
        .forEach(key -> values.put(key, generator.value()));
    for (int bulkSet = 0; bulkSet < profile.bulkSets() && !drops; bulkSet++) {
      MvccRequestGenerator.bulkKeys(bulkSet)
          .forEach(key -> values.put(key, ModelVersion.bytes(key)));
    }
    List<KeyVersion> keys = new ArrayList<>();
    values.forEach(
        (key, value) -> {
          long revision = 1 + prng.below(prng.chance(1, 2) ? 4 : MAX_LOADED_REVISION);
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
    long bytesLeft =
        (long) profile.maxValueBytes() + RevisionRequest.MAX_KEY_BYTES - bytes(keys.get(done));
    int end = done + 1;
    while (end < keys.size() && bytesLeft >= bytes(keys.get(end))) {
      bytesLeft -= bytes(keys.get(end++));
    }
    List<KeyVersion> part = keys.subList(done, end);
    this.<Long>retry(
        callback -> calls.load(part, callback),
        _ -> load(calls, keys, done + part.size()),
        this::giveUp);
  }

  private static int bytes(KeyVersion row) {
    return RevisionRow.FIXED_BYTES + row.key().length + row.value().length;
  }

  private void open(HistoryCalls calls, List<KeyVersion> keys) {
    long wanted = 1 + prng.below(2L * MAX_LOADED_REVISION);
    long first = keys.stream().mapToLong(KeyVersion::revision).reduce(wanted, Math::max);
    this.<Long>retryUntilDone(
        callback -> calls.open(wanted, callback),
        Reason.NOT_LOADING,
        () -> {
          MvccChecker checker = new MvccChecker(context, calls.keyspace(), first, first);
          checker
              .leases()
              .granted(
                  LOADED_LEASE,
                  MvccWorkloadProfile.LONG_LEASE_MILLIS,
                  new LeaseChecker.LeaseObservation(0, world.nowNanos(), first));
          world.mark(MvccFeature.LOADED);
          begin(checker, keys);
        });
  }

  private void begin(MvccChecker checker, List<KeyVersion> keys) {
    checkers.add(checker);
    recorder = new ChangeRecorder(context, checker, new HistoryCalls(core::submit, checker.id()));
    recorder.beginAt(checker.firstRevision(), keys);
    compactSoon(checker, recorder);
    if (drops) {
      think(MEAN_LIFE_NANOS, () -> drop(checker));
    }
  }

  /** Schedules a compaction, never beyond the recorder's revision, so that it misses no change. */
  private void compactSoon(MvccChecker checker, ChangeRecorder keyspaceRecorder) {
    think(
        profile.compactNanos(),
        () -> {
          if (!checker.mayBeDropped()) {
            holdSoon(checker, checker.maxCompactRevision());
            new CheckedCalls(
                    context, checker, calls(checker), () -> compactSoon(checker, keyspaceRecorder))
                .compact(Math.min(keyspaceRecorder.complete(), generator.revision(checker)));
          }
        });
  }

  /** Extends the grace period of some compactions. */
  private void holdSoon(MvccChecker checker, long revision) {
    if (revision % 3 == 1) {
      think(profile.graceMillis() * MILLI / 2 + 1, () -> hold(checker, revision));
    }
  }

  private void hold(MvccChecker checker, long revision) {
    MvccChecker.Baseline baseline = checker.beginRequest();
    long sentNanos = world.calendar().latestNanos();
    calls(checker)
        .hold(
            revision,
            HistoryCallback.of(
                _ -> checker.held(revision, sentNanos, profile.graceMillis()),
                failure -> checker.expect(failure, !checker.refused(baseline, failure))));
  }

  private void drop(MvccChecker checker) {
    checker.dropping();
    this.<Long>retryUntilDone(
        calls(checker)::drop,
        Reason.NO_KEYSPACE,
        () -> {
          world.mark(MvccFeature.DROPPED);
          start();
        });
  }

  /**
   * @param done the error that shows that an earlier attempt succeeded
   */
  private <T> void retryUntilDone(Consumer<HistoryCallback<T>> call, Reason done, Runnable then) {
    retry(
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

  private <T> void retry(
      Consumer<HistoryCallback<T>> call, Consumer<T> then, Consumer<HistoryFailure> refused) {
    if (isStopped()) {
      return;
    }
    call.accept(
        HistoryCallback.of(
            then,
            failure -> {
              if (BlockingMvccClient.isRetryable(failure)) {
                think(RETRY_NANOS, () -> retry(call, then, refused));
              } else {
                refused.accept(failure);
              }
            }));
  }

  /**
   * Reports a violation, unless writes may be lost, or refound dropped an import. Then it starts
   * over.
   */
  private void giveUp(HistoryFailure failure) {
    boolean wasDropped =
        failure.reason() == Reason.NO_KEYSPACE && world.traced(Trace.REFOUNDED) > 0;
    MvccCheck.REVISIONS.require(
        context, wasDropped, () -> "a keyspace can't be made or dropped: " + failure.message());
    start();
  }
}
