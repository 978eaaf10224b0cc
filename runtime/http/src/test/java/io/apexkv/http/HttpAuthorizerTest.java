package io.apexkv.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apexkv.kernel.map.KeyspaceTable;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.server.access.Audit;
import io.apexkv.server.access.AuthState;
import io.apexkv.server.tls.ServerTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpAuthorizerTest {

  /** A browser prompts for a password only after a 401. */
  @ParameterizedTest
  @CsvSource({"127.0.0.1, 401", "192.0.2.1, 403"})
  void plainHttpAsksForALoginOnlyOnLoopback(String caller, int status) throws IOException {
    AuthState logins = new AuthState(Audit.NONE);
    logins.update(UserTable.OPEN.withDefaultOff(), true, KeyspaceTable.NONE);
    var loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (var listener =
            new HttpListener(
                loopback, ServerTls.NONE, Audit.NONE, logins, 1, Duration.ofSeconds(1), _ -> {});
        Socket socket =
            new Socket() {
              @Override
              public InetAddress getInetAddress() {
                return InetAddress.ofLiteral(caller);
              }
            }) {
      HttpCall call = new HttpCall(new HttpConnection(listener, socket), HttpRequest.UNREADABLE);
      assertEquals(status, assertThrows(HttpRefusal.class, call::logIn).status());
    }
  }
}
