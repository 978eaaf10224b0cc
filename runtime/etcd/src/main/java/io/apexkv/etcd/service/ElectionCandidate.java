package io.apexkv.etcd.service;

import com.google.protobuf.ByteString;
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
import io.grpc.Status;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.ObjLongConsumer;

/**
 * Waits for a lock, or to win an election. The key layout matches etcd's client libraries, so both
 * can compete: each candidate has the key NAME/LEASE, and the lowest create revision wins.
 */
final class ElectionCandidate implements HubWatch.Listener {

  /** The TTL of the lease granted to a caller that supplies none, as in etcd. */
  private static final long DEFAULT_LEASE_MILLIS = 60_000;

  private static final Status EXPIRED = Status.UNKNOWN.withDescription("mutex: session is expired");

  private final EtcdCall<?> call;
  private final KeyInterval candidates;
  private final byte[] key;
  private final ObjLongConsumer<KeyVersion> won;
  private boolean isWaiting;

  /** The create revision of the candidate's key, as far as this call knows. */
  private long created;

  private ElectionCandidate(
      EtcdCall<?> call, ByteString name, long lease, ObjLongConsumer<KeyVersion> won) {
    this.call = call;
    this.won = won;
    candidates = keysOf(name);
    key = name.concat(ByteString.copyFromUtf8("/" + Long.toString(lease, 16))).toByteArray();
  }

  /**
   * @param won gets the candidate's key, and a revision at which that was the oldest one
   */
  static void begin(
      EtcdCall<?> call,
      ByteString name,
      long lease,
      ByteString value,
      ObjLongConsumer<KeyVersion> won) {
    call.requireWatch(keysOf(name));
    if (lease == 0) {
      call.keyspace()
          .grant(
              0,
              DEFAULT_LEASE_MILLIS,
              call.then(granted -> begin(call, name, granted.id(), value, won)));
    } else {
      new ElectionCandidate(call, name, lease, won).enter(value.toByteArray(), lease);
    }
  }

  static KeyInterval keysOf(ByteString name) {
    return KeyInterval.prefix(name.concat(ByteString.copyFromUtf8("/")).toByteArray());
  }

  /** A candidate that calls again keeps its place. */
  private void enter(byte[] value, long lease) {
    HistoryStep step =
        new HistoryStep.If(
            List.of(KeyComparison.valueIs(key, value)),
            List.of(),
            List.of(new HistoryStep.Put(key, value, lease)));
    call.keyspace().run(step, call.then(result -> entered(result.revision())));
  }

  private void entered(long revision) {
    created = revision;
    if (call.hasEnded()) {
      withdraw();
    } else {
      call.onCancel = this::withdraw;
      readCandidates();
    }
  }

  /**
   * Deletes the key only while an older key exists. Once it is the oldest, another call with the
   * same lease may already have won. If the deletion fails, the key stays until its lease expires.
   */
  private void withdraw() {
    HistoryStep unlessOldest =
        new HistoryStep.If(
            List.of(KeyComparison.created(candidates, KeyComparison.Relation.GREATER, created - 1)),
            List.of(),
            List.of(new HistoryStep.Delete(KeyInterval.of(key))));
    HistoryStep ifSame =
        new HistoryStep.If(
            List.of(
                KeyComparison.created(KeyInterval.of(key), KeyComparison.Relation.EQUAL, created)),
            List.of(unlessOldest),
            List.of());
    call.keyspaceForCleanup().run(ifSame, CallerAuthorizer.ignoreResult());
  }

  private void readCandidates() {
    call.keyspace().range(RangeQuery.of(candidates).keysOnly(), call.then(this::checkPosition));
  }

  private void checkPosition(RangeResult found) {
    call.releaseAnswers();
    KeyVersion own =
        found.versions().stream()
            .filter(each -> Arrays.equals(each.key(), key))
            .findAny()
            .orElseThrow(EXPIRED::asRuntimeException);
    created = own.created();
    found.versions().stream()
        .filter(each -> each.created() < own.created())
        .max(Comparator.comparingLong(KeyVersion::created))
        .ifPresentOrElse(
            predecessor -> waitBehind(predecessor, found.revision()),
            () -> won.accept(own, found.revision()));
  }

  /** Watches the predecessor and its own key only, so a release wakes one candidate. */
  private void waitBehind(KeyVersion predecessor, long revision) {
    isWaiting = true;
    HubStream stream = call.openStream(_ -> {});
    for (byte[] watched : List.of(predecessor.key(), key)) {
      stream.watch(new HubWatch.Query(KeyInterval.of(watched), revision + 1, false, false), this);
    }
  }

  private void wake() {
    if (isWaiting) {
      isWaiting = false;
      call.later(this::readCandidates);
    }
  }

  @Override
  public void changed(List<KeyChange> changes, long complete) {
    wake();
  }

  @Override
  public void ended(HistoryFailure failure) {
    wake();
  }
}
