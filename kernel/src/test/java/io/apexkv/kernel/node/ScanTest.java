package io.apexkv.kernel.node;

import static io.apexkv.kernel.node.MiniClient.string;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.kernel.wire.ScanRange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** SCAN on the wire: which keys a page has, when it is made, and what is refused. */
final class ScanTest extends OneGroupFixture {

  private static final int BACKWARDS = ScanRange.BACKWARDS;
  private static final int VALUES = ScanRange.VALUES;

  /** A page; with values its items are {@code key=value@version/created}. */
  private record Page(long index, List<String> items, String rest) {

    static Page of(ByteBuffer frame) {
      assertEquals(ClientAnswer.PAGE, ClientFrame.command(frame, 0), MiniClient.text(frame));
      long index = frame.position(ClientFrame.HEADER_BYTES).getLong();
      boolean hasValues = (frame.get() & VALUES) != 0;
      List<String> items = new ArrayList<>();
      for (int left = frame.getInt(); left > 0; left--) {
        String key = string(frame);
        String history = hasValues ? "@" + frame.getLong() + "/" + frame.getLong() : "";
        items.add(hasValues ? key + "=" + string(frame) + history : key);
      }
      Page page = new Page(index, items, string(frame));
      assertFalse(frame.hasRemaining());
      return page;
    }

    String text() {
      return String.join(" ", items) + (rest.isEmpty() ? "" : " > " + rest);
    }
  }

  private static Payload strings(Payload payload, String... strings) {
    for (String string : strings) {
      payload.u32(string.length()).raw(ByteBuffer.wrap(string.getBytes(ISO_8859_1)));
    }
    return payload;
  }

  private static Payload scan(int options, int limit, String... strings) {
    return strings(new Payload().u64(1).u8(options).u32(limit), strings);
  }

  private static Payload all() {
    return scan(0, 0, "", "", "");
  }

  private Page page(int options, int limit, String prefix, String from, String to) {
    client.send(ClientCommand.SCAN, scan(options, limit, prefix, from, to));
    return Page.of(client.frame());
  }

  private void put(String... keys) {
    for (String key : keys) {
      assertEquals("OK", client.ask(ClientCommand.PUT, strings(new Payload(), key, "v")));
    }
  }

  @Test
  void prefixAndBoundsAllHoldInBothDirections() {
    assertEquals("", page(0, 0, "", "", "").text());
    put("c", "ab", "a", "b", "abc", "ac");
    assertEquals("a ab abc ac b c", page(0, 0, "", "", "").text());
    assertEquals("c b ac abc ab a", page(BACKWARDS, 0, "", "", "").text());
    assertEquals("ab abc", page(0, 0, "ab", "", "").text());
    assertEquals("ac abc ab a", page(BACKWARDS, 0, "a", "", "").text());
    assertEquals("ab abc ac", page(0, 0, "", "ab", "b").text());
    assertEquals("ac abc ab", page(BACKWARDS, 0, "", "ab", "b").text());
    assertEquals("abc ac", page(0, 0, "a", "aba", "z").text());
    assertEquals("abc ab", page(BACKWARDS, 0, "ab", "a", "z").text());
    assertEquals("", page(0, 0, "", "c", "a").text() + page(BACKWARDS, 0, "b", "", "b").text());
  }

  @Test
  void aPrefixMayEndWithTheHighestByte() {
    put("a\u00ff", "a\u00ff\u00ff", "b", "\u00ff", "\u00ff\u00ff");
    assertEquals("a\u00ff\u00ff a\u00ff", page(BACKWARDS, 0, "a\u00ff", "", "").text());
    assertEquals("\u00ff\u00ff \u00ff", page(BACKWARDS, 0, "\u00ff", "", "").text());
  }

  @Test
  void aPageTellsWhereToGoOnOnlyIfKeysFollow() {
    put("a", "b", "c", "d", "e");
    assertEquals("a b > c", page(0, 2, "", "", "e").text());
    assertEquals("c d", page(0, 2, "", "c", "e").text());
    assertEquals("e d > d", page(BACKWARDS, 2, "", "b", "").text());
    assertEquals("c b", page(BACKWARDS, 2, "", "b", "d").text());
  }

  @Test
  void aPageIsBoundedInKeysAndInBytesButHasOneKeyAtLeast() {
    put(IntStream.range(1000, 1600).mapToObj(Integer::toString).toArray(String[]::new));
    assertEquals("1512", page(0, -1, "", "", "").rest());
    assertEquals("1512", page(0, 513, "", "", "").rest());
    assertEquals(8192 / (4 + 4 + 16 + 4 + 1), page(VALUES, 0, "", "", "").items().size());
    String longest = "x".repeat(4095);
    for (String last : List.of("1", "2")) {
      client.write(longest + last, "v".repeat(8192));
    }
    Page page = page(VALUES, 0, longest, longest, "y".repeat(4096));
    assertEquals(1, page.items().size());
    assertEquals(longest + "2", page.rest());
  }

  @Test
  void aPageSeesEarlierWritesOfItsConnectionAndNamesTheirEntry() {
    long first = lastIndex() + 1;
    MiniClient forwarded = MiniClient.ordered(cluster, cluster.follower(1), 2);
    forwarded.put("a", "1");
    forwarded.put("a", "2");
    forwarded.send(ClientCommand.SCAN, scan(VALUES, 0, "", "", ""));
    forwarded.put("b", "3");
    assertEquals("OKOK", forwarded.text() + forwarded.text());
    List<String> items = List.of("a=2@" + (first + 1) + "/" + first);
    assertEquals(new Page(first + 1, items, ""), Page.of(forwarded.frame()));
  }

  @Test
  void aFollowerRedirectsAndALeaderWithoutAMajorityMakesNoPage() {
    MiniClient redirected = new MiniClient(cluster, cluster.follower(1), 2);
    redirected.send(ClientCommand.SCAN, all());
    assertEquals("127.0.0.1:" + (7000 + leader.node), redirected.text());
    cluster.isolate(leader);
    client.send(ClientCommand.SCAN, all());
    assertTrue(client.text().startsWith("NO_LEADER: "));
  }

  @Test
  void aDeposedLeaderPassesAScanOnToTheNextOne() {
    put("a", "b");
    MiniClient ordered = MiniClient.ordered(cluster, leader, 2);
    cluster.isolate(leader);
    ordered.send(ClientCommand.SCAN, scan(0, 0, "b", "", ""));
    cluster.electAnother(1, leader);
    cluster.healAll();
    cluster.connectAll();
    assertEquals("b", Page.of(ordered.frame()).text());
  }

  @Test
  void aScanIsNotSentAgainIfItCouldSeeALaterWriteOfItsConnection() {
    MiniServer follower = cluster.follower(1);
    MiniClient writing = MiniClient.ordered(cluster, follower, 2);
    MiniClient reading = MiniClient.ordered(cluster, follower, 3);
    cluster.lose(PeerFrame.FORWARD_ANSWER);
    reading.send(ClientCommand.SCAN, all());
    writing.send(ClientCommand.SCAN, all());
    writing.put("later", "v");
    cluster.run(5);
    cluster.disconnect(leader.node, follower.node);
    cluster.healAll();
    cluster.run(5);
    cluster.connectAll();
    assertTrue(writing.text().startsWith("NO_LEADER: "));
    assertEquals("later", Page.of(reading.frame()).text());
  }

  @Test
  void aScanWaitsForTheEntryThatLetsADueKeyExpire() {
    MiniTransaction.run(client, "PUT a 1 #20; PUT b 1");
    cluster.run(5);
    cluster.holdDisks(true);
    cluster.run(30);
    client.send(ClientCommand.SCAN, all());
    cluster.run(20);
    assertFalse(client.hasAnswer());
    cluster.holdDisks(false);
    assertEquals("b", Page.of(client.frame()).text());
  }

  /** An entry frees 1,024 due keys. So a page behind the first entries meets the others. */
  @Test
  void dueKeysAreLeftOutAndCountAsWork() {
    for (int i = 10; i < 99; i++) {
      String keys = "PUT " + i + "-%d 1 #2000";
      MiniTransaction.send(
          client,
          IntStream.range(10, 60).mapToObj(keys::formatted).collect(Collectors.joining("; ")));
      if (i % 10 == 8) {
        cluster.run(5);
      }
    }
    for (int i = 10; i < 99; i++) {
      assertTrue(MiniTransaction.answer(client).startsWith("THEN"));
    }
    put("z");
    cluster.run(1850);
    cluster.holdDisks(true);
    cluster.run(400);
    client.send(ClientCommand.SCAN, scan(BACKWARDS, 0, "", "", ""));
    cluster.holdDisks(false);
    assertEquals("z > 88-49", Page.of(client.frame()).text());
  }

  @Test
  void whatIsWrongIsRefusedWithASentence() {
    assertRefused(
        "MALFORMED: a SCAN has group, options, limit, prefix, from and to", new Payload());
    assertRefused("MALFORMED: the length of 'prefix' runs past the payload", scan(0, 0).u32(-1));
    assertRefused("MALFORMED: the length of 'from' runs past the payload", scan(0, 0, "").u32(1));
    assertRefused("MALFORMED: the length of 'to' runs past the payload", scan(0, 0, "", ""));
    assertRefused("MALFORMED: 4 bytes follow the last field", all().u32(0));
    assertRefused(
        "TOO_LARGE: 'to' has at most 4096 bytes, this one has 4097",
        scan(0, 0, "", "", "k".repeat(4097)));
    assertRefused(
        "UNSUPPORTED: the options of SCAN are 2 (values), and 1 (backwards) or 4 (atomic)",
        scan(8, 0, "", "", ""));
    for (long group : new long[] {-1, 0, 2}) {
      assertRefused(
          "WRONG_GROUP: this node has no group " + group,
          strings(new Payload().u64(group).u8(0).u32(0), "", "", ""));
    }
    client.send(ClientCommand.SCAN, ClientFrame.FLAG_STALE, all());
    assertTrue(client.text().startsWith("UNSUPPORTED: flag 4"));
  }

  private void assertRefused(String message, Payload payload) {
    assertEquals(message, client.ask(ClientCommand.SCAN, payload));
  }

  @Test
  void everyDamagedScanGetsAPageOrAnError() {
    put("a", "ab", "b");
    long written = lastIndex();
    MiniClient forwarded = MiniClient.ordered(cluster, cluster.follower(1), 2);
    Prng prng = new Prng(1);
    int pages = 0;
    for (int i = 0; i < 3000; i++) {
      ByteBuffer good = scan(i % 4, i % 3, "a", "a", "bb").frame(ClientCommand.SCAN, 0, 0);
      ByteBuffer bytes = ByteBuffer.allocate(64).put(good.position(ClientFrame.HEADER_BYTES));
      int length = prng.chance(1, 4) ? (int) prng.below(64) : bytes.position();
      for (long left = prng.below(3); left > 0; left--) {
        bytes.put((int) prng.below(32), (byte) (prng.chance(1, 2) ? prng.next() : prng.below(4)));
      }
      forwarded.send(ClientCommand.SCAN, new Payload().raw(bytes.slice(0, length)));
      ByteBuffer answer = forwarded.frame();
      if (!MiniClient.text(answer).matches("(MALFORMED|UNSUPPORTED|WRONG_GROUP): .+")) {
        assertEquals(written, Page.of(answer).index());
        pages++;
      }
    }
    assertTrue(pages > 500 && pages < 2500, pages + " pages");
  }
}
