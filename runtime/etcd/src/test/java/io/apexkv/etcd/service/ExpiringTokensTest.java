package io.apexkv.etcd.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.users.UserRow;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.server.access.Secrets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ExpiringTokensTest {

  private static final String PERMANENT = "apx_1";

  private final UserRow user =
      UserTable.OPEN
          .newUser("etcd7.app")
          .withSecrets(List.of(Secrets.ofBcrypt("pw", 4), Secrets.ofToken(PERMANENT)));
  private UserTable table = UserTable.OPEN.with(user);
  private long now = 1_000_000;

  private ExpiringTokens endpoint(int ttlMillis) {
    return new ExpiringTokens(Duration.ofMillis(ttlMillis), () -> table, () -> now);
  }

  private static boolean accepts(ExpiringTokens endpoint, String token) {
    return endpoint.use(new EtcdCaller("", "", false, token)).token().equals(PERMANENT);
  }

  @Test
  void aTokenWorksEverywhereAndExpiresWhereItIsNotUsed() {
    ExpiringTokens used = endpoint(100);
    ExpiringTokens idle = endpoint(100);
    String token = idle.issue(user, PERMANENT);
    assertTrue(accepts(idle, token));
    for (int i = 0; i < 3; i++) {
      now += 100;
      assertTrue(accepts(used, token));
    }
    assertFalse(accepts(idle, token));
    now += 101;
    assertFalse(accepts(used, token));
    assertFalse(accepts(used, token));
    assertTrue(accepts(used, idle.issue(user, PERMANENT)));
    assertTrue(accepts(endpoint(0), token));
  }

  @Test
  void onlyAnEndpointWithoutALifetimeTakesPermanentTokens() {
    assertEquals(PERMANENT, endpoint(0).issue(user, PERMANENT));
    assertTrue(accepts(endpoint(0), PERMANENT));
    assertFalse(accepts(endpoint(100), PERMANENT));
    table = UserTable.OPEN.with(UserTable.OPEN.newUser("own").withSecrets(user.secrets()));
    assertTrue(accepts(endpoint(100), PERMANENT));
  }

  @Test
  void aDamagedTokenIsInvalid() {
    ExpiringTokens endpoint = endpoint(100);
    String token = endpoint.issue(user, PERMANENT);
    for (int length = 1; length < token.length(); length++) {
      assertFalse(accepts(endpoint, token.substring(0, length)));
    }
    assertFalse(accepts(endpoint, token.replace("ttl.1.", "ttl.0.")));
    assertFalse(accepts(endpoint, token.replace("ttl.1.", "ttl.2.")));
  }
}
