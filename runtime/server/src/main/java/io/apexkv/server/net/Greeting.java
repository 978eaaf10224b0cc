package io.apexkv.server.net;

import io.apexkv.kernel.Claim;
import io.apexkv.kernel.ClusterId;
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
 * The frames of one handshake with another server. Each side sends HELLO with a random challenge
 * and its {@link Claim}. Then each sends PROOF: a MAC of both HELLOs with each of its keys.
 *
 * <p>A release sends HELLO without these, and no PROOF. The frames after the handshake have no MAC.
 */
final class Greeting {

  private static final byte[] PURPOSE = "apexkv peer".getBytes(StandardCharsets.US_ASCII);
  private static final int CHALLENGE_BYTES = 16;
  private static final int CLAIM = Hello.FRAME_BYTES + CHALLENGE_BYTES;
  private static final int MAC_BYTES = 32;
  private static final SecureRandom RANDOM = new SecureRandom();

  private final ClusterId cluster;
  private final ClusterKeys keys;
  private final @Nullable Claim own;
  private final Crc crc = new Crc();

  private byte[] sent = {};
  private byte[] received = {};
  private @Nullable Claim other;

  /**
   * @param own null for a kernel that makes no claims
   */
  Greeting(ClusterId cluster, ClusterKeys keys, @Nullable Claim own) {
    this.cluster = cluster;
    this.keys = keys;
    this.own = own;
  }

  /** Makes this side's HELLO. */
  ByteBuffer hello(int node, int peer, long bootId, Layout layout) {
    byte[] claim = own == null ? new byte[0] : own.encode();
    sent = new byte[own == null ? Hello.FRAME_BYTES : CLAIM + claim.length];
    ByteBuffer frame = ByteBuffer.wrap(sent);
    Hello.put(frame, 0, cluster, node, peer, bootId, layout, crc);
    if (own != null) {
      byte[] challenge = new byte[CHALLENGE_BYTES];
      RANDOM.nextBytes(challenge);
      frame.put(Hello.FRAME_BYTES, challenge).put(CLAIM, claim);
      PeerFrame.seal(frame, 0, sent.length, crc);
    }
    return frame;
  }

  /** Takes the other side's HELLO, which was checked. */
  void take(ByteBuffer bytes, int offset, int length) {
    received = new byte[length];
    bytes.get(offset, received);
    Claim claim = own == null ? null : Claim.decode(bytes, offset + CLAIM, length - CLAIM);
    other = claim != null && claim.node() == peer() && claim.bootId() == bootId() ? claim : null;
  }

  /** The node that has said HELLO. */
  int peer() {
    return Hello.node(ByteBuffer.wrap(received), 0);
  }

  /** Its boot id. */
  long bootId() {
    return Hello.bootId(ByteBuffer.wrap(received), 0);
  }

  /** What it claims; null before its HELLO, and if it is a release. Otherwise PROOF follows. */
  @Nullable
  Claim claim() {
    return other;
  }

  /** Whether this node knows that its cluster has risen above all releases. */
  boolean needsClaim() {
    return own != null && own.lineage() != 0;
  }

  /** Why the two claims forbid a connection; empty if they do not. */
  String objection() {
    return own == null || other == null ? "" : own.objection(other);
  }

  /** Makes this side's PROOF, after both HELLOs. */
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

  private static byte[] mac(SecretKey key, byte[] ofProver, byte[] ofVerifier) {
    try {
      Mac mac = Mac.getInstance(DatagramSeal.DERIVATION);
      mac.init(key);
      mac.update(PURPOSE);
      mac.update(ofProver);
      return mac.doFinal(ofVerifier);
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException("every Java has " + DatagramSeal.DERIVATION, impossible);
    }
  }
}
