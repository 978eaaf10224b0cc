package io.apexkv.etcd.port;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import io.apexkv.etcd.service.RequestParser;
import io.apexkv.kernel.base.Nullable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.netty.util.AsciiString;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;

/** gRPC's headers and messages on HTTP/2. A message is: compressed u8 · length u32 · protobuf. */
final class GrpcWire {

  private static final int PREFIX_BYTES = 5;

  /** Above the request size limit, as in etcd, so most oversized requests get etcd's own error. */
  private static final int MAX_REQUEST_BYTES = 2 << 20;

  private static final AsciiString CONTENT_TYPE = AsciiString.cached("application/grpc");
  private static final AsciiString STATUS = AsciiString.cached("grpc-status");
  private static final Pattern TIMEOUT = Pattern.compile("(\\d{1,9})([numSMH])");

  private static final Http2Headers RESPONSE_HEADERS =
      ReadOnlyHttp2Headers.serverHeaders(
          false, HttpResponseStatus.OK.codeAsText(), HttpHeaderNames.CONTENT_TYPE, CONTENT_TYPE);
  private static final Http2Headers OK_TRAILERS =
      ReadOnlyHttp2Headers.trailers(false, STATUS, AsciiString.cached("0"));

  private GrpcWire() {}

  /** Whether the content type is gRPC's, and not gRPC-Web's. */
  static boolean isGrpc(Http2Headers request) {
    CharSequence type = request.get(HttpHeaderNames.CONTENT_TYPE, "");
    return AsciiString.regionMatches(type, true, 0, CONTENT_TYPE, 0, CONTENT_TYPE.length())
        && (type.length() == CONTENT_TYPE.length() || type.charAt(CONTENT_TYPE.length()) != '-');
  }

  /** The call's timeout; -1 if it has none. */
  static long timeoutNanos(Http2Headers request) {
    Matcher timeout = TIMEOUT.matcher(request.get("grpc-timeout", ""));
    if (!timeout.matches()) {
      return -1;
    }
    TimeUnit unit =
        switch (timeout.group(2)) {
          case "n" -> TimeUnit.NANOSECONDS;
          case "u" -> TimeUnit.MICROSECONDS;
          case "m" -> TimeUnit.MILLISECONDS;
          case "S" -> TimeUnit.SECONDS;
          case "M" -> TimeUnit.MINUTES;
          default -> TimeUnit.HOURS;
        };
    return unit.toNanos(Long.parseLong(timeout.group(1)));
  }

  static Http2Headers responseHeaders() {
    return RESPONSE_HEADERS;
  }

  /** The last frame of a response. It includes the headers if none were sent. */
  static Http2HeadersFrame trailers(Status status, boolean hasSentHeaders) {
    if (hasSentHeaders && status.equals(Status.OK)) {
      return new DefaultHttp2HeadersFrame(OK_TRAILERS, true);
    }
    Http2Headers trailers = new DefaultHttp2Headers(false);
    if (!hasSentHeaders) {
      trailers.add(RESPONSE_HEADERS);
    }
    trailers.setInt(STATUS, status.getCode().value());
    if (status.getDescription() != null) {
      trailers.set("grpc-message", percentEncoded(status.getDescription().strip()));
    }
    return new DefaultHttp2HeadersFrame(trailers, true);
  }

  private static String percentEncoded(String text) {
    StringBuilder encoded = new StringBuilder();
    for (byte each : text.getBytes(StandardCharsets.UTF_8)) {
      if (each < ' ' || each > '~' || each == '%') {
        encoded.append("%%%02X".formatted(each));
      } else {
        encoded.append((char) each);
      }
    }
    return encoded.toString();
  }

  /** Encodes a message, or the first part of a message of {@code totalBytes}. */
  static ByteBuf encode(ByteBufAllocator buffers, Message first, int totalBytes) {
    return append(
        buffers
            .ioBuffer(PREFIX_BYTES + first.getSerializedSize())
            .writeByte(0)
            .writeInt(totalBytes),
        first);
  }

  /** Encodes several messages, whose sizes add up to {@code totalBytes}. */
  static ByteBuf encodeAll(
      ByteBufAllocator buffers, List<? extends Message> messages, int totalBytes) {
    ByteBuf out = buffers.ioBuffer(messages.size() * PREFIX_BYTES + totalBytes);
    for (Message each : messages) {
      append(out.writeByte(0).writeInt(each.getSerializedSize()), each);
    }
    return out;
  }

  /** Encodes the tag and the size with which a nested message begins. */
  static ByteBuf fieldPrefix(ByteBufAllocator buffers, int fieldNumber, int bytes) {
    ByteBuf out = buffers.ioBuffer();
    for (int varint : new int[] {fieldNumber << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED, bytes}) {
      int rest = varint;
      for (; rest > 0x7F; rest >>>= 7) {
        out.writeByte(rest | 0x80);
      }
      out.writeByte(rest);
    }
    return out;
  }

  /** Appends a message without a prefix. The buffer must have the capacity. */
  static ByteBuf append(ByteBuf out, Message part) {
    int bytes = part.getSerializedSize();
    try {
      part.writeTo(CodedOutputStream.newInstance(out.nioBuffer(out.writerIndex(), bytes)));
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return out.writerIndex(out.writerIndex() + bytes);
  }

  /**
   * Consumes the next request; null if it is incomplete.
   *
   * @throws StatusRuntimeException if it is invalid or too large
   */
  static <Q> @Nullable Q decode(ByteBuf in, MethodDescriptor<Q, ?> method) {
    if (in.readableBytes() < PREFIX_BYTES) {
      return null;
    }
    int bytes = requireSize(in.getUnsignedInt(in.readerIndex() + 1));
    if (in.readableBytes() < PREFIX_BYTES + bytes) {
      return null;
    }
    boolean isCompressed = in.readBoolean();
    ByteBuf message = in.skipBytes(Integer.BYTES).readSlice(bytes);
    return RequestParser.parse(method, new MessageStream(isCompressed ? gunzip(message) : message));
  }

  private static ByteBuf gunzip(ByteBuf message) {
    try (InputStream in = new GZIPInputStream(new ByteBufInputStream(message))) {
      byte[] plain = in.readNBytes(MAX_REQUEST_BYTES + 1);
      return Unpooled.wrappedBuffer(plain, 0, requireSize(plain.length));
    } catch (IOException invalid) {
      throw Status.UNIMPLEMENTED
          .withDescription("apexkv: a compressed request must be valid gzip")
          .asRuntimeException();
    }
  }

  private static int requireSize(long bytes) {
    if (bytes > MAX_REQUEST_BYTES) {
      throw Status.RESOURCE_EXHAUSTED
          .withDescription("gRPC message exceeds maximum size " + MAX_REQUEST_BYTES + ": " + bytes)
          .asRuntimeException();
    }
    return (int) bytes;
  }

  /** With a known length, gRPC's parser reuses its buffer. */
  private static final class MessageStream extends ByteBufInputStream implements KnownLength {

    MessageStream(ByteBuf message) {
      super(message);
    }
  }
}
