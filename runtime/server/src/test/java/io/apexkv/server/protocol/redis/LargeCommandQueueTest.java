package io.apexkv.server.protocol.redis;

import static io.apexkv.server.protocol.redis.RedisSocket.array;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.wire.Placement;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Connections that want more memory together than a node has for them. */
class LargeCommandQueueTest {

  private static final String QUEUED = "+OK\r\n" + "+QUEUED\r\n".repeat(9);
  private static final String MULTI =
      "MULTI\r\n" + array("SET", "a", "v".repeat(1 << 20)).repeat(9);

  private long millis;
  private final RedisPort port =
      new RedisPort(
          Placement.dealt(1), () -> millis, RedisAtomicity.WHOLE, () -> RedisNodeInfo.NONE);

  private ScriptedConnection sending(String bytes) {
    ScriptedConnection connection = new ScriptedConnection(port);
    connection.canNap = true;
    connection.receive(bytes);
    return connection;
  }

  @Test
  void theyTakeTurnsAndASmallOneDoesNotWait() {
    List<ScriptedConnection> all = Stream.generate(() -> sending(MULTI)).limit(8).toList();
    assertEquals("+OK\r\n+QUEUED\r\n", sending("MULTI\r\nSET a 1\r\n").replies());
    assertEquals(1, sending(array("SET", "a", "v".repeat(1 << 20))).requests.size());
    for (ScriptedConnection each : all) {
      each.wake();
      assertEquals("", each.ending);
      assertEquals(QUEUED, each.replies());
      each.receive("DISCARD\r\n");
    }
  }

  @Test
  void aCrowdThatDoesNotFinishIsPassedEverFasterAndGivesWay() {
    List<ScriptedConnection> all = Stream.generate(() -> sending(MULTI)).limit(8).toList();
    for (; millis < 2 * LargeCommandQueue.TIMEOUT_MILLIS + 500; millis += 50) {
      all.forEach(ScriptedConnection::wake);
    }
    assertEquals(QUEUED, all.getLast().replies());
  }

  @Test
  void oneThatDoesNotFinishLosesItsTurn() {
    sending(MULTI);
    ScriptedConnection next = sending(MULTI);
    String before = next.replies();
    assertTrue(before.length() < QUEUED.length());
    outwait(next);
    assertEquals(QUEUED, before + next.replies());
  }

  @Test
  void oneThatWaitsForTheClusterKeepsItsTurn() {
    assertFalse(sending(MULTI + "EXEC\r\n").requests.isEmpty());
    ScriptedConnection next = sending(MULTI);
    outwait(next);
    assertTrue(next.replies().length() < QUEUED.length());
  }

  @Test
  void timeInWhichTheNodeDidNotRunCostsNobodyItsTurn() {
    sending(MULTI);
    ScriptedConnection next = sending(MULTI);
    millis += 10 * LargeCommandQueue.TIMEOUT_MILLIS;
    next.wake();
    next.wake();
    assertTrue(next.replies().length() < QUEUED.length());
  }

  private void outwait(ScriptedConnection waiting) {
    for (long end = millis + LargeCommandQueue.TIMEOUT_MILLIS + 100; millis < end; millis += 5) {
      waiting.wake();
    }
  }
}
