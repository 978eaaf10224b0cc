package io.apexkv.cli.etcd;

import static io.apexkv.cli.etcd.RawEtcd.bytes;
import static io.apexkv.cli.etcd.RawEtcd.eventually;
import static io.apexkv.cli.etcd.SeededCallers.LOCK;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.etcd.SeededCallers.Caller;
import io.etcd.jetcd.api.CampaignRequest;
import io.etcd.jetcd.api.ElectionGrpc;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaderRequest;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.etcd.jetcd.api.lock.LockGrpc;
import io.etcd.jetcd.api.lock.LockRequest;
import io.grpc.CallOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * Changes a user while its watches, lock or campaign, observer and keep-alive are open. What the
 * user may still read must go on as in etcd. The rest must end, although etcd lets watches go on.
 */
final class CallsDuringChanges {

  static final int CASES = 9;

  private static final long HOLDER = 0x100;
  private static final long WAITER = 0x101;

  /** The cases that have occurred. */
  final Set<String> seen = new TreeSet<>();

  private final SeededRequests draw;
  private final SeededCallers callers;

  CallsDuringChanges(SeededRequests draw, SeededCallers callers) {
    this.draw = draw;
    this.callers = callers;
  }

  private void changeUserOf(Caller caller) {
    callers.change(
        callers.root,
        SeededCallers.USERS.contains(caller.user()) ? caller.user() : callers.anyUser());
  }

  void watches(Caller caller) throws Exception {
    try (RawWatches theirs = new RawWatches(caller.both().theirs.channel);
        RawWatches ours = new RawWatches(caller.both().ours.channel)) {
      Map<Long, RangeRequest.Builder> created = new TreeMap<>();
      for (int i = 0; i < 8; i++) {
        WatchCreateRequest.Builder watch = draw.watch().clearStartRevision().clearFilters();
        theirs.create(watch);
        ours.create(watch);
        WatchResponse expected = theirs.next();
        WatchResponse actual = ours.next();
        if (!TwoStores.hasEmptyRange(watch.build())) {
          assertEquals(
              TwoStores.comparable(expected), TwoStores.comparable(actual), watch::toString);
        }
        assertEquals(expected.getCanceled(), actual.getCanceled());
        if (!expected.getCanceled()) {
          created.put(
              expected.getWatchId(),
              RangeRequest.newBuilder()
                  .setKey(watch.getKey().isEmpty() ? bytes("\0") : watch.getKey())
                  .setRangeEnd(watch.getRangeEnd()));
        }
      }
      changeUserOf(caller);
      TxnRequest.Builder puts = TxnRequest.newBuilder();
      SeededRequests.KEYS.forEach(
          key -> puts.addSuccessBuilder().getRequestPutBuilder().setKey(bytes(key)));
      callers.root.ask(KVGrpc.getTxnMethod(), puts.build());
      Map<Long, WatchResponse> expected = firstReplies(theirs, created.size());
      Map<Long, WatchResponse> actual = firstReplies(ours, created.size());
      created.forEach(
          (id, keys) -> {
            boolean goesOn = callers.mayRead(caller.user(), keys);
            List<Event> events =
                goesOn ? Objects.requireNonNull(expected.get(id)).getEventsList() : List.of();
            assertEquals(
                events, Objects.requireNonNull(actual.get(id)).getEventsList(), keys::toString);
            assertEquals(
                !goesOn, Objects.requireNonNull(actual.get(id)).getCanceled(), keys::toString);
            seen.add(goesOn ? "a watch goes on" : "a watch ends");
          });
    }
  }

  private static Map<Long, WatchResponse> firstReplies(RawWatches stream, int count)
      throws Exception {
    Map<Long, WatchResponse> replies = new TreeMap<>();
    for (int i = 0; i < count; i++) {
      WatchResponse reply = stream.next();
      replies.put(reply.getWatchId(), reply);
    }
    assertEquals(count, replies.size());
    return replies;
  }

  /** The stores' revisions may differ afterwards: etcd can't withdraw a user's cancelled call. */
  void election(Caller caller) throws Exception {
    boolean isLock = draw.oneIn(2);
    int interruption = draw.below(3);
    try (Election theirs = new Election(callers.root.theirs, caller.both().theirs, isLock);
        Election ours = new Election(callers.root.ours, caller.both().ours, isLock)) {
      assertEquals(theirs.begin(interruption), ours.begin(interruption));
      if (!theirs.isWaiting) {
        seen.add("a candidate is refused");
        return;
      }
      seen.add(
          List.of("a candidate waits", "a candidate cancels", "a candidate times out")
              .get(interruption));
      changeUserOf(caller);
      boolean goesOn =
          callers.mayRead(
              caller.user(),
              RangeRequest.newBuilder().setKey(bytes(LOCK + "/")).setRangeEnd(bytes(LOCK + "0")));
      List<String> expected = theirs.finish();
      List<String> actual = ours.finish();
      if (!goesOn) {
        assertTrue(actual.subList(0, 2).stream().allMatch(TwoStores::isDenial), actual::toString);
        seen.add("a candidate loses access");
      } else if (expected.getFirst().endsWith("invalid auth token")) {
        assertEquals(List.of("l/101", "l/101", "TTL 1000"), actual);
        seen.add("a candidate outlasts its password");
      } else {
        assertEquals(expected, actual);
        seen.add("a candidate wins");
      }
    }
  }

  /** At one store, root holds the lock, and the caller waits, observes, and renews its lease. */
  private static final class Election implements AutoCloseable {

    private final RawEtcd root;
    private final RawEtcd caller;
    private final boolean isLock;
    private final OpenCall<?, ?> observer;
    private final OpenCall<LeaseKeepAliveRequest, ?> keepAlive;
    private final LeaseKeepAliveRequest renewal =
        LeaseKeepAliveRequest.newBuilder().setID(WAITER).build();
    private OpenCall<?, ?> candidate;
    private boolean isWaiting;

    Election(RawEtcd root, RawEtcd caller, boolean isLock) {
      this.root = root;
      this.caller = caller;
      this.isLock = isLock;
      for (long id : List.of(HOLDER, WAITER)) {
        root.leases.leaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(1000).build());
      }
      root.call(
          LockGrpc.getLockMethod(),
          LockRequest.newBuilder().setName(bytes(LOCK)).setLease(HOLDER).build());
      observer =
          new OpenCall<>(
              caller,
              ElectionGrpc.getObserveMethod(),
              CallOptions.DEFAULT,
              LeaderRequest.newBuilder().setName(bytes(LOCK)).build(),
              reply -> reply.getKv().getKey().toStringUtf8());
      keepAlive =
          new OpenCall<>(
              caller,
              LeaseGrpc.getLeaseKeepAliveMethod(),
              CallOptions.DEFAULT,
              renewal,
              reply -> "TTL " + reply.getTTL());
      candidate = compete(CallOptions.DEFAULT);
    }

    private OpenCall<?, ?> compete(CallOptions options) {
      return isLock
          ? new OpenCall<>(
              caller,
              LockGrpc.getLockMethod(),
              options,
              LockRequest.newBuilder().setName(bytes(LOCK)).setLease(WAITER).build(),
              reply -> reply.getKey().toStringUtf8())
          : new OpenCall<>(
              caller,
              ElectionGrpc.getCampaignMethod(),
              options,
              CampaignRequest.newBuilder().setName(bytes(LOCK)).setLease(WAITER).build(),
              reply -> reply.getLeader().getKey().toStringUtf8());
    }

    /** Returns when the candidate waits or is refused, with the results so far. */
    List<String> begin(int interruption) throws Exception {
      List<String> results = new ArrayList<>(List.of(keepAlive.next()));
      String leader = observer.next();
      results.add(leader.startsWith(LOCK + "/") ? leader : "no leader"); // etcd hides the reason
      eventually(() -> candidate.hasResult() || root.count(LOCK + "/") == 2);
      isWaiting = !candidate.hasResult();
      if (!isWaiting) {
        results.add(candidate.next().replaceFirst("^\\w+: ", "")); // etcd loses the code
      } else if (interruption > 0) {
        candidate.close();
        if (interruption == 2) {
          try (var late =
              compete(CallOptions.DEFAULT.withDeadlineAfter(100, TimeUnit.MILLISECONDS))) {
            results.add(late.next().replaceFirst("(?is).*deadline.*", "late"));
          }
        }
        candidate = compete(CallOptions.DEFAULT);
        eventually(() -> root.count(LOCK + "/") == 2);
      }
      return results;
    }

    /** Releases the lock. Returns what the candidate, the observer and the keep-alive get. */
    List<String> finish() throws Exception {
      root.revoke(HOLDER);
      String won = candidate.next();
      keepAlive.send(renewal);
      return List.of(won, observer.next(), keepAlive.next());
    }

    @Override
    public void close() {
      List.of(candidate, observer, keepAlive).forEach(OpenCall::close);
      List.of(HOLDER, WAITER).forEach(id -> RawEtcd.statusOf(() -> root.revoke(id)));
    }
  }
}
