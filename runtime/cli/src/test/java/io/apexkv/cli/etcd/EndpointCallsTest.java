package io.apexkv.cli.etcd;

import static io.apexkv.cli.etcd.RawEtcd.bytes;
import static io.apexkv.cli.etcd.RawEtcd.eventually;
import static io.apexkv.cli.etcd.RawEtcd.range;
import static io.apexkv.cli.etcd.RawEtcd.statusOf;
import static io.apexkv.cli.etcd.RawEtcd.watching;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.history.HistoryCalls;
import io.apexkv.etcd.EtcdEndpoint;
import io.apexkv.etcd.service.EtcdCaller;
import io.apexkv.etcd.service.OutboundStream;
import io.apexkv.etcd.service.ProtocolExtensions;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.api.CampaignRequest;
import io.etcd.jetcd.api.CampaignResponse;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.ElectionGrpc;
import io.etcd.jetcd.api.HashRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.LeaderKey;
import io.etcd.jetcd.api.LeaderRequest;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.ProclaimRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.ResignRequest;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.etcd.jetcd.api.lock.LockGrpc;
import io.etcd.jetcd.api.lock.LockRequest;
import io.etcd.jetcd.api.lock.LockResponse;
import io.etcd.jetcd.api.lock.UnlockRequest;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What {@link LikeEtcdTest} can't compare: waiting, progress, and the endpoint's own bounds. */
@Tag("full")
@Timeout(300)
class EndpointCallsTest {

  private static final String LARGE = "x".repeat(256 << 10);

  /** The scrape itself holds some memory. */
  private static final String NEARLY_NO_CALL_MEMORY = "(?s).*call_memory_bytes \\d{1,4}\\.0\n.*";

  private static NodeWithEndpoint own;
  private static RawEtcd client;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    own = NodeWithEndpoint.plain(directory, "--progress-interval=1");
    client = new RawEtcd(own.endpoint.url());
  }

  @AfterAll
  static void stop() throws Exception {
    client.close();
    own.close();
  }

  private static List<Long> putLarge(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> client.put(prefix + i, LARGE)).toList();
  }

  /** Asks for progress, and returns the revisions of all events before it. */
  private static List<Long> untilProgress(RawWatches stream) throws Exception {
    stream.requestProgress();
    List<Long> revisions = new ArrayList<>();
    for (WatchResponse next = stream.next(); next.getWatchId() != -1; next = stream.next()) {
      next.getEventsList().forEach(event -> revisions.add(event.getKv().getModRevision()));
    }
    return revisions;
  }

  @Test
  void aSlowWatcherHoldsUpNobodyAndNothingIsKeptForIt() throws Exception {
    try (RawWatches quick = client.watch(watching("slow/"));
        RawWatches slow = client.watch(watching("slow/"));
        RawWatches tooSlow = client.watch(watching("slow/"))) {
      List<Long> written = putLarge("slow/", 32);
      assertEquals(written, untilProgress(quick));
      assertEquals(written, untilProgress(slow));
      client.kv.compact(CompactionRequest.newBuilder().setRevision(written.getLast()).build());
      Thread.sleep(HistoryCalls.USUAL_GRACE_MILLIS + 3_000);
      WatchResponse last = tooSlow.next();
      while (!last.getCanceled()) {
        last = tooSlow.next();
      }
      assertEquals(written.getLast(), last.getCompactRevision());
    }
  }

  @Test
  void progressComesByItselfButNeverBelowTheStartOfAWatch() throws Exception {
    long now = client.put("other", "");
    try (RawWatches ahead =
            client.watch(watching("quiet/").setStartRevision(now + 2).setProgressNotify(true));
        RawWatches quiet = client.watch(watching("quiet/").setProgressNotify(true))) {
      ahead.requestProgress();
      assertEquals(now, quiet.next().getHeader().getRevision());
      assertEquals(client.put("other", ""), ahead.next().getHeader().getRevision());
    }
  }

  @Test
  void aRevisionIsSplitOnlyForAWatchThatWantsFragments() throws Exception {
    putLarge("parts/", 8);
    var request = watching("parts/").setPrevKv(true);
    try (RawWatches whole = client.watch(request);
        RawWatches parts =
            client.watch(
                request.mergeUnknownFields(
                    ProtocolExtensions.field(ProtocolExtensions.WANTS_FRAGMENTS, 1)))) {
      client.delete("parts/", false);
      assertEquals(8, whole.next().getEventsCount());
      List<WatchResponse> both = List.of(parts.next(), parts.next());
      assertEquals(List.of(5, 3), both.stream().map(WatchResponse::getEventsCount).toList());
      assertEquals(
          List.of(1L, 0L),
          both.stream()
              .map(part -> ProtocolExtensions.number(part, ProtocolExtensions.IS_FRAGMENT))
              .toList());
    }
  }

  @Test
  void aSortedRangeNeedsMemoryOnlyForItsAnswer() throws Exception {
    List<Long> written = putLarge("sorted/", 28);
    try (EtcdEndpoint small = own.anotherEndpoint("--call-memory=8m");
        RawEtcd its = new RawEtcd(small.url())) {
      for (int limit : List.of(1, 9)) { // by point reads, and by a second scan
        var newest =
            its.kv.range(
                range("sorted/")
                    .setSortTarget(RangeRequest.SortTarget.MOD)
                    .setSortOrder(RangeRequest.SortOrder.DESCEND)
                    .setLimit(limit)
                    .build());

        assertEquals(
            written.reversed().subList(0, limit),
            newest.getKvsList().stream().map(KeyValue::getModRevision).toList());
        assertEquals(LARGE, newest.getKvs(0).getValue().toStringUtf8());
        assertEquals(28, newest.getCount());
        assertTrue(newest.getMore());
      }
    }
  }

  @Test
  void aSortedRangeWaitsForMemoryAndOthersGoOn() throws Exception {
    putLarge("big/a", 15);
    putLarge("big/b", 12);
    try (EtcdEndpoint small = own.anotherEndpoint("--call-memory=8m");
        RawEtcd its = new RawEtcd(small.url())) {
      var unread = withUnreadAnswer(its, byValue("big/a"));
      var second = KVGrpc.newFutureStub(its.channel).range(byValue("big/b"));
      eventually(() -> RawEtcd.get(small.url() + "/metrics").contains("waiting_calls 1.0"));
      assertEquals(27, its.count("big/"));
      unread.cancel("enough", null);
      assertEquals(12, second.get().getKvsCount());
    }
  }

  @Test
  void aPageThatWasReadAheadIsAnsweredLikeAnyOther() {
    long listed = 0;
    for (int i = 10; i < 30; i++) {
      listed = client.put("paged/" + i, "old");
    }
    RangeRequest.Builder request = range("paged/").setRevision(listed);
    int seen = 10;
    for (int limit : List.of(2, 2, 2, 2, 3, 3, 3)) {
      long newest = client.put("paged/" + seen, "new");
      boolean isBare = seen == 16;
      var page = client.kv.range(request.setLimit(limit).setKeysOnly(isBare).build());
      assertEquals(
          List.of(newest, 30L - seen, (long) limit),
          List.of(page.getHeader().getRevision(), page.getCount(), (long) page.getKvsCount()));
      for (var each : page.getKvsList()) {
        assertEquals(bytes("paged/" + seen++), each.getKey());
        assertEquals(bytes(isBare ? "" : "old"), each.getValue());
        request.setKey(each.getKey().concat(bytes("\0")));
      }
    }
    client.kv.compact(CompactionRequest.newBuilder().setRevision(listed + 1).build());
    assertEquals(
        "OUT_OF_RANGE: etcdserver: mvcc: required revision has been compacted",
        statusOf(() -> client.kv.range(request.build())));
  }

  @Test
  void aListThatIsGivenUpFreesItsMemory() throws Exception {
    long listed = putLarge("left/", 5).getLast();
    try (EtcdEndpoint small = own.anotherEndpoint("--call-memory=8m");
        RawEtcd its = new RawEtcd(small.url())) {
      RangeRequest.Builder request = range("left/").setRevision(listed).setLimit(1);
      for (int page = 0; page < 3; page++) {
        request.setKey(its.kv.range(request.build()).getKvs(0).getKey().concat(bytes("\0")));
      }
      eventually(() -> RawEtcd.get(small.url() + "/metrics").matches(NEARLY_NO_CALL_MEMORY));
    }
  }

  /** Only this order keeps the values in memory. */
  private static RangeRequest byValue(String prefix) {
    return range(prefix)
        .setSortTarget(RangeRequest.SortTarget.VALUE)
        .setSortOrder(RangeRequest.SortOrder.DESCEND)
        .build();
  }

  private static ClientCall<?, ?> withUnreadAnswer(RawEtcd of, RangeRequest request)
      throws Exception {
    CountDownLatch answered = new CountDownLatch(1);
    var call = of.channel.newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onHeaders(Metadata headers) {
            answered.countDown();
          }
        },
        new Metadata());
    call.sendMessage(request);
    call.halfClose();
    answered.await();
    return call;
  }

  @Test
  void aLockGoesToTheOldestCandidateThatIsStillThere() throws Exception {
    List<Long> leases = Stream.generate(client::grant).limit(5).toList();
    List<Future<LockResponse>> calls = new ArrayList<>();
    for (long lease : leases) {
      calls.add(
          LockGrpc.newFutureStub(client.channel)
              .lock(LockRequest.newBuilder().setName(bytes("door")).setLease(lease).build()));
      eventually(() -> client.count("door/") == calls.size());
    }
    calls.get(1).cancel(true);
    client.revoke(leases.get(2));
    assertEquals(
        "mutex: session is expired",
        Status.fromThrowable(assertThrows(ExecutionException.class, calls.get(2)::get))
            .getDescription());
    eventually(() -> client.count("door/") == 3);

    var unlock = UnlockRequest.newBuilder().setKey(calls.getFirst().get().getKey()).build();
    long freed = client.call(LockGrpc.getUnlockMethod(), unlock).getHeader().getRevision();
    assertEquals(freed, calls.get(3).get().getHeader().getRevision());
    client.revoke(leases.get(3));
    assertEquals(freed + 1, calls.get(4).get().getHeader().getRevision());
  }

  @Test
  void aCallThatIsGivenUpDoesNotFreeTheLockThatItsRetryHasWon() {
    var request = LockRequest.newBuilder().setName(bytes("gate")).setLease(client.grant()).build();
    for (int round = 0; round < 20; round++) {
      giveUpAtOnce(request);
      var key = client.call(LockGrpc.getLockMethod(), request).getKey();
      giveUpAtOnce(request);
      client.put("other", "");
      client.put("other", "");
      assertEquals(1, client.count("gate/"));
      client.call(LockGrpc.getUnlockMethod(), UnlockRequest.newBuilder().setKey(key).build());
    }
  }

  private static void giveUpAtOnce(LockRequest request) {
    var nobody =
        new OutboundStream<LockResponse>() {
          @Override
          public void askForRequest() {}

          @Override
          public boolean isReady() {
            return true;
          }

          @Override
          public void send(LockResponse reply) {}

          @Override
          public void end(Status status) {}
        };
    var caller = new EtcdCaller("", own.endpoint.url(), false, "");
    try (var call = own.endpoint.services().start(LockGrpc.getLockMethod(), caller, nobody)) {
      call.take(request);
    }
  }

  @Test
  void anObserverSeesEachLeaderAndEachValue() throws Exception {
    var election = ElectionGrpc.newBlockingStub(client.channel);
    var observed = election.observe(LeaderRequest.newBuilder().setName(bytes("vote")).build());
    LeaderKey first = campaign("anna").get().getLeader();
    assertEquals(bytes("anna"), observed.next().getKv().getValue());
    Future<CampaignResponse> second = campaign("ben");
    eventually(() -> client.count("vote/") == 2);
    election.proclaim(
        ProclaimRequest.newBuilder().setLeader(first).setValue(bytes("still anna")).build());
    election.resign(ResignRequest.newBuilder().setLeader(first).build());
    client.revoke(second.get().getLeader().getLease());
    campaign("cleo").get();
    for (String value : List.of("still anna", "ben", "cleo")) {
      assertEquals(bytes(value), observed.next().getKv().getValue());
    }
  }

  private static Future<CampaignResponse> campaign(String value) {
    return ElectionGrpc.newFutureStub(client.channel)
        .campaign(
            CampaignRequest.newBuilder()
                .setName(bytes("vote"))
                .setValue(bytes(value))
                .setLease(client.grant())
                .build());
  }

  @Test
  void jetcdWorksUnchanged() throws Exception {
    ByteSequence key = ByteSequence.from(bytes("jetcd"));
    try (Client jetcd = Client.builder().endpoints(own.endpoint.url()).build()) {
      long lease = jetcd.getLeaseClient().grant(3600).get().getID();
      long revision =
          jetcd
              .getKVClient()
              .put(key, key, PutOption.builder().withLeaseId(lease).build())
              .get()
              .getHeader()
              .getRevision();
      BlockingQueue<String> events = new LinkedBlockingQueue<>();
      jetcd
          .getWatchClient()
          .watch(
              key,
              WatchOption.builder().withRevision(revision).build(),
              reply -> reply.getEvents().forEach(event -> events.add(event.getEventType().name())));
      assertEquals(key, jetcd.getKVClient().get(key).get().getKvs().getFirst().getValue());
      assertEquals(3600, jetcd.getLeaseClient().keepAliveOnce(lease).get().getTTL());
      assertTrue(jetcd.getLockClient().lock(key, lease).get().getKey().startsWith(key));
      jetcd.getLeaseClient().revoke(lease).get();
      assertEquals(List.of("PUT", "DELETE"), List.of(events.take(), events.take()));
      assertEquals(
          List.of(URI.create(own.endpoint.url())),
          jetcd.getClusterClient().listMember().get().getMembers().getFirst().getClientURIs());
      assertEquals(
          "3.7.1",
          jetcd.getMaintenanceClient().statusMember(own.endpoint.url()).get().getVersion());
    }
  }

  @Test
  void hashFollowsTheKeys() {
    var request = HashRequest.getDefaultInstance();
    int before = client.call(MaintenanceGrpc.getHashMethod(), request).getHash();
    client.put("hashed", "1");
    assertTrue(before != client.call(MaintenanceGrpc.getHashMethod(), request).getHash());
  }

  @Test
  void whatIsNotBuiltOrTooLongIsRefused() {
    var downgrade =
        MaintenanceGrpc.getHashMethod().toBuilder()
            .setFullMethodName("etcdserverpb.Maintenance/Downgrade")
            .build();
    String status = statusOf(() -> client.call(downgrade, HashRequest.getDefaultInstance()));
    assertTrue(status.startsWith("UNIMPLEMENTED"), status);
    client.put("k".repeat(3072), "");
    assertEquals(
        "INVALID_ARGUMENT: etcdserver: request is too large",
        statusOf(() -> client.put("k".repeat(3073), "")));
    TxnRequest.Builder nested = TxnRequest.newBuilder();
    for (int i = 0; i < 120; i++) {
      nested.addSuccessBuilder().getRequestTxnBuilder();
      nested.addFailureBuilder().getRequestTxnBuilder();
    }
    assertEquals(120, client.kv.txn(nested.build()).getResponsesCount());
    var inner = TxnRequest.newBuilder().addAllSuccess(nested.getSuccessList().subList(0, 64));
    nested.clear();
    for (int i = 0; i < 64; i++) {
      nested.addSuccessBuilder().setRequestTxn(inner);
    }
    assertEquals(
        "INVALID_ARGUMENT: etcdserver: too many operations in txn request",
        statusOf(() -> client.kv.txn(nested.build())));
  }
}
