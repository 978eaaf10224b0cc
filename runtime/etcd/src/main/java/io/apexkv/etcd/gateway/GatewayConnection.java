package io.apexkv.etcd.gateway;

import io.apexkv.kernel.base.Nullable;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.timeout.IdleStateEvent;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the requests of one connection, one at a time, and bounds what they take. */
final class GatewayConnection extends SimpleChannelInboundHandler<HttpObject> {

  private static final Logger LOG = LoggerFactory.getLogger(GatewayConnection.class);

  /** Room for the longest request in base64, so that a longer one gets etcd's own error. */
  private static final int MOST_BODY_BYTES = 3 << 20;

  /**
   * Bodies of this size are not counted, so that large ones never keep a lease from its renewal.
   */
  private static final int FREE_BYTES = 1024;

  private static final int BODY_SECONDS = 30;

  private final GatewayPort port;

  /** Of the last request. */
  private @Nullable GatewayAnswer answer;

  // Of the request that has not come whole.
  private ByteArrayOutputStream body = new ByteArrayOutputStream();
  private int countedBytes;
  private @Nullable Status refusal;
  private @Nullable Future<?> deadline;

  GatewayConnection(GatewayPort port) {
    this.port = port;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
    if (part instanceof HttpRequest request) {
      begin(context.channel(), request);
    }
    GatewayAnswer pending = answer;
    if (pending == null || deadline == null) {
      return;
    }
    if (part.decoderResult().isFailure()) {
      forgetRequest();
      pending.makeLast();
      pending.fail(
          GatewayErrors.own(Status.INVALID_ARGUMENT, "expected HTTP/1.1; gRPC has another port"));
    } else if (part instanceof HttpContent content) {
      add(content.content());
      if (content instanceof LastHttpContent) {
        serve(context.channel(), pending);
      }
    }
  }

  private void begin(Channel channel, HttpRequest request) {
    if (answer != null && !answer.allowsNext()) {
      // Requests are not pipelined: a queue would have to stop reading, and miss a caller's end.
      hangUp(channel);
      return;
    }
    answer = new GatewayAnswer(channel, request);
    deadline = channel.eventLoop().schedule(() -> hangUp(channel), BODY_SECONDS, TimeUnit.SECONDS);
  }

  /**
   * A refused body is read to its end, because a caller that still writes would miss the answer.
   */
  private void add(ByteBuf piece) {
    if (refusal != null) {
      return;
    }
    int bytes = body.size() + piece.readableBytes();
    int more = Math.max(0, bytes - FREE_BYTES) - countedBytes;
    if (bytes <= MOST_BODY_BYTES && port.bodyBytes.tryAcquire(more)) {
      countedBytes += more;
      body.writeBytes(ByteBufUtil.getBytes(piece));
    } else {
      refusal = bytes > MOST_BODY_BYTES ? GatewayErrors.TOO_LARGE : GatewayErrors.TOO_MANY_REQUESTS;
      dropBody();
    }
  }

  private void serve(Channel channel, GatewayAnswer pending) {
    String text = body.toString(StandardCharsets.UTF_8);
    Status refused = refusal;
    forgetRequest();
    if (refused != null) {
      pending.fail(refused);
      return;
    }
    try {
      new GatewayRoutes(port, port.callerOf(channel, pending.request), pending).serve(text);
    } catch (StatusRuntimeException invalid) {
      pending.fail(invalid.getStatus());
    }
  }

  private static void hangUp(Channel channel) {
    var unusedClose = channel.close();
  }

  private void dropBody() {
    port.bodyBytes.release(countedBytes);
    countedBytes = 0;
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
        && (answer == null || answer.allowsNext() || !answer.isReady())) {
      hangUp(context.channel());
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    forgetRequest();
    if (answer != null) {
      answer.markOver();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (!(cause instanceof IOException || cause.getCause() instanceof IOException)) {
      LOG.error("a request has failed; this is a bug in ApexKV, please report it", cause);
    }
    hangUp(context.channel());
  }
}
