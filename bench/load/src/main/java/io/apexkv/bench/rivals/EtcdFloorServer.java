package io.apexkv.bench.rivals;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.TxnResponse;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpServerUpgradeHandler;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http2.CleartextHttp2ServerUpgradeHandler;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.flush.FlushConsolidationHandler;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Map;

/**
 * The floor of the etcd endpoint: Netty's HTTP stack with nothing behind it. It discards each
 * request, and sends a constant response that the benchmark's clients accept.
 */
public final class EtcdFloorServer {
  private static final int MAX_MERGED_FLUSHES = 256;
  private static final int VALUE_BYTES = 256;
  private static final ResponseHeader HEADER = ResponseHeader.newBuilder().setRevision(1).build();
  private static final KeyValue.Builder FOUND =
      KeyValue.newBuilder().setModRevision(1).setValue(ByteString.copyFrom(new byte[VALUE_BYTES]));
  private static final Map<String, byte[]> RESPONSES =
      Map.of(
          "/etcdserverpb.KV/Put",
          framed(PutResponse.newBuilder().setHeader(HEADER).build()),
          "/etcdserverpb.KV/Range",
          framed(RangeResponse.newBuilder().setHeader(HEADER).addKvs(FOUND).build()),
          "/etcdserverpb.KV/Txn",
          framed(TxnResponse.newBuilder().setHeader(HEADER).setSucceeded(true).build()));

  private EtcdFloorServer() {}

  /** Serves a port on loopback until the process is ended. */
  public static void main(String[] arguments) {
    new ServerBootstrap()
        .group(new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory()))
        .channel(NioServerSocketChannel.class)
        .childHandler(new Connection())
        .bind(InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[0]))
        .syncUninterruptibly();
  }

  private static byte[] framed(Message response) {
    byte[] bytes = response.toByteArray();
    ByteBuffer message = ByteBuffer.allocate(1 + Integer.BYTES + bytes.length);
    return message.put((byte) 0).putInt(bytes.length).put(bytes).array();
  }

  private static final class Connection extends ChannelInitializer<Channel> {
    @Override
    protected void initChannel(Channel connection) {
      HttpServerCodec http1 = new HttpServerCodec();
      var neverUpgrades = new HttpServerUpgradeHandler(http1, _ -> null);
      var http2 = Http2FrameCodecBuilder.forServer().build();
      connection
          .pipeline()
          .addLast(
              new FlushConsolidationHandler(MAX_MERGED_FLUSHES, true),
              new CleartextHttp2ServerUpgradeHandler(http1, neverUpgrades, http2),
              new JsonCalls());
    }
  }

  private static final class Stream extends ChannelInitializer<Channel> {
    @Override
    protected void initChannel(Channel stream) {
      stream.pipeline().addLast(new GrpcCall());
    }
  }

  private static final class GrpcCall extends SimpleChannelInboundHandler<Object> {
    private byte[] response = {};

    @Override
    protected void channelRead0(ChannelHandlerContext context, Object frame) {
      if (frame instanceof Http2HeadersFrame first) {
        response = RESPONSES.getOrDefault(String.valueOf(first.headers().path()), response);
      } else if (frame instanceof Http2DataFrame data && data.isEndStream()) {
        Http2Headers headers =
            new DefaultHttp2Headers(false).status("200").set("content-type", "application/grpc");
        Http2Headers trailers = new DefaultHttp2Headers(false).set("grpc-status", "0");
        var _ = context.write(new DefaultHttp2HeadersFrame(headers));
        var _ = context.write(new DefaultHttp2DataFrame(Unpooled.wrappedBuffer(response)));
        var _ = context.writeAndFlush(new DefaultHttp2HeadersFrame(trailers, true));
      }
    }
  }

  /** Answers HTTP/1.1, and gives way to gRPC on a connection that begins with HTTP/2. */
  private static final class JsonCalls extends SimpleChannelInboundHandler<Object> {
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof CleartextHttp2ServerUpgradeHandler.PriorKnowledgeUpgradeEvent) {
        context.pipeline().addBefore(context.name(), null, new Http2MultiplexHandler(new Stream()));
      }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, Object part) {
      if (part instanceof LastHttpContent) {
        var empty = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
        HttpUtil.setContentLength(empty, 0);
        var _ = context.writeAndFlush(empty);
      }
    }
  }
}
