package io.apexkv.server.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.ClusterId;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** Only the receiver opens a datagram, only as it was sealed, and only once. */
class DatagramSealTest {

  private static final ClusterId CLUSTER = ClusterId.parse("5eed");
  private static final String OLD = "0a".repeat(32) + "\n";
  private static final String NEW = "b7".repeat(32) + "\n";
  private static final String TEXT = "who seems alive";
  private static final String REFUSED = "refused";

  private static DatagramSeal server(int node, String keys) {
    return new DatagramSeal(ClusterKeys.parse(keys), CLUSTER, node, 1);
  }

  private static ByteBuffer forServerTwo(DatagramSeal sender) {
    ByteBuffer sealed = ByteBuffer.allocate(100);
    sender.seal(2, StandardCharsets.US_ASCII.encode("-" + TEXT), 1, TEXT.length(), sealed);
    return sealed;
  }

  private static String open(DatagramSeal receiver, ByteBuffer sealed) {
    byte[] payload = new byte[100];
    int length = receiver.open(sealed, payload);
    return length < 0 ? REFUSED : new String(payload, 0, length, StandardCharsets.US_ASCII);
  }

  @Test
  void onlyTheReceiverInTheSameClusterWithTheSameKeyOpensIt() {
    ByteBuffer sealed = forServerTwo(server(1, OLD));
    assertFalse(
        StandardCharsets.ISO_8859_1
            .decode(sealed.duplicate().clear())
            .toString()
            .contains("alive"));
    assertEquals(TEXT, open(server(2, OLD), sealed));
    assertEquals(REFUSED, open(server(3, OLD), sealed));
    assertEquals(REFUSED, open(server(2, NEW), sealed));
    assertEquals(REFUSED, open(new DatagramSeal(ClusterKeys.NONE, CLUSTER, 2, 1), sealed));
    ClusterId other = ClusterId.parse("5eee");
    assertEquals(REFUSED, open(new DatagramSeal(ClusterKeys.parse(OLD), other, 2, 1), sealed));
  }

  @Test
  void aChangeOfAnyByteOrOfTheLengthIsNoticed() {
    DatagramSeal receiver = server(2, OLD);
    DatagramSeal sender = server(1, OLD);
    for (int i = 0; i < TEXT.length() + DatagramSeal.OVERHEAD_BYTES; i++) {
      ByteBuffer sealed = forServerTwo(sender);
      assertEquals(REFUSED, open(receiver, sealed.put(i, (byte) (sealed.get(i) ^ 1))));
      assertEquals(REFUSED, open(receiver, forServerTwo(sender).limit(i)));
    }
    assertEquals(TEXT, open(receiver, forServerTwo(sender)));
  }

  @Test
  void neighbouringStepsOfAChangeOfKeysUnderstandEachOther() {
    String[] steps = {OLD, OLD + NEW, NEW + OLD, NEW};
    for (int i = 1; i < steps.length; i++) {
      assertEquals(TEXT, open(server(2, steps[i]), forServerTwo(server(1, steps[i - 1]))));
      assertEquals(TEXT, open(server(2, steps[i - 1]), forServerTwo(server(1, steps[i]))));
    }
  }

  @Test
  void aRestoredServerThatRepeatsBootAndNumberUsesAnotherKeyStream() {
    ByteBuffer first = forServerTwo(server(1, OLD));
    ByteBuffer again = forServerTwo(server(1, OLD));
    assertEquals(first.slice(0, 16), again.slice(0, 16));
    assertNotEquals(first.slice(32, TEXT.length()), again.slice(32, TEXT.length()));
  }

  @Test
  void aReplayIsDroppedAndDoesNotChangeWhereAnswersGo() {
    InetSocketAddress real = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    InetSocketAddress thief = new InetSocketAddress(InetAddress.getLoopbackAddress(), 2);
    GossipPeer peer = new GossipPeer(null);
    assertTrue(peer.admits(0, 3, 7, real));
    assertFalse(peer.admits(0, 3, 7, thief));
    assertFalse(peer.admits(0, 3, 6, thief));
    assertFalse(peer.admits(0, 2, 9, thief));
    assertEquals(real, peer.address(0));
    assertTrue(peer.admits(0, 4, 1, real));
    assertTrue(peer.admits(GossipPeer.SILENCE_NANOS, 2, 1, real), "nobody is shut out for ever");
  }

  @Test
  void aConfiguredAddressCountsMoreThanTheSourceOfADatagram() {
    GossipPeer peer = new GossipPeer(new PeerAddress("127.0.0.1:1"));
    peer.admits(0, 1, 1, new InetSocketAddress(InetAddress.getLoopbackAddress(), 2));
    assertEquals(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1), peer.address(0));
  }

  @Test
  void aKeyFileHasOneOrTwoKeysAndItsErrorsShowNone() {
    assertTrue(ClusterKeys.parse(ClusterKeys.generate()).isSecret());
    assertFalse(ClusterKeys.parse("0".repeat(64)).isSecret());
    assertEquals("it has 0 keys, expected 1 or 2", refusal("\n"));
    assertEquals("it has 3 keys, expected 1 or 2", refusal(OLD + NEW + OLD));
    assertEquals("key 2 is not a line of 64 hexadecimal digits", refusal(OLD + "a" + NEW));
  }

  private static String refusal(String text) {
    return String.valueOf(
        assertThrows(IllegalArgumentException.class, () -> ClusterKeys.parse(text)).getMessage());
  }
}
