package io.apexkv.etcd.port;

import io.apexkv.etcd.gateway.ConnectionErrors;
import io.apexkv.etcd.gateway.Gateway;
import io.apexkv.etcd.gateway.ReceiveBudget;
import io.apexkv.etcd.service.EtcdCaller;
import io.apexkv.kernel.base.Nullable;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.DefaultHttp2PingFrame;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2Frame;
import io.netty.handler.codec.http2.Http2FrameCodec;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2StreamFrameToHttpObjectCodec;
import io.netty.handler.codec.http2.UniformStreamByteDistributor;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;

/** Sets up an HTTP/2 connection, and routes each stream to gRPC or JSON by its content type. */
final class Http2Pipeline {

  private static final int WINDOW_BYTES = 2 << 20;

  /** A silent client is pinged after this time, and disconnected after twice this time. */
  private static final int PING_SECONDS = 60;

  private static final int STALL_SECONDS = 3;
  private static final int MAX_MERGED_FLUSHES = 256;

  /** The buffered response bytes at which a stream becomes writable, and stops being writable. */
  static final WriteBufferWaterMark STREAM_BUFFER = new WriteBufferWaterMark(256 << 10, 512 << 10);

  private Http2Pipeline() {}

  static void install(Channel connection, ClientPort port) {
    connection.config().setWriteBufferWaterMark(STREAM_BUFFER);
    connection
        .pipeline()
        .addLast(
            new IdleStateHandler(PING_SECONDS, 0, 0),
            new Http2HeaderMeter(port.gateway.headers()),
            new WriteCoalescer(),
            new FlushConsolidationHandler(MAX_MERGED_FLUSHES, true),
            new CodecBuilder(port.gateway.policy().maxStreams()).build(),
            new Http2MultiplexHandler(new StreamRouter(port, port.callerOf(connection))),
            new ConnectionMonitor());
  }

  /** Whether a stream only waits for its turn on a slow connection. Call it on the event loop. */
  static boolean awaitsTurn(Channel connection, int streamId) {
    Http2FrameCodec codec = connection.pipeline().get(Http2FrameCodec.class);
    if (codec == null || !WriteCoalescer.isDraining(connection, STALL_SECONDS)) {
      return false;
    }
    var stream = codec.connection().stream(streamId);
    return stream != null && codec.encoder().flowController().windowSize(stream) > 0;
  }

  private static final class CodecBuilder extends Http2FrameCodecBuilder {

    CodecBuilder(int maxStreams) {
      // The connection's window refills by itself, so that a paused stream blocks no other stream.
      Http2Connection state = new DefaultHttp2Connection(/* server= */ true);
      state
          .local()
          .flowController(
              new DefaultHttp2LocalFlowController(
                  state, DefaultHttp2LocalFlowController.DEFAULT_WINDOW_UPDATE_RATIO, true));
      UniformStreamByteDistributor distributor = new UniformStreamByteDistributor(state);
      distributor.minAllocationChunk(Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE);
      state.remote().flowController(new DefaultHttp2RemoteFlowController(state, distributor));
      connection(state);
      initialSettings(
          Http2Settings.defaultSettings()
              .initialWindowSize(WINDOW_BYTES)
              .maxHeaderListSize(Gateway.MAX_HEADER_BYTES)
              .maxConcurrentStreams(maxStreams));
      gracefulShutdownTimeoutMillis(ClientPort.DRAIN_TIMEOUT.toMillis());
      // Each cancelled call or watch is a RST_STREAM, so Netty's rate limits would hit real
      // clients.
      decoderEnforceMaxRstFramesPerWindow(0, 0);
      encoderEnforceMaxRstFramesPerWindow(0, 0);
    }
  }

  @ChannelHandler.Sharable
  private static final class StreamRouter extends ChannelInboundHandlerAdapter {

    private final ClientPort port;
    private final @Nullable EtcdCaller caller;

    StreamRouter(ClientPort port, @Nullable EtcdCaller caller) {
      this.port = port;
      this.caller = caller;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object frame) {
      Channel stream = context.channel();
      if (port.gateway.policy().hasGrpc()
          && frame instanceof Http2HeadersFrame first
          && GrpcWire.isGrpc(first.headers())) {
        GrpcStream.serve(stream, first, port, caller);
      } else {
        if (frame instanceof Http2HeadersFrame first) {
          chargeUntilClosed(stream, first.headers());
        }
        port.gateway.serve(
            stream,
            new Http2StreamFrameToHttpObjectCodec(/* isServer= */ true),
            () -> port.callerOf(stream.parent()));
      }
      context.fireChannelRead(frame);
      context.pipeline().remove(this);
    }

    /** Unlike a gRPC call, a JSON request keeps its headers while its body arrives. */
    private void chargeUntilClosed(Channel stream, Http2Headers headers) {
      long bytes = 0;
      for (var field : headers) {
        bytes += ReceiveBudget.FIELD_BYTES + field.getKey().length() + field.getValue().length();
      }
      if (bytes > ReceiveBudget.UNCOUNTED_BYTES) {
        port.gateway.headers().charge(stream, bytes);
        stream.closeFuture().addListener(_ -> port.gateway.headers().charge(stream, 0));
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      ConnectionErrors.log(cause);
      var _ = context.close();
    }
  }

  /** Closes a connection that is broken, or whose client no longer answers pings. */
  private static final class ConnectionMonitor extends SimpleChannelInboundHandler<Http2Frame> {

    @Override
    protected void channelRead0(ChannelHandlerContext context, Http2Frame handledByCodec) {}

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof IdleStateEvent idle && idle.isFirst()) {
        var _ = context.writeAndFlush(new DefaultHttp2PingFrame(0));
      } else if (event instanceof IdleStateEvent
          && !WriteCoalescer.isDraining(context.channel(), 2 * PING_SECONDS)) {
        var _ = context.close(); // else the ping may still be behind a long response
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      ConnectionErrors.log(cause);
      if (Http2CodecUtil.getEmbeddedHttp2Exception(cause) == null) { // else the codec reacts
        var _ = context.close();
      }
    }
  }
}
