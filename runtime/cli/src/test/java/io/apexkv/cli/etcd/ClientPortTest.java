package io.apexkv.cli.etcd;

import static io.apexkv.cli.etcd.RawEtcd.bytes;
import static io.apexkv.cli.etcd.RawEtcd.eventually;
import static io.apexkv.cli.etcd.RawEtcd.range;
import static io.apexkv.cli.etcd.RawEtcd.statusOf;
import static io.apexkv.cli.etcd.RawEtcd.watching;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.util.JsonFormat;
import io.apexkv.etcd.service.ProtocolExtensions;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The client port: lists that exceed the endpoint's memory, gRPC's framing, and plain HTTP. */
@Tag("full")
@Tag("long")
@Timeout(120)
class ClientPortTest {

  private static final int KEYS = 40;
  private static final String VALUE = "x".repeat(256 << 10);
  private static final Map<String, KeyValue> WRITTEN = new TreeMap<>();

  private static NodeWithEndpoint own;
  private static RawEtcd client;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    own = NodeWithEndpoint.plain(directory, "--call-memory=8m");
    client = new RawEtcd(own.endpoint.url());
    for (int i = 0; i < KEYS; i++) {
      PutRequest put =
          PutRequest.newBuilder().setKey(bytes("big/" + i)).setValue(bytes(VALUE + i)).build();
      long revision = client.kv.put(put).getHeader().getRevision();
      WRITTEN.put(
          "big/" + i,
          KeyValue.newBuilder()
              .setKey(put.getKey())
              .setValue(put.getValue())
              .setCreateRevision(revision)
              .setModRevision(revision)
              .setVersion(1)
              .build());
    }
  }

  @AfterEach
  void allMemoryIsReleased() throws Exception {
    eventually(() -> metric("apexkv_etcd_call_memory_bytes") == 0);
    eventually(() -> metric("apexkv_etcd_unsent_bytes") == 0);
  }

  @AfterAll
  static void stop() throws Exception {
    client.close();
    own.close();
  }

  private static double metric(String name) throws Exception {
    return get("/metrics")
        .lines()
        .filter(line -> line.startsWith(name + " "))
        .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
        .findAny()
        .orElseThrow();
  }

  private static String get(String path) throws Exception {
    return RawEtcd.get(own.endpoint.url() + path);
  }

  @Test
  void concurrentListsBeyondTheMemoryEqualTheWrittenData() throws Exception {
    List<RangeRequest> requests = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      requests.add(range("big/").build());
      requests.add(range("big/").setLimit(30).build());
      requests.add(range("big/1").setSortOrder(RangeRequest.SortOrder.DESCEND).build());
    }
    var responses = requests.stream().map(KVGrpc.newFutureStub(client.channel)::range).toList();
    for (int i = 0; i < requests.size(); i++) {
      RangeResponse actual = responses.get(i).get();
      assertTrue(
          expected(requests.get(i)).setHeader(actual.getHeader()).build().equals(actual),
          "request " + i);
    }
  }

  private static RangeResponse.Builder expected(RangeRequest request) {
    List<KeyValue> all =
        WRITTEN.values().stream()
            .filter(each -> each.getKey().startsWith(request.getKey()))
            .toList();
    boolean descends = request.getSortOrder() == RangeRequest.SortOrder.DESCEND;
    int limit = request.getLimit() == 0 ? all.size() : (int) request.getLimit();
    return RangeResponse.newBuilder()
        .addAllKvs((descends ? all.reversed() : all).subList(0, limit))
        .setCount(all.size())
        .setMore(limit < all.size());
  }

  @Test
  void stalledReadersDoNotBlockOtherRanges() throws Exception {
    RangeRequest request = range("big/").setLimit(2).build();
    try (RawEtcd stalling = new RawEtcd(own.endpoint.url())) {
      for (int i = 0; i < 200; i++) {
        var call = stalling.channel.newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        call.sendMessage(request);
        call.halfClose();
      }
      eventually(() -> metric("apexkv_etcd_waiting_calls") > 0);
      assertEquals(2, client.kv.range(request).getKvsCount());
      assertEquals(KEYS, client.kv.range(range("big/").build()).getKvsCount());
    }
  }

  /** Each upload stops after 1 MB of its message, and the budget is 16 MiB. */
  @Test
  void unfinishedMessagesAreEvicted() throws Exception {
    try (Socket socket =
        new Socket(InetAddress.getLoopbackAddress(), URI.create(own.endpoint.url()).getPort())) {
      socket.setSoTimeout(50_000); // below the ping interval, which would keep the loop alive
      var codec =
          new EmbeddedChannel(
              Http2FrameCodecBuilder.forClient().build(),
              new Http2MultiplexHandler(new ChannelInboundHandlerAdapter()));
      List<String> errors = new ArrayList<>();
      for (int i = 0; i < 20; i++) {
        beginUpload(codec, errors);
      }

      while (errors.isEmpty()) {
        for (ByteBuf out = codec.flushOutbound().readOutbound();
            out != null;
            out = codec.readOutbound()) {
          out.readBytes(socket.getOutputStream(), out.readableBytes()).release();
        }
        codec.writeInbound(Unpooled.buffer().writeByte(socket.getInputStream().readNBytes(1)[0]));
      }
      assertEquals("etcdserver: too many requests", errors.getFirst());
      client.put("finished", VALUE);
    }
  }

  private static void beginUpload(EmbeddedChannel codec, List<String> errors) {
    var trailers =
        new SimpleChannelInboundHandler<Http2HeadersFrame>() {
          @Override
          protected void channelRead0(ChannelHandlerContext context, Http2HeadersFrame frame) {
            errors.add(String.valueOf(frame.headers().get("grpc-message")));
          }
        };
    var stream = new Http2StreamChannelBootstrap(codec).handler(trailers).open().getNow();
    var headers =
        new DefaultHttp2Headers().method("POST").scheme("http").path("/etcdserverpb.KV/Put");
    var _ =
        stream.write(new DefaultHttp2HeadersFrame(headers.set("content-type", "application/grpc")));
    ByteBuf part = Unpooled.buffer().writeByte(0).writeInt(1_100_000).writeZero(1_000_000);
    var _ = stream.writeAndFlush(new DefaultHttp2DataFrame(part));
  }

  @Test
  void aJsonListMayExceedTheMemory() throws Exception {
    String json =
        RawEtcd.post(
            own.endpoint.url() + "/v3/kv/range",
            "{\"key\":\"YmlnLw==\",\"range_end\":\"YmlnMA==\"}");
    RangeResponse.Builder parsed = RangeResponse.newBuilder();
    JsonFormat.parser().merge(json.substring("200 ".length()), parsed);
    assertTrue(client.kv.range(range("big/").build()).equals(parsed.build()));
  }

  @Test
  void theChunksOfARangeStreamMergeIntoTheRange() {
    for (var request :
        List.of(
            range("big/"),
            range("big/").setLimit(7),
            range("big/").setKeysOnly(true).setLimit(KEYS),
            range("big/").setCountOnly(true),
            range("big/").setRevision(3),
            range("none/"))) {
      assertTrue(client.kv.range(request.build()).equals(merged(request)), request::toString);
    }
    assertEquals(
        "UNIMPLEMENTED: RangeStream does not support revision filters",
        statusOf(() -> merged(range("big/").setMinModRevision(2))));
    assertEquals(
        "UNIMPLEMENTED: RangeStream does not support custom sort orders",
        statusOf(() -> merged(range("big/").setSortOrder(RangeRequest.SortOrder.DESCEND))));
  }

  private static RangeResponse merged(RangeRequest.Builder request) {
    RangeResponse.Builder all = RangeResponse.newBuilder();
    ClientCalls.blockingServerStreamingCall(
            client.channel, ProtocolExtensions.RANGE_STREAM, CallOptions.DEFAULT, request.build())
        .forEachRemaining(
            chunk -> {
              assertFalse(all.hasHeader(), "only the last chunk has a header");
              assertTrue(
                  all.getKvsCount() == 0 || chunk.getResponseRange().getKvsCount() > 0,
                  "the last key comes with the count");
              all.mergeFrom(chunk.getResponseRange());
            });
    return all.build();
  }

  @Test
  void requestsMayBeCompressedButNotOversized() {
    var put = PutRequest.newBuilder().setKey(bytes("zip"));
    var zipping = client.kv.withCompression("gzip");
    zipping.put(put.setValue(bytes(VALUE)).build());
    assertEquals(put.getValue(), client.kv.range(range("zip").build()).getKvs(0).getValue());
    put.setValue(bytes(VALUE.repeat(20)));
    for (var stub : List.of(client.kv, zipping)) {
      String status = statusOf(() -> stub.put(put.build()));
      assertTrue(status.startsWith("RESOURCE_EXHAUSTED: gRPC message exceeds"), status);
    }
  }

  @Test
  void aStreamOutlastsItsWindowAndManyCancelledNeighbours() throws Exception {
    try (RawWatches stream = client.watch(watching("w"))) {
      for (int i = 0; i < 300; i++) {
        client.watch(watching("w")).close();
        stream.create(watching("w").setRangeEnd(bytes("x".repeat(16_000))));
      }
      for (int i = 1; i <= 300; i++) {
        assertEquals(i, stream.next().getWatchId());
      }
    }
  }

  /** Private copies would take 50 MiB, and the budget is 16 MiB. */
  @Test
  void stalledStreamsShareTheirEventsAndMissNone() throws Exception {
    try (RawEtcd stalling = new RawEtcd(own.endpoint.url());
        RawWatches quick = client.watch(watching("stall/"))) {
      List<RawWatches> stalled = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        stalled.add(stalling.watch(watching("stall/")));
      }
      List<Long> revisions = new ArrayList<>();
      for (int i = 0; i <= 8; i++) {
        // gRPC prefetches one message. While it reads a large one, streams would resume one by one.
        revisions.add(client.put("stall/" + i, i == 0 ? "" : VALUE));
        assertEquals(revisions.getLast(), quick.next().getEvents(0).getKv().getModRevision());
        double unsent = metric("apexkv_etcd_unsent_bytes");
        assertTrue(unsent < 8 << 20, unsent + " bytes after event " + i);
      }
      for (RawWatches resumed : List.of(stalled.getFirst(), stalled.getLast())) {
        List<Long> seen = new ArrayList<>();
        while (seen.size() < revisions.size()) {
          resumed.next().getEventsList().forEach(event -> seen.add(event.getKv().getModRevision()));
        }
        assertEquals(revisions, seen);
      }
    }
  }

  @Test
  void aSharedEventIsOneLineOfJson() throws Exception {
    long revision = client.put("abc", VALUE);
    var watch = URI.create(own.endpoint.url() + "/v3/watch").toURL().openConnection();
    watch.setDoOutput(true);
    String request = "{\"create_request\":{\"key\":\"YWJj\",\"start_revision\":" + revision + "}}";
    watch.getOutputStream().write(bytes(request).toByteArray());
    try (var lines = new BufferedReader(new InputStreamReader(watch.getInputStream(), UTF_8))) {
      String line = lines.lines().skip(1).findFirst().orElseThrow();
      WatchResponse.Builder parsed = WatchResponse.newBuilder();
      JsonFormat.parser().merge(line.substring("{\"result\":".length(), line.length() - 1), parsed);
      assertEquals(revision, parsed.getHeader().getRevision());
      assertEquals(bytes(VALUE), parsed.getEvents(0).getKv().getValue());
    } finally {
      ((HttpURLConnection) watch).disconnect();
    }
  }

  @Test
  void idleStreamsAreChargedLittle() throws Exception {
    try (RawEtcd idle = new RawEtcd(own.endpoint.url())) {
      for (int i = 0; i < 200; i++) {
        var _ = idle.watch(watching("idle/" + i));
      }
      assertTrue(metric("apexkv_etcd_call_memory_bytes") < 200 * 2048);
    }
  }

  @Test
  void theEndpointKnowsTheElectionTimeout() {
    assertEquals(Duration.ofMillis(400), own.link.timeouts().election(), "that of RunningNode");
  }

  @Test
  void metadataMayBeLarge() throws Exception {
    String large = "x".repeat(48 << 10);
    Metadata metadata = new Metadata();
    metadata.put(Metadata.Key.of("trace", Metadata.ASCII_STRING_MARSHALLER), large);
    var kv = client.kv.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(metadata));
    assertEquals(0, kv.range(RawEtcd.range("none").build()).getCount());

    var version = URI.create(own.endpoint.url() + "/version").toURL().openConnection();
    version.setRequestProperty("Grpc-Metadata-Trace", large);
    assertEquals("HTTP/1.1 200 OK", version.getHeaderField(0));
  }

  @Test
  void probesAndMetricsShareThePort() throws Exception {
    assertEquals("200 ok", get("/livez"));
    assertEquals("200 [+]linearizable_read ok\nok", get("/readyz/linearizable_read?verbose"));
    assertEquals("200 {\"health\":\"true\",\"reason\":\"\"}", get("/health"));
    assertTrue(statusOf(() -> client.revoke(5)).startsWith("NOT_FOUND"));
    long revision = client.put("a", "");
    String metrics = get("/metrics");
    for (String line :
        List.of(
            "etcd_server_has_leader 1.0",
            "etcd_server_proposals_pending 0.0",
            "etcd_debugging_mvcc_current_revision " + revision,
            "grpc_server_handled_total{grpc_code=\"NotFound\",grpc_method=\"LeaseRevoke\","
                + "grpc_service=\"etcdserverpb.Lease\",grpc_type=\"unary\"} 1.0")) {
      assertTrue(metrics.contains(line), line);
    }
    for (String name : List.of("committed", "applied")) {
      String counter = "etcd_server_proposals_" + name + "_total";
      eventually(() -> metric(counter) >= revision); // each revision is a log entry
    }
  }
}
