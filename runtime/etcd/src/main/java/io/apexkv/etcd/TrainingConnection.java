package io.apexkv.etcd;

import com.google.protobuf.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersEncoder;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/**
 * The least of a gRPC client, for {@link EtcdTrainingLoad}. A real client in the trained JVM would
 * add its classes to the cache, and its calls of Netty to the profiles. It ignores the server's
 * flow control, so a batch must stay small.
 */
final class TrainingConnection {
  private static final int WINDOW_BYTES = 1 << 30;

  private final DataInputStream in;
  private final DataOutputStream out;

  /** It uses Huffman's code for all texts, like Go's client. */
  private final Http2HeadersEncoder hpack =
      new DefaultHttp2HeadersEncoder(Http2HeadersEncoder.NEVER_SENSITIVE, false, 16, 0);

  /** The methods of the calls without a response, by stream. */
  private final Map<Integer, String> pending = new HashMap<>();

  private int stream = -1;

  TrainingConnection(Socket socket) throws IOException {
    in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
    out.write(ByteBufUtil.getBytes(Http2CodecUtil.connectionPrefaceBuf()));
    ByteBuffer settings = ByteBuffer.allocate(Http2CodecUtil.SETTING_ENTRY_LENGTH);
    settings.putChar(Http2CodecUtil.SETTINGS_INITIAL_WINDOW_SIZE).putInt(WINDOW_BYTES);
    frame(Http2FrameTypes.SETTINGS, 0, 0, settings.array());
    frame(Http2FrameTypes.WINDOW_UPDATE, 0, 0, ByteBuffer.allocate(4).putInt(WINDOW_BYTES).array());
  }

  /** Queues a unary call. */
  void call(String method, Message request) throws IOException {
    send(method, request, Http2Flags.END_STREAM);
    pending.put(stream, method);
  }

  /** Queues the first request of a stream, whose responses are discarded. */
  void open(String method, Message request) throws IOException {
    send(method, request, 0);
  }

  /** Sends the queued calls, and waits for their responses. An error has no message. */
  void awaitAll() throws IOException {
    out.flush();
    while (!pending.isEmpty()) {
      int lengthAndType = in.readInt();
      byte type = (byte) lengthAndType;
      Http2Flags flags = new Http2Flags(in.readByte());
      int answered = in.readInt();
      in.skipNBytes(lengthAndType >>> 8);
      if (type == Http2FrameTypes.DATA) {
        pending.remove(answered);
      } else if (type == Http2FrameTypes.SETTINGS && !flags.ack()) {
        frame(Http2FrameTypes.SETTINGS, Http2Flags.ACK, 0, new byte[0]);
      } else if (pending.containsKey(answered)
          && (type == Http2FrameTypes.RST_STREAM || flags.endOfStream())) {
        throw new IOException(pending.get(answered) + " has failed");
      }
    }
  }

  private void send(String method, Message request, int flags) throws IOException {
    stream += 2;
    Http2Headers headers =
        new DefaultHttp2Headers(false)
            .method("POST")
            .scheme("http")
            .path("/etcdserverpb." + method)
            .authority("localhost")
            .add("content-type", "application/grpc")
            .add("user-agent", "apexkv-training")
            .add("te", "trailers");
    if (stream % 3 == 0) {
      headers.add("grpc-timeout", 30_000_000 + stream + "u");
    }
    ByteBuf block = Unpooled.buffer();
    try {
      hpack.encodeHeaders(stream, headers, block);
      frame(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, stream, ByteBufUtil.getBytes(block));
    } catch (Http2Exception impossible) {
      throw new IOException(impossible);
    } finally {
      block.release();
    }
    byte[] message = request.toByteArray();
    ByteBuffer data = ByteBuffer.allocate(1 + Integer.BYTES + message.length);
    frame(
        Http2FrameTypes.DATA,
        flags,
        stream,
        data.put((byte) 0).putInt(message.length).put(message).array());
  }

  private void frame(byte type, int flags, int streamId, byte[] payload) throws IOException {
    out.writeInt(payload.length << 8 | type);
    out.writeByte(flags);
    out.writeInt(streamId);
    out.write(payload);
  }
}
