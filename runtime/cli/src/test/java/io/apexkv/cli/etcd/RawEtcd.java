package io.apexkv.cli.etcd;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.DeleteRangeResponse;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;

/** A client that sends exactly what a test says, and never retries. */
final class RawEtcd implements AutoCloseable {

  final ManagedChannel channel;
  final KVGrpc.KVBlockingStub kv;
  final LeaseGrpc.LeaseBlockingStub leases;

  /** Later calls send it, unless it is empty. */
  volatile String token = "";

  RawEtcd(String url) {
    this(url, InsecureChannelCredentials.create());
  }

  RawEtcd(String url, ChannelCredentials credentials) {
    channel =
        NettyChannelBuilder.forAddress(
                new InetSocketAddress(
                    InetAddress.getLoopbackAddress().getHostAddress(), URI.create(url).getPort()),
                credentials)
            .flowControlWindow(256 << 10)
            .maxInboundMessageSize(64 << 20)
            .disableRetry()
            .intercept(
                new ClientInterceptor() {
                  @Override
                  public <Q, R> ClientCall<Q, R> interceptCall(
                      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                    Metadata header = new Metadata();
                    if (!token.isEmpty()) {
                      header.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
                    }
                    return MetadataUtils.newAttachHeadersInterceptor(header)
                        .interceptCall(method, options, next);
                  }
                })
            .build();
    kv = KVGrpc.newBlockingStub(channel);
    leases = LeaseGrpc.newBlockingStub(channel);
  }

  static ByteString bytes(String text) {
    return ByteString.copyFrom(text, StandardCharsets.ISO_8859_1);
  }

  static RangeRequest.Builder range(String prefix) {
    return RangeRequest.newBuilder().setKey(bytes(prefix)).setRangeEnd(bytes(prefix + "~"));
  }

  static WatchCreateRequest.Builder watching(String prefix) {
    return WatchCreateRequest.newBuilder().setKey(bytes(prefix)).setRangeEnd(bytes(prefix + "~"));
  }

  /** "OK", or the code and the text of the error. */
  static String statusOf(Runnable call) {
    try {
      call.run();
      return "OK";
    } catch (StatusRuntimeException refused) {
      return String.valueOf(refused.getMessage());
    }
  }

  /** The HTTP status and the body. */
  static String get(String url) throws Exception {
    return http(HttpRequest.newBuilder(URI.create(url)));
  }

  static String post(String url, String body) throws Exception {
    return http(
        HttpRequest.newBuilder(URI.create(url)).POST(HttpRequest.BodyPublishers.ofString(body)));
  }

  static String post(String url, String body, String token) throws Exception {
    return http(
        HttpRequest.newBuilder(URI.create(url))
            .header("Authorization", token)
            .POST(HttpRequest.BodyPublishers.ofString(body)));
  }

  private static String http(HttpRequest.Builder request) throws Exception {
    try (HttpClient http = HttpClient.newHttpClient()) {
      var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
      return response.statusCode() + " " + response.body().strip();
    }
  }

  /** The test's timeout bounds this. */
  static void eventually(Callable<Boolean> holds) throws Exception {
    while (!holds.call()) {
      Thread.sleep(10);
    }
  }

  /** Returns the revision. */
  long put(String key, String value) {
    return kv.put(PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build())
        .getHeader()
        .getRevision();
  }

  long count(String prefix) {
    return kv.range(range(prefix).setCountOnly(true).build()).getCount();
  }

  DeleteRangeResponse delete(String prefix, boolean withPrevious) {
    return kv.deleteRange(
        DeleteRangeRequest.newBuilder()
            .setKey(bytes(prefix))
            .setRangeEnd(bytes(prefix + "~"))
            .setPrevKv(withPrevious)
            .build());
  }

  long grant() {
    return leases.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(3600).build()).getID();
  }

  void revoke(long lease) {
    leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
  }

  /** Also for a stream that gives one reply to one request. */
  <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
    return ClientCalls.blockingUnaryCall(channel, method, CallOptions.DEFAULT, request);
  }

  /** Gets a new token, or throws and keeps the old one. */
  void logIn(String user, String password) {
    token =
        call(
                AuthGrpc.getAuthenticateMethod(),
                AuthenticateRequest.newBuilder().setName(user).setPassword(password).build())
            .getToken();
  }

  /** A new stream with one created watch. */
  RawWatches watch(WatchCreateRequest.Builder request) throws Exception {
    RawWatches stream = new RawWatches(channel);
    stream.create(request);
    WatchResponse created = stream.next();
    assertTrue(created.getCreated() && !created.getCanceled(), created::toString);
    return stream;
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
