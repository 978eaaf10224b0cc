package io.apexkv.tools.etcdsim;

import static io.apexkv.tools.etcdsim.Simulation.ROOT;
import static io.apexkv.tools.etcdsim.Simulation.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import com.google.protobuf.Empty;
import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryStatus;
import io.apexkv.etcd.service.ProtocolExtensions;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeRequest.SortOrder;
import io.etcd.jetcd.api.RangeRequest.SortTarget;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Replies that are read page by page, while their revision is compacted. */
class SlowReadersTest {

  private static final int KEYS = 100;
  private static final RangeRequest RANGE =
      RangeRequest.newBuilder().setKey(bytes("a")).setRangeEnd(bytes("b")).build();
  private static final DeleteRangeRequest DELETION =
      DeleteRangeRequest.newBuilder().setKey(bytes("a")).setRangeEnd(bytes("b")).build();

  private final Simulation sim = new Simulation(1, Duration.ofMillis(150), 2 << 20);
  private final SimulatedEndpoint endpoint = sim.endpoints.getFirst();

  SlowReadersTest() {
    fill(sim);
  }

  private static void fill(Simulation sim) {
    for (int i = 0; i < KEYS; i++) {
      sim.ask(KVGrpc.getPutMethod(), Watchers.put("a" + i, "x".repeat(40_000)));
    }
  }

  private void deleteAndCompact() {
    sim.run(1_000);
    sim.ask(KVGrpc.getDeleteRangeMethod(), DELETION);
    sim.run(1_000);
    sim.ask(KVGrpc.getPutMethod(), Watchers.put("z", ""));
    long last = sim.ask(KVGrpc.getPutMethod(), Watchers.put("z", "")).getHeader().getRevision();
    sim.ask(KVGrpc.getCompactMethod(), CompactionRequest.newBuilder().setRevision(last).build());
  }

  @ParameterizedTest
  @CsvSource({"25, OK", "620, OUT_OF_RANGE"})
  void aRangeOutlastsACompactionForTenMinutes(long seconds, Status.Code code) {
    List<RangeResponse> replies = new ArrayList<>();
    var call = endpoint.call(KVGrpc.getRangeMethod(), ROOT, RANGE);
    call.onReply = replies::add;
    call.stall(seconds * 1_000);
    deleteAndCompact();
    sim.run(seconds * 1_000);

    assertEquals(code, call.endStatus().getCode());
    assertEquals(
        code == Status.Code.OK ? List.of(KEYS) : List.of(),
        replies.stream().map(RangeResponse::getKvsCount).toList());
  }

  private static RangeRequest sorted(SortTarget target) {
    return RANGE.toBuilder().setSortOrder(SortOrder.DESCEND).setSortTarget(target).build();
  }

  @ParameterizedTest
  @EnumSource(names = {"KEY", "MOD"})
  void eachValueOfALargeAnswerIsReadAboutOnce(SortTarget target) {
    var call =
        endpoint.call(
            KVGrpc.getRangeMethod(), ROOT, target == SortTarget.KEY ? RANGE : sorted(target));
    sim.run(10_000);

    assertEquals(Status.OK, call.status);
    assertTrue(endpoint.readBytes < KEYS * 41_000, endpoint.readBytes + " bytes");
  }

  @Test
  void aClusterWithoutSizesGivesTheSameAnswers() {
    for (RangeRequest request : List.of(RANGE, sorted(SortTarget.MOD))) {
      sim.endpoints.forEach(each -> each.lacksSizes = false);
      var usual = sim.ask(KVGrpc.getRangeMethod(), request).getKvsList();
      sim.endpoints.forEach(each -> each.lacksSizes = true);

      assertEquals(KEYS, usual.size());
      assertTrue(usual.equals(sim.ask(KVGrpc.getRangeMethod(), request).getKvsList()));
    }
  }

  @Test
  void pausedReadersGetTheirAnswersAndKeepNobodyOut() {
    List<SimulatedCall<?, ?>> paused = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      paused.add(
          endpoint.call(
              KVGrpc.getRangeMethod(), ROOT, i % 2 == 0 ? RANGE : sorted(SortTarget.MOD)));
      paused.getLast().stall(20_000);
    }
    sim.run(4_000);
    var others =
        Stream.of(SortTarget.KEY, SortTarget.MOD, SortTarget.VERSION)
            .map(target -> endpoint.call(KVGrpc.getRangeMethod(), ROOT, sorted(target)))
            .toList();
    sim.run(15_000);
    others.forEach(call -> assertEquals(Status.OK, call.status));

    sim.run(20_000);
    paused.forEach(call -> assertEquals(Status.OK, call.status));
  }

  @ParameterizedTest
  @EnumSource(names = {"KEY", "MOD"})
  void aPausedReaderHoldsOnlyAPageAndItsKeys(SortTarget target) {
    Simulation large = new Simulation(1, Duration.ofMillis(150), 12 << 20);
    fill(large);
    RangeRequest request = target == SortTarget.KEY ? RANGE : sorted(target);
    var expected = large.ask(KVGrpc.getRangeMethod(), request).getKvsList();
    List<RangeResponse> replies = new ArrayList<>();
    var paused = large.endpoints.getFirst().call(KVGrpc.getRangeMethod(), ROOT, request);
    paused.onReply = replies::add;
    paused.stall(10_000);
    large.run(3_000);

    double held = callMemoryBytes(large);
    large.run(10_000);

    assertTrue(held > 0 && held < 1_100_000, held + " bytes");
    assertTrue(expected.equals(replies.getFirst().getKvsList()));
  }

  private static double callMemoryBytes(Simulation sim) {
    String name = "apexkv_etcd_call_memory_bytes ";
    List<String> lines = new ArrayList<>();
    sim.endpoints
            .getFirst()
            .call(ProtocolExtensions.METRICS, ROOT, Empty.getDefaultInstance())
            .onReply =
        text -> text.getValue().lines().filter(line -> line.startsWith(name)).forEach(lines::add);
    sim.run(1_000);
    return Double.parseDouble(lines.getFirst().substring(name.length()));
  }

  @Test
  void aStreamedPageLeavesItsCountForTheNext() {
    long revision = sim.ask(KVGrpc.getRangeMethod(), RANGE).getHeader().getRevision();
    RangeRequest first = RANGE.toBuilder().setRevision(revision).setLimit(60).build();
    List<RangeResponse> pages = new ArrayList<>();
    endpoint.call(KVGrpc.getRangeMethod(), ROOT, first).onReply = pages::add;
    sim.run(3_000);
    assertTrue(endpoint.countingReads > 0);
    endpoint.countingReads = 0;

    var next = pages.getFirst().getKvs(59).getKey().concat(bytes("\0"));
    endpoint.call(KVGrpc.getRangeMethod(), ROOT, first.toBuilder().setKey(next).build()).onReply =
        pages::add;
    sim.run(3_000);

    assertEquals(0, endpoint.countingReads);
    assertEquals(List.of(100L, 40L), pages.stream().map(RangeResponse::getCount).toList());
    assertEquals(List.of(true, false), pages.stream().map(RangeResponse::getMore).toList());
  }

  @Test
  void aRangeHoldsNoOlderHistoryThanItReads() {
    sim.ask(KVGrpc.getDeleteRangeMethod(), DELETION.toBuilder().setRangeEnd(bytes("a2")).build());
    long last = sim.ask(KVGrpc.getPutMethod(), Watchers.put("z", "")).getHeader().getRevision();
    var call = endpoint.call(KVGrpc.getRangeMethod(), ROOT, RANGE);
    call.stall(60_000);
    sim.run(1_000);
    long before = usedBytes();
    sim.ask(KVGrpc.getCompactMethod(), CompactionRequest.newBuilder().setRevision(last).build());
    sim.run(15_000);

    assertTrue(call.isOpen());
    assertTrue(usedBytes() < before - 400_000, usedBytes() + " of " + before);
  }

  private long usedBytes() {
    CompletableFuture<HistoryStatus> status = new CompletableFuture<>();
    sim.keyspaceCalls.status(
        HistoryCallback.of(status::complete, failure -> fail(failure.message())));
    return sim.cluster.await(status).bytes();
  }

  @Test
  void aRangeStreamAndADeletionOutlastIt() {
    var stream = endpoint.call(ProtocolExtensions.RANGE_STREAM, ROOT, RANGE);
    stream.stall(25_000);
    sim.run(1_000);
    List<Integer> previous = new ArrayList<>();
    var deletion =
        sim.endpoints
            .getLast()
            .call(
                KVGrpc.getDeleteRangeMethod(), ROOT, DELETION.toBuilder().setPrevKv(true).build());
    deletion.onReply = reply -> previous.add(reply.getPrevKvsCount());
    deletion.stall(45_000);
    deleteAndCompact();
    sim.run(45_000);

    assertEquals(Status.OK, stream.status);
    assertEquals(List.of(KEYS), previous);
  }

  @Test
  void aWatchThatLagsBrieflyOutlastsItButANewOneIsRefused() {
    var paused = endpoint.call(WatchGrpc.getWatchMethod(), ROOT, Watchers.create("b", 0));
    List<Long> revisions = new ArrayList<>();
    paused.onReply =
        reply ->
            reply.getEventsList().forEach(each -> revisions.add(each.getKv().getModRevision()));
    sim.run(1_000);
    paused.stall(8_000);
    long last = 0;
    for (int i = 0; i < 20; i++) {
      last = sim.ask(KVGrpc.getPutMethod(), Watchers.put("b", "")).getHeader().getRevision();
    }
    sim.ask(KVGrpc.getCompactMethod(), CompactionRequest.newBuilder().setRevision(last).build());
    var late = endpoint.call(WatchGrpc.getWatchMethod(), ROOT, Watchers.create("b", last - 5));
    List<Long> refusals = new ArrayList<>();
    late.onReply = reply -> refusals.add(reply.getCompactRevision());
    sim.run(10_000);

    assertEquals(20, revisions.size());
    assertEquals(List.of(0L, last), refusals);
  }

  @Test
  void aWatchGetsALargeRevisionWithItsPreviousValues() {
    WatchRequest.Builder request = Watchers.create("a", 0).toBuilder();
    request.getCreateRequestBuilder().setPrevKv(true);
    var watch = endpoint.call(WatchGrpc.getWatchMethod(), ROOT, request.build());
    List<Boolean> havePrevious = new ArrayList<>();
    watch.onReply =
        reply -> reply.getEventsList().forEach(event -> havePrevious.add(event.hasPrevKv()));
    watch.stall(25_000);
    deleteAndCompact();
    sim.run(25_000);

    sim.ask(KVGrpc.getPutMethod(), Watchers.put("a", ""));
    sim.run(1_000);

    assertEquals(KEYS, havePrevious.stream().filter(has -> has).count());
    assertEquals(KEYS + 1, havePrevious.size());
  }

  @Test
  void bothEventsOfAKeyThatALargeRevisionChangesTwiceHaveItsOldValue() {
    WatchRequest.Builder request = Watchers.create("a", 0).toBuilder();
    request.getCreateRequestBuilder().setPrevKv(true);
    var watch = endpoint.call(WatchGrpc.getWatchMethod(), ROOT, request.build());
    List<Integer> oldSizes = new ArrayList<>();
    watch.onReply =
        reply ->
            reply.getEventsList().stream()
                .filter(event -> event.getKv().getKey().equals(bytes("a99")))
                .forEach(event -> oldSizes.add(event.getPrevKv().getValue().size()));
    sim.run(1_000);
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    txn.addSuccessBuilder().setRequestPut(Watchers.put("a99", "new"));
    txn.addSuccessBuilder().setRequestDeleteRange(DELETION.toBuilder().setRangeEnd(bytes("\0")));
    sim.ask(KVGrpc.getTxnMethod(), txn.build());
    sim.run(5_000);

    assertEquals(List.of(40_000, 40_000), oldSizes);
  }
}
