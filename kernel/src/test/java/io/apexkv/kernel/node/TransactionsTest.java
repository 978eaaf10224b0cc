package io.apexkv.kernel.node;

import static io.apexkv.kernel.node.MiniClient.assertBegins;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.AdminOrder;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What transactions do, and what is refused. */
final class TransactionsTest extends OneGroupFixture {

  private ByteBuffer item(String key) {
    client.send(ClientCommand.GET_ITEM, new Payload().string(key));
    return client.frame().position(ClientFrame.HEADER_BYTES).slice();
  }

  @Test
  void allComparisonsMustHold() {
    assertEquals("THEN #1 #0", run("ABSENT a; PUT a 1; PUT e ; ELSE; GET a"));
    assertEquals("ELSE 1", run("ABSENT a; PUT a 2; ELSE; GET a"));
    assertEquals("THEN", run("VALUE a 1; PRESENT e; VALUE e ; ABSENT b"));
    assertEquals("ELSE", run("VALUE a 2; PRESENT e; DEL a"));
    assertEquals("ELSE", run("PRESENT e; VALUE a 11; DEL a"));
    assertEquals("ELSE", run("VALUE b ; DEL a"), "absence is not an empty value");
    long version = item("a").getLong(0);
    assertEquals("ELSE", run("VERSION a #" + (version + 1) + "; DEL a"));
    assertEquals("THEN done absent", run("VERSION a #" + version + "; DEL a; DEL b"));
    cluster.assertEqualReplicas(1);
  }

  @Test
  void anOperationSeesEarlierOnes() {
    assertEquals(
        "THEN absent #1 #2 #15 15 done absent #1 x",
        run("GET a; PUT a 1; APPEND a 0; INCR a #5; GET a; DEL a; GET a; APPEND a x; GET a"));
    assertEquals("THEN x", run("GET a"));
  }

  @Test
  void allValuesGetOneVersionAndOnlyADeletionEndsAHistory() {
    run("PUT a 1; PUT b 1");
    long first = item("a").getLong(0);
    run("APPEND a 2; DEL b; PUT b 2");
    long second = item("a").getLong(0);
    assertTrue(second > first);
    assertEquals(first, item("a").getLong(8));
    assertEquals(second, item("b").getLong(0));
    assertEquals(second, item("b").getLong(8));
  }

  @Test
  void aFailedIncrementChangesNothing() {
    for (String text :
        "x  - -0 01 +1 1.0 9223372036854775808 18446744073709551617".split(" ", -1)) {
      run("PUT n " + text);
      assertEquals("NOT_A_NUMBER 1", run("PUT a 1; INCR n #1"), text);
    }
    assertEquals("THEN #20 #-1", run("PUT n " + Long.MIN_VALUE + "; INCR n #" + Long.MAX_VALUE));
    assertEquals("OVERFLOW 1", run("PUT a 1; INCR n #" + Long.MIN_VALUE));
    assertEquals("OVERFLOW 2", run("PUT a 1; INCR m #" + Long.MAX_VALUE + "; INCR m #1"));
    assertEquals("THEN absent -1 absent", run("GET a; GET n; GET m"));
  }

  @Test
  void aValueThatOutgrowsItsBoundChangesNothingAndCanBeSentAgain() {
    long session = client.newSession();
    String value = "v".repeat(3000);
    client.put("a", value);
    MiniTransaction.send(client, session, 1, 1, "INCR n #1; APPEND a x");
    MiniTransaction.send(client, session, 2, 1, "INCR n #1; GET a");
    assertEquals("OK", client.text());
    assertBegins("BUSY: values grew", client.text());
    assertBegins("BUSY: values grew", client.text());
    MiniTransaction.send(client, session, 1, 1, "INCR n #1; APPEND a x");
    MiniTransaction.send(client, session, 2, 1, "INCR n #1; GET a");
    assertEquals("THEN #1 #3001", MiniTransaction.answer(client));
    assertEquals("THEN #2 " + value + "x", MiniTransaction.answer(client));
    cluster.assertEqualReplicas(1);
  }

  @Test
  void whatIsTooLargeIsRefusedWithItsSize() {
    String longest = "v".repeat(8192);
    assertEquals("THEN #8192", run("PUT " + "k".repeat(4096) + " " + longest));
    assertEquals(
        "THEN #8191 #8192", run("PUT a " + longest.substring(1)) + run("APPEND a x").substring(4));
    assertEquals(
        "TOO_LARGE: a value has at most 8192 bytes, the transaction would make one of 8193",
        run("APPEND a x"));
    assertEquals(
        "TOO_LARGE: a transaction stores and returns at most 12288 bytes in both branches together,"
            + " this one 16384; split it",
        run("GET a; GET a; DEL b"));
    assertEquals(
        "TOO_LARGE: a transaction returns at most 13633 bytes; split it", run("GET a; GET a"));
    assertBegins("TOO_LARGE: a transaction has at most 64", run("DEL b; ".repeat(64) + "DEL b"));
    assertEquals("THEN" + " absent".repeat(64), run("DEL b; ".repeat(63) + "DEL b"));
    assertBegins(
        "TOO_LARGE: this transaction may have",
        run(("VALUE a " + longest + "; ").repeat(3) + "DEL a"));
  }

  @Test
  void aMalformedClauseIsNamed() {
    assertBegins("MALFORMED: clause 1 of the transaction is out of order", run("GET a; ABSENT a"));
    assertBegins("MALFORMED: clause 0 of the transaction is invalid; a version", run("VERSION a"));
    assertBegins("MALFORMED: clause 1 of the transaction has an empty key", run("GET a; GET "));
    assertEquals(
        "UNSUPPORTED: no clause has kind 0x7f",
        client.ask(ClientCommand.TXN, new Payload().string("a").u8(1).u8(0x7F).u64(0).string("")));
    client.send(ClientCommand.TXN);
    assertBegins("MALFORMED: a transaction has at least one", client.text());
  }

  @Test
  void damagedTransactionsStopNobody() {
    Prng prng = new Prng(16);
    for (int i = 0; i < 1500; i++) {
      Payload whole =
          MiniTransaction.append(
              new Payload(), "PRESENT a; APPEND a 1; GET a; ELSE; INCR a #1; DEL b");
      ByteBuffer bytes = whole.frame(0, 0, 0).position(ClientFrame.HEADER_BYTES).slice();
      bytes.put((int) prng.below(bytes.limit()), (byte) prng.below(prng.chance(1, 2) ? 256 : 24));
      bytes.limit(bytes.limit() - (prng.chance(1, 4) ? (int) prng.below(bytes.limit()) : 0));
      client.send(ClientCommand.TXN, new Payload().raw(bytes));
      client.frame();
    }
    cluster.assertEqualReplicas(1);
  }

  @Test
  void aNewClusterNeverRefusesKeysOfSeveralGroups() {
    MiniCluster many = new MiniCluster(3, 4);
    for (MiniServer server : many.servers) {
      server.kernel.admin(many.now, AdminOrder.FOUND_WITH_TRANSACTIONS);
    }
    many.run(5);
    MiniClient early = MiniClient.ordered(many, many.server(1), 1);
    assertEquals(0, many.server(1).kernel.mapVersion());
    assertBegins("BUSY", MiniTransaction.run(early, "PUT a 1; PUT b 1; PUT c 1"));
    many.electAll();
    assertBegins("THEN", MiniTransaction.run(early, "PUT a 1; PUT b 1; PUT c 1"));
  }

  @Test
  void keysOfSeveralGroupsAreRefused() {
    MiniCluster many = new MiniCluster(1, 4);
    many.electAll();
    MiniClient other = new MiniClient(many, many.server(1), 1);
    String refusal = MiniTransaction.run(other, "PUT a 1; PUT b 1; PUT c 1; ELSE; PUT d 1; GET e");
    assertBegins("REFUSED: all keys of a transaction must be in one group", refusal);
    assertEquals("THEN absent", MiniTransaction.run(other, "GET a"));
    assertEquals(
        "THEN #1 #1 #1", MiniTransaction.run(other, "PUT {7}a 1; PUT b{7} 1; PUT c{7}c 1"));
  }

  @Test
  void aFollowerForwardsThem() {
    MiniClient ordered = MiniClient.ordered(cluster, cluster.follower(1), 2);
    assertEquals("THEN #1 1", MiniTransaction.run(ordered, "PUT a 1; GET a"));
  }

  @Test
  void aRetryGetsTheFirstResultsFromAnyLeader() {
    run("PUT a old; PUT b 1");
    long session = client.newSession();
    for (int twice = 0; twice < 2; twice++) { // both enter the log
      MiniTransaction.send(client, session, 1, 1, "GET a; PUT a new; INCR n #1");
      MiniTransaction.send(client, session, 2, 1, "VALUE b 1; DEL b");
    }
    for (int twice = 0; twice < 2; twice++) {
      assertEquals("THEN old #3 #1", MiniTransaction.answer(client));
      assertEquals("THEN done", MiniTransaction.answer(client));
    }
    MiniServer old = cluster.elect(1);
    cluster.isolate(old);
    MiniClient next = new MiniClient(cluster, cluster.electAnother(1, old), 2);
    assertEquals("THEN 1", MiniTransaction.run(next, "GET n"));
    MiniTransaction.send(next, session, 1, 1, "GET a; PUT a new; INCR n #1");
    assertEquals("THEN old #3 #1", MiniTransaction.answer(next));
    MiniTransaction.send(next, session, 2, 1, "VALUE b 1; DEL b");
    assertEquals("THEN done", MiniTransaction.answer(next));
  }

  @Test
  void repeatsWithLongResultsLeaveRoomForTheAnswersOfOthers() {
    long session = client.newSession();
    run("PUT a " + "v".repeat(8_000));
    MiniTransaction.send(client, session, 1, 1, "GET a");
    assertBegins("THEN v", MiniTransaction.answer(client));
    for (int i = 0; i < 200; i++) {
      MiniTransaction.send(client, session, 1, 1, "GET a");
    }
    cluster.run(5);
    assertEquals(List.of(), cluster.elect(1).orders, "no connection is closed");
  }

  @Test
  void aNumberThatIsUsedForAnotherCommandGetsItsFirstAnswer() {
    long session = client.newSession();
    MiniTransaction.send(client, session, 1, 1, "INCR n #1");
    client.command(1, session, 1, 1, "n", "7");
    client.command(1, session, 2, 1, "m", "7");
    MiniTransaction.send(client, session, 2, 1, "INCR n #1");
    for (String expected : new String[] {"THEN #1", "THEN #1", "OK", "OK"}) {
      assertEquals(expected, MiniTransaction.answer(client));
    }
    assertEquals("THEN 1", run("GET n"));
  }
}
