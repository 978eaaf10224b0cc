package io.apexkv.server.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.wire.Layout;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.kernel.wire.Refusal;
import io.apexkv.server.net.NetBounds;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Handshakes, credit and failures between servers; node 2 of 1, 2, 3, the others played here. */
@Tag("full")
@Tag("long")
class PeerConnectionsTest {

  private static final int CREDIT = ToyNode.BOUNDS.peerCreditBytes();

  private ServerSocket third;
  private ToyNode node;

  @BeforeEach
  void start() throws IOException {
    start(ToyNode.BOUNDS);
  }

  private void restart(NetBounds bounds) throws Exception {
    stop();
    start(bounds);
  }

  private void start(NetBounds bounds) throws IOException {
    third = new ServerSocket(0, 16, InetAddress.getLoopbackAddress());
    third.setSoTimeout(20_000);
    ServerSocketChannel listener = ToyNode.listen();
    List<Member> members =
        List.of(
            new Member(1, "127.0.0.1:" + ToyNode.freePort()),
            ToyNode.member(2, listener),
            new Member(3, "127.0.0.1:" + third.getLocalPort()));
    node = new ToyNode(2, members, listener, bounds);
  }

  @AfterEach
  void stop() throws Exception {
    third.close();
    node.close();
  }

  private RawPeer acceptThird() throws IOException {
    return new RawPeer(third.accept());
  }

  private RawPeer connectedAsFirst() throws Exception {
    RawPeer first = RawPeer.dial(node.port);
    first.sayHello(ToyNode.CLUSTER, 1, 2, 11);
    assertEquals(7, first.readHello());
    return first;
  }

  @Test
  void theLowerIdDialsAndBothGreet() throws Exception {
    try (RawPeer first = connectedAsFirst();
        RawPeer other = acceptThird()) {
      node.kernel.await("up 1 boot 11");
      node.kernel.await("space 1 " + CREDIT);
      assertEquals(7, other.readHello());
      assertEquals(0, node.kernel.count(line -> line.startsWith("up 3")));
      other.sayHello(ToyNode.CLUSTER, 3, 2, 13);
      node.kernel.await("up 3 boot 13");
      assertTrue(first.isOpen());
    }
    node.kernel.await("down 1");
    node.kernel.await("down 3");
  }

  @Test
  void twoNodesFindEachOtherAgainAfterTheConnectionIsCut() throws Exception {
    try (RawPeer once = acceptThird()) {
      once.readHello();
      once.sayHello(ToyNode.CLUSTER, 3, 2, 13);
      node.kernel.await("up 3 boot 13");
    }
    try (RawPeer again = acceptThird()) {
      again.readHello();
      again.sayHello(ToyNode.CLUSTER, 3, 2, 14);
      node.kernel.await("up 3 boot 14");
    }
    assertEquals(
        List.of("up 3 boot 13", "down 3", "up 3 boot 14"),
        node.kernel.all(line -> line.matches("(up|down) 3.*")).subList(0, 3));
  }

  @Test
  void framesAreDeliveredWholeHoweverTheyAreCut() throws Exception {
    try (RawPeer first = connectedAsFirst()) {
      byte[] frames = new byte[200 + PeerFrame.MAX_BYTES];
      ByteBuffer.wrap(frames).putInt(0, 200).put(199, (byte) 5);
      ByteBuffer.wrap(frames).putInt(200, PeerFrame.MAX_BYTES).put(frames.length - 1, (byte) 6);
      first.send(Arrays.copyOfRange(frames, 0, 77));
      first.send(Arrays.copyOfRange(frames, 77, frames.length));
      node.kernel.await("message 1 200 bytes ending 5");
      node.kernel.await("message 1 " + PeerFrame.MAX_BYTES + " bytes ending 6");
    }
  }

  @Test
  void theKernelHearsOfAFrameThatArrivesSlowly() throws Exception {
    try (RawPeer first = connectedAsFirst()) {
      first.send(ByteBuffer.allocate(164).putInt(0, 64).putInt(64, 1000).array());
      node.kernel.await("message 1 64 bytes ending 0");
      first.send(new byte[300]);
      node.kernel.await("receiving 1 300");
      first.send(new byte[600]);
      node.kernel.await("receiving 1 600");
      node.kernel.await("message 1 1000 bytes ending 0");
    }
  }

  @Test
  void whatIsSentArrivesAndItsCreditComesBack() throws Exception {
    try (RawPeer first = connectedAsFirst()) {
      node.kernel.await("up 1 boot 11");
      ByteBuffer frame = ByteBuffer.allocate(100_000).putInt(0, 100_000);
      node.kernel.post(host -> host.send(1, frame, 0, 100_000));
      ByteBuffer got = first.read();
      assertEquals(frame, got);
      node.kernel.await("space 1 100000");
    }
  }

  @Test
  void whatTheSocketTakesLaterIsWhatWasSent() throws Exception {
    try (RawPeer first = connectedAsFirst()) {
      node.kernel.await("up 1 boot 11");
      byte[] bytes = new byte[CREDIT];
      Arrays.fill(bytes, (byte) 5);
      ByteBuffer frames = ByteBuffer.wrap(bytes);
      for (int at = 0; at < CREDIT; at += PeerFrame.MAX_BYTES) {
        frames.putInt(at, PeerFrame.MAX_BYTES);
      }
      ByteBuffer sent = ByteBuffer.wrap(bytes.clone());
      CompletableFuture<Void> reused = new CompletableFuture<>();
      node.kernel.post(
          host -> {
            host.send(1, frames, 0, CREDIT); // more than the socket takes at once
            Arrays.fill(bytes, (byte) 6);
            reused.complete(null);
          });
      reused.get(20, TimeUnit.SECONDS);
      for (int at = 0; at < CREDIT; at += PeerFrame.MAX_BYTES) {
        assertEquals(sent.slice(at, PeerFrame.MAX_BYTES), first.read());
      }
    }
  }

  @Test
  void creditStaysAwayWhileThePeerTakesNothing() throws Exception {
    restart(ToyNode.PATIENT_UNTIL_GREETED);
    try (RawPeer first = connectedAsFirst()) {
      node.kernel.await("up 1 boot 11");
      ByteBuffer frames = ByteBuffer.allocate(CREDIT);
      node.kernel.post(host -> host.send(1, frames, 0, CREDIT));
      assertTrue(first.isOpen());
      node.kernel.await("down 1"); // it took not all of it, and then nothing for too long
      long returned =
          node.kernel.sum(line -> line.startsWith("space 1 "), "space 1 ".length()) - CREDIT;
      assertTrue(returned < CREDIT, "returned " + returned);
    }
  }

  private RawPeer greetAsJoined(int id) throws IOException {
    RawPeer peer = RawPeer.dial(node.port);
    peer.sayHelloWith(Layout.joined(1, new int[] {2, id}), id, 2);
    return peer;
  }

  @Test
  void serversThatJoinedAreAcceptedWithinABound() throws Exception {
    List<RawPeer> joined = new ArrayList<>();
    try {
      for (int id = 10; joined.size() < ClusterMap.MAX_PEERS - 1; id++) { // node 3 is expected
        joined.add(greetAsJoined(id));
        joined.getLast().readHello();
        node.kernel.await("up " + id + " boot 1");
      }
      try (RawPeer tooMany = greetAsJoined(99)) {
        assertTrue(tooMany.readRefusal().sentence().contains("no room"));
      }
      try (RawPeer again = greetAsJoined(10)) {
        again.readHello();
      }
      joined.getLast().close();
      node.kernel.await("down " + (9 + joined.size()));
      try (RawPeer next = greetAsJoined(99)) {
        next.readHello();
        node.kernel.await("up 99 boot 1");
      }
    } finally {
      for (RawPeer peer : joined) {
        peer.close();
      }
    }
  }

  @Test
  void aServerThatIsGoneKeepsItsConnectionAndIsDialledOnlyRarely() throws Exception {
    try (RawPeer gone = acceptThird()) {
      gone.readHello();
      gone.sayHello(ToyNode.CLUSTER, 3, 2, 13);
      node.kernel.await("up 3 boot 13");
      ByteBuffer frame = ByteBuffer.allocate(64).putInt(0, 64);
      node.kernel.post(
          host -> {
            host.trace(Trace.SERVER_GONE, 0, 3, 9);
            host.send(3, frame, 0, 64);
          });
      assertEquals(frame, gone.read());
    }
    node.kernel.await("down 3");
    third.setSoTimeout(200); // ten times the first wait of a dialler
    assertThrows(SocketTimeoutException.class, third::accept);
    third.setSoTimeout(30_000);
    third.accept().close();
  }

  @Test
  void anotherClusterIsRefusedByName() throws Exception {
    try (RawPeer first = RawPeer.dial(node.port)) {
      first.sayHello(new ClusterId(1, 2), 1, 2, 11);
      assertRefused(first, Refusal.CLUSTER, "00000000000000010000000000000002");
    }
  }

  @Test
  void anotherReceiverIsRefusedByName() throws Exception {
    try (RawPeer first = RawPeer.dial(node.port)) {
      first.sayHello(ToyNode.CLUSTER, 1, 3, 11);
      assertRefused(first, Refusal.RECEIVER, "node 3");
    }
  }

  @Test
  void aStrangerIsRefusedByName() throws Exception {
    try (RawPeer stranger = RawPeer.dial(node.port)) {
      stranger.sayHello(ToyNode.CLUSTER, 9, 2, 11);
      assertRefused(stranger, Refusal.SENDER, "node 9");
    }
  }

  @Test
  void anotherVersionIsRefusedByName() throws Exception {
    try (RawPeer first = RawPeer.dial(node.port)) {
      first.sayHelloInVersion(1, 1, 2);
      assertRefused(first, Refusal.VERSION, "version 2");
    }
  }

  @Test
  void aHigherIdThatDialsIsRefused() throws Exception {
    try (RawPeer wrongSide = RawPeer.dial(node.port)) {
      wrongSide.sayHello(ToyNode.CLUSTER, 3, 2, 11);
      assertRefused(wrongSide, Refusal.SENDER, "node 2 connects to node 3");
    }
  }

  @Test
  void aServerFormattedWithOtherGroupsIsRefusedByNumber() throws Exception {
    try (RawPeer first = RawPeer.dial(node.port)) {
      first.sayHelloWith(new Layout(4, new int[] {1, 2, 3}), 1, 2);
      assertRefused(first, Refusal.LAYOUT, "this node has 1 group, but");
    }
  }

  @Test
  void aServerStartedWithOtherPeersIsRefused() throws Exception {
    try (RawPeer first = RawPeer.dial(node.port)) {
      first.sayHelloWith(new Layout(1, new int[] {1, 2}), 1, 2);
      assertRefused(first, Refusal.LAYOUT, "servers 1, 2, 3");
    }
  }

  @Test
  void whomWeDialHasToBeLaidOutAlikeToo() throws Exception {
    try (RawPeer other = acceptThird()) {
      other.readHello();
      other.sayHelloWith(new Layout(32, new int[] {1, 2, 3}), 3, 2);
      assertRefused(other, Refusal.LAYOUT, "greeted with 32");
    }
  }

  @Test
  void aHelloWithoutAClaimIsRefusedInBothDirections() throws Exception {
    try (RawPeer first = RawPeer.dial(node.port);
        RawPeer other = acceptThird()) {
      other.readHello();
      other.sayHelloWithoutClaim(3, 2);
      assertTrue(other.ends());
      first.sayHelloWithoutClaim(1, 2);
      assertRefused(first, Refusal.LEVEL, "runs an older version");
    }
  }

  private void assertRefused(RawPeer peer, int code, String named) throws Exception {
    Refusal refusal = peer.readRefusal();
    assertEquals(code, refusal.code());
    assertTrue(refusal.sentence().contains(named), refusal.sentence());
    assertNull(peer.read(), "then the connection closes");
    assertEquals(0, node.kernel.count(line -> line.startsWith("up")));
  }

  @Test
  void whoRefusesUsIsDialledAgainLater() throws Exception {
    try (RawPeer once = acceptThird()) {
      once.readHello();
      once.refuse(new Refusal(Refusal.CLUSTER, "not this one"), 3, 2);
      assertNull(once.read());
    }
    try (RawPeer again = acceptThird()) {
      again.readHello();
      assertEquals(0, node.kernel.count(line -> line.startsWith("up 3")));
    }
  }

  @Test
  void aPeerThatConnectsAgainTakesThePlaceOfItsOldConnection() throws Exception {
    try (RawPeer old = connectedAsFirst();
        RawPeer renewed = RawPeer.dial(node.port)) {
      renewed.sayHello(ToyNode.CLUSTER, 1, 2, 12);
      renewed.readHello();
      node.kernel.await("up 1 boot 12");
      assertTrue(old.ends());
      assertEquals(
          List.of("up 1 boot 11", "down 1", "up 1 boot 12"),
          node.kernel.all(line -> line.matches("(up|down) 1.*")));
    }
  }

  @Test
  void nobodyIsGreetedBeforeTheLogIsRead() throws Exception {
    node.kernel.boot = 0;
    try (RawPeer early = RawPeer.dial(node.port)) {
      early.sayHello(ToyNode.CLUSTER, 1, 2, 11);
      assertTrue(early.endsOrIsReset());
    }
    node.kernel.boot = 8;
    try (RawPeer later = RawPeer.dial(node.port)) {
      later.sayHello(ToyNode.CLUSTER, 1, 2, 11);
      assertEquals(8, later.readHello());
    }
  }

  @Test
  void clientsThatTookAllPlacesKeepNoServerOut() throws Exception {
    restart(ToyNode.BOUNDS.withPlaces(2, 4));
    List<RawSocketClient> clients = new ArrayList<>();
    try {
      for (int i = 0; i < 40; i++) {
        clients.add(new RawSocketClient(node.port));
      }
      try (RawPeer first = connectedAsFirst()) {
        node.kernel.await("up 1 boot 11");
        assertTrue(first.isOpen());
      }
    } finally {
      for (RawSocketClient client : clients) {
        client.close();
      }
    }
  }

  @Test
  void clientsThatTookAllBuffersKeepNoServerOut() throws Exception {
    restart(new TestBounds(ToyNode.BOUNDS).withClientBuffers(1 << 20));
    List<RawSocketClient> clients = new ArrayList<>();
    try {
      for (int i = 0; i < 16; i++) {
        clients.add(new RawSocketClient(node.port));
        clients.getLast().send(Arrays.copyOf(RawSocketClient.ping(1), 9));
        node.kernel.await("opened " + (i + 1));
      }
      try (RawPeer first = connectedAsFirst()) {
        node.kernel.await("up 1 boot 11");
        assertTrue(first.isOpen());
      }
    } finally {
      for (RawSocketClient client : clients) {
        client.close();
      }
    }
  }

  @Test
  void aStrangerFillsNoBuffersWithItsGreeting() throws Exception {
    try (RawPeer stranger = RawPeer.dial(node.port)) {
      stranger.send(ByteBuffer.allocate(4).putInt(0, PeerFrame.MAX_BYTES).array());
      assertTrue(stranger.endsOrIsReset());
    }
  }

  @Test
  void bytesThatAreNoFrameEndTheConnection() throws Exception {
    try (RawPeer first = connectedAsFirst()) {
      node.kernel.await("up 1 boot 11");
      first.send(new byte[] {0, 0, 0, 63});
      node.kernel.await("down 1");
    }
  }

  @Test
  void aHelloWithAWrongChecksumIsNotAnswered() throws Exception {
    try (RawPeer first = RawPeer.dial(node.port)) {
      byte[] hello = first.hello(ToyNode.CLUSTER, 1, 2, 11);
      hello[hello.length - 1] ^= 1;
      first.send(hello);
      assertTrue(first.endsOrIsReset());
    }
  }

  @Test
  void aPeerThatNeverGreetsIsGivenUp() throws Exception {
    restart(ToyNode.IMPATIENT);
    try (RawPeer silent = acceptThird()) {
      silent.readHello();
      assertTrue(silent.endsOrIsReset());
    }
    acceptThird().close(); // and dialled again
  }

  @Test
  void aHalfOpenPeerIsNoticedWhenItAnswersNothing() throws Exception {
    restart(ToyNode.PATIENT_UNTIL_GREETED);
    try (RawPeer first = connectedAsFirst()) {
      node.kernel.await("up 1 boot 11");
      ByteBuffer frame = ByteBuffer.allocate(64).putInt(0, 64);
      node.kernel.everyFlush(host -> host.send(1, frame, 0, 64));
      long reads = 0;
      while (first.read() != null) {
        reads++; // it takes everything, and says nothing
      }
      assertTrue(reads > 1);
      node.kernel.await("down 1");
    }
  }
}
