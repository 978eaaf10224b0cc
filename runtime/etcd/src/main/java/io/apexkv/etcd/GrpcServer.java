package io.apexkv.etcd;

import com.google.protobuf.Message;
import io.apexkv.admin.tls.EndpointTls;
import io.apexkv.etcd.service.EtcdCaller;
import io.apexkv.etcd.service.EtcdServices;
import io.apexkv.kernel.base.Nullable;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSession;

/** Serves the etcd services over gRPC. Unknown methods get UNIMPLEMENTED. */
final class GrpcServer {

  /** Above the request size limit, as in etcd, so most oversized requests get etcd's own error. */
  private static final int MAX_MESSAGE_BYTES = 2 << 20;

  /**
   * A fixed flow-control window, because auto-tuning costs a ping for nearly each small request.
   */
  private static final int WINDOW_BYTES = 2 << 20;

  private static final long PING_SECONDS = 60;
  private static final long DRAIN_SECONDS = 8;

  /** Missing if the connection's certificate is refused. */
  private static final Attributes.Key<EtcdCaller> CALLER = Attributes.Key.create("caller");

  private static final Metadata.Key<String> HAS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  private final @Nullable EndpointTls tls;
  private final EtcdServices services;
  private final Server server;

  GrpcServer(
      InetSocketAddress address,
      @Nullable EndpointTls tls,
      EtcdServices services,
      EventLoopGroup threads)
      throws IOException {
    GrpcLog.install();
    this.tls = tls;
    this.services = services;
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(address)
            .channelType(NioServerSocketChannel.class)
            .bossEventLoopGroup(threads)
            .workerEventLoopGroup(threads)
            .directExecutor()
            .maxInboundMessageSize(MAX_MESSAGE_BYTES)
            .flowControlWindow(WINDOW_BYTES)
            .keepAliveTime(PING_SECONDS, TimeUnit.SECONDS)
            // etcd's clients ping far more often than gRPC allows by default, also when idle.
            .permitKeepAliveTime(1, TimeUnit.SECONDS)
            .permitKeepAliveWithoutCalls(true)
            .addTransportFilter(new CallerFilter());
    if (tls != null) {
      builder.sslContext(new ReloadingSslContext(tls));
    }
    Map<String, ServerServiceDefinition.Builder> byName = new TreeMap<>();
    for (var method : services.methods()) {
      add(
          byName.computeIfAbsent(method.getServiceName(), ServerServiceDefinition::builder),
          method);
    }
    byName.values().forEach(service -> builder.addService(service.build()));
    server = builder.build().start();
  }

  String url() {
    return urlOf(server.getListenSockets().getFirst());
  }

  void refuseNewCalls() {
    server.shutdown();
  }

  void drain() throws InterruptedException {
    server.awaitTermination(DRAIN_SECONDS, TimeUnit.SECONDS);
    server.shutdownNow();
  }

  private String urlOf(SocketAddress address) {
    return (tls == null ? "http://" : "https://")
        + NetUtil.toSocketAddressString((InetSocketAddress) address);
  }

  private <Q extends Message, R extends Message> void add(
      ServerServiceDefinition.Builder service, MethodDescriptor<Q, R> method) {
    service.addMethod(method, this::start);
  }

  private <Q extends Message, R extends Message> ServerCall.Listener<Q> start(
      ServerCall<Q, R> call, Metadata headers) {
    EtcdCaller caller = call.getAttributes().get(CALLER);
    if (caller == null) {
      call.close(
          Status.UNAUTHENTICATED.withDescription("apexkv: the client certificate has expired"),
          new Metadata());
      return new ServerCall.Listener<>() {};
    }
    return GrpcCallAdapter.start(
        services, call, "true".equals(headers.get(HAS_LEADER)) ? caller.needingLeader() : caller);
  }

  /** Identifies the caller once per connection. */
  private final class CallerFilter extends ServerTransportFilter {

    @Override
    public Attributes transportReady(Attributes connection) {
      SSLSession session = connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
      String subject = tls == null ? "" : tls.subjectOf(Objects.requireNonNull(session));
      String url = urlOf(Objects.requireNonNull(connection.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR)));
      return subject == null
          ? connection
          : connection.toBuilder().set(CALLER, new EtcdCaller(subject, url, false)).build();
    }
  }
}
