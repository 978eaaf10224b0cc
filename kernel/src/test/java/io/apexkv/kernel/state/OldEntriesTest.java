package io.apexkv.kernel.state;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.kit.HeapMemory;
import io.apexkv.kernel.mvcc.MvccStore;
import io.apexkv.kernel.node.MiniHistory;
import io.apexkv.kernel.session.SessionTable;
import io.apexkv.kernel.state.EntryMachine.Outcome;
import io.apexkv.kernel.store.DigestingEngine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.LeaseLink;
import io.apexkv.kernel.store.MemoryEngine;
import io.apexkv.kernel.store.Slabs;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.LeaseStep;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.TxnStep;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.StringJoiner;
import org.junit.jupiter.api.Test;

/**
 * Entries that logs may have, but that this program does not write. Every result and digest here is
 * that of 0.3.0. A replica that gets another one diverges from those that applied the entry then.
 *
 * <p>The words of an entry are: length, kind, flags, zero, term, log time, and the payload.
 */
class OldEntriesTest {

  /** Puts a with a time to live of 5 s, at 1,146 ms. */
  private static final String PUT_A =
      """
      0000006c 01 00 0000 0000000000000001 000000000000047a
      0000000000000000000000000000000000000000000000004000000001610111000000000000138800000001
      3100000000000000000000000000000000000000000000000000000000000000000000000000000000000000
      0000000000000000000000010000354100000014
      """;

  /** Puts b with 8 s, at 1,150 ms. */
  private static final String PUT_B =
      """
      0000006c 01 00 0000 0000000000000001 000000000000047e
      00000000000000000000000000000000000000000000000040000000016201110000000000001f4000000001
      3200000000000000000000000000000000000000000000000000000000000000000000000000000000000000
      0000000000000000000000010000354100000014
      """;

  /** Grants the lease l for 9 s, at 1,155 ms. It lacks KEEPS_LEASE_TIME. */
  private static final String GRANT_L =
      """
      00000084 01 00 0000 0000000000000001 0000000000000483
      00000000000000000000000000000000000000000000000040000000016c0118000000000000232800000001
      7800000000000000000000000000000000000000000000000000000000000000000000000000000000000000
      0000000000000000000000000000000000000000000000000000000000000000000000010000354100000014
      """;

  /** Puts c under l. */
  private static final String PUT_C =
      """
      00000084 01 00 0000 0000000000000001 0000000000000487
      00000000000000000000000000000000000000000000000040000000016c0005000000000000000000000000
      0000000163011900000000000000000000000133000000000000000000000000000000000000000000000000
      0000000000000000000000000000000000000000000000000000000000000001000000000000354100000027
      """;

  /** Takes the lock m for 7 s, at 1,163 ms. */
  private static final String LOCK_M =
      """
      00000087 01 00 0000 0000000000000001 000000000000048b
      00000000000000000000000000000000000000000000000040000000016d011c0000000000001b5800000000
      0000000000000000000000000000000000000000000000000000000000000000000000000000000000000000
      0000000000000000000000000000000000000000000000000000000000000000000000000002dc0000354100
      000013
      """;

  /** Grants the lease k for 9 s, at 1,166 ms, with KEEPS_LEASE_TIME. */
  private static final String GRANT_K =
      """
      00000084 01 02 0000 0000000000000001 000000000000048e
      00000000000000000000000000000000000000000000000040000000016b0118000000000000232800000001
      7800000000000000000000000000000000000000000000000000000000000000000000000000000000000000
      0000000000000000000000000000000000000000000000000000000000000000000000010000354100000014
      """;

  /** Creates the history keyspace "import" for loading. */
  private static final String BEGIN_IMPORT =
      """
      00000049 01 02 0000 0000000000000001 0000000000000496
      0000000000000000000000000000000000000000000000004d375485a2000000001001000000000000000000
      002000000000000000000000000006696d706f72740000000000000000
      """;

  private final Slabs slabs = new Slabs(new HeapMemory(64));
  private final DigestingEngine engine = new DigestingEngine(new MemoryEngine(slabs, 1000, 1));
  private final SessionTable sessions = new SessionTable(slabs, (_, _) -> {});
  private final StateMachine machine =
      new StateMachine(
          1,
          engine,
          sessions,
          new TransactionWorkspace(Placement.dealt(1), Knobs.DEFAULT),
          Knobs.DEFAULT);
  private long index;

  OldEntriesTest() {
    machine.keep(new MvccStore(engine, Knobs.DEFAULT));
  }

  @Test
  void anEmptyNoopRemovesAllKeysThatAreDue() {
    apply(PUT_A, PUT_B, GRANT_L, PUT_C, LOCK_M);
    apply("00000000 00 00 0000 0000000000000001 0000000000001801");
    assertState("a=6146 b=9150 c=10155 l=10155 m=8163", "81c66bbc4300209 0");
    apply("00000000 00 00 0000 0000000000000001 0000000000001802");
    assertState("b=9150 c=10155 l=10155 m=8163", "c6bbc85d6ec9aa37 0");
    apply("00000000 00 00 0000 0000000000000002 00000000000027ab");
    assertState("", "0 0");
  }

  @Test
  void anEmptyNoopThatEndsAnOutageResetsAllLeasesAndLocksAtOnce() {
    apply(PUT_A, LOCK_M, GRANT_K);
    apply("00000000 00 01 0000 0000000000000002 00000000000186a0"); // at 100 s
    assertFalse(machine.ttlReset().isPending());
    assertState("a=6146 k=109000 m=107000", "d3e943c23dd11b09 0");
    apply("00000000 00 00 0000 0000000000000002 00000000000186a1");
    assertState("k=109000 m=107000", "9288a563e86ac337 0");
  }

  @Test
  void aLeaseThatHasNotKeptItsTimeToLiveGetsTheTimeThatItHadLeft() {
    apply(GRANT_L, PUT_C, GRANT_K);
    apply("00000000 00 00 0000 0000000000000001 000000000000186b"); // at 6,251 ms
    assertState("c=10155 k=10166 l=10155", "138694efecd46531 0");
    apply("00000000 00 01 0000 0000000000000002 00000000000186a0");
    assertState("c=103904 k=109000 l=103904", "1e119ace6aa2ad6d 0");
  }

  @Test
  void aStepOfAResetTreatsSuchALeaseAlike() {
    apply(GRANT_L, PUT_C, GRANT_K);
    apply("00000000 00 00 0000 0000000000000001 000000000000186b");
    apply("00000008 00 01 0000 0000000000000002 00000000000186a0 ffffffffffffffff");
    assertState("c=103904 k=109000 l=103904", "1e119ace6aa2ad6d 0");
  }

  /** The step itself is newer than 0.3.0. */
  @Test
  void theProxiesOfSuchALeaseGetTheTimeThatItHasLeft() {
    apply(GRANT_L);
    byte[] frame = LeaseStep.frame(LeaseStep.LINK, 1, 0, US_ASCII.encode("l")).array();
    String step = HexFormat.of().formatHex(frame, TxnStep.ENTRY, frame.length);
    assertEquals(
        Outcome.RESULTS, apply("0000001a 01 00 0000 0000000000000001 000000000000186b" + step));
    assertEquals(10_155 - 6_251, LeaseLink.decode(machine.results(), 0).timeToLiveMillis());
  }

  @Test
  void aSessionWithoutASaltHasTheIndexOfItsEntry() {
    apply(PUT_A, PUT_B);
    assertEquals(
        Outcome.OPENED,
        apply(
            """
            00000010 02 00 0000 0000000000000001 000000000000048f
            00000010 00000064 000000000000ea60
            """));
    String putOfSession3 =
        """
        00000023 01 00 0000 0000000000000001 0000000000000493
        0000000000000003 0000000000000001 0000000000000001 02 0000000164 0000000134
        """;
    assertEquals(Outcome.OK, apply(putOfSession3));
    assertFalse(machine.duplicate());
    assertEquals(Outcome.OK, apply(putOfSession3));
    assertTrue(machine.duplicate());
    assertState("a=6146 b=9150 d", "44beaf94dd20a8d8 42d03a90af3e8de5");
  }

  @Test
  void aJumpWithoutFlag16KeepsAnUnfinishedImport() {
    assertEquals(RevisionAnswer.NAME_TAKEN, beginImportAgainAfterJump("00"));
    assertState("", "15ca75f5ebbe5111 0");
  }

  @Test
  void aJumpWithFlag16DropsIt() {
    assertEquals(RevisionAnswer.OK, beginImportAgainAfterJump("10"));
    assertState("", "9549a2c9a7b440b4 0");
  }

  private int beginImportAgainAfterJump(String flags) {
    apply(BEGIN_IMPORT);
    String header = "00000010 07 " + flags + " 0000 0000000000000002 0000000000000496";
    assertEquals(Outcome.JUMPED, apply(header + "000001a3185c5000 0000000000000001"));
    assertEquals(3_686_400_000_000_003L, machine.versions().at(index + 1));
    assertEquals(Outcome.RESULTS, apply(BEGIN_IMPORT));
    return MiniHistory.Reply.copyOf(machine.results()).status();
  }

  /** Returns the outcome of the last entry. */
  private Outcome apply(String... entries) {
    Outcome outcome = Outcome.NONE;
    for (String hex : entries) {
      ByteBuffer entry = ByteBuffer.wrap(HexFormat.of().parseHex(hex.replaceAll("\\s", "")));
      index++;
      assertEquals(Outcome.READY, machine.prepare(index, entry, 0, 1 << 20, () -> true));
      outcome = machine.apply(index, entry, 0);
    }
    return outcome;
  }

  /**
   * @param keys the keys of one letter, each with the log time at which it expires
   * @param digests of all items, and of the sessions
   */
  private void assertState(String keys, String digests) {
    StringJoiner found = new StringJoiner(" ");
    ValueRef item = new ValueRef();
    for (char letter = 'a'; letter <= 'z'; letter++) {
      ByteBuffer key = US_ASCII.encode("" + letter);
      if (engine.get(engine.hash(key, 0, 1), key, 0, 1, item)) {
        found.add(
            letter + (item.expiresAtMillis() == Items.NEVER ? "" : "=" + item.expiresAtMillis()));
      }
    }
    assertEquals(keys, found.toString());
    assertEquals(digests, "%x %x".formatted(engine.digest(), sessions.digest()));
  }
}
