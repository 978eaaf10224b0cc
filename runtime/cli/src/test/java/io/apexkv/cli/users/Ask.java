package io.apexkv.cli.users;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.admin.NodeDialer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.server.protocol.redis.RedisSocket;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Sends one command as a user, on a connection of its own, and tells the answer as text.
 *
 * @param token empty for a stranger
 */
record Ask(int port, int httpPort, String token) {

  String by(String protocol, String command) throws IOException, ReflectiveOperationException {
    return switch (protocol) {
      case "redis" -> redis(command);
      case "text" -> text(command);
      case "http" -> http(command);
      default -> binary(command);
    };
  }

  String redis(String command) throws IOException {
    try (RedisSocket socket = new RedisSocket(port)) {
      if (!token.isEmpty()) {
        assertEquals("+OK", socket.call("AUTH " + token));
      }
      return socket.call(command);
    }
  }

  private String text(String command) throws IOException {
    try (RedisSocket socket = new RedisSocket(port)) {
      if (!token.isEmpty()) {
        socket.send("AUTH " + token + "\n");
        assertEquals("OK", socket.line());
      }
      socket.send(command + "\n");
      return socket.line();
    }
  }

  /** Of a watch, only the status comes. */
  private String http(String request) throws IOException {
    try (Socket socket = connect(httpPort)) {
      String login = token.isEmpty() ? "" : "Authorization: Bearer " + token + "\r\n";
      String body = request.startsWith("PUT") ? "Content-Length: 1\r\n\r\nv" : "\r\n";
      socket
          .getOutputStream()
          .write((request + " HTTP/1.0\r\n" + login + body).getBytes(ISO_8859_1));
      int max = request.contains("watch") ? "HTTP/1.1 200 ".length() : Integer.MAX_VALUE;
      return new String(socket.getInputStream().readNBytes(max), ISO_8859_1);
    }
  }

  private static Socket connect(int port) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout(60_000);
    return socket;
  }

  /**
   * A command and its fields: {@code b1}, {@code i1} and {@code l1} are numbers of 1, 4 and 8
   * bytes. Other words are strings.
   */
  private String binary(String command) throws IOException, ReflectiveOperationException {
    String words = command;
    if (command.contains("SESSION l1 l1") || command.endsWith(" SESSION")) {
      ByteBuffer opened = exchange("OPEN_SESSION l1 i0 i0");
      words = command.replace(" SESSION", " l" + (opened.remaining() == 24 ? opened.getLong() : 1));
    }
    return new String(exchange(words).array(), ISO_8859_1);
  }

  private ByteBuffer exchange(String command) throws IOException, ReflectiveOperationException {
    List<String> words = List.of(command.split(" ", -1));
    ByteBuffer frame = ByteBuffer.allocate(1024).position(ClientFrame.HEADER_BYTES);
    words.subList(1, words.size()).forEach(word -> put(frame, word));
    int code = ClientCommand.class.getField(words.getFirst()).getInt(null);
    ClientFrame.header(
        frame,
        0,
        code,
        ClientFrame.FLAG_REDIRECT,
        0,
        frame.position() - ClientFrame.HEADER_BYTES,
        1);
    try (Socket socket = connect(port)) {
      socket.getOutputStream().write(NodeDialer.PLAIN.as("", token).login());
      socket.getOutputStream().write(frame.array(), 0, frame.position());
      DataInputStream in = new DataInputStream(socket.getInputStream());
      ByteBuffer head = ByteBuffer.wrap(in.readNBytes(ClientFrame.HEADER_BYTES));
      return ByteBuffer.wrap(in.readNBytes(ClientFrame.payloadBytes(head, 0)));
    }
  }

  private static void put(ByteBuffer frame, String word) {
    String text = word.replace("''", "");
    switch (word.matches("[bil]-?[0-9]+") ? word.charAt(0) : 's') {
      case 'b' -> frame.put(Byte.parseByte(word.substring(1)));
      case 'i' -> frame.putInt(Integer.parseInt(word.substring(1)));
      case 'l' -> frame.putLong(Long.parseLong(word.substring(1)));
      default -> frame.putInt(text.length()).put(text.getBytes(ISO_8859_1));
    }
  }
}
