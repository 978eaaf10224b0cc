package io.apexkv.cli.tls;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.NodeConnector;
import io.apexkv.admin.NodeDialer;
import io.apexkv.cli.ApexRun;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.server.access.Secrets;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands with a secret but no TLS. They refuse before they connect to {@link #REMOTE}. */
class PlainTextSecretTest {
  private static final String REMOTE = "192.0.2.1:7001";

  @TempDir Path directory;

  @AfterEach
  void forgetTheLogin() {
    NodeConnector.configure(_ -> NodeDialer.PLAIN);
  }

  private ApexRun withToken(String line) throws IOException {
    Path token = Files.writeString(directory.resolve("token"), Secrets.newToken());
    List<String> words = new ArrayList<>(List.of(line.split(" ", -1)));
    words.addAll(List.of("--token-file", token.toString()));
    return ApexRun.of(words);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "cli -c PING --servers",
        "status",
        "user list --servers",
        "etcd --servers",
        "format unused --address 127.0.0.1:1 --join"
      })
  void aCommandFailsAtOnceAndNamesTheRemedy(String command) throws IOException {
    withToken(command + " " + REMOTE).ended(ExitCodes.WRONG_USE).said("--allow-plain-text");
  }

  @Test
  void theOptionLiftsTheRestriction() throws IOException {
    withToken("status 127.0.0.1:1");
    assertTrue(NodeConnector.dialer(REMOTE).isLoopbackOnly());
    withToken("status 127.0.0.1:1 --allow-plain-text");
    assertFalse(NodeConnector.dialer(REMOTE).through(Optional::of).isLoopbackOnly());
    NodeConnector.client(List.of(REMOTE)).build().close();
  }

  @Test
  void aLearnedAddressBeyondLoopbackGetsNoConnection() {
    NodeDialer dialer = NodeDialer.PLAIN.as("anna", "secret");
    var refused =
        assertThrows(
            ConnectException.class, () -> dialer.connection(REMOTE, Duration.ofSeconds(1)));
    assertTrue(refused.toString().contains("--allow-plain-text"), refused::toString);
    assertFalse(NodeDialer.PLAIN.asMember().isLoopbackOnly(), "a member has no secret");
  }

  @Test
  void aPasswordForRedisNeedsTlsToo() {
    ApexRun.apex("import", "redis://:secret@192.0.2.1", "--servers", "127.0.0.1:1")
        .ended(ExitCodes.WRONG_USE)
        .said("rediss://");
  }
}
