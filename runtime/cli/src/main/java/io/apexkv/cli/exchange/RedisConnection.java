package io.apexkv.cli.exchange;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/**
 * A connection to Redis, in RESP2. Commands are pipelined: send some, then read their replies. A
 * string of Redis may have 512 MiB, so the caller says how much of each reply to keep.
 */
public final class RedisConnection implements Closeable {

  private static final int BUFFER_BYTES = 64 << 10;
  private static final int MAX_LINE_BYTES = 4096;

  /**
   * @param type the first byte: + for a simple string, - for an error, : for an integer, $ for a
   *     bulk string, and * for an array, whose elements are the next replies
   * @param number the integer, or the length of a bulk string or array; -1 for nil
   * @param bytes the simple string, the error, or the beginning of the bulk string
   */
  public record RedisReply(char type, long number, byte[] bytes) {

    public boolean isError() {
      return type == '-';
    }

    public String text() {
      return new String(bytes, UTF_8);
    }
  }

  private final Socket socket;
  private final InputStream in;
  private final OutputStream out;

  /** Uses a connected socket, and closes it in the end. */
  public RedisConnection(Socket socket) throws IOException {
    this.socket = socket;
    in = new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES);
    out = new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES);
  }

  /** Connects. It waits {@code timeout} at most, now and for each reply. */
  static RedisConnection connect(RedisUrl url, RedisTlsOptions tls, Duration timeout)
      throws IOException {
    SSLSocketFactory factory = url.hasTls() ? tls.sockets() : null;
    Socket socket = new Socket();
    try {
      socket.connect(new InetSocketAddress(url.host(), url.port()), (int) timeout.toMillis());
      socket.setSoTimeout((int) timeout.toMillis());
      socket.setTcpNoDelay(true);
      return new RedisConnection(factory == null ? socket : withTls(factory, socket, url));
    } catch (IOException failed) {
      socket.close();
      throw failed;
    }
  }

  private static Socket withTls(SSLSocketFactory factory, Socket plain, RedisUrl url)
      throws IOException {
    SSLSocket socket = (SSLSocket) factory.createSocket(plain, url.host(), url.port(), true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS"); // the certificate must name the host
    socket.setSSLParameters(parameters);
    socket.startHandshake();
    return socket;
  }

  boolean isLoopback() {
    return socket.getInetAddress().isLoopbackAddress();
  }

  /** Sends a command, and reads its first reply. */
  public RedisReply ask(String... words) throws IOException {
    writeHead('*', words.length);
    for (String word : words) {
      write(word.getBytes(UTF_8));
    }
    return read(BUFFER_BYTES);
  }

  /** Sends a command on one key. Its reply must be read later. */
  void send(String command, byte[] key) throws IOException {
    writeHead('*', 2);
    write(command.getBytes(US_ASCII));
    write(key);
  }

  private void write(byte[] word) throws IOException {
    writeHead('$', word.length);
    out.write(word);
    out.write('\r');
    out.write('\n');
  }

  private void writeHead(char type, int length) throws IOException {
    out.write((type + Integer.toString(length) + "\r\n").getBytes(US_ASCII));
  }

  /** Reads the next reply, truncating a bulk string to the given length. */
  public RedisReply read(int maxBytes) throws IOException {
    out.flush();
    char type = nextByte();
    if ("+-:$*".indexOf(type) < 0) {
      throw notRedis();
    }
    String line = readLine();
    if (type == '+' || type == '-') {
      return new RedisReply(type, 0, line.getBytes(UTF_8));
    }
    long number;
    try {
      number = Long.parseLong(line);
    } catch (NumberFormatException other) {
      throw notRedis();
    }
    if (type != '$' || number < 0) {
      return new RedisReply(type, number, new byte[0]);
    }
    byte[] bytes = in.readNBytes((int) Math.min(number, maxBytes));
    try {
      in.skipNBytes(number - bytes.length + 2);
    } catch (EOFException truncated) {
      throw closed();
    }
    return new RedisReply(type, number, bytes);
  }

  private String readLine() throws IOException {
    StringBuilder line = new StringBuilder();
    for (char c = nextByte(); c != '\n'; c = nextByte()) {
      if (line.append(c).length() > MAX_LINE_BYTES) {
        throw notRedis();
      }
    }
    return line.toString().strip();
  }

  private char nextByte() throws IOException {
    int b = in.read();
    if (b < 0) {
      throw closed();
    }
    return (char) b;
  }

  private static IOException closed() {
    return new IOException("it has closed the connection");
  }

  private static IOException notRedis() {
    return new IOException("it does not speak the protocol of Redis");
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
