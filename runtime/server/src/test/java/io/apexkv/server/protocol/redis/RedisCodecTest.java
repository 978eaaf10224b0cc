package io.apexkv.server.protocol.redis;

import static io.apexkv.server.protocol.redis.RedisSocket.array;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.kernel.wire.ResultCodes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The codec with answers that a real kernel gives only under faults. */
class RedisCodecTest {

  private static final byte[] DONE = {1, 1};

  private long millis;
  private final RedisPort port =
      new RedisPort(
          Placement.dealt(1), () -> millis, RedisAtomicity.WHOLE, () -> RedisNodeInfo.NONE);
  private ScriptedConnection client = new ScriptedConnection(port);

  /** Only there does a command go key by key. */
  private void connectToCache() {
    client =
        new ScriptedConnection(
            new RedisPort(
                Placement.dealt(1), () -> 0, RedisAtomicity.PARTITION, () -> RedisNodeInfo.NONE));
  }

  private List<Integer> pending() {
    return client.requests.stream().map(frame -> ClientFrame.command(frame, 0)).toList();
  }

  @Test
  void aLongDeletionIsRefusedWholeIfMemoryIsFull() {
    client.receive("DEL" + " a".repeat(65) + "\r\n");
    while (!client.requests.isEmpty()) {
      assertEquals(List.of(ClientCommand.TXN), pending());
      client.error(ErrorCause.LEADER_MEMORY_FULL.message());
    }
    assertTrue(client.replies().endsWith("or use FLUSHDB\r\n"));
  }

  @Test
  void simpleCommandsDoNotWaitForEachOtherAndOnlyWritesTakeALogEntry() {
    client.receive("SET a 1\r\nGET a\r\nEXISTS a\r\nINCR a\r\nDEL a\nSTRLEN a\r\n");
    int get = ClientCommand.GET;
    assertEquals(
        List.of(ClientCommand.PUT, get, get, ClientCommand.TXN, ClientCommand.DEL, get), pending());
  }

  @Test
  void noCommandOvertakesOneThatIsRepeatedAfterBusy() {
    client.receive("EXPIRE a 5\r\n");
    client.receive("DEL a\r\n");
    for (int i = 0; i < 3; i++) {
      assertEquals(List.of(ClientCommand.TXN), pending());
      client.error("BUSY: values grew while the transaction waited; send it again");
    }
    client.answer(ClientAnswer.RESULTS, DONE);
    assertEquals(":1\r\n", client.replies());
    assertEquals(List.of(ClientCommand.DEL), pending());
  }

  @ParameterizedTest
  @ValueSource(strings = {"APPEND a 1\r\n", "MULTI\r\nINCR a\r\nEXEC\r\n"})
  void aBusyThatLastsIsTheReply(String commands) {
    client.receive(commands);
    for (int i = 0; i < GroupRequest.ATTEMPTS; i++) {
      client.error("BUSY: no memory");
    }
    assertTrue(client.replies().endsWith("-ERR BUSY: no memory\r\n"));
    assertEquals(List.of(), pending());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"SET a 1", "INCR a", "APPEND a 1", "DEL a b", "MULTI\r\nSETNX a 1\r\nEXEC"})
  void anUnknownOutcomeIsToldAndNeverRepeated(String commands) {
    client.receive(commands + "\r\n");
    client.replies();
    client.error("UNKNOWN: the leader did not answer");
    assertEquals("-UNKNOWN the leader did not answer\r\n", client.replies());
    assertEquals(List.of(), pending());
  }

  @Test
  void anUnknownOutcomeHasNoAdviceAboutSessions() {
    client.receive("INCR a\r\n");
    client.error("UNKNOWN: the transaction may have committed; under a session, send it again");
    assertEquals("-UNKNOWN the transaction may have committed\r\n", client.replies());
  }

  @Test
  void textTellsAnUnknownOutcomeFromAFailure() {
    client.receive("SET a 1\nSET a 2\n");
    client.error("UNKNOWN: lost");
    client.error("NO_LEADER: none");
    assertEquals("UNKNOWN lost\nERROR NO_LEADER: none\n", client.replies());
  }

  @Test
  void aDeletionThatFailsHalfWayIsUnknown() {
    connectToCache();
    client.receive("DEL" + " a".repeat(65) + "\r\nPING\r\n");
    client.error("BUSY: no memory for a long transaction");
    client.answer(ClientAnswer.OK);
    client.error("NO_LEADER: none");
    while (!client.requests.isEmpty()) {
      client.answer(ClientAnswer.OK);
    }
    assertEquals(
        "-UNKNOWN some keys may have been deleted, but then: NO_LEADER: none\r\n+PONG\r\n",
        client.replies());
  }

  @Test
  void execIsRefusedAfterAWatchThatFailed() {
    client.receive("WATCH a\r\nMULTI\r\nSET a 1\r\nEXEC\r\n");
    millis += 2400;
    client.error("NO_LEADER: none");
    assertEquals(
        List.of(
            "-ERR NO_LEADER: none",
            "+OK",
            "+QUEUED",
            "-EXECABORT Transaction discarded because of previous errors."),
        client.replies().lines().toList());
    assertEquals(List.of(), pending());
  }

  @ParameterizedTest
  @CsvSource({"5, -EXECABORT Transaction discarded because of previous errors.", "2400, *0"})
  void aClientThatHasWaitedForTheErrorOfWatchGoesOnAsInRedis(int waitedMillis, String reply) {
    client.receive("WATCH a\r\n");
    millis += waitedMillis;
    client.error("NO_LEADER: none");
    client.receive("MULTI\r\nEXEC\r\n");
    assertEquals(reply, client.replies().lines().toList().getLast());
  }

  @Test
  void execAnswersNilAfterAWatchThatFoundNoRoomForItsMark() {
    client.receive("WATCH a\r\n");
    while (client.requests.getFirst().capacity() > 64) {
      client.error("BUSY: the memory for values is used up");
    }
    client.answer(ClientAnswer.RESULTS, (byte) 1, (byte) 0);
    client.receive("MULTI\r\nDEL a\r\nEXEC\r\n");
    assertEquals(List.of(), pending(), "no version tells whether the key came and went");
    assertEquals("+OK\r\n+OK\r\n+QUEUED\r\n*-1\r\n", client.replies());
  }

  @Test
  void anMgetThatFailsHalfWayIsOneError() {
    connectToCache();
    client.receive("MGET" + " a".repeat(65) + "\r\nPING\r\n");
    client.error("TOO_LARGE: split it");
    client.error("TOO_LARGE: even for a long read");
    client.answer(ClientAnswer.NOT_FOUND);
    while (!client.requests.isEmpty()) {
      client.error("NO_LEADER: none");
    }
    assertEquals("-ERR NO_LEADER: none\r\n+PONG\r\n", client.replies());
  }

  @Test
  void anMgetReadsOnFromTheKeyThatGotBusy() {
    connectToCache();
    client.receive("MGET" + " a".repeat(65) + "\r\n");
    client.error("TOO_LARGE: split it");
    client.error("TOO_LARGE: even for a long read");
    client.answer(ClientAnswer.NOT_FOUND);
    client.error("BUSY: too many answers wait");
    for (int i = 2; i < 65; i++) {
      client.answer(ClientAnswer.NOT_FOUND);
    }
    while (!client.requests.isEmpty()) {
      client.answer(ClientAnswer.VALUE, new byte[4]);
    }
    assertEquals("*65\r\n$-1\r\n" + "$0\r\n\r\n".repeat(64), client.replies());
  }

  @Test
  void anMgetThatFailsWhenItsReplyHasBegunEndsTheConnection() {
    connectToCache();
    client.receive("MGET" + " a".repeat(65) + "\r\n");
    client.error("TOO_LARGE: split it");
    client.error("TOO_LARGE: even for a long read");
    byte[] value = ByteBuffer.allocate(4 + (1 << 20)).putInt(1 << 20).array();
    for (int i = 0; i < KeyByKey.KEPT_BYTES >> 20; i++) {
      client.answer(ClientAnswer.VALUE, value);
    }
    assertTrue(client.replies().startsWith("*65"));
    client.error("NO_LEADER: none");
    assertEquals("", client.replies());
    assertTrue(client.ending.startsWith("its MGET failed"));
  }

  @Test
  void onlyTheLastRequestOfALongTransactionCanHaveAnUnknownOutcome() {
    client.receive(("MSET" + " a 1".repeat(65) + "\r\n").repeat(2));
    while (client.replies().isEmpty()) {
      assertEquals(List.of(ClientCommand.TXN), pending());
      client.error("UNKNOWN: lost");
    }
    client.answer(ClientAnswer.RESULTS, DONE);
    assertEquals(List.of(ClientCommand.LONG_TXN), pending());
    client.error("UNKNOWN: lost");
    assertEquals("-UNKNOWN lost\r\n", client.replies());
    assertEquals(List.of(), pending());
  }

  @Test
  void aPartitionThatFailsBehindAnotherOneLeavesTheOutcomeUnknown() {
    ScriptedConnection cache =
        new ScriptedConnection(
            new RedisPort(
                Placement.dealt(4), () -> 0, RedisAtomicity.PARTITION, () -> RedisNodeInfo.NONE));
    cache.receive("MSET k0 x k1 x k2 x k3 x k4 x k5 x\r\n".repeat(2));
    cache.error("NO_LEADER: none");
    cache.answer(ClientAnswer.RESULTS, DONE);
    cache.error("NO_LEADER: none");
    assertEquals(
        List.of(
            "-ERR NO_LEADER: none",
            "-UNKNOWN some partitions have run their share, but then: NO_LEADER: none"),
        cache.replies().lines().toList());
  }

  @Test
  void aPipeOfRedisCliWithLinesOfTextGetsAnErrorAndChangesNothing() {
    String magic = "m".repeat(20);
    client.receive("SET a 1\nSET b two EX 60\n\r\n" + array("ECHO", magic));
    assertEquals(
        "-ERR " + RedisPipeDetector.ERROR_MESSAGE + "\r\n$20\r\n" + magic + "\r\n",
        client.replies());
    assertEquals(List.of(), pending());
  }

  @Test
  void aFarewellIsNotSentInThePlaceOfAWritesReply() {
    client.receive("SET a 1\r\n*x");
    client.codec.refuse(ErrorWord.MALFORMED, client.ending, client);
    assertEquals("", client.replies());
  }

  @Test
  void aNodeWithoutPlacesSaysSoInTheWordsOfRedis() {
    client.codec.refuse(ErrorWord.BUSY, "this node is at its limit", client);
    assertEquals("-ERR max number of clients reached\r\n", client.replies());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "*524289~ | invalid multibulk length; a command has at most 524288 words",
        "*99999999999999999999 | invalid multibulk length",
        "*~ | invalid multibulk length",
        "*1~$16777216~ | invalid bulk length; a command has at most 16 MiB",
        "*1~$-1~ | invalid bulk length",
        "*1~$1~ab~ | invalid bulk length",
        "*1~:1~ | expected '$', got ':'"
      })
  void invalidBytesAreRefusedAsSoonAsTheyCome(String bytes, String problem) {
    client.receive(bytes.replace("~", "\r\n"));
    assertEquals("Protocol error: " + problem, client.ending);
  }

  @Test
  void aLineHasAnEnd() {
    client.receive("x".repeat(CommandFramer.MOST_LINE_BYTES - 1));
    assertEquals("", client.ending);
    client.receive("x");
    assertEquals("Protocol error: too big inline request", client.ending);
  }

  @ParameterizedTest
  @ValueSource(strings = {"eval", "EVAL_RO", "EVALSHA_RO", "SCRIPT", "FCALL", "FUNCTION"})
  void scriptsGetAnErrorThatRedissonDoesNotRetry(String command) {
    client.receive(array(command, "x", "0"));
    String reply = client.replies();
    assertTrue(reply.startsWith("-ERR UNSUPPORTED: ") && reply.contains("Lua"), reply);
  }

  /** After a reply with ERR or UNKNOWN, django-redis counts with GET and SET. */
  @Test
  void aCounterScriptThatFailsGetsAConnectionError() {
    String increment = array("EVALSHA", KnownScript.INCREMENT_IF_PRESENT.digest, "1", "n", "1");
    client.receive(increment);
    client.error("NO_LEADER: an election runs");
    assertEquals("-LOADING NO_LEADER: an election runs\r\n", client.replies());
    client.receive(array("EVAL", "return 0 + redis.call('INCRBY', KEYS[1], 1)", "1", "n"));
    assertTrue(client.replies().startsWith("-LOADING UNSUPPORTED: this script needs Lua"));
    client.receive(increment + "SET n 1\r\n");
    client.error("UNKNOWN: the leader has changed");
    assertEquals("", client.replies());
    assertTrue(client.ending.contains("the leader has changed"), client.ending);
    assertEquals(List.of(), pending());
  }

  @Test
  void aLocksScriptIsNotRepeatedAfterAnUnknownOutcome() {
    client.receive(array("EVALSHA", KnownScript.RELEASE.digest, "1", "lock", "me"));
    client.error("UNKNOWN: the leader has changed");
    assertEquals("-UNKNOWN the leader has changed\r\n", client.replies());
    assertEquals(List.of(), pending());
  }

  @ParameterizedTest
  @CsvSource({
    "me NX, true",
    "me ex 60, true",
    "'\"two words\" PXAT 5 XX GET ', true",
    "NX, false",
    "me EX wife, false",
    "what you get, false"
  })
  void aLineOfTextStoresNoOptionsOfRedis(String value, boolean isRefused) {
    client.receive("PING\nSET k " + value + "\n");
    assertEquals(isRefused, client.replies().contains("ERROR this value ends with options"));
    assertEquals(isRefused ? List.of() : List.of(ClientCommand.PUT), pending());
  }

  @Test
  void anErrorThatRepeatsAClientsBytesIsOneLine() {
    client.receive(array("x\r\n+OK"));
    assertEquals("-ERR unknown command 'x  +OK', with args beginning with: \r\n", client.replies());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "POST / HTTP/1.1\r\n",
        "GET /a?b HTTP/1.0\r\n",
        "SET /a HTTP/1.1\r\n",
        "\r\nPUT /a HTTP/1.1\n",
        "PRI * HTTP/2.0\r\n",
        "OPTIONS http://a/ HTTP/1.1\r\n",
        "PING\r\nHost: a\r\n"
      })
  void httpEndsTheConnectionBeforeItsBodyIsRead(String head) {
    client.receive(head + "\r\nSET a 1\r\nSET a 1\n");
    assertEquals(HttpOnPort.SENTENCE, client.ending);
    assertEquals(List.of(), pending());
  }

  @Test
  void whoHoldsMostGivesWayAndClosedConnectionsHoldNothing() {
    String large = "MULTI\r\n" + array("SET", "a", "v".repeat(1 << 20)).repeat(14);
    List<ScriptedConnection> greedy = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      greedy.add(new ScriptedConnection(port));
      greedy.getLast().receive(large);
    }
    assertEquals(1, greedy.stream().filter(each -> !each.ending.isEmpty()).count());
    assertFalse(greedy.getLast().replies().contains("-ERR"));
    client.receive(large + large.substring(7).repeat(3));
    assertTrue(client.replies().contains("-ERR BUSY: this node has no room"));

    client.codec.closed();
    greedy.forEach(each -> each.codec.closed());
    ScriptedConnection later = new ScriptedConnection(port);
    later.receive(large + large.substring(7).repeat(2));
    assertFalse(later.replies().contains("-ERR"));
  }

  @Test
  void aConnectionKeepsItsCursorWhenOthersFloodTheTable() {
    client.receive("SCAN 0 COUNT 1\r\n");
    ByteBuffer page = ByteBuffer.allocate(23).putLong(1).put((byte) 0).putInt(1);
    client.answer(
        ClientAnswer.PAGE, page.putInt(1).put((byte) 'a').putInt(1).put((byte) 'b').array());
    client.answer(ClientAnswer.RESULTS, DONE); // the replicated cursor
    String cursor = client.replies().split("\r\n")[2];
    for (int i = 0; i < ScanCursors.BYTES / 4096; i++) {
      port.cursors.add(0, 0, 0, new byte[4096]);
    }
    ScriptedConnection other = new ScriptedConnection(port);
    other.receive("SCAN " + cursor + "\r\n");
    other.answer(ClientAnswer.NOT_FOUND);
    assertTrue(other.replies().startsWith("-ERR invalid cursor: "));
    client.receive("SCAN " + cursor + "\r\n");
    assertEquals(List.of(ClientCommand.SCAN), pending());
  }

  @Test
  void aLongScanDoesNotPushOutTheCursorsOfOthers() {
    ScanCursors cursors = new ScanCursors(new Random(7), 1_000);
    ScanCursors.Cursor slow = cursors.add(0, 0, 0, new byte[1]);
    ScanCursors.Cursor fast = cursors.add(0, 0, 0, new byte[1]);
    for (int i = 0; i < 100; i++) {
      assertEquals(fast, cursors.use(fast.number()));
      fast = cursors.add(fast.number(), 0, 0, new byte[1]);
    }
    assertEquals(slow, cursors.use(slow.number()));
  }

  @Test
  void onlyCommandsThatReturnAValueAskForIt() {
    client.receive("STRLEN a\r\nEXISTS a\r\nTYPE a\r\nGET a\r\nGETEX a\r\nDEL a\r\n");
    int length = ClientFrame.FLAG_LENGTH;
    assertEquals(
        List.of(length, length, length, 0, 0, 0),
        client.requests.stream().map(frame -> ClientFrame.flags(frame, 0) & length).toList());
    for (int i = 0; i < 3; i++) {
      client.answer(ClientAnswer.INDEX, ByteBuffer.allocate(Long.BYTES).putLong(7).array());
    }
    assertEquals(":7\r\n:1\r\n+string\r\n", client.replies());
  }

  @Test
  void strlenAfterMultiAsksForTheLength() {
    client.receive("MULTI\r\nSTRLEN a\r\nEXEC\r\n");
    assertEquals(
        ClauseKind.TTL, Clauses.kindAt(client.requests.getFirst(), ClientFrame.HEADER_BYTES));
    ByteBuffer results = ByteBuffer.allocate(1 + ResultCodes.NUMBER_BYTES);
    results.put((byte) ResultCodes.THEN_RAN).put((byte) ResultCodes.NUMBER).putLong(9).putLong(7);
    client.answer(ClientAnswer.RESULTS, results.array());
    assertTrue(client.replies().contains("*1\r\n:7\r\n"));
  }

  @Test
  void dbsizePollsWhileTheLeaderCounts() {
    client.receive("DBSIZE\r\n");
    client.answer(ClientAnswer.NOT_FOUND);
    assertEquals(List.of(ClientCommand.COUNT_KEYS), pending());
    client.answer(ClientAnswer.INDEX, ByteBuffer.allocate(Long.BYTES).putLong(7).array());
    assertEquals(":7\r\n", client.replies());
  }

  @Test
  void aLongWriteWaitsForItsPrefetchButIgnoresAnError() {
    client.receive("DEL" + " a".repeat(300) + "\r\n");
    client.answer(ClientAnswer.RESULTS, DONE);
    client.answer(ClientAnswer.NOT_FOUND);
    assertEquals(List.of(ClientCommand.PREFETCH_TXN), pending());
    client.error("BUSY: overloaded");
    assertEquals(List.of(ClientCommand.LONG_TXN), pending());
  }
}
