package io.apexkv.etcd.gateway;

import io.apexkv.etcd.service.EtcdCaller;
import io.apexkv.kernel.base.Nullable;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.timeout.IdleStateEvent;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Reads the HTTP requests of one gateway connection serially, with memory and time limits. */
final class GatewayConnection extends SimpleChannelInboundHandler<HttpObject> {

  /** Fits the largest request in base64, so that a larger request gets etcd's own error. */
  private static final int MAX_BODY_BYTES = 3 << 20;

  /**
   * Bodies up to this size bypass the memory limit, so large ones never block lease keep-alives.
   */
  private static final int UNCOUNTED_BYTES = 1024;

  /** The longest silence within a body. */
  private static final int BODY_TIMEOUT_SECONDS = 30;

  private final Gateway gateway;
  private final Supplier<@Nullable EtcdCaller> client;
  private final Http1HeaderMeter meter;
  private final SliceWriter writer;

  /** The response to the latest request. */
  private @Nullable GatewayResponse answer;

  // The state of the partially received request.
  private ByteArrayOutputStream body = new ByteArrayOutputStream();
  private boolean isCharged;
  private @Nullable Status refusal;
  private @Nullable Future<?> deadline;

  GatewayConnection(
      Gateway gateway,
      Supplier<@Nullable EtcdCaller> client,
      Http1HeaderMeter meter,
      SliceWriter writer) {
    this.meter = meter;
    this.writer = writer;
    this.client = client;
    this.gateway = gateway;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
    meter.decoded();
    if (part instanceof HttpRequest request) {
      begin(context.channel(), request);
    }
    GatewayResponse pending = answer;
    if (pending == null || deadline == null) {
      return;
    }
    if (part.decoderResult().isFailure()) {
      forgetRequest();
      pending.disableKeepAlive();
      pending.fail(GatewayErrors.own(Status.INVALID_ARGUMENT, "expected HTTP/1.1 or HTTP/2"));
    } else if (part instanceof HttpContent content) {
      if (refusal == null) {
        awaitBody(context.channel());
      }
      add(context.channel(), content.content());
      if (content instanceof LastHttpContent
          && gateway.isStarting()
          && !GatewayRoutes.isProbe(pending.request.uri())) {
        gateway.afterStart(context.channel(), () -> serve(pending));
      } else if (content instanceof LastHttpContent) {
        serve(pending);
      }
    }
  }

  private void begin(Channel channel, HttpRequest request) {
    if (answer != null && !answer.allowsNext()) {
      // No pipelining: a full queue would have to stop reading, and would miss a disconnect.
      disconnect(channel);
      return;
    }
    answer = new GatewayResponse(channel, request);
    awaitBody(channel);
  }

  private void awaitBody(Channel channel) {
    if (deadline != null) {
      deadline.cancel(false);
    }
    deadline =
        channel
            .eventLoop()
            .schedule(() -> disconnect(channel), BODY_TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  /**
   * A refused body is read until its deadline, because a caller that still writes would miss the
   * answer.
   */
  private void add(Channel channel, ByteBuf piece) {
    if (body.size() + piece.readableBytes() > MAX_BODY_BYTES) {
      refusal = GatewayErrors.TOO_LARGE;
      dropBody();
    } else if (refusal == null) {
      body.writeBytes(ByteBufUtil.getBytes(piece));
      if (body.size() > UNCOUNTED_BYTES) {
        isCharged = true;
        gateway.bodies.charge(channel, body.size());
      }
    }
  }

  /** Drops the incomplete body of a channel, and refuses its request. Thread-safe. */
  static void evict(Channel channel) {
    GatewayConnection connection = channel.pipeline().get(GatewayConnection.class);
    channel
        .eventLoop()
        .execute(
            () -> {
              if (connection != null && connection.isCharged) {
                connection.refusal = GatewayErrors.TOO_MANY_REQUESTS;
                connection.dropBody();
              }
            });
  }

  private void serve(GatewayResponse pending) {
    String text = body.toString(StandardCharsets.UTF_8);
    Status refused = refusal;
    forgetRequest();
    if (refused != null) {
      pending.fail(refused);
      return;
    }
    try {
      new GatewayRoutes(gateway, callerOf(pending.request), pending).serve(text);
    } catch (StatusRuntimeException invalid) {
      pending.fail(invalid.getStatus());
    }
  }

  /** Prefers the Host header, which also works behind port forwarding and for TLS verification. */
  private EtcdCaller callerOf(HttpRequest request) {
    EtcdCaller caller = client.get();
    if (caller == null) {
      throw EtcdCaller.EXPIRED.asRuntimeException();
    }
    String host = request.headers().get(HttpHeaderNames.HOST, "");
    String url = caller.url();
    // At etcd's gateway, a certificate without a common name is anonymous, and is told to log in.
    String subject = caller.subject().contains("CN=") ? caller.subject() : "";
    return new EtcdCaller(
        subject,
        host.isEmpty() ? url : url.substring(0, url.indexOf("//")) + "//" + host,
        request.headers().contains("Grpc-Metadata-Hasleader", "true", false),
        Stream.of("Grpc-Metadata-Token", "Authorization", "Grpc-Metadata-Authorization")
            .map(request.headers()::get)
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(""),
        caller.needsLogin());
  }

  private static void disconnect(Channel channel) {
    var unusedClose = channel.close();
  }

  private void dropBody() {
    if (isCharged && answer != null) {
      isCharged = false;
      gateway.bodies.charge(answer.channel, 0);
    }
    body = new ByteArrayOutputStream();
  }

  private void forgetRequest() {
    dropBody();
    refusal = null;
    if (deadline != null) {
      deadline.cancel(false);
      deadline = null;
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (answer != null && context.channel().isWritable()) {
      answer.onReady.run();
    }
  }

  /** A watch or a lock may be silent for any time, unless its caller does not read. */
  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof IdleStateEvent
        && (answer == null || answer.allowsNext() || !answer.isReady() || !writer.isIdle())) {
      disconnect(context.channel());
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    forgetRequest();
    if (answer != null) {
      answer.markComplete();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    ConnectionErrors.log(cause);
    disconnect(context.channel());
  }
}
