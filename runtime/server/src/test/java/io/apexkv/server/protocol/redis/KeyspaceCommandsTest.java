package io.apexkv.server.protocol.redis;

import static io.apexkv.server.protocol.redis.RedisSocket.array;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.Placement;
import java.nio.ByteBuffer;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The codec in a quorum keyspace. The test plays the kernel, and so it sees each request. */
class KeyspaceCommandsTest {

  private static final Set<String> SERVED =
      Set.of("GET", "SET", "DEL", "UNLINK", "EXISTS", "MGET", "STRLEN", "TYPE", "KEYS");

  private final RedisPort port =
      new RedisPort(Placement.dealt(1), () -> 0, RedisAtomicity.WHOLE, () -> RedisNodeInfo.NONE);

  /** The name counts although its SELECT fails. */
  private ScriptedConnection inCarts() {
    ScriptedConnection client = new ScriptedConnection(port);
    client.receive("SELECT carts\r\n");
    client.error("RECOVERING: not yet");
    assertEquals("-ERR RECOVERING: not yet\r\n", client.replies());
    return client;
  }

  @Test
  void eachCommandAboutKeysGoesToTheKeyspaceOrIsRefused() {
    for (RedisCommand command : RedisCommand.ALL) {
      int least = Math.abs(command.arity);
      for (int words = least; words <= (command.arity > 0 ? least : least + 2); words++) {
        ScriptedConnection client = inCarts();
        String line = command + " 1".repeat(words - 1);
        client.receive(line + "\r\n");
        boolean isServed =
            SERVED.contains(command.name()) && (command != RedisCommand.SET || words == least);
        if (isServed) {
          assertFalse(client.requests.isEmpty(), line);
          client.requests.forEach(KeyspaceCommandsTest::assertIsPlainInKeyspace);
        } else if (command != RedisCommand.SELECT) {
          assertTrue(client.requests.isEmpty(), line);
          boolean needsKeys =
              command.isAboutKeys()
                  || (command.family == RedisCommand.Family.WALK && command != RedisCommand.SCAN)
                  || command == RedisCommand.WATCH;
          assertEquals(needsKeys, client.replies().startsWith("-ERR UNSUPPORTED: a quorum"), line);
        }
      }
    }
  }

  private static void assertIsPlainInKeyspace(ByteBuffer frame) {
    assertEquals(ClientCommand.IN_KEYSPACE, ClientFrame.command(frame, 0));
    int operation = frame.get(ClientFrame.HEADER_BYTES + Integer.BYTES + "carts".length());
    assertTrue(
        Set.of(ClientCommand.GET, ClientCommand.PUT, ClientCommand.DEL, ClientCommand.SCAN)
            .contains(operation));
  }

  @Test
  void aScanAsksTheKeyspace() {
    ScriptedConnection client = inCarts();
    client.receive("SCAN 0 MATCH cart:*\r\n");
    assertEquals(1, client.requests.size());
    client.requests.forEach(KeyspaceCommandsTest::assertIsPlainInKeyspace);
    client.error("NO_QUORUM: too few");
    assertEquals("-ERR NO_QUORUM: too few\r\n", client.replies());
  }

  @Test
  void noQuorumIsAFailureUnlessOtherKeysOfTheCommandMayBeDeleted() {
    ScriptedConnection client = inCarts();
    client.receive("SET a 1\r\nDEL a\r\nDEL a b\r\n");
    while (!client.requests.isEmpty()) {
      client.error("NO_QUORUM: too few");
    }
    assertEquals(
        "-ERR NO_QUORUM: too few\r\n".repeat(2)
            + "-UNKNOWN some keys may have been deleted, but then: NO_QUORUM: too few\r\n",
        client.replies());
  }

  @Test
  void aDeletionWhoseReadFailsHasNoCount() {
    ScriptedConnection client = inCarts();
    client.receive("DEL a\r\n");
    client.error("NO_QUORUM: too few");
    client.answer(ClientAnswer.OK);
    assertTrue(client.replies().startsWith("-UNKNOWN some keys may have been deleted"));
  }

  @Test
  void theLongestCommandLeavesRoomForTheLongestName() {
    ScriptedConnection client = new ScriptedConnection(port);
    client.receive("SELECT " + "n".repeat(32) + "\r\n");
    client.error("RECOVERING: not yet");
    client.receive(array("SET", "a", "v".repeat(ClientFrame.MAX_PAYLOAD_BYTES - 40)));
    assertTrue(client.replies().contains("-ERR TOO_LARGE"));
  }
}
