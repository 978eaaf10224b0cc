package io.apexkv.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apexkv.kernel.map.KeyspaceTable;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.server.access.Audit;
import io.apexkv.server.access.AuthState;
import io.apexkv.server.access.Secrets;
import io.apexkv.server.tls.ServerTls;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.message.BasicHeader;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HttpAuthorizerTest {

  private static HttpListener listener(UserTable users) throws IOException {
    AuthState logins = new AuthState(Audit.NONE);
    logins.update(users, true, KeyspaceTable.NONE);
    var loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    return new HttpListener(
        loopback, ServerTls.NONE, Audit.NONE, logins, 1, Duration.ofSeconds(1), _ -> {});
  }

  /** It never connects. */
  private static Socket socketFrom(String caller) {
    return new Socket() {
      @Override
      public InetAddress getInetAddress() {
        return InetAddress.ofLiteral(caller);
      }
    };
  }

  /** A browser prompts for a password only after a 401. */
  @ParameterizedTest
  @CsvSource({"127.0.0.1, 401", "192.0.2.1, 403"})
  void plainHttpAsksForALoginOnlyOnLoopback(String caller, int status) throws IOException {
    try (var listener = listener(UserTable.OPEN.withDefaultOff());
        Socket socket = socketFrom(caller)) {
      HttpCall call = new HttpCall(new HttpConnection(listener, socket), HttpRequest.UNREADABLE);
      assertEquals(status, assertThrows(HttpRefusal.class, call::logIn).status());
    }
  }

  /** A proxy sends the requests of many callers on one connection. */
  @ParameterizedTest
  @ValueSource(strings = {"", "Bearer wrong", "Basic YXBwOndyb25n", "Digest"})
  void aLoginEndsWithItsRequest(String laterHeader) throws IOException, HttpRefusal {
    String token = Secrets.newToken();
    var user = UserTable.OPEN.newUser("app").withSecrets(List.of(Secrets.ofToken(token)));
    try (var listener = listener(UserTable.OPEN.with(user).withDefaultOff());
        Socket socket = socketFrom("127.0.0.1")) {
      HttpConnection connection = new HttpConnection(listener, socket);
      call(connection, "Bearer " + token).logIn();

      assertEquals(
          401, assertThrows(HttpRefusal.class, call(connection, laterHeader)::logIn).status());
    }
  }

  private static HttpCall call(HttpConnection connection, String authorization) {
    List<Header> headers =
        authorization.isEmpty()
            ? List.of()
            : List.of(new BasicHeader("Authorization", authorization));
    return new HttpCall(
        connection,
        new HttpRequest("GET", URI.create("/"), false, headers, InputStream.nullInputStream()));
  }
}
