package io.apexkv.http;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.kernel.base.Nullable;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.hc.core5.http.ContentLengthStrategy;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.MessageConstraintException;
import org.apache.hc.core5.http.ProtocolException;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.BasicHttpTransportMetrics;
import org.apache.hc.core5.http.impl.DefaultContentLengthStrategy;
import org.apache.hc.core5.http.impl.io.AbstractMessageParser;
import org.apache.hc.core5.http.impl.io.ChunkedInputStream;
import org.apache.hc.core5.http.impl.io.ContentLengthInputStream;
import org.apache.hc.core5.http.impl.io.SessionInputBufferImpl;
import org.apache.hc.core5.http.message.BasicHttpRequest;
import org.apache.hc.core5.http.message.LazyLineParser;
import org.apache.hc.core5.http.message.RequestLine;
import org.apache.hc.core5.util.CharArrayBuffer;

/**
 * Parses the HTTP requests of one connection with Apache HttpCore. It limits their time and heap
 * use, because thousands of connections may each hold a partial request.
 */
final class RequestReader {

  /** The request is not valid HTTP, so nothing more can be read from its connection. */
  static final class Invalid extends IOException {
    final HttpRefusal refusal;

    Invalid(HttpRefusal refusal) {
      this.refusal = refusal;
    }
  }

  /** For a request's whole head, and for each pause in its body. */
  static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

  /** Holds the prefix and both bounds of a list with all bytes escaped, and a browser's headers. */
  private static final int HEAD_BYTES = 48 << 10;

  private static final int MAX_HEADERS = 200;

  /** A request head that takes more heap than this counts against the quota for large heads. */
  private static final int SMALL_HEAP_BYTES = 6 << 10;

  private static final int HEAP_BYTES_PER_LINE = 100;
  private static final int BUFFER_BYTES = 1 << 10;

  /** If a refused body stayed unread, the client would see a reset instead of the reason. */
  private static final int SKIPPED_BYTES = 8 * ClientRequest.MAX_VALUE_BYTES;

  private static final Http1Config TRAILERS =
      Http1Config.custom().setMaxHeaderCount(8).setMaxLineLength(BUFFER_BYTES).build();

  private final Socket socket;
  private final InputStream input;
  private final InputStream timed = new TimedInput();
  private SessionInputBufferImpl buffer = new Buffer(HEAD_BYTES);
  private InputStream body = InputStream.nullInputStream();
  private long deadlineNanos;

  /** Null unless a head is being read. */
  private Quota.@Nullable Claim large;

  private int headBytes;
  private int headLines;

  /**
   * @param input the socket's, with any bytes that were read from it before
   */
  RequestReader(Socket socket, InputStream input) {
    this.socket = socket;
    this.input = input;
  }

  /** Waits for the first byte of the next request. False if the client has closed its side. */
  boolean awaitRequest(Duration timeout) throws IOException {
    renewBuffer(HEAD_BYTES);
    socket.setSoTimeout((int) timeout.toMillis());
    return buffer.hasBufferedData() || buffer.fillBuffer(input) > 0;
  }

  /** A buffer keeps the memory of its longest line. */
  private void renewBuffer(int lineBytes) throws IOException {
    byte[] unread = new byte[buffer.length()];
    if (unread.length > 0) {
      buffer.read(unread, input);
    }
    buffer = new Buffer(lineBytes);
    buffer.fillBuffer(new ByteArrayInputStream(unread));
  }

  /**
   * Reads the head of a request.
   *
   * @param claim is taken if the head is large
   */
  HttpRequest read(Quota.Claim claim) throws IOException {
    deadlineNanos = System.nanoTime() + REQUEST_TIMEOUT.toNanos();
    large = claim;
    headBytes = buffer.length();
    headLines = 0;
    try {
      RequestLine line = requestLine();
      Header[] headers =
          AbstractMessageParser.parseHeaders(
              buffer, timed, MAX_HEADERS + 1, HEAD_BYTES, LazyLineParser.INSTANCE);
      renewBuffer(BUFFER_BYTES);
      body = body(headers);
      boolean isHttp10 = line.getProtocolVersion().getMinor() == 0;
      return new HttpRequest(line.getMethod(), uri(line), isHttp10, List.of(headers), body);
    } catch (MessageConstraintException tooMuch) {
      throw headTooLarge();
    } catch (HttpException | IllegalArgumentException invalid) {
      throw new Invalid(
          HttpRefusal.malformed(
              "The request is not valid HTTP/1.1 (" + invalid.getMessage() + ")."));
    } finally {
      large = null;
    }
  }

  private RequestLine requestLine() throws IOException, HttpException {
    CharArrayBuffer text = new CharArrayBuffer(64);
    while (text.isEmpty()) { // some clients send an empty line after a body
      buffer.readLine(text, timed);
    }
    RequestLine line = LazyLineParser.INSTANCE.parseRequestLine(text);
    if (line.getProtocolVersion().getMajor() != 1) {
      throw new ProtocolException("it is " + line.getProtocolVersion());
    }
    return line;
  }

  private static URI uri(RequestLine line) throws Invalid {
    String reason = "it has no path";
    try {
      URI uri = new URI(line.getUri());
      if (uri.getRawPath() != null) {
        return uri;
      }
    } catch (URISyntaxException invalid) {
      reason = invalid.getReason() + " at index " + invalid.getIndex();
    }
    throw new Invalid(
        HttpRefusal.malformed(
            "The URL is invalid (" + reason + "). In a key, write { as %7B and % as %25."));
  }

  private InputStream body(Header[] headers) throws HttpException {
    BasicHttpRequest message = new BasicHttpRequest("PUT", (String) null);
    message.setHeaders(headers);
    int codings = message.countHeaders("Transfer-Encoding");
    if (codings > 0 && codings + message.countHeaders("Content-Length") > 1) {
      throw new ProtocolException("more than one header tells where the body ends");
    }
    long length = DefaultContentLengthStrategy.INSTANCE.determineLength(message);
    return length == ContentLengthStrategy.CHUNKED
        ? new ChunkedInputStream(buffer, timed, TRAILERS)
        : new ContentLengthInputStream(buffer, timed, Math.max(0, length));
  }

  private static Invalid headTooLarge() {
    return new Invalid(
        new HttpRefusal(
            431,
            "TOO_LARGE",
            "The request has more than 200 headers, or more than 48 KiB before its body."));
  }

  /** Reads what the endpoint has left of the body. False if the next request can't be found. */
  boolean skipBody() {
    boolean hasEnded = skip(body);
    body = InputStream.nullInputStream();
    return hasEnded;
  }

  /** Reads until the client closes its side, so that no reset overtakes the last answer. */
  void skipAll() {
    skip(timed);
  }

  private static boolean skip(InputStream stream) {
    try {
      if (stream.read() < 0) {
        return true;
      }
      byte[] dropped = new byte[2 * BUFFER_BYTES];
      for (int skipped = 0; skipped < SKIPPED_BYTES; skipped += dropped.length) {
        if (stream.readNBytes(dropped, 0, dropped.length) < dropped.length) {
          return true;
        }
      }
      return false;
    } catch (IOException broken) {
      return false;
    }
  }

  private void checkHeap() throws Invalid {
    if (large != null && 2 * headBytes + HEAP_BYTES_PER_LINE * headLines > SMALL_HEAP_BYTES) {
      try {
        large.take();
      } catch (HttpRefusal busy) {
        throw new Invalid(busy);
      }
    }
  }

  private final class Buffer extends SessionInputBufferImpl {
    Buffer(int lineBytes) {
      super(new BasicHttpTransportMetrics(), BUFFER_BYTES, BUFFER_BYTES / 2, lineBytes, null);
    }

    @Override
    public int readLine(CharArrayBuffer line, InputStream from) throws IOException {
      headLines++;
      checkHeap();
      return super.readLine(line, from);
    }
  }

  /** The socket's input during a request, with a deadline. EOF means a truncated request. */
  private final class TimedInput extends InputStream {
    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) == 1 ? one[0] & 0xff : -1;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      if (large != null && headBytes >= HEAD_BYTES) {
        throw headTooLarge();
      }
      checkHeap();
      if (large == null) {
        deadlineNanos = System.nanoTime() + REQUEST_TIMEOUT.toNanos();
      }
      long leftMillis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
      if (leftMillis <= 0) {
        throw new SocketTimeoutException("the request took too long");
      }
      socket.setSoTimeout((int) leftMillis);
      int count = input.read(into, offset, length);
      if (count < 0) {
        throw new EOFException("the request is cut off");
      }
      headBytes += count;
      return count;
    }
  }
}
