package io.apexkv.server.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.users.Secret;
import java.net.InetAddress;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PasswordVerifierTest {

  private final PasswordVerifier passwords = new PasswordVerifier();
  private final Secret first = Secrets.ofPassword("first", 5000);
  private final Secret second = Secrets.ofPassword("second", 5000);

  @Test
  void aWrongPasswordIsHashedOnlyOnce() {
    assertEquals(Optional.empty(), check("first", second).join());
    assertTrue(check("first", second).isDone());
    assertEquals(Optional.empty(), check("first", second).join());
  }

  @Test
  void cachedResultsFollowTheUsersPasswords() {
    assertEquals(Optional.empty(), check("second", first).join());
    assertEquals(Optional.of(second), check("second", second, first).join());
    assertEquals(Optional.of(first), check("first", second, first).join());
    assertTrue(check("second", second).isDone());
    assertEquals(Optional.empty(), check("first", second).join());
  }

  private CompletableFuture<Optional<Secret>> check(String password, Secret... hashes) {
    return Objects.requireNonNull(
        passwords.check(InetAddress.getLoopbackAddress(), "shop", List.of(hashes), password));
  }
}
