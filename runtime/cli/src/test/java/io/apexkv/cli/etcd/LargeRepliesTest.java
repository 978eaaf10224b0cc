package io.apexkv.cli.etcd;

import static io.apexkv.cli.etcd.RawEtcd.bytes;
import static io.apexkv.cli.etcd.RawEtcd.range;
import static io.apexkv.cli.etcd.RawEtcd.watching;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.util.JsonFormat;
import io.apexkv.etcd.EtcdEndpoint;
import io.apexkv.etcd.service.ProtocolExtensions;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeRequest.SortOrder;
import io.etcd.jetcd.api.RangeRequest.SortTarget;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.SnapshotRequest;
import io.etcd.jetcd.api.SnapshotResponse;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.etcd.jetcd.api.WatchResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Replies and revisions that are larger than the endpoint's memory for calls. */
@Tag("full")
@Timeout(300)
class LargeRepliesTest {

  private static final int KEYS = 40;

  private static NodeWithEndpoint own;
  private static EtcdEndpoint small;
  private static RawEtcd client;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    own = NodeWithEndpoint.plain(directory);
    small = own.anotherEndpoint("--call-memory=8m");
    client = new RawEtcd(small.url());
  }

  @AfterAll
  static void stop() throws Exception {
    client.close();
    small.close();
    own.close();
  }

  /** Writes 10 MiB, whose keys, revisions and values have three orders. Returns it in key order. */
  private static List<KeyValue> fill(String prefix) {
    for (int i = 0; i < KEYS; i++) {
      client.put(prefix + (10 + i * 7 % KEYS), (10 + i * 11 % KEYS) + "x".repeat(256 << 10));
    }
    return client.kv.range(range(prefix).build()).getKvsList();
  }

  /** Prints no values. */
  private static void assertKeys(List<KeyValue> expected, List<KeyValue> actual) {
    assertEquals(keysOf(expected), keysOf(actual));
    assertTrue(expected.equals(actual), "values or revisions differ");
  }

  private static List<String> keysOf(List<KeyValue> versions) {
    return versions.stream().map(each -> each.getKey().toStringUtf8()).toList();
  }

  private static List<KeyValue> previousOf(WatchResponse response) {
    return response.getEventsList().stream().map(Event::getPrevKv).toList();
  }

  private static RangeRequest.Builder descending(String prefix) {
    return range(prefix).setSortOrder(SortOrder.DESCEND);
  }

  @Test
  void aRangeIsSortedFilteredAndLimited() {
    List<KeyValue> all = fill("a/");
    List<KeyValue> byAge =
        all.stream().sorted(Comparator.comparingLong(KeyValue::getModRevision)).toList();
    List<KeyValue> byValue =
        all.stream().sorted(Comparator.comparing(kv -> kv.getValue().toStringUtf8())).toList();

    assertKeys(all.reversed(), client.kv.range(descending("a/").build()).getKvsList());
    assertKeys(
        byValue, client.kv.range(range("a/").setSortTarget(SortTarget.VALUE).build()).getKvsList());
    assertKeys( // all keys tie
        all,
        client.kv.range(descending("a/").setSortTarget(SortTarget.VERSION).build()).getKvsList());
    for (int limit : List.of(33, 34)) {
      RangeResponse newest =
          client.kv.range(
              descending("a/")
                  .setSortTarget(SortTarget.MOD)
                  .setMinModRevision(byAge.get(6).getModRevision())
                  .setLimit(limit)
                  .build());
      assertKeys(byAge.reversed().subList(0, limit), newest.getKvsList());
      assertEquals(KEYS, newest.getCount());
      assertEquals(limit == 33, newest.getMore());
    }
  }

  @Test
  void theLargeValuesOfAFewKeysAreReadByPointReads() {
    List<KeyValue> large = fill("b/z");
    for (int batch = 0; batch < 8; batch++) {
      TxnRequest.Builder puts = TxnRequest.newBuilder();
      for (int i = 0; i < 100; i++) {
        puts.addSuccessBuilder().getRequestPutBuilder().setKey(bytes("b/" + batch + "/" + i));
      }
      client.kv.txn(puts.build());
    }

    assertKeys(
        large.reversed(), client.kv.range(descending("b/").setLimit(KEYS).build()).getKvsList());
  }

  @Test
  @Timeout(50) // less than the time after which a stalled download is aborted
  void aStalledDownloadDelaysNoOtherSnapshot() {
    fill("h/");
    try (RawEtcd stalled = new RawEtcd(small.url())) {
      assertTrue(download(stalled).next().getRemainingBytes() > 8 << 20);

      assertEquals(0, ImmutableList.copyOf(download(client)).getLast().getRemainingBytes());
    }
  }

  private static Iterator<SnapshotResponse> download(RawEtcd from) {
    return MaintenanceGrpc.newBlockingStub(from.channel)
        .snapshot(SnapshotRequest.getDefaultInstance());
  }

  @Test
  void aDeletionReturnsAllPreviousValues() {
    List<KeyValue> all = fill("c/");

    var deleted = client.delete("c/", true);

    assertEquals(KEYS, deleted.getDeleted());
    assertKeys(all, deleted.getPrevKvsList());
  }

  private static TxnRequest readsBetweenWrites(String prefix) {
    var put = PutRequest.newBuilder().setKey(bytes(prefix + "10")).setPrevKv(true);
    var delete =
        DeleteRangeRequest.newBuilder()
            .setKey(bytes(prefix + "11"))
            .setRangeEnd(bytes(prefix + "~"))
            .setPrevKv(true);
    var nested =
        TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder().setRequestRange(descending(prefix)))
            .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(delete));
    return TxnRequest.newBuilder()
        .addSuccess(RequestOp.newBuilder().setRequestPut(put))
        .addSuccess(RequestOp.newBuilder().setRequestTxn(nested))
        .addSuccess(RequestOp.newBuilder().setRequestRange(range("none/")))
        .addSuccess(RequestOp.newBuilder().setRequestRange(range(prefix)))
        .build();
  }

  private static void assertReadsBetweenWrites(List<KeyValue> before, TxnResponse reply) {
    List<KeyValue> rest = before.subList(1, KEYS);
    TxnResponse nested = reply.getResponses(1).getResponseTxn();
    List<KeyValue> sorted = nested.getResponses(0).getResponseRange().getKvsList();
    assertTrue(reply.getSucceeded());
    assertKeys(before.subList(0, 1), List.of(reply.getResponses(0).getResponsePut().getPrevKv()));
    assertKeys(rest.reversed(), sorted.subList(0, KEYS - 1));
    assertEquals(reply.getHeader().getRevision(), sorted.getLast().getModRevision());
    assertKeys(rest, nested.getResponses(1).getResponseDeleteRange().getPrevKvsList());
    assertEquals(0, reply.getResponses(2).getResponseRange().getCount());
    assertKeys(List.of(sorted.getLast()), reply.getResponses(3).getResponseRange().getKvsList());
  }

  @Test
  void eachResultOfATxnSeesItsOwnState() {
    assertReadsBetweenWrites(fill("d/"), client.kv.txn(readsBetweenWrites("d/")));
  }

  @Test
  void theGatewayPrintsALargeTxnAsOneObject() throws Exception {
    List<KeyValue> before = fill("e/");

    String answer =
        RawEtcd.post(
            small.url() + "/v3/kv/txn", JsonFormat.printer().print(readsBetweenWrites("e/")));

    assertEquals("200 ", answer.substring(0, 4));
    TxnResponse.Builder reply = TxnResponse.newBuilder();
    JsonFormat.parser().merge(answer.substring(4), reply);
    assertReadsBetweenWrites(before, reply.build());
  }

  @Test
  void aWatchGetsALargeRevisionWholeOrInFragments() throws Exception {
    List<KeyValue> all = fill("f/");
    var request = watching("f/").setPrevKv(true);
    try (RawWatches whole = client.watch(request);
        RawWatches fragments =
            client.watch(
                request.mergeUnknownFields(
                    ProtocolExtensions.field(ProtocolExtensions.WANTS_FRAGMENTS, 1)))) {
      client.delete("f/", false);
      long later = client.put("f/later", "");

      assertKeys(all, previousOf(whole.next()));
      List<KeyValue> joined = new ArrayList<>();
      WatchResponse fragment;
      do {
        fragment = fragments.next();
        assertTrue(fragment.getSerializedSize() < 2 << 20);
        joined.addAll(previousOf(fragment));
      } while (ProtocolExtensions.number(fragment, ProtocolExtensions.IS_FRAGMENT) == 1);
      assertKeys(all, joined);
      for (RawWatches each : List.of(whole, fragments)) {
        assertEquals(later, each.next().getEvents(0).getKv().getModRevision());
      }
    }
  }

  @Test
  void nothingComesBetweenThePartsOfARevision() throws Exception {
    List<KeyValue> all = fill("g/");
    try (RawWatches stream = client.watch(watching("g/").setPrevKv(true))) {
      stream.create(watching("g/").setPrevKv(true));
      stream.create(watching("other/"));
      assertEquals(1, stream.next().getWatchId());
      assertEquals(2, stream.next().getWatchId());
      client.delete("g/", false);
      RawEtcd.eventually(() -> !RawEtcd.get(small.url() + "/metrics").contains("unsent_bytes 0.0"));
      client.put("other/key", "");
      stream.create(watching("third/"));
      stream.requestProgress();

      List<String> replies = new ArrayList<>();
      for (WatchResponse next = stream.next(); next.getWatchId() != -1; next = stream.next()) {
        assertFalse(next.getCanceled());
        replies.add(next.getWatchId() + ":" + next.getEventsCount());
        if (next.getWatchId() < 2) {
          assertKeys(all, previousOf(next));
        }
      }
      assertEquals(List.of("0:40", "1:40", "2:1", "3:0"), replies.stream().sorted().toList());
    }
  }
}
