package io.apexkv.server.protocol.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Compatibility;
import io.apexkv.kernel.state.KeySet;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ClusterLevel;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.FeatureGate;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.kernel.wire.ResultCodes;
import io.apexkv.server.access.PeerPortRisk;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Redis commands on keys a and b, which are in different partitions, with a scripted kernel. */
class CrossPartitionCodecTest {

  private static final byte[] BOTH_ABSENT = {ResultCodes.THEN_RAN, 0, 0};
  private static final String LOADING = ErrorCause.MAP_LOADING.message();
  private static final List<Integer> ONE_TXN = List.of(ClientCommand.TXN);
  private static final List<Integer> ONE_LONG_READ = List.of(ClientCommand.LONG_READ);

  private boolean isEnabled = true;
  private boolean mayLag;
  private boolean awaitsPolicy;
  private int level = Compatibility.PROGRAM_LEVEL;
  private long millis;
  private int splits;
  private final RedisPort port = newPort(RedisAtomicity.WHOLE);
  private ScriptedConnection client = new ScriptedConnection(port);

  private ScriptedConnection connect(RedisAtomicity atomicity) {
    return new ScriptedConnection(newPort(atomicity));
  }

  private RedisPort newPort(RedisAtomicity atomicity) {
    RedisPort created = new RedisPort(Placement.dealt(4), () -> millis, atomicity, this::info);
    created.setRefusals(gate -> gate.isOpenAt(level) ? null : mayLag ? LOADING : gate.refusal());
    created.onSplit(() -> splits++);
    return created;
  }

  private RedisNodeInfo info() {
    return new RedisNodeInfo(
        0,
        0,
        level,
        false,
        isEnabled,
        awaitsPolicy,
        false,
        true,
        false,
        false,
        false,
        false,
        0,
        0,
        0,
        0,
        0,
        List.of(),
        List.of(),
        "",
        PeerPortRisk.NONE);
  }

  private static byte[] count(long keys) {
    return ByteBuffer.allocate(Long.BYTES).putLong(keys).array();
  }

  @Test
  void dbsizeIsOneCountOrAnError() {
    client.receive("DBSIZE\r\n");
    client.error(ErrorCause.MAP_LOADING.message());
    client.answer(ClientAnswer.NOT_FOUND);
    assertEquals(List.of(ClientCommand.COUNT_ALL), pending());
    client.answer(ClientAnswer.INDEX, count(7));
    assertEquals(":7\r\n", client.replies());
    client.receive("DBSIZE\r\n");
    client.error("BUSY: no moment");
    assertEquals(List.of(), pending());
    assertTrue(client.replies().endsWith("-ERR BUSY: no moment\r\n"));
  }

  @ParameterizedTest
  @EnumSource(RedisAtomicity.class)
  void dbsizeAsksEachPartitionAtLevelFourOrIfThatIsWanted(RedisAtomicity atomicity) {
    client = connect(atomicity);
    client.receive("DBSIZE\r\n");
    if (atomicity == RedisAtomicity.WHOLE) {
      client.error(FeatureGate.SPAN_READS.refusal());
    }
    for (int partition = 0; partition < 4; partition++) {
      assertEquals(List.of(ClientCommand.COUNT_KEYS), pending());
      client.answer(ClientAnswer.INDEX, count(2));
    }
    assertEquals(":8\r\n", client.replies());
  }

  private List<Integer> pending() {
    return client.requests.stream().map(frame -> ClientFrame.command(frame, 0)).toList();
  }

  private List<ByteBuffer> namedKeys() {
    ByteBuffer frame = client.requests.getFirst();
    return KeySet.ofFrame(frame, 0, frame.capacity()).keys();
  }

  @Test
  void aTransactionIsAloneInItsPipeline() {
    client.receive("SET b 0\r\nDEL a b\r\nGET b\r\n");
    assertEquals(List.of(ClientCommand.PUT), pending());
    client.answer(ClientAnswer.OK);
    assertEquals(ONE_TXN, pending());
    client.answer(ClientAnswer.RESULTS, BOTH_ABSENT);
    assertEquals(List.of(ClientCommand.GET), pending());
  }

  @Test
  void execLocksAWatchedKeyThatItDoesNotUse() {
    client.receive("WATCH a\r\nMULTI\r\nSET b 1\r\nEXEC\r\n");
    List<ByteBuffer> keyAndMark = namedKeys();
    ByteBuffer results = ByteBuffer.allocate(2 + ResultCodes.NUMBER_BYTES);
    results.put(new byte[] {ResultCodes.THEN_RAN, ResultCodes.NOT_FOUND, ResultCodes.NUMBER});
    client.answer(ClientAnswer.RESULTS, results.putLong(7).array());
    assertEquals(3, namedKeys().size());
    assertTrue(namedKeys().containsAll(keyAndMark));
  }

  @Test
  void aReadIsRetriedUntilItsDeadlineAndIsNeverUnknown() {
    client.receive("MGET a b\r\n");
    for (String error :
        List.of(
            "UNKNOWN: lost", "BUSY: locked", ErrorCause.SEVERAL_PARTITIONS.message("1 and 2"))) {
      client.error(error);
      assertEquals(ONE_LONG_READ, pending());
    }
    millis += GroupRequest.RETRY_MILLIS;
    client.error("UNKNOWN: lost");
    assertEquals("-ERR NO_LEADER: lost\r\n", client.replies());
  }

  @Test
  void anUnknownWriteAndABlockedKeyAreNeitherRetriedNorSplit() {
    String blocked = ErrorCause.KEY_BLOCKED.message("1");
    client.receive("DEL a b\r\nDEL a b\r\nAPPEND a 1\r\n");
    client.error("UNKNOWN: lost");
    client.error(blocked);
    client.error(blocked);
    assertEquals("-UNKNOWN lost\r\n" + ("-ERR " + blocked + "\r\n").repeat(2), client.replies());
  }

  static Stream<String> shortages() {
    return Stream.of(
        "LOG_FULL: the disk is full",
        ErrorCause.TXN_CONFLICT.message(),
        ErrorCause.KEY_BLOCKED.message("1"),
        ErrorCause.LEADER_MEMORY_FULL.message(),
        ErrorCause.SESSION_MEMORY_FULL.message(),
        ErrorCause.MAJORITY_MEMORY_FULL.message("1;"));
  }

  @ParameterizedTest
  @MethodSource("shortages")
  void withinTheLimitsACommandFailsInsteadOfSplitting(String error) {
    client = connect(RedisAtomicity.PARTITION);
    for (String command :
        List.of(
            "MGET a b",
            "EXISTS a b",
            "TOUCH a b",
            "DEL a b",
            "MSET a 1 b 2",
            "MGET" + " a".repeat(65))) {
      client.receive(command + "\r\n");
      while (!pending().isEmpty()) {
        assertTrue(pending().equals(ONE_LONG_READ) || namedKeys().size() > 1, command);
        millis += 100;
        client.error(error);
      }
      String reply =
          client.replies().replace("; delete at most 64 keys of one partition, or use FLUSHDB", "");
      assertEquals("-ERR " + error + "\r\n", reply);
    }
  }

  static Stream<String> limits() {
    return Stream.of("TOO_LARGE: split it", ErrorCause.LEASE_ACROSS_PARTITIONS.message());
  }

  @ParameterizedTest
  @MethodSource("limits")
  void beyondALimitACommandIsRefusedWhole(String error) {
    for (String command : List.of("MSET a 1 b 2", "DEL a b", "MGET a b", "EXISTS a b")) {
      client.receive(command + "\r\n");
      client.error(error);
      assertTrue(client.replies().startsWith("-CROSSSLOT"));
      assertEquals(List.of(), pending());
    }
  }

  @Test
  void withoutTheSettingReadsAreAtomicAndDeletionsGoKeyByKey() {
    isEnabled = false;
    client.receive("DEL a b\r\nMGET a b\r\n");
    assertEquals(List.of(ClientCommand.DEL, ClientCommand.DEL), pending());
    client.answer(ClientAnswer.OK);
    client.answer(ClientAnswer.OK);
    assertEquals(":2\r\n", client.replies());
    assertEquals(ONE_LONG_READ, pending());
  }

  @Test
  void aLongDeletionIsRefusedWholeIfMemoryIsFull() {
    client.receive("DEL" + " a".repeat(65) + "\r\n");
    while (!client.requests.isEmpty()) {
      assertEquals(ONE_TXN, pending());
      client.error(ErrorCause.LEADER_MEMORY_FULL.message());
    }
    assertTrue(client.replies().endsWith("or use FLUSHDB\r\n"));
  }

  @Test
  void atLevel4APipelineAsksForNoOrder() {
    level = ClusterLevel.OLDEST;
    client.receive("SET a 1\r\nSET b 1\r\n");

    level = Compatibility.PROGRAM_LEVEL;
    client.receive("SET a 2\r\n");
    assertEquals(List.of(false, false, true), asksForOrder());
  }

  private List<Boolean> asksForOrder() {
    return client.requests.stream()
        .map(frame -> ClientFrame.hasFlag(frame, 0, ClientFrame.FLAG_IN_ORDER))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("limits")
  void beyondALimitCommandsAreSplitAtLevel4AndForACache(String error) {
    level = ClusterLevel.OLDEST;
    client.receive("MSET a 1 b 2\r\nDEL a b\r\n");
    client.error(error);
    assertTrue(client.replies().startsWith("-CROSSSLOT"));
    client.error(error);
    assertEquals(List.of(ClientCommand.DEL, ClientCommand.DEL), pending());

    client = connect(RedisAtomicity.PARTITION);
    client.receive("MSETNX a 1 b 2\r\nMSET a 1 b 2\r\n");
    client.error(error);
    assertTrue(client.replies().startsWith("-"));
    assertEquals(2, namedKeys().size());
    client.error(error);
    assertEquals(1, namedKeys().size());
  }

  @Test
  void aNodeThatMayLagNeitherSplitsNorReorders() {
    level = ClusterLevel.OLDEST;
    mayLag = true;
    client.receive("DEL a b\r\n");
    client.error("TOO_LARGE: split it");
    assertEquals(0, splits);
    assertEquals(List.of(), pending());
    client.receive("SET a 1\r\nSET b 1\r\n");
    assertEquals(List.of(true, true), asksForOrder());
  }

  @Test
  void aReadJoinsItsPieces() {
    client.receive("MGET a b\r\n");
    client.answer(ClientAnswer.RESULTS_PIECE, new byte[] {0, 0, 0, 1, ResultCodes.THEN_RAN, 0});
    assertEquals(List.of(ClientCommand.LONG_READ), pending());
    client.answer(ClientAnswer.RESULTS_PIECE, new byte[] {0, 0, 0, 0, 0});
    assertEquals("*2\r\n$-1\r\n$-1\r\n", client.replies());
  }

  @Test
  void aLongReadPollsABusyNodeUntilItsDeadline() {
    client.canNap = true;
    client.receive("MGET a a\r\n");
    client.error("TOO_LARGE: split it");
    for (; millis < GroupRequest.RETRY_MILLIS; millis += 5) {
      client.error("BUSY: overloaded");
      assertEquals(List.of(), pending());
      client.wake();
      assertEquals(List.of(ClientCommand.LONG_READ), pending());
    }
    client.error("BUSY: overloaded");
    assertEquals("-ERR BUSY: overloaded\r\n", client.replies());
  }

  @Test
  void onlyAReadBeyondALongReadIsSplitAndCounted() {
    client = connect(RedisAtomicity.PARTITION);
    client.receive("MGET a a\r\n");
    client.error("TOO_LARGE: split it");
    assertEquals(List.of(ClientCommand.LONG_READ), pending());
    assertEquals(0, splits);
    client.error("TOO_LARGE: split it");
    assertEquals(List.of(ClientCommand.GET, ClientCommand.GET), pending());
    assertEquals(1, splits);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a b", "a a"})
  void aWideReadWithoutHeapForItsPlanIsNotSplit(String keys) {
    level = ClusterLevel.OLDEST;
    int othersBytes = 64 << 10;
    for (int held = 2 * othersBytes; held <= HeldMemory.NODE_BYTES; held += othersBytes) {
      port.memory.open(() -> {}).take(othersBytes);
    }
    client.receive("MGET" + (" " + keys).repeat(500) + "\r\n");
    assertEquals(0, splits);
    assertTrue(client.replies().startsWith("-ERR BUSY"));
  }

  @Test
  void aRestartedNodeWaitsForThePolicy() {
    isEnabled = false;
    awaitsPolicy = true;
    client.canNap = true;
    client.receive("DEL a b\r\n");
    assertEquals(List.of(), pending());

    isEnabled = true;
    client.wake();
    assertEquals(ONE_TXN, pending());
  }
}
