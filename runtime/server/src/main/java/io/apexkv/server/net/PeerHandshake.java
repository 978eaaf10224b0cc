package io.apexkv.server.net;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.HandshakeClaim;
import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.Hello;
import io.apexkv.kernel.wire.Layout;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import javax.crypto.Mac;
import javax.crypto.SecretKey;

/**
 * The challenge-response handshake between two servers. Each side sends HELLO with a random
 * challenge and its {@link HandshakeClaim}. Then each sends PROOF: a MAC of both HELLOs with each
 * of its keys.
 *
 * <p>The frames after the handshake have no MAC.
 */
final class PeerHandshake {

  private static final byte[] PURPOSE = "apexkv peer".getBytes(StandardCharsets.US_ASCII);
  private static final int CHALLENGE_BYTES = 16;
  private static final int CLAIM = Hello.FRAME_BYTES + CHALLENGE_BYTES;
  private static final int MAC_BYTES = 32;
  private static final SecureRandom RANDOM = new SecureRandom();

  private final ClusterId cluster;
  private final ClusterKeys keys;
  private final HandshakeClaim own;
  private final Crc crc = new Crc();

  private byte[] sent = {};
  private byte[] received = {};
  private @Nullable HandshakeClaim other;

  PeerHandshake(ClusterId cluster, ClusterKeys keys, HandshakeClaim own) {
    this.cluster = cluster;
    this.keys = keys;
    this.own = own;
  }

  /** Builds this side's HELLO. */
  ByteBuffer hello(int node, int peer, long bootId, Layout layout) {
    byte[] claim = own.encode();
    sent = new byte[CLAIM + claim.length];
    ByteBuffer frame = ByteBuffer.wrap(sent);
    Hello.put(frame, 0, cluster, node, peer, bootId, layout, crc);
    byte[] challenge = new byte[CHALLENGE_BYTES];
    RANDOM.nextBytes(challenge);
    frame.put(Hello.FRAME_BYTES, challenge).put(CLAIM, claim);
    PeerFrame.seal(frame, 0, sent.length, crc);
    return frame;
  }

  /** Stores the peer's HELLO, which is already validated. */
  void take(ByteBuffer bytes, int offset, int length) {
    received = new byte[length];
    bytes.get(offset, received);
    HandshakeClaim claim = HandshakeClaim.decode(bytes, offset + CLAIM, length - CLAIM);
    other = claim != null && claim.node() == peer() && claim.bootId() == bootId() ? claim : null;
  }

  /** The peer's node id. */
  int peer() {
    return Hello.node(ByteBuffer.wrap(received), 0);
  }

  /** The peer's boot id. */
  long bootId() {
    return Hello.bootId(ByteBuffer.wrap(received), 0);
  }

  /** The peer's claim; null before its HELLO, or if that has no valid claim. */
  @Nullable
  HandshakeClaim claim() {
    return other;
  }

  /** Why the two claims forbid a connection; empty if they do not. */
  String rejection() {
    return other == null ? "" : own.rejectionReason(other);
  }

  /** Builds this side's PROOF, after both HELLOs. */
  ByteBuffer proof(int node) {
    ByteBuffer frame = ByteBuffer.allocate(PeerFrame.HEADER_BYTES + MAC_BYTES * keys.all().size());
    PeerFrame.putHeader(frame, 0, PeerFrame.PROOF, cluster, 0, node, peer(), 0);
    for (int i = 0; i < keys.all().size(); i++) {
      frame.put(PeerFrame.HEADER_BYTES + MAC_BYTES * i, mac(keys.all().get(i), sent, received));
    }
    PeerFrame.seal(frame, 0, frame.capacity(), crc);
    return frame;
  }

  /** Whether a frame proves that the other side has one of this side's keys. */
  boolean isProof(ByteBuffer bytes, int offset, int length) {
    if (PeerFrame.validate(bytes, offset, length, cluster, crc) != null
        || PeerFrame.kind(bytes, offset) != PeerFrame.PROOF) {
      return false;
    }
    byte[] frame = new byte[length];
    bytes.get(offset, frame);
    boolean proves = false;
    for (SecretKey key : keys.all()) {
      byte[] expected = mac(key, received, sent);
      for (int at = PeerFrame.HEADER_BYTES; at + MAC_BYTES <= length; at += MAC_BYTES) {
        proves |= MessageDigest.isEqual(expected, Arrays.copyOfRange(frame, at, at + MAC_BYTES));
      }
    }
    return proves;
  }

  private static byte[] mac(SecretKey key, byte[] proverHello, byte[] verifierHello) {
    try {
      Mac mac = Mac.getInstance(DatagramSeal.DERIVATION);
      mac.init(key);
      mac.update(PURPOSE);
      mac.update(proverHello);
      return mac.doFinal(verifierHello);
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException("every Java has " + DatagramSeal.DERIVATION, impossible);
    }
  }
}
