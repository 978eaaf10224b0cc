package io.apexkv.cli.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.apexkv.admin.NodeConnection;
import io.apexkv.admin.NodeDialer;
import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.client.history.RangeQuery;
import io.apexkv.kernel.wire.ClientCommand;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.ConnectException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/**
 * A client of {@link AccessMatrixTest}. Each request has its own connection, and is sent once.
 *
 * @param tls trusts the cluster's CA, and may present a certificate
 * @param user empty without a password
 * @param secret a password or a token; else empty
 */
record Caller(NodeDialer tls, String user, String secret) {
  /** The value of the key "k". Its encoding in base64 is {@link #ENCODED}. */
  static final String VALUE = "swordfish";

  static final String ENCODED = "c3dvcmRmaXNo";

  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Pattern REFUSAL =
      Pattern.compile(
          "REFUSED|NOAUTH|NOPERM|WRONGPASS|permission denied|user name is empty|no handshake"
              + "|invalid auth token|requires a client certificate|anonymous clients beyond");

  /**
   * Reads the key "k".
   *
   * @param keyspace the id of the history keyspace that the binary protocol reads; else 0
   * @return "yes", "no", or an answer that is neither
   */
  String reads(String protocol, String url, int keyspace) throws IOException {
    String answer =
        switch (protocol) {
          case "binary" -> binary(url, keyspace);
          case "redis" -> redis(url);
          case "http" -> http(url, "GET /v1/kv/k", authorization(), "");
          default -> etcd(url, "kv/range", "{'key':'aw=='}");
        };
    if (answer.contains(VALUE) || answer.contains(ENCODED)) {
      return "yes";
    }
    return REFUSAL.matcher(answer).find() ? "no" : answer;
  }

  /** One call of etcd's JSON API, after a login if there is a password. */
  String etcd(String url, String path, String json) throws IOException {
    String token = secret;
    if (!user.isEmpty()) {
      String login = "{'name':'%s','password':'%s'}".formatted(user, secret);
      String answer = http(url, "POST /v3/auth/authenticate", "", login);
      if (!answer.contains("\"token\"")) {
        return answer;
      }
      token = answer.replaceFirst("(?s).*\"token\":\"([^\"]+).*", "$1");
    }
    return http(url, "POST /v3/" + path, token, json);
  }

  private NodeDialer dialer(String url) {
    return (url.startsWith("https") ? tls : NodeDialer.PLAIN).as(user, secret);
  }

  private static String address(String url) {
    return url.replaceFirst(".*//", "");
  }

  private String binary(String url, int keyspace) throws IOException {
    List<ByteBuffer> payloads = new ArrayList<>();
    payloads.add(ByteBuffer.allocate(5).putInt(1).put((byte) 'k').flip());
    if (keyspace != 0) {
      new HistoryCalls((request, _) -> payloads.add(request.historyPayload()), keyspace)
          .range(RangeQuery.of(KeyInterval.all()), HistoryCallback.of(_ -> {}, _ -> {}));
    }
    try (NodeConnection node = dialer(url).connection(address(url), TIMEOUT)) {
      int command = keyspace == 0 ? ClientCommand.GET : ClientCommand.HISTORY_READ;
      return ISO_8859_1.decode(node.ask(command, payloads.getLast()).payload()).toString();
    }
  }

  /** Like a library, it stops after a refused login. */
  private String redis(String url) throws IOException {
    try (Socket socket = dialer(url).socket(address(url), TIMEOUT)) {
      var in = new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
      if (!secret.isEmpty()) {
        socket.getOutputStream().write(dialer(url).redisLogin());
        String answer = in.readLine();
        if (!"+OK".equals(answer)) {
          return "REFUSED " + answer;
        }
      }
      socket.getOutputStream().write("*2\r\n$3\r\nGET\r\n$1\r\nk\r\n".getBytes(ISO_8859_1));
      String line = String.valueOf(in.readLine());
      return line.equals("$" + VALUE.length()) ? String.valueOf(in.readLine()) : line;
    }
  }

  private String authorization() {
    if (user.isEmpty()) {
      return secret.isEmpty() ? "" : "Bearer " + secret;
    }
    return "Basic "
        + Base64.getEncoder().encodeToString((user + ":" + secret).getBytes(ISO_8859_1));
  }

  private String http(String url, String request, String authorization, String json)
      throws IOException {
    String text =
        "%s HTTP/1.1\r\nHost: %s\r\nConnection: close\r\nContent-Length: %d\r\n%s\r\n%s"
            .formatted(
                request,
                address(url),
                json.length(),
                authorization.isEmpty() ? "" : "Authorization: " + authorization + "\r\n",
                json.replace('\'', '"'));
    try (Socket socket = dialer(url).socket(address(url), TIMEOUT)) {
      socket.getOutputStream().write(text.getBytes(ISO_8859_1));
      String answer = new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
      return answer.isEmpty() && url.startsWith("https") ? "no handshake" : answer;
    } catch (ConnectException closed) {
      return "no listener";
    } catch (SSLException | SocketException refused) {
      return "no handshake: " + refused;
    }
  }
}
