package io.apexkv.server.protocol.redis;

import static io.apexkv.server.protocol.redis.RedisSocket.array;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.Placement;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Pipelines with a scripted kernel. Keys a and b are in different partitions. */
class PipelineCodecTest {
  private static final int IN_ORDER = ClientFrame.FLAG_PIPELINED | ClientFrame.FLAG_IN_ORDER;

  private ScriptedConnection client = connect(RedisAtomicity.WHOLE);

  private static ScriptedConnection connect(RedisAtomicity atomicity) {
    return new ScriptedConnection(
        new RedisPort(Placement.dealt(4), () -> 0, atomicity, () -> RedisNodeInfo.NONE));
  }

  private List<Integer> pending() {
    return client.requests.stream().map(frame -> ClientFrame.command(frame, 0)).toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"SET a 1\r\nGET a\r\nDEL b\r\n", "SET a 1\nGET a\nDEL b\n"})
  void theKernelKeepsTheOrder(String commands) {
    client.receive(commands);
    assertEquals(List.of(ClientCommand.PUT, ClientCommand.GET, ClientCommand.DEL), pending());
    assertEquals(Collections.nCopies(3, IN_ORDER), flags());
  }

  @Test
  void onlyACommandThatComesAloneHasNoFlags() {
    client.receive("SET a 1\r\n");
    client.receive("SET b 1\r\n");
    assertEquals(List.of(0, IN_ORDER), flags());
  }

  private List<Integer> flags() {
    return client.requests.stream().map(frame -> ClientFrame.flags(frame, 0)).toList();
  }

  @Test
  void aPartitionThatIsDownFailsOnlyItsOwnCommands() {
    client.receive("SET a 1\r\nSET b 1\r\n");
    client.error("NO_LEADER: none");
    client.answer(ClientAnswer.OK);
    assertEquals("-ERR NO_LEADER: none\r\n+OK\r\n", client.replies());
  }

  /** Requests that are in flight together share a log write. */
  @ParameterizedTest
  @ValueSource(
      strings = {"EXPIRE K 9", "PERSIST K", "APPEND K x", "INCR K", "GETEX K EX 9", "SETNX K x"})
  void noWriteWaitsForAnAnswer(String command) {
    client.receive(
        (command.replace("K", "a") + "\r\n" + command.replace("K", "b") + "\r\n").repeat(50));
    assertEquals(Collections.nCopies(100, IN_ORDER), flags());
  }

  @Test
  void aChainIsNotRepeatedAfterAnUnknownOutcome() {
    client.receive(array("INCRBYFLOAT", "{a}1", "1") + array("SETRANGE", "{a}2", "0", "x"));
    assertEquals(List.of(ClientCommand.TXN, ClientCommand.TXN), pending());
    client.error("UNKNOWN: lost");
    client.error("UNKNOWN: lost");
    assertEquals("-UNKNOWN lost\r\n".repeat(2), client.replies());
    assertEquals(List.of(), pending());
  }

  @Test
  void aChainWithoutALeaderIsNotRepeated() {
    client.receive(array("INCRBYFLOAT", "{a}1", "1") + array("SET", "{a}2", "x"));
    client.error("NO_LEADER: none");
    client.error("NO_LEADER: none");
    assertEquals("-ERR NO_LEADER: none\r\n".repeat(2), client.replies());
    assertEquals(List.of(), pending());
  }

  @Test
  void anExecFollowsAnotherPartitionAndFailsAlone() {
    client.receive(exec("a") + exec("b"));
    assertEquals(List.of(IN_ORDER, IN_ORDER), flags());
    client.error("NO_LEADER: none");
    client.answer(ClientAnswer.OK);
    assertEquals(
        "+OK\r\n+QUEUED\r\n-ERR NO_LEADER: none\r\n+OK\r\n+QUEUED\r\n*1\r\n+OK\r\n",
        client.replies());
  }

  private static String exec(String key) {
    return array("MULTI") + array("SET", key, "1") + array("EXEC");
  }

  @Test
  void aCounterScriptInABatchFailsWithAConnectionError() {
    client.receive(array("EVALSHA", KnownScript.INCREMENT.digest, "1", "a", "1").repeat(2));
    client.error("BUSY: full");
    client.error("UNKNOWN: lost");
    assertEquals("-LOADING BUSY: full\r\n", client.replies());
    assertEquals("the outcome of its increment is unknown: lost", client.ending);
  }

  @Test
  void aWideReadJoinsNoWrite() {
    client.receive(array(("MGET" + " a".repeat(100)).split(" ")) + array("SET", "a", "x"));
    assertEquals(List.of(ClientCommand.READ_TXN), pending());
  }

  @Test
  void aCacheAsksForNoOrderAndIgnoresReceipts() {
    client = connect(RedisAtomicity.PARTITION);
    client.receive("SET a 1\r\nPERSIST b\r\n");
    assertEquals(List.of(0, ClientFrame.FLAG_PIPELINED), flags());
    client.receipt(1);
    assertEquals("", client.replies());
  }
}
