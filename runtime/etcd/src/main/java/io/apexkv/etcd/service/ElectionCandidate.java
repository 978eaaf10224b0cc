package io.apexkv.etcd.service;

import com.google.protobuf.ByteString;
import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryFailure;
import io.apexkv.client.history.HistoryStep;
import io.apexkv.client.history.HubStream;
import io.apexkv.client.history.HubWatch;
import io.apexkv.client.history.KeyChange;
import io.apexkv.client.history.KeyComparison;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.client.history.KeyVersion;
import io.apexkv.client.history.RangeQuery;
import io.apexkv.client.history.RangeResult;
import io.apexkv.kernel.base.Nullable;
import io.grpc.Status;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/**
 * Waits for a lock, or to win an election. The key layout matches etcd's client libraries, so both
 * can compete: each candidate has the key NAME/LEASE, and the lowest create revision wins.
 *
 * <p>Calls with one lease share a key, such as a call and its retry at another endpoint. A call
 * that fails withdraws the key, and that must not harm the others:
 *
 * <ul>
 *   <li>The oldest key is never withdrawn, because another call may have won with it.
 *   <li>A key is not withdrawn while another call of this endpoint waits with it.
 *   <li>A call whose key was deleted behind an older key enters again. If its key was the oldest,
 *       the lock was released, and the call fails.
 * </ul>
 */
final class ElectionCandidate implements HubWatch.Listener {

  /** The TTL of the lease granted to a caller that supplies none, as in etcd. */
  private static final long DEFAULT_LEASE_MILLIS = 60_000;

  private static final Duration WITHDRAWAL_RETRY = Duration.ofSeconds(1);
  private static final Status EXPIRED = Status.UNKNOWN.withDescription("mutex: session is expired");

  /**
   * @param name of the lock or election
   * @param lease 0 for a new one
   */
  record Entry(ByteString name, long lease, ByteString value) {}

  private final ServiceContext served;
  private final CandidateScans scans;
  private final EtcdCall<?> call;
  private final Entry entry;
  private final KeyInterval candidates;
  private final ByteString key;
  private final ObjLongConsumer<KeyVersion> won;

  /** Whether the call counts in {@link ServiceContext#candidateKeys}. */
  private boolean hasEntered;

  private boolean isWaiting;

  /** The create revision of the candidate's key; until the first read, an upper bound. */
  private long created;

  /** A revision at which the key existed. */
  private long seenAt;

  private ElectionCandidate(
      ServiceContext served,
      CandidateScans scans,
      EtcdCall<?> call,
      Entry entry,
      ObjLongConsumer<KeyVersion> won) {
    this.served = served;
    this.scans = scans;
    this.call = call;
    this.entry = entry;
    this.won = won;
    candidates = keysOf(entry.name);
    key = entry.name.concat(ByteString.copyFromUtf8("/" + Long.toString(entry.lease, 16)));
    call.onEnd(this::leave);
  }

  /**
   * @param won gets the candidate's key, and a revision at which that was the oldest one
   */
  static void begin(
      ServiceContext served,
      CandidateScans scans,
      EtcdCall<?> call,
      Entry entry,
      ObjLongConsumer<KeyVersion> won) {
    var _ = call.access.requireWatch(keysOf(entry.name));
    if (entry.lease == 0) {
      call.keyspace()
          .grant(
              0,
              DEFAULT_LEASE_MILLIS,
              call.then(
                  granted ->
                      begin(
                          served,
                          scans,
                          call,
                          new Entry(entry.name, granted.id(), entry.value),
                          won)));
    } else {
      new ElectionCandidate(served, scans, call, entry, won).enter();
    }
  }

  static KeyInterval keysOf(ByteString name) {
    return KeyInterval.prefix(name.concat(ByteString.copyFromUtf8("/")).toByteArray());
  }

  private KeyInterval ownKey() {
    return KeyInterval.of(key.toByteArray());
  }

  /** A candidate that calls again keeps its place. */
  private void enter() {
    byte[] value = entry.value.toByteArray();
    HistoryStep step =
        new HistoryStep.If(
            List.of(KeyComparison.valueIs(key.toByteArray(), value)),
            List.of(),
            List.of(new HistoryStep.Put(key.toByteArray(), value, entry.lease)));
    call.keyspace()
        .run(step, HistoryCallback.of(result -> entered(result.revision()), this::failedToEnter));
  }

  private void entered(long revision) {
    created = revision;
    seenAt = revision;
    if (call.hasEnded()) {
      withdraw();
      return;
    }
    if (!hasEntered) {
      hasEntered = true;
      served.candidateKeys.add(key);
    }
    new Scan(0).start();
  }

  private void failedToEnter(HistoryFailure failure) {
    boolean isExpired = hasEntered && failure.reason() == HistoryFailure.Reason.NO_LEASE;
    call.end(isExpired ? EXPIRED : EtcdErrors.of(failure));
    if (failure.reason() == HistoryFailure.Reason.UNKNOWN) {
      created = Long.MAX_VALUE;
      withdraw();
    }
  }

  private void leave(Status status) {
    if (hasEntered) {
      served.candidateKeys.remove(key);
      if (!status.isOk()) {
        withdraw();
      }
    }
  }

  /**
   * Uses the endpoint's permissions, because the caller may have lost its own. It continues after
   * an outage: a forgotten key would become the holder, and block all others.
   */
  private void withdraw() {
    served
        .ownKeyspace()
        .range(
            RangeQuery.of(ownKey()).keysOnly(),
            orWithdrawAgain(found -> found.versions().forEach(this::deleteUnlessOldest)));
  }

  private void deleteUnlessOldest(KeyVersion own) {
    if (own.created() > created || served.candidateKeys.contains(key)) {
      return;
    }
    HistoryStep unlessOldest =
        new HistoryStep.If(
            List.of(
                KeyComparison.created(
                    candidates, KeyComparison.Relation.GREATER, own.created() - 1)),
            List.of(),
            List.of(new HistoryStep.Delete(ownKey())));
    HistoryStep ifSame =
        new HistoryStep.If(
            List.of(KeyComparison.created(ownKey(), KeyComparison.Relation.EQUAL, own.created())),
            List.of(unlessOldest),
            List.of());
    served.ownKeyspace().run(ifSame, orWithdrawAgain(_ -> {}));
  }

  private <T> HistoryCallback<T> orWithdrawAgain(Consumer<T> next) {
    return HistoryCallback.of(
        next,
        failure -> {
          if (failure.reason() != HistoryFailure.Reason.NO_KEYSPACE) {
            served.scheduler.schedule(WITHDRAWAL_RETRY, this::withdraw);
          }
        });
  }

  /** Watches the predecessor and its own key only, so a release wakes one candidate. */
  private void waitBehind(@Nullable KeyVersion predecessor) {
    isWaiting = true;
    HubStream stream = call.output.openStream(call.access.requireWatch(candidates), _ -> {});
    stream.together(
        () -> {
          stream.watch(new HubWatch.Query(ownKey(), seenAt + 1, false, false), this);
          if (predecessor != null) {
            KeyInterval watched = KeyInterval.of(predecessor.key());
            stream.watch(new HubWatch.Query(watched, seenAt + 1, false, false), this);
          }
        });
  }

  @Override
  public void changed(List<KeyChange> changes, long complete) {
    for (KeyChange change : changes) {
      KeyVersion version = change.version();
      if (version.isDeletion()) {
        wake(isOwn(version) ? version.revision() : 0);
      }
    }
  }

  /** The history is compacted, so the call can't learn why a missing key was deleted. */
  @Override
  public void ended(HistoryFailure failure) {
    if (isWaiting) {
      seenAt = 0;
      wake(0);
    }
  }

  private void wake(long deletedAt) {
    if (isWaiting) {
      isWaiting = false;
      call.later(new Scan(deletedAt)::start);
    }
  }

  private boolean isOwn(KeyVersion version) {
    return EtcdKeys.wrap(version.key()).equals(key);
  }

  /** Finds the candidate's key and its predecessor. It keeps no other keys, however many wait. */
  private final class Scan implements CandidateScans.Reader {

    /** The revision that has deleted the candidate's key; 0 to read the newest revision. */
    private final long deletedAt;

    private final byte[] ownKey = key.toByteArray();
    private @Nullable KeyVersion own;
    private @Nullable KeyVersion predecessor;

    Scan(long deletedAt) {
      this.deletedAt = deletedAt;
    }

    void start() {
      scans.add(entry.name, deletedAt, this);
    }

    @Override
    public void take(KeyVersion candidate) {
      if (Arrays.equals(candidate.key(), ownKey)) {
        own = candidate;
      } else if (candidate.created() < created
          && (predecessor == null || candidate.created() > predecessor.created())) {
        predecessor = candidate;
      }
    }

    @Override
    public void succeeded(RangeResult found) {
      if (!call.hasEnded()) {
        call.run(() -> finish(found.revision()));
      }
    }

    private void finish(long revision) {
      var _ = call.access.requireWatch(candidates);
      if (own == null && predecessor != null) {
        enter();
      } else if (own == null) {
        EtcdErrors.require(deletedAt == 0 && seenAt != 0, EXPIRED);
        waitBehind(null); // for the deletion's revision
      } else {
        boolean isExact = own.created() == created;
        created = own.created();
        seenAt = revision;
        if (!isExact) {
          new Scan(0).start(); // another call has created the key
        } else if (predecessor == null) {
          won.accept(own, revision);
        } else {
          waitBehind(predecessor);
        }
      }
    }

    @Override
    public void failed(HistoryFailure failure) {
      if (failure.reason() == HistoryFailure.Reason.COMPACTED && !call.hasEnded()) {
        seenAt = 0;
        new Scan(0).start();
      } else {
        call.fail(failure);
      }
    }
  }
}
