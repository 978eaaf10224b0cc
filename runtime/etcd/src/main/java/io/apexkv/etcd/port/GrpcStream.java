package io.apexkv.etcd.port;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.apexkv.etcd.gateway.ConnectionErrors;
import io.apexkv.etcd.gateway.ReceiveBudget;
import io.apexkv.etcd.gateway.SharedEvents;
import io.apexkv.etcd.gateway.SliceWriter;
import io.apexkv.etcd.service.EtcdCaller;
import io.apexkv.etcd.service.InboundStream;
import io.apexkv.etcd.service.OutboundStream;
import io.apexkv.etcd.service.ReplyParts;
import io.apexkv.kernel.base.Nullable;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.DefaultHttp2ResetFrame;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.handler.codec.http2.Http2StreamChannelOption;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * Adapts one HTTP/2 stream to a call of the etcd services. Requests are read on the stream's event
 * loop, and responses are encoded on the services' thread.
 */
final class GrpcStream<Q extends Message, R extends Message> extends ChannelInboundHandlerAdapter
    implements OutboundStream<R> {

  private static final Status EVICTED =
      Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: too many requests");

  private final Channel stream;
  private final MethodDescriptor<Q, R> method;
  private final InboundStream<Q> inbound;
  private final SharedEvents sharedEvents;
  private final ReceiveBudget budget;

  // The state of the stream's event loop.
  private ByteBuf received = Unpooled.EMPTY_BUFFER;
  private boolean isCharged;
  private boolean wantsRequest;
  private boolean hasReceivedAll;
  private boolean isDoneReading;

  /** Set on the stream's event loop, before the request is delivered. */
  private volatile @Nullable ScheduledFuture<?> deadline;

  // The state of the services' thread.
  private boolean hasSentHeaders;
  private final List<R> batch = new ArrayList<>();
  private int batchBytes;

  private GrpcStream(
      Channel stream, MethodDescriptor<Q, R> method, ClientPort port, EtcdCaller caller) {
    sharedEvents = port.sharedEvents;
    budget = port.messages;
    this.stream = stream;
    this.method = method;
    wantsRequest = method.getType().clientSendsOneMessage();
    if (!method.getType().serverSendsOneMessage()) {
      stream.config().setWriteBufferWaterMark(Http2Pipeline.STREAM_BUFFER);
      stream.pipeline().addLast(new SliceWriter());
    }
    inbound = port.gateway.services().start(method, caller, this);
  }

  /**
   * Starts or rejects the call of a new stream.
   *
   * @param caller null if its certificate has expired
   */
  static void serve(
      Channel stream, Http2HeadersFrame first, ClientPort port, @Nullable EtcdCaller caller) {
    Http2Headers headers = first.headers();
    String path = String.valueOf(headers.path());
    String name = path.startsWith("/") ? path.substring(1) : path;
    var method = port.gateway.services().methods().get(name);
    if (caller == null) {
      reject(stream, EtcdCaller.EXPIRED);
    } else if (method == null) {
      reject(stream, Status.UNIMPLEMENTED.withDescription("Method not found: " + name));
    } else {
      CharSequence token = headers.get("token", headers.get(HttpHeaderNames.AUTHORIZATION, ""));
      GrpcStream<?, ?> call =
          new GrpcStream<>(
              stream,
              method,
              port,
              new EtcdCaller(
                  caller.subject(),
                  caller.url(),
                  headers.contains("hasleader", "true"),
                  token.toString(),
                  caller.needsLogin()));
      stream.pipeline().addLast(call);
      long nanos = GrpcWire.timeoutNanos(headers);
      if (nanos >= 0) {
        call.deadline = stream.eventLoop().schedule(call::cancel, nanos, TimeUnit.NANOSECONDS);
      }
    }
  }

  private static void reject(Channel stream, Status status) {
    finish(stream, GrpcWire.trailers(status, false));
  }

  /** Sends the trailers, and then closes the stream even if the client is still sending. */
  private static void finish(Channel stream, Http2HeadersFrame trailers) {
    stream
        .writeAndFlush(trailers)
        .addListener(
            _ -> {
              if (((Http2StreamChannel) stream).stream().state().remoteSideOpen()) {
                stream
                    .eventLoop()
                    .execute(
                        () -> {
                          var _ =
                              stream.writeAndFlush(new DefaultHttp2ResetFrame(Http2Error.NO_ERROR));
                        });
              }
            });
  }

  private void cancel() {
    var _ = stream.close();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object frame) {
    if (frame instanceof Http2DataFrame data && !isDoneReading) {
      hasReceivedAll = data.isEndStream();
      received =
          ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(context.alloc(), received, data.content());
    } else {
      hasReceivedAll |= frame instanceof Http2HeadersFrame headers && headers.isEndStream();
      ReferenceCountUtil.release(frame);
    }
    deliver();
  }

  private void deliver() {
    if (isDoneReading) {
      return;
    }
    try {
      Q request = wantsRequest ? GrpcWire.decode(received, method) : null;
      if (request != null) {
        wantsRequest = false;
        received.discardSomeReadBytes();
        inbound.take(request);
      }
    } catch (StatusRuntimeException invalid) {
      refuse(invalid.getStatus());
      return;
    }
    if (received.isReadable()) {
      chargeReceived();
    } else {
      releaseReceived();
    }
    boolean isPaused = !wantsRequest && received.isReadable();
    stream.config().setOption(Http2StreamChannelOption.AUTO_STREAM_FLOW_CONTROL, !isPaused);
    if (hasReceivedAll && !isPaused) {
      isDoneReading = true;
      inbound.halfClose();
    }
  }

  private void chargeReceived() {
    if (!isCharged) { // a frame is a slice, which would keep the connection's whole read buffer
      ByteBuf copy = stream.alloc().buffer(received.readableBytes()).writeBytes(received);
      received.release();
      received = copy;
      isCharged = true;
    }
    budget.charge(stream, received.capacity());
  }

  /** Drops what a stream has received, and fails its call. Thread-safe. */
  static void evict(Channel stream) {
    GrpcStream<?, ?> call = stream.pipeline().get(GrpcStream.class);
    if (call != null) {
      stream.eventLoop().execute(call::dropReceived);
    }
  }

  /** Only a call that has not begun may be refused. Clients resume a stream after an abort. */
  private void dropReceived() {
    if (isCharged && wantsRequest && method.getType().clientSendsOneMessage()) {
      refuse(EVICTED);
    } else if (isCharged) {
      abort();
    }
  }

  private void refuse(Status status) {
    isDoneReading = true;
    releaseReceived();
    inbound.fail(status);
  }

  private void releaseReceived() {
    if (isCharged) {
      isCharged = false;
      budget.charge(stream, 0);
    }
    received.release();
    received = Unpooled.EMPTY_BUFFER;
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (stream.isWritable()) {
      stream.eventLoop().execute(inbound::ready); // a write of the services may be the caller
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    isDoneReading = true;
    releaseReceived();
    if (deadline != null) {
      deadline.cancel(false);
    }
    inbound.close();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    ConnectionErrors.log(cause);
    cancel();
  }

  @Override
  public void askForRequest() {
    if (!method.getType().clientSendsOneMessage()) {
      stream
          .eventLoop()
          .execute(
              () -> {
                wantsRequest = true;
                deliver();
              });
    }
  }

  @Override
  public boolean isReady() {
    return stream.isWritable();
  }

  @Override
  public long millisLeft() {
    return deadline == null ? Long.MAX_VALUE : deadline.getDelay(TimeUnit.MILLISECONDS);
  }

  /**
   * A stream's small messages share a DATA frame, because a frame costs more than a watch event.
   */
  @Override
  public void send(R reply) {
    if (method.getType().serverSendsOneMessage()) {
      // The trailers flush it.
      var _ = write(GrpcWire.encode(stream.alloc(), reply, reply.getSerializedSize()));
      return;
    }
    if (SharedEvents.isShared(reply)) {
      sendShared((WatchResponse) reply);
      return;
    }
    inbound.buffered(
        (long) reply.getSerializedSize()
            + (batch.isEmpty() ? InboundStream.WRITE_OVERHEAD_BYTES : 0));
    batch.add(reply);
    batchBytes += reply.getSerializedSize();
    if (batchBytes >= Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE) {
      flushBatch();
    } else if (batch.size() == 1) {
      inbound.later(this::flushBatch);
    }
  }

  /** Protobuf's fields may come in any order, so the events follow all others. */
  private void sendShared(WatchResponse reply) {
    flushBatch();
    ByteBuf head =
        GrpcWire.encode(
            stream.alloc(), reply.toBuilder().clearEvents().build(), reply.getSerializedSize());
    long charged = head.readableBytes() + 2L * InboundStream.WRITE_OVERHEAD_BYTES;
    inbound.buffered(charged);
    write(head).addListener(_ -> inbound.drained(charged));
    sharedEvents.send(reply, stream, inbound);
  }

  private void flushBatch() {
    if (!batch.isEmpty()) {
      ByteBuf messages = GrpcWire.encodeAll(stream.alloc(), batch, batchBytes);
      long charged = (long) batchBytes + InboundStream.WRITE_OVERHEAD_BYTES;
      batch.clear();
      batchBytes = 0;
      writeCharged(messages, charged);
    }
  }

  private void writeCharged(ByteBuf bytes, long charged) {
    Object frame =
        bytes.readableBytes() > SliceWriter.SLICE_BYTES
            ? new SliceWriter.Sliced(bytes, DefaultHttp2DataFrame::new, () -> inbound.drained(0))
            : new DefaultHttp2DataFrame(bytes);
    writeHeaders();
    stream.write(frame).addListener(_ -> inbound.drained(charged));
    stream.flush();
  }

  @Override
  public ReplyParts sendInParts(int totalBytes) {
    flushBatch();
    writePart(GrpcWire.encode(stream.alloc(), Empty.getDefaultInstance(), totalBytes));
    return new ReplyParts() {
      @Override
      public void add(Message part) {
        if (part.getSerializedSize() > 0) {
          writePart(GrpcWire.append(stream.alloc().ioBuffer(part.getSerializedSize()), part));
        }
      }

      @Override
      public void open(FieldDescriptor field, int bytes) {
        writePart(GrpcWire.fieldPrefix(stream.alloc(), field.getNumber(), bytes));
      }

      @Override
      public void close() {} // a message ends with its size
    };
  }

  /** A unary call has reserved the memory of its parts. */
  private void writePart(ByteBuf bytes) {
    if (method.getType().serverSendsOneMessage()) {
      var _ = write(bytes);
      stream.flush();
    } else {
      long charged = (long) bytes.readableBytes() + InboundStream.WRITE_OVERHEAD_BYTES;
      inbound.buffered(charged);
      writeCharged(bytes, charged);
    }
  }

  private ChannelFuture write(ByteBuf data) {
    writeHeaders();
    ByteBuf rest =
        SliceWriter.writeLeading(
            stream, data, DefaultHttp2DataFrame::new, () -> inbound.drained(0));
    return stream.write(new DefaultHttp2DataFrame(rest));
  }

  private void writeHeaders() {
    if (!hasSentHeaders) {
      hasSentHeaders = true;
      var _ = stream.write(new DefaultHttp2HeadersFrame(GrpcWire.responseHeaders()));
    }
  }

  @Override
  public void abort() {
    ConnectionErrors.abort(stream);
  }

  @Override
  public void abortIfStalled() {
    if (!stream.eventLoop().inEventLoop()) {
      stream.eventLoop().execute(this::abortIfStalled);
    } else if (Http2Pipeline.awaitsTurn(
        stream.parent(), ((Http2StreamChannel) stream).stream().id())) {
      inbound.drained(0);
    } else {
      abort();
    }
  }

  @Override
  public void end(Status status) {
    flushBatch();
    finish(stream, GrpcWire.trailers(status, hasSentHeaders));
  }
}
