package io.apexkv.kernel.node;

import static io.apexkv.kernel.node.MiniClient.assertBegins;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.MemtableFlushPolicy;
import io.apexkv.kernel.Principal;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.store.LeaseEnd;
import io.apexkv.kernel.users.Secret;
import io.apexkv.kernel.users.UserCodec;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.ExpiryCondition;
import io.apexkv.kernel.wire.Forward;
import io.apexkv.kernel.wire.HiddenKeys;
import io.apexkv.kernel.wire.LeaseStep;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.kernel.wire.ResultCodes;
import io.apexkv.kernel.wire.TxnStep;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** In the text of a transaction, $2a stands for the key a of group 2. */
final class LeasesAcrossPartitionsTest {

  private static final Pattern KEY = Pattern.compile("\\$(\\d)");

  private MiniCluster cluster = new MiniCluster(3, 3);
  private MiniOperator operator = new MiniOperator(cluster);

  @BeforeEach
  void enable() {
    cluster.electAll();
    assertTrue(run("LEASE $1l; PUT_LEASED $2a 1").contains("--cross-partition-transactions"));
    assertEquals("OK", operator.ask(1, new MapChange.EnableCrossPartitionTransactions()));
    cluster.run(100);
  }

  private String keys(String text) {
    return KEY.matcher(text)
        .replaceAll(found -> "{" + tagOf(Integer.parseInt(found.group(1))) + "}");
  }

  private String tagOf(int group) {
    return cluster.keyOf(group, "k");
  }

  private String run(String text) {
    return MiniTransaction.run(operator.client(1), keys(text));
  }

  private MiniClient clientOfLeader(int group) {
    return operator.client(Objects.requireNonNull(cluster.leader(group)).node);
  }

  private MiniClient send(int group, String text) {
    MiniClient client = clientOfLeader(group);
    MiniTransaction.send(client, keys(text));
    return client;
  }

  /** Runs a transaction, and returns the version of its first result. */
  private long version(String text) {
    return send(1, text).frame().getLong(ClientFrame.HEADER_BYTES + 2);
  }

  private void cutOff(int group) {
    cluster.fate = (_, _, frame) -> PeerFrame.group(frame, 0) == group ? 0 : 1;
  }

  /** Prepares a transaction outside group 1, which can't decide it. */
  private MiniClient stall(String text) {
    MiniClient client = send(1, text);
    cutOff(1);
    cluster.run(20);
    return client;
  }

  private void assertOnlyKeysAreLeft(long keys) {
    for (MiniServer server : cluster.servers) {
      cluster.await(
          () -> server.keys(1) + server.keys(2) + server.keys(3) == keys, "nothing else is left");
    }
    for (int group = 1; group <= 3; group++) {
      cluster.assertEqualReplicas(group);
    }
  }

  @Test
  void aTransactionKeepsOrDetachesLeasedKeys() {
    run("GRANT $2l x #9000");
    run("LEASE $2l; PUT_LEASED $2a 1; PUT_LEASED $2b 1");
    assertEquals("THEN #1 #2", run("PUT $1x 1; INCR $2a #1"));
    assertEquals("THEN #1 #1", run("PUT $2b 2; PUT $1x 2"));
    run("REVOKE $2l");
    assertEquals("THEN absent 2", run("GET $2a; GET $2b"));
    assertOnlyKeysAreLeft(2);
  }

  @Test
  void aRevocationWaitsForAnIntentOnAnyKeyOfItsLease() {
    long lease = version("GRANT $2l x #9000");
    long other = version("GRANT $2m x #9000");
    run("LEASE $2l; PUT_LEASED $2a 1");
    MiniClient txn = stall("PUT $1x 1; INCR $2a #1");
    MiniClient revoke = send(2, "LEASE $2l #" + lease + "; REVOKE $2l");
    assertEquals(
        "THEN done", MiniTransaction.answer(send(2, "LEASE $2m #" + other + "; REVOKE $2m")));
    cluster.healAll();
    assertEquals("THEN #1 #2", MiniTransaction.answer(txn));
    assertEquals("THEN done", MiniTransaction.answer(revoke));
    assertOnlyKeysAreLeft(1);
  }

  @Test
  void aRenewalPassesAnIntentWithoutChangingItsOutcome() {
    run("GRANT $2l x #9000");
    run("LEASE $2l; PUT_LEASED $2a 1");
    long ifSooner = ExpiryCondition.of(ExpiryCondition.SOONER, 5000);
    MiniClient txn = stall("PUT $1x 1; GET $2l; EXPIRE_IF $2a #" + ifSooner + "; GET $2a");
    assertEquals("THEN done", MiniTransaction.answer(send(2, "RENEW $2l #2000")));
    cluster.run(60);
    cluster.healAll();
    assertEquals("THEN #1 x absent 1", MiniTransaction.answer(txn));
    assertOnlyKeysAreLeft(1);
  }

  @Test
  void aTransactionDoesNotOutlastTheLeaseThatItHasSeen() {
    run("GRANT $2l x #150");
    run("LEASE $2l; PUT_LEASED $2a 1");
    MiniClient txn = stall("ABSENT $1y; LEASE $2l; PUT $1x 1");
    cluster.run(200);
    assertEquals("THEN absent", MiniTransaction.answer(send(2, "GET $2a")));
    cluster.healAll();
    assertEquals("LEASE_ENDED 1", MiniTransaction.answer(txn));
    assertOnlyKeysAreLeft(0);
  }

  @Test
  void aRewrittenNameStillLeadsToItsLease() {
    run("GRANT $1l x #9000");
    run("APPEND $1l y");
    assertEquals("THEN #1", run("LEASE $1l; PUT_LEASED $2a 1"));
    run("REVOKE $1l");
    assertOnlyKeysAreLeft(0);
  }

  @Test
  void aLateCommitOfARenewalKeepsTheTimeThatAnOutageGave() {
    long token = version("LOCK $2lock #5000; PUT $1x 1");
    int leader = cluster.elect(1).node;
    send(1, "PUT $1x 2; RENEW_LOCK $2lock #" + token);
    cluster.fate = (_, to, frame) -> PeerFrame.group(frame, 0) == 1 && to == leader ? 0 : 1;
    cluster.run(20); // the followers store the decision, but the leader does not learn that
    cluster.fate = (_, _, frame) -> PeerFrame.group(frame, 0) % 3 == 0 ? 1 : 0;
    cluster.run(6_000);
    cutOff(1);
    cluster.elect(2);
    cluster.run(100);
    cluster.healAll();
    cluster.electAll();
    assertEquals("THEN 2", run("GET $1x"));
    cluster.await(() -> !run("TTL $2lock").startsWith("BUSY"), "the intent is committed");
    assertEquals("THEN #1", run("FENCE $2lock #" + token + "; PUT $2y 1"));
  }

  @Test
  void aRenewalWaitsForAnIntentThatWritesItsKey() {
    run("GRANT $2l x #9000");
    stall("PUT $1x 1; DEL $2l");
    MiniClient renewal = send(2, "RENEW $2l #9000");
    cluster.run(20);
    cluster.healAll();
    assertEquals("THEN absent", MiniTransaction.answer(renewal));
  }

  @Test
  void aTransactionTakesRenewsAndReleasesALock() {
    long token = version("LOCK $2lock #9000; PUT $1x 1");
    assertEquals("THEN #1", run("FENCE $2lock #" + token + "; PUT $3y 1"));
    assertBegins("THEN #1 #0", run("PUT $1x 2; RENEW_LOCK $2lock #" + token));
    assertEquals("THEN #1 done", run("PUT $1x 3; UNLOCK $2lock #" + token));
    assertOnlyKeysAreLeft(2);
  }

  @Test
  void remoteKeysLiveAsLongAsTheirLease() {
    run("GRANT $1l x #1000");
    assertEquals(
        "THEN #1 #1 #1", run("LEASE $1l; PUT_LEASED $1a 1; PUT_LEASED $2a 2; PUT_LEASED $3a 3"));
    assertEquals("THEN #3", run("INCR $2a #1"));
    for (int i = 0; i < 6; i++) {
      cluster.run(500);
      assertEquals("THEN done", run("RENEW $1l #1000"));
    }
    assertEquals("THEN 1 3 3 #1000", run("GET $1a; GET $2a; GET $3a; TTL $2a"));
    cluster.run(1_300);
    assertEquals("THEN absent absent absent", run("GET $1a; GET $2a; GET $3a"));
    assertOnlyKeysAreLeft(0);
  }

  @Test
  void remoteKeysFollowTheTimeToLiveOfTheirLease() {
    run("GRANT $1l x #1000");
    run("LEASE $1l; PUT_LEASED $2a 1; PUT_LEASED $2b 1; PUT_LEASED $3a 1");
    for (long millis : new long[] {3_600_000, 5000}) {
      run("RENEW $1l #" + millis);
      cluster.run(300);
      long rounded = LeaseEnd.timeToLiveMillis(LeaseEnd.of(0, millis));
      assertEquals("THEN" + (" #" + rounded).repeat(3), run("TTL $2a; TTL $2b; TTL $3a"));
    }
    long index = cluster.elect(2).kernel.view(2).lastIndex();
    run("RENEW $1l #5000");
    cluster.run(600);
    assertEquals(index, cluster.elect(2).kernel.view(2).lastIndex());
    run("RENEW $1l #7000");
    assertEquals("THEN #1 #7000", run("LEASE $1l; PUT_LEASED $2c 1; TTL $2a"));
    run("REVOKE $1l");
    assertOnlyKeysAreLeft(0);
  }

  @Test
  void aNewTimeToLivePassesAnIntentOfTheProxy() {
    run("GRANT $3l x #5000");
    run("LEASE $3l; PUT_LEASED $2a 1; PUT_LEASED $2b 1");
    MiniClient txn = stall("PUT $1x 1; INCR $2a #1");
    assertEquals("THEN done", MiniTransaction.answer(send(3, "RENEW $3l #8000")));
    cluster.run(280);
    assertEquals("THEN #8000", MiniTransaction.answer(send(2, "TTL $2b")));
    cluster.healAll();
    assertEquals("THEN #1 #2", MiniTransaction.answer(txn));
    assertEquals("THEN #8000", run("TTL $2a"));
    run("REVOKE $3l");
    assertOnlyKeysAreLeft(1);
  }

  @Test
  void anEndedLeaseTakesNoKeys() {
    long lease = version("GRANT $1l x #9000");
    run("LEASE $1l; PUT_LEASED $2a 1; PUT_LEASED $2b 1");
    assertEquals("THEN absent", run("REVOKE $2a"));
    assertEquals("LEASE_ENDED 0", run("LEASE $2a; PUT_LEASED $2c 1"));
    run("PUT $2b 2");
    run("REVOKE $1l");
    assertEquals("LEASE_ENDED 1", run("ABSENT $3x; LEASE $1l #" + lease + "; PUT_LEASED $2c 1"));
    cluster.run(300);
    assertEquals("THEN absent 2", run("GET $2a; GET $2b"));
    assertOnlyKeysAreLeft(1);
  }

  @Test
  void aLeaseThatTakesOverANameNeitherAdoptsNorEndsKeys() {
    run("GRANT $1l x #2000");
    run("LEASE $1l; PUT_LEASED $2old 1");
    run("GRANT $1l x #60000");
    run("LEASE $1l; PUT_LEASED $2new 1");
    cluster.run(1_000);
    assertEquals("THEN 1 1", run("GET $2old; GET $2new"));
    cluster.run(1_500);
    assertEquals("THEN absent 1", run("GET $2old; GET $2new"));
  }

  @Test
  void leasesWithEqualIdsInTwoHomesStayApart() {
    long first = version("GRANT $1l x #60000");
    long second = version("GRANT $2l x #60000");
    while (first != second) {
      first = first < second ? version("GRANT $1l x #60000") : first;
      second = second < first ? version("GRANT $2l x #60000") : second;
    }
    run("LEASE $1l; PUT_LEASED $3a 1");
    run("LEASE $2l; PUT_LEASED $3b 1");
    run("REVOKE $1l");
    cluster.run(300);
    assertEquals("THEN absent 1", run("GET $3a; GET $3b"));
  }

  @Test
  void remoteKeysOutlastAnOutageOfTheirHomeAndEndAfterARestart() {
    run("GRANT $1l x #3000");
    run("LEASE $1l; PUT_LEASED $2a 1");
    cutOff(1);
    cluster.run(5_000);
    assertEquals("THEN 1", run("GET $2a"));
    cluster.healAll();
    cluster.restartAll();
    cluster.electAll();
    assertEquals("THEN 1 x", run("GET $2a; GET $1l"));
    assertOnlyKeysAreLeft(0);
  }

  @Test
  void aProxyEndsOnlyAfterTheIntentsOnItsKeys() {
    run("GRANT $3l x #9000");
    run("LEASE $3l; PUT_LEASED $2a 1");
    MiniClient txn = stall("PUT $1x 1; INCR $2a #1");
    assertEquals("THEN done", MiniTransaction.answer(send(3, "REVOKE $3l")));
    cluster.run(280);
    cluster.healAll();
    assertEquals("THEN #1 #2", MiniTransaction.answer(txn));
    assertOnlyKeysAreLeft(1);
  }

  @Test
  void noProxyEndsWhileABackupPausesWrites() {
    run("GRANT $1l x #9000");
    run("LEASE $1l; PUT_LEASED $2a 1");
    run("REVOKE $1l");
    MiniClient backup = clientOfLeader(2);
    backup.send(ClientCommand.PAUSE_WRITES, new Payload().u64(500));
    cluster.run(400);
    assertEquals("THEN 1", run("GET $2a"));
    assertOnlyKeysAreLeft(0);
  }

  @Test
  void aRoundReachesTheProxiesOfAllPages() {
    int leases = LeaseStep.MAX_POLLED + 20;
    for (int i = 0; i < leases; i++) {
      run("GRANT $1l" + i + " x #600000");
      run("LEASE $1l" + i + "; PUT_LEASED $2a" + i + " 1");
    }
    run("REVOKE $1l" + (leases - 1));
    cluster.run(300);
    assertEquals("THEN 1 absent", run("GET $2a0; GET $2a" + (leases - 1)));
  }

  @Test
  void aProxyWhoseKeysAreOnDiskIsCountedAndEndedAsOne() {
    cluster.server(1).config =
        cluster
            .server(1)
            .config
            .with(new MemtableFlushPolicy(MemtableFlushPolicy.Mode.ALWAYS, 4 << 10));
    cluster.restartEach();
    cluster.electAll();
    run("GRANT $1l x #600000");
    for (int i = 0; i < ResultCodes.LEASE_KEYS - 1; ) {
      StringJoiner puts = new StringJoiner("; ").add("LEASE $1l");
      for (int end = i + 33; i < end; i++) {
        puts.add("PUT_LEASED $2a" + i + " 1");
      }
      assertBegins("THEN", run(puts.toString()));
    }
    assertTrue(cluster.server(1).traced("SPILLED") > 3);
    run("RENEW $1l #8000");
    cluster.await(() -> run("TTL $2a0").equals("THEN #8000"), "the proxy follows");
    assertEquals("LEASE_FULL 1", run("LEASE $1l; PUT_LEASED $2more 1"));
    run("REVOKE $1l");
    assertOnlyKeysAreLeft(0);
  }

  @Test
  void aFencedLeaseIsGrantedAndRenewedOnlyByTheHolder() {
    String fence = "FENCE $1lock #" + version("LOCK $1lock #60000") + "; ";
    String lease = "LEASE $2l #" + version(fence + "GRANT $2l x #1000") + "; ";
    run(fence + lease + "PUT_LEASED $2a 1; PUT_LEASED $3a 1");
    for (int i = 0; i < 6; i++) {
      cluster.run(400);
      String guards = i % 2 == 0 ? fence + lease : lease + fence; // the second form is fused
      assertEquals("THEN done", run(guards + "RENEW $2l #1000"));
    }
    assertEquals("THEN 1 1", run("GET $2a; GET $3a"));
    run("DEL $1lock");
    assertEquals(run(fence + "PUT $1x 1"), run(fence + lease + "RENEW $2l #9000"));
    assertEquals(run(fence + "PUT $1x 1"), run(fence + "GRANT $2l x #9000"));
    cluster.run(2_000);
    assertOnlyKeysAreLeft(0);
  }

  @Test
  void anOutageResetsALeaseThatWasGrantedAcrossPartitions() {
    run("ABSENT $1x; GRANT $2l x #5000");
    cluster.run(4_000);
    cluster.restartAll();
    cluster.electAll();
    cluster.run(3_000);
    assertEquals("THEN x", run("GET $2l"));
  }

  @Test
  void aRenewalOfManyKeysTakesSeveralTurns() {
    run("GRANT $2l x #5000");
    for (int i = 0; i < 300; i++) {
      run("LEASE $2l; PUT_LEASED $2key" + i + " " + "v".repeat(500));
    }
    cluster.setKnobs(Knobs.DEFAULT.with(Knob.APPLY_BYTES, 4096));
    assertEquals("THEN done", run("ABSENT $1x; RENEW $2l #60000"));
    cluster.run(6_000);
    assertOnlyKeysAreLeft(301);
    assertEquals("THEN done", run("PRESENT $2l; ABSENT $1x; RENEW $2l #100"));
    assertOnlyKeysAreLeft(0);
  }

  @Test
  void aLimitedUserRenewsOnlyThroughTheName() {
    Secret token = new Secret(Secret.Kind.TOKEN, "digest");
    UserTable table =
        UserTable.OPEN.with(
            UserTable.OPEN.newUser("w").withRoles(List.of("writer")).withSecrets(List.of(token)));
    Payload change = new Payload().u64(0).raw(UserCodec.encode(table));
    assertEquals("OK", clientOfLeader(0).ask(ClientCommand.SET_USERS, change));
    run("GRANT $2l x #60000");
    run("LEASE $2l; PUT_LEASED $2a 1");
    cluster.run(100);
    MiniServer server = cluster.elect(1);
    MiniClient writer = new MiniClient(cluster, server, 1 << 20);
    server.kernel.identified(cluster.now, 1 << 20, new Principal(1, token.id(), 1, false));

    assertEquals("THEN absent", MiniTransaction.run(writer, keys("ABSENT $1x; RENEW $2a #1")));
    assertEquals("THEN done", MiniTransaction.run(writer, keys("ABSENT $1x; RENEW $2l #9000")));
    assertEquals("THEN done", run("ABSENT $1x; RENEW $2a #1"));
    assertOnlyKeysAreLeft(0);
  }

  @Test
  void aLateCommitRevivesNoLease() {
    run("GRANT $2l x #300");
    run("LEASE $2l; PUT_LEASED $2a 1");
    cluster.fate = (_, _, frame) -> isCommitFor(2, frame) ? 0 : 1;
    send(1, "ABSENT $1x; RENEW $2l #60000");
    cluster.run(500);
    assertEquals("THEN absent", MiniTransaction.answer(send(2, "GET $2a")));
    cluster.healAll();
    assertOnlyKeysAreLeft(0);
  }

  private static boolean isCommitFor(int group, ByteBuffer frame) {
    int request = PeerFrame.HEADER_BYTES + Forward.FIXED_BYTES;
    return PeerFrame.kind(frame, 0) == PeerFrame.FORWARD
        && ClientFrame.command(frame, request) == ClientCommand.TXN_STEP
        && frame.getLong(request + ClientFrame.HEADER_BYTES) == group
        && TxnStep.step(frame, request + TxnStep.ENTRY) == TxnStep.COMMIT;
  }

  @Test
  void aPreparedRenewalWaitsForAnIntentThatReadsItsName() {
    run("GRANT $2l x #9000");
    MiniClient txn = stall("PUT $1x 1; GET $2l");
    MiniClient renewal = send(3, "ABSENT $3x; RENEW $2l #9000");
    cluster.run(20);
    assertFalse(renewal.hasAnswer());
    cluster.healAll();
    assertEquals("THEN #1 x", MiniTransaction.answer(txn));
    assertEquals("THEN done", MiniTransaction.answer(renewal));
  }

  @Test
  void clientsReachNoLink() {
    run("GRANT $1l x #9000");
    assertBegins("MALFORMED", run("LEASE $1l; PUT_LEASED $1a 1 #7"));
    assertBegins("REFUSED: REVOKE", run("ABSENT $2a; REVOKE $1l"));
    Payload link = new Payload().u32(HiddenKeys.BYTES).raw(HiddenKeys.link(7));
    assertBegins("MALFORMED", operator.client(1).ask(ClientCommand.DEL, link));
  }

  @Test
  void level4RefusesLeasesAndLockChanges() {
    cluster = RollingUpgradeTest.released(3, 3);
    operator = new MiniOperator(cluster);
    enable();
    run("GRANT $2l x #9000");
    String refusal = ErrorCause.LEASE_ACROSS_PARTITIONS.message();
    assertEquals(refusal, run("PUT $1a 1; GET $2l"));
    assertEquals(refusal, run("GET $2l; PUT $1a 1"));
    assertEquals(refusal, run("PUT $1a 1; LOCK $3lock #100"));
    assertEquals(refusal, run("LEASE $2l; PUT_LEASED $1a 1"));
    assertOnlyKeysAreLeft(1);
  }
}
