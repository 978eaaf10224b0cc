package io.apexkv.server.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.ClusterIdentity;
import io.apexkv.kernel.HandshakeClaim;
import io.apexkv.kernel.RecentBoots;
import io.apexkv.kernel.wire.Layout;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class GreetingTest {

  private static final ClusterId CLUSTER = ClusterId.parse("5eed");
  private static final Layout LAYOUT = new Layout(1, new int[] {1, 2});
  private static final long BOOT = 3L << 40;
  private static final String OLD = "0a".repeat(32) + "\n";
  private static final String NEW = "0b".repeat(32) + "\n";
  private static final String NONE = "00".repeat(32) + "\n";

  static HandshakeClaim claim(int node) {
    return new HandshakeClaim(
        node,
        BOOT,
        2,
        ClusterIdentity.NONE.renewed(14, 2).renewed(16, 2),
        1L << 40,
        List.of(new HandshakeClaim.Heard(3 - node, BOOT, 4, true)),
        true,
        RecentBoots.NONE.with(BOOT, 5));
  }

  private static PeerHandshake side(int node, String keys) {
    return new PeerHandshake(CLUSTER, ClusterKeys.parse(keys), claim(node));
  }

  private static void sayHello(PeerHandshake first, PeerHandshake second) {
    ByteBuffer hello = first.hello(1, 2, BOOT, LAYOUT);
    second.take(hello, 0, hello.capacity());
    hello = second.hello(2, 1, BOOT, LAYOUT);
    first.take(hello, 0, hello.capacity());
  }

  private static boolean accepts(PeerHandshake side, ByteBuffer proof) {
    return side.isProof(proof, 0, proof.capacity());
  }

  private static boolean meet(String ofFirst, String ofSecond) {
    PeerHandshake first = side(1, ofFirst);
    PeerHandshake second = side(2, ofSecond);
    sayHello(first, second);
    assertEquals(claim(2), first.claim());
    assertEquals(accepts(first, second.proof(2)), accepts(second, first.proof(1)));
    return accepts(first, second.proof(2));
  }

  @Test
  void twoServersNeedOneKeyInCommon() {
    assertTrue(meet(OLD, OLD));
    assertTrue(meet(OLD, NEW + OLD));
    assertTrue(meet(NONE, NONE + NEW));
    assertFalse(meet(OLD, NEW));
    assertFalse(meet(OLD, NONE));
  }

  @Test
  void aProofCountsOnlyInItsOwnHandshakeAndDirection() {
    PeerHandshake first = side(1, OLD);
    PeerHandshake second = side(2, OLD);
    sayHello(first, second);
    ByteBuffer earlier = second.proof(2);
    assertFalse(accepts(second, earlier));
    sayHello(first, second);
    assertFalse(accepts(first, earlier));
  }
}
