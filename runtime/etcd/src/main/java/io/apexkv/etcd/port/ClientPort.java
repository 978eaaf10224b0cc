package io.apexkv.etcd.port;

import io.apexkv.admin.tls.EndpointTls;
import io.apexkv.etcd.gateway.ConnectionErrors;
import io.apexkv.etcd.gateway.Gateway;
import io.apexkv.etcd.gateway.ReceiveBudget;
import io.apexkv.etcd.gateway.SharedEvents;
import io.apexkv.etcd.service.EtcdCaller;
import io.apexkv.kernel.base.Nullable;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;

/** A listening socket that serves gRPC over HTTP/2, and the JSON gateway over HTTP/1.1 and 2. */
public final class ClientPort {

  /** How long a stopping port waits for calls in flight. */
  public static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(8);

  /** While the endpoint starts, HTTP/2 waits, so probes get HTTP/1.1. */
  private static final List<String> ALPN_PROTOCOLS = List.of("h2", "http/1.1");

  private static final int FIRST_BYTES_TIMEOUT_SECONDS = 120;

  final Gateway gateway;

  final SharedEvents sharedEvents =
      new SharedEvents(
          events ->
              GrpcWire.append(
                  ByteBufAllocator.DEFAULT.ioBuffer(events.getSerializedSize()), events),
          DefaultHttp2DataFrame::new);

  private final @Nullable EndpointTls tls;
  private final ChannelGroup http2Connections;
  private final Channel listener;

  /** For gRPC messages that are incomplete, or wait for their call to take them. */
  final ReceiveBudget messages;

  /**
   * Starts listening.
   *
   * @param maxMessageBytes the limit of {@link #messages}
   */
  public ClientPort(
      SocketAddress address,
      @Nullable EndpointTls tls,
      Gateway gateway,
      EventLoopGroup threads,
      long maxMessageBytes)
      throws IOException {
    messages = new ReceiveBudget(maxMessageBytes, GrpcStream::evict);
    this.tls = tls;

    this.gateway = gateway;
    http2Connections = new DefaultChannelGroup(threads.next(), /* stayClosed= */ true);
    ServerBootstrap bootstrap = new ServerBootstrap();
    if (address instanceof UnixDomainSocketAddress unix) {
      deleteStaleSocket(unix.getPath());
      bootstrap.channel(NioServerDomainSocketChannel.class);
    } else {
      bootstrap.channel(NioServerSocketChannel.class).childOption(ChannelOption.SO_KEEPALIVE, true);
    }
    ChannelFuture bound =
        bootstrap
            .group(threads)
            .childHandler(new ConnectionInitializer())
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new IOException(bound.cause());
    }
    listener = bound.channel();
  }

  /** A killed process leaves its socket behind. Any other kind of file stays. */
  private static void deleteStaleSocket(Path path) throws IOException {
    if (Files.exists(path) && Files.readAttributes(path, BasicFileAttributes.class).isOther()) {
      Files.delete(path);
    }
  }

  /** "host:port", or the path of a Unix socket. */
  public static String textOf(SocketAddress address) {
    return address instanceof InetSocketAddress tcp
        ? NetUtil.toSocketAddressString(tcp)
        : address.toString();
  }

  /** Only for a TCP port. */
  public InetSocketAddress address() {
    return (InetSocketAddress) listener.localAddress();
  }

  public String url() {
    return urlOf(listener);
  }

  /** Stops listening, and sends GOAWAY. An HTTP/2 connection closes after its last call. */
  public void refuseNewCalls() throws InterruptedException {
    listener.close().await();
    var _ = http2Connections.close();
  }

  /** Waits for the calls in flight, at most until a time of {@link System#nanoTime}. */
  public void drain(long deadlineNanos) throws InterruptedException {
    gateway.drain(deadlineNanos);
    http2Connections
        .newCloseFuture()
        .await(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
  }

  /** The client of a connection; null if its certificate has expired. */
  @Nullable
  EtcdCaller callerOf(Channel connection) {
    String subject =
        tls == null
            ? ""
            : tls.subjectOf(connection.pipeline().get(SslHandler.class).engine().getSession());
    boolean needsLogin = tls != null && tls.needsLogin(connection.remoteAddress());
    return subject == null
        ? null
        : new EtcdCaller(subject, urlOf(connection), false, "", needsLogin);
  }

  private String urlOf(Channel channel) {
    SocketAddress address = channel.localAddress();
    return (address instanceof UnixDomainSocketAddress ? "unix" : "http")
        + (tls == null ? "://" : "s://")
        + textOf(address);
  }

  private final class ConnectionInitializer extends ChannelInitializer<Channel> {

    @Override
    protected void initChannel(Channel connection) {
      if (tls != null) {
        // The released clients of a gateway port may need the JDK's other ciphers.
        SSLEngine engine =
            tls.newEngine(
                suite -> gateway.hasOwnPort() || Http2SecurityUtil.CIPHERS.contains(suite));
        if (!gateway.hasOwnPort()) {
          engine.setHandshakeApplicationProtocolSelector(
              (_, offered) ->
                  (gateway.isStarting() ? ALPN_PROTOCOLS.reversed() : ALPN_PROTOCOLS)
                      .stream().filter(offered::contains).findFirst().orElse(""));
        }
        connection.pipeline().addLast(new SslHandler(engine));
      }
      connection
          .pipeline()
          .addLast(
              new FlushRetry(),
              new ReadTimeoutHandler(FIRST_BYTES_TIMEOUT_SECONDS),
              new VersionDetector());
    }
  }

  /** Chooses the HTTP version by the first bytes: only HTTP/2's preface has the method PRI. */
  private final class VersionDetector extends ByteToMessageDecoder {

    private static final String PREFACE = "PRI ";
    private static final int MAX_HELD_BYTES = 128 << 10;

    private boolean isHeld;

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> unused) {
      if (in.readableBytes() < PREFACE.length()) {
        return;
      }
      Channel connection = context.channel();
      boolean isHttp2 =
          in.toString(in.readerIndex(), PREFACE.length(), StandardCharsets.US_ASCII)
              .equals(PREFACE);
      if (isHttp2 && gateway.policy().hasGrpc() && gateway.isStarting()) {
        hold(context, in);
        return;
      }
      context.pipeline().remove(ReadTimeoutHandler.class);
      if (isHttp2) {
        Http2Pipeline.install(connection, ClientPort.this);
        http2Connections.add(connection);
      } else {
        gateway.serve(
            connection,
            new HttpServerCodec(new HttpDecoderConfig().setMaxHeaderSize(Gateway.MAX_HEADER_BYTES)),
            () -> callerOf(connection));
      }
      context.pipeline().remove(this);
    }

    /** Without the server's preface, a gRPC client sends its calls to other members. */
    private void hold(ChannelHandlerContext context, ByteBuf in) {
      if (in.readableBytes() > MAX_HELD_BYTES) {
        var _ = context.close();
      } else if (!isHeld) {
        isHeld = true;
        gateway.afterStart(context.channel(), () -> resume(context));
      }
    }

    private void resume(ChannelHandlerContext context) {
      ChannelHandlerContext previous = context.pipeline().context(ReadTimeoutHandler.class);
      if (previous != null) { // else more bytes have resumed the connection
        previous.fireChannelRead(Unpooled.EMPTY_BUFFER).fireChannelReadComplete();
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      ConnectionErrors.log(cause);
      var _ = context.close();
    }
  }
}
