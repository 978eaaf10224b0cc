package io.apexkv.etcd.gateway;

import io.apexkv.etcd.service.EtcdCaller;
import io.apexkv.etcd.service.EtcdServices;
import io.apexkv.kernel.base.Nullable;
import io.etcd.jetcd.api.WatchResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerExpectContinueHandler;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.handler.timeout.IdleStateHandler;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Serves the etcd services as JSON, like etcd's gRPC gateway, with probes and metrics. */
public final class Gateway {

  /** The limit for a request's headers, and so for gRPC's metadata. */
  public static final int MAX_HEADER_BYTES = 64 << 10;

  /** Of HTTP/1.1 connections and HTTP/2 streams together: one for each 32 KiB of heap. */
  private static final int MAX_CHANNELS =
      Math.clamp(Runtime.getRuntime().maxMemory() / (32 << 10), 8192, 1 << 20);

  private static final int IDLE_SECONDS = 120;

  private static final int START_POLL_MILLIS = 50;

  /** Yields null until the endpoint serves. */
  private final Supplier<@Nullable EtcdServices> services;

  /** Whether the event loop of the endpoint's node runs. */
  final BooleanSupplier isLive;

  /** The member list's URLs on a separate gateway port; null on the client port. */
  final @Nullable List<String> urls;

  /** For partially received request bodies. */
  final ReceiveBudget bodies;

  /** A channel holds a permit while it has a call, so that a stop can wait for all. */
  final Semaphore calls = new Semaphore(MAX_CHANNELS);

  final SharedEvents sharedEvents = new SharedEvents(Gateway::endOfLine, DefaultHttpContent::new);

  private final ReceiveBudget headers =
      new ReceiveBudget(Runtime.getRuntime().maxMemory() / 32, ConnectionErrors::abort);

  private final Semaphore channels = new Semaphore(MAX_CHANNELS);

  private final PortPolicy policy;

  public Gateway(
      Supplier<@Nullable EtcdServices> services,
      BooleanSupplier isLive,
      @Nullable List<String> urls,
      long maxBodyBytes,
      PortPolicy policy) {
    this.policy = policy;
    this.services = services;
    this.isLive = isLive;
    this.urls = urls;
    bodies = new ReceiveBudget(maxBodyBytes, GatewayConnection::evict);
  }

  /** Whether the endpoint still waits for its first leader, and answers only probes. */
  public boolean isStarting() {
    return services.get() == null;
  }

  public EtcdServices services() {
    return Objects.requireNonNull(services.get());
  }

  /** Runs an action once the endpoint serves, unless the channel closes first. */
  public void afterStart(Channel channel, Runnable action) {
    if (channel.isActive() && isStarting()) {
      var _ =
          channel
              .eventLoop()
              .schedule(
                  () -> afterStart(channel, action), START_POLL_MILLIS, TimeUnit.MILLISECONDS);
    } else if (channel.isActive()) {
      action.run();
    }
  }

  /** The rest of a watch response's line, from the comma before its events. */
  private static ByteBuf endOfLine(WatchResponse events) {
    return GatewayResponse.bytesOf(
        ByteBufAllocator.DEFAULT, "," + GatewayJson.of(events).substring(1) + "}\n");
  }

  public ReceiveBudget headers() {
    return headers;
  }

  public PortPolicy policy() {
    return policy;
  }

  public boolean hasOwnPort() {
    return urls != null;
  }

  /**
   * Serves an HTTP/1.1 connection or an HTTP/2 stream.
   *
   * @param client yields null once the client's certificate has expired
   */
  public void serve(Channel channel, ChannelHandler codec, Supplier<@Nullable EtcdCaller> client) {
    if (!channels.tryAcquire()) {
      var _ = channel.close();
      return;
    }
    channel.closeFuture().addListener(_ -> channels.release());
    channel.pipeline().addLast(new IdleStateHandler(0, 0, IDLE_SECONDS));
    Http1HeaderMeter meter = new Http1HeaderMeter(headers);
    if (!(channel instanceof Http2StreamChannel)) {
      channel.pipeline().addLast(meter);
    }
    SliceWriter writer = new SliceWriter();
    channel
        .pipeline()
        .addLast(
            codec,
            new ContinueHandler(),
            new ChunkJoiner(codec),
            writer,
            new GatewayConnection(this, client, meter, writer));
  }

  /** Waits for the calls in flight, at most until a time of {@link System#nanoTime}. */
  public void drain(long deadlineNanos) throws InterruptedException {
    boolean _ =
        calls.tryAcquire(MAX_CHANNELS, deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
  }

  /** Netty's own 100 (Continue) has a Content-Length, which HTTP/2 clients reject. */
  private static final class ContinueHandler extends HttpServerExpectContinueHandler {
    @Override
    protected HttpResponse acceptMessage(HttpRequest request) {
      return new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE);
    }
  }
}
