package io.apexkv.etcd.gateway;

import io.apexkv.etcd.service.InboundStream;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http2.Http2StreamChannel;
import java.util.function.LongConsumer;

/** The HTTP response to one gateway request: a JSON object, or a stream of JSON lines. */
final class GatewayResponse {

  final HttpRequest request;
  final Channel channel;

  /** Called when the connection becomes writable again. */
  Runnable onReady = () -> {};

  /** Called once, when the response is fully written or the client has disconnected. */
  Runnable onComplete = () -> {};

  /** The web pages that may read the response (CORS); empty for none. */
  String allowedOrigin = "";

  // Called with the memory of each line, when it enters and leaves the send buffer.
  LongConsumer onBuffered = _ -> {};
  LongConsumer onDrained = _ -> {};

  private final boolean isChunked;
  private CharSequence contentType = HttpHeaderValues.APPLICATION_JSON;
  private boolean isLast;
  private boolean hasBegun;
  private boolean isComplete;

  GatewayResponse(Channel channel, HttpRequest request) {
    this.channel = channel;
    this.request = request;
    isChunked = request.protocolVersion().equals(HttpVersion.HTTP_1_1);
    isLast = !isChunked || !HttpUtil.isKeepAlive(request);
  }

  boolean isReady() {
    return channel.isWritable();
  }

  /** Whether the connection is free for another request. */
  boolean allowsNext() {
    return isComplete && !isLast;
  }

  /** Closes the connection after this response. */
  void disableKeepAlive() {
    isLast = true;
  }

  /** Queues an action on the event loop, so that it does not re-enter the services. */
  void later(Runnable action) {
    channel.eventLoop().execute(action);
  }

  void fail(Status status) {
    sendFull(GatewayErrors.httpStatus(status), GatewayErrors.body(status));
  }

  void sendText(HttpResponseStatus status, String type, String text) {
    contentType = type;
    sendFull(status, text);
  }

  void sendFull(HttpResponseStatus status, String json) {
    ByteBuf bytes = bytesOf(json);
    HttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, status);
    HttpUtil.setContentLength(response, bytes.readableBytes());
    if (request.method().equals(HttpMethod.HEAD)) {
      bytes.clear(); // only the codec of HTTP/1.1 would drop the body
    }
    var _ = channel.write(withHeaders(response));
    endWith(new DefaultLastHttpContent(writeLeading(bytes)));
  }

  private ByteBuf writeLeading(ByteBuf bytes) {
    return SliceWriter.writeLeading(
        channel, bytes, DefaultHttpContent::new, () -> onDrained.accept(0));
  }

  /** Only the status of the first line is sent. */
  void line(HttpResponseStatus status, String json) {
    begin(status);
    linePart(json + "\n");
  }

  /** Begins a line of this size, with its newline, that the caller writes in parts. */
  void beginLine(long bytes) {
    begin(HttpResponseStatus.OK);
    if (isChunked && !(channel instanceof Http2StreamChannel)) {
      var _ = channel.write(new ChunkJoiner.Chunk(bytes));
    }
  }

  void linePart(String text) {
    ByteBuf bytes = bytesOf(text);
    long charged = (long) bytes.readableBytes() + InboundStream.WRITE_OVERHEAD_BYTES;
    onBuffered.accept(charged);
    write(new DefaultHttpContent(bytes)).addListener(_ -> onDrained.accept(charged));
  }

  /** Sends a part of a successful response. */
  void part(String text) {
    begin(HttpResponseStatus.OK);
    var _ = write(new DefaultHttpContent(writeLeading(bytesOf(text))));
  }

  /** Fails a response whose status has been sent. */
  void abort() {
    ConnectionErrors.abort(channel);
  }

  void endLines() {
    begin(HttpResponseStatus.OK);
    endWith(LastHttpContent.EMPTY_LAST_CONTENT);
  }

  void markComplete() {
    if (!isComplete) {
      isComplete = true;
      onComplete.run();
    }
  }

  private void begin(HttpResponseStatus status) {
    if (!hasBegun) {
      hasBegun = true;
      HttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, status);
      HttpUtil.setTransferEncodingChunked(head, isChunked);
      var _ = write(withHeaders(head));
    }
  }

  private HttpResponse withHeaders(HttpResponse response) {
    response
        .headers()
        .set(HttpHeaderNames.CONTENT_TYPE, contentType)
        .set(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_STORE)
        .set("x-content-type-options", "nosniff");
    if (!allowedOrigin.isEmpty()) {
      response
          .headers()
          .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN, allowedOrigin)
          .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_METHODS, "GET, POST, OPTIONS")
          .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_HEADERS, "accept, authorization, content-type");
    }
    HttpUtil.setKeepAlive(response, !isLast);
    return response;
  }

  private ChannelFuture write(HttpObject part) {
    return channel.writeAndFlush(part).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
  }

  private void endWith(HttpObject part) {
    // The listeners come first: on another thread, they might run after the next request.
    ChannelPromise written =
        channel
            .newPromise()
            .addListener(_ -> markComplete())
            .addListener(
                isLast ? ChannelFutureListener.CLOSE : ChannelFutureListener.CLOSE_ON_FAILURE);
    var _ = channel.writeAndFlush(part, written);
  }

  private ByteBuf bytesOf(String text) {
    return bytesOf(channel.alloc(), text);
  }

  static ByteBuf bytesOf(ByteBufAllocator buffers, String text) {
    int length = ByteBufUtil.utf8Bytes(text);
    ByteBuf bytes = buffers.buffer(length);
    ByteBufUtil.reserveAndWriteUtf8(bytes, text, length);
    return bytes;
  }
}
