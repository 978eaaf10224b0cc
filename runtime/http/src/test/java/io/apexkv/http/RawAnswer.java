package io.apexkv.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/** The answer to bytes that were sent as they are. The status is 0 if there was none. */
record RawAnswer(int status, String head, String body) {

  static RawAnswer to(int port, String request) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(30_000);
      String text;
      try {
        socket.getOutputStream().write(request.getBytes(ISO_8859_1));
        socket.shutdownOutput();
        text = new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
      } catch (SocketException reset) {
        text = "";
      }
      String[] parts = text.split("\r\n\r\n", 2);
      return text.isEmpty()
          ? new RawAnswer(0, "", "")
          : new RawAnswer(Integer.parseInt(text.substring(9, 12)), parts[0], parts[1]);
    }
  }

  String header(String name) {
    Matcher line = Pattern.compile("(?im)^" + name + ": (.*)$").matcher(head);
    return line.find() ? line.group(1) : "";
  }

  JsonNode json() {
    assertEquals("application/json", header("Content-Type"), head);
    return HttpCall.JSON.readTree(body);
  }

  void assertRefused(int expectedStatus, String word) {
    assertEquals(expectedStatus, status, body);
    assertEquals(List.of("error", "outcome", "message"), List.copyOf(json().propertyNames()));
    assertEquals(word, json().get("error").asString());
    assertEquals("not-applied", json().get("outcome").asString());
  }
}
