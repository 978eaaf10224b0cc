package io.apexkv.etcd.gateway;

import io.apexkv.admin.tls.EndpointTls;
import io.apexkv.etcd.service.EtcdCaller;
import io.apexkv.etcd.service.EtcdServices;
import io.apexkv.kernel.base.Nullable;
import io.grpc.Status;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpServerExpectContinueHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;

/** Serves the etcd services as JSON over HTTP/1.1, like etcd's gRPC gateway. */
public final class GatewayServer {

  /**
   * @param urls the advertised URLs of all gateways; if empty, each client gets the URL it used
   * @param memoryBytes the limit for all partially received request bodies
   */
  public record Settings(InetSocketAddress address, List<String> urls, long memoryBytes) {}

  private static final int MAX_CONNECTIONS = 8192;
  private static final int IDLE_SECONDS = 120;
  private static final int DRAIN_SECONDS = 5;

  final EtcdServices services;
  final Settings settings;

  /** A permit for each byte. */
  final Semaphore bodyBytes;

  /** A connection holds a permit while it has a call, so that a stop can wait for all. */
  final Semaphore calls = new Semaphore(MAX_CONNECTIONS);

  private final Semaphore connections = new Semaphore(MAX_CONNECTIONS);
  private final @Nullable EndpointTls tls;
  private final Channel listener;

  /**
   * Starts listening.
   *
   * @param thread the services' event loop
   */
  public GatewayServer(
      Settings settings, @Nullable EndpointTls tls, EtcdServices services, EventLoop thread)
      throws IOException {
    this.settings = settings;
    this.tls = tls;
    this.services = services;
    bodyBytes = new Semaphore(Math.clamp(settings.memoryBytes(), 0, Integer.MAX_VALUE));
    ChannelFuture bound =
        new ServerBootstrap()
            .group(thread)
            .channel(NioServerSocketChannel.class)
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .childHandler(new ConnectionInitializer())
            .bind(settings.address())
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new IOException(bound.cause());
    }
    listener = bound.channel();
  }

  public String url() {
    return urlOf(listener, "");
  }

  /** Takes no more connections, and gives the calls a few seconds. */
  public void drain() throws InterruptedException {
    listener.close().await();
    boolean unusedInTime = calls.tryAcquire(MAX_CONNECTIONS, DRAIN_SECONDS, TimeUnit.SECONDS);
  }

  /** Who has sent a request. Throws if its certificate has expired. */
  EtcdCaller callerOf(Channel connection, HttpRequest request) {
    String subject =
        tls == null
            ? ""
            : tls.subjectOf(connection.pipeline().get(SslHandler.class).engine().getSession());
    if (subject == null) {
      throw GatewayErrors.refusal(Status.UNAUTHENTICATED, "the client certificate has expired");
    }
    return new EtcdCaller(
        subject,
        urlOf(connection, request.headers().get(HttpHeaderNames.HOST, "")),
        request.headers().contains("Grpc-Metadata-Hasleader", "true", false));
  }

  /** Prefers the Host header, which also works behind port forwarding and for TLS verification. */
  private String urlOf(Channel channel, String host) {
    return (tls == null ? "http://" : "https://")
        + (host.isEmpty()
            ? NetUtil.toSocketAddressString((InetSocketAddress) channel.localAddress())
            : host);
  }

  private final class ConnectionInitializer extends ChannelInitializer<Channel> {

    @Override
    protected void initChannel(Channel connection) {
      if (!connections.tryAcquire()) {
        var unusedClose = connection.close();
        return;
      }
      connection.closeFuture().addListener(_ -> connections.release());
      connection.pipeline().addLast(new IdleStateHandler(0, 0, IDLE_SECONDS));
      if (tls != null) {
        SSLEngine engine = tls.context().createSSLEngine();
        engine.setUseClientMode(false);
        engine.setNeedClientAuth(tls.requiresClientCertificate());
        engine.setEnabledProtocols(new String[] {"TLSv1.3", "TLSv1.2"});
        connection.pipeline().addLast(new SslHandler(engine));
      }
      connection
          .pipeline()
          .addLast(
              new HttpServerCodec(),
              new HttpServerExpectContinueHandler(),
              new GatewayConnection(GatewayServer.this));
    }
  }
}
