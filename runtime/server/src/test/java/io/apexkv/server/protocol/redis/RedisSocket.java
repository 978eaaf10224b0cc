package io.apexkv.server.protocol.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/**
 * A client that shows each reply as one line: {@code +OK}, {@code :1}, {@code "value"}, {@code
 * $-1}, {@code *["a", $-1]}. It fails on bytes that are not RESP.
 */
public final class RedisSocket implements AutoCloseable {

  final Socket socket;
  private final InputStream in;

  public RedisSocket(int port) throws IOException {
    socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(60_000);
    in = new BufferedInputStream(socket.getInputStream());
  }

  /** The array of these words. */
  public static String array(String... words) {
    StringBuilder bytes = new StringBuilder("*" + words.length + "\r\n");
    for (String word : words) {
      bytes.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
    }
    return bytes.toString();
  }

  public void send(String bytes) throws IOException {
    socket.getOutputStream().write(bytes.getBytes(ISO_8859_1));
  }

  /** Sends a command whose words have no spaces, and reads its reply. */
  public String call(String command) throws IOException {
    send(array(command.split(" ")));
    return reply();
  }

  /** Sends such commands at once, and reads their replies. */
  List<String> pipeline(List<String> commands) throws IOException {
    StringBuilder bytes = new StringBuilder();
    commands.forEach(command -> bytes.append(array(command.split(" "))));
    send(bytes.toString());
    List<String> replies = new ArrayList<>();
    for (int i = 0; i < commands.size(); i++) {
      replies.add(reply());
    }
    return replies;
  }

  /** Sends all commands at once. Each line is {@code command => beginning of the reply}. */
  void assertPipeline(String script) throws IOException {
    send(script.replaceAll(" => .*", "\r"));
    for (String line : script.lines().toList()) {
      String reply = reply();
      assertTrue(reply.startsWith(line.split(" => ", 2)[1]), line + ", but got " + reply);
    }
  }

  public String reply() throws IOException {
    return reply(in);
  }

  /** A line of the text protocol. */
  public String line() throws IOException {
    return line(in);
  }

  /** All bytes until the node closes the connection. */
  String rest() throws IOException {
    return new String(in.readAllBytes(), ISO_8859_1);
  }

  static String reply(InputStream in) throws IOException {
    String line = line(in);
    if (line.indexOf('\r') != line.length() - 1) {
      throw new IOException("no line of RESP: " + line);
    }
    String head = line.substring(0, line.length() - 1);
    char type = head.charAt(0);
    if ("+-:_".indexOf(type) >= 0 || head.equals("$-1") || head.equals("*-1")) {
      return head;
    }
    int size = Integer.parseInt(head.substring(1));
    if (type == '$' || type == '=') {
      String value = new String(in.readNBytes(size), ISO_8859_1);
      if (!line(in).equals("\r")) {
        throw new IOException("a bulk string is longer than its head says");
      }
      return (type == '=' ? "=\"" : "\"") + value + "\"";
    }
    if ("*%~".indexOf(type) < 0) {
      throw new IOException("no type of RESP: " + line);
    }
    List<String> elements = new ArrayList<>();
    for (int i = 0; i < (type == '%' ? 2 * size : size); i++) {
      elements.add(reply(in));
    }
    return type + elements.toString();
  }

  private static String line(InputStream in) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int each = in.read(); each != '\n'; each = in.read()) {
      if (each < 0) {
        throw new EOFException("after: " + line);
      }
      line.append((char) each);
    }
    return line.toString();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
