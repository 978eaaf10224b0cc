package io.apexkv.server.net;

import io.apexkv.kernel.ClusterId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts and authenticates the datagrams of one process, with AES-256-GCM.
 *
 * <pre>
 *   version u8 = 1 · zero u8 · sender u16 · boot u32 · number u64 · salt × 16 · ciphertext · tag × 16
 *
 *   key   = HMAC-SHA256(cluster key, "apexkv gossip" · cluster u128 · receiver u16 · the 32 bytes)
 *   nonce = boot · number
 * </pre>
 *
 * GCM is broken if a nonce repeats under one key. Boot and number do repeat when a disk or a
 * machine is restored from a copy. So each datagram has a key of its own, by its random salt.
 */
@SuppressWarnings("ByteBufferBackingArray") // its buffers are whole arrays
final class DatagramSeal {

  static final String DERIVATION = "HmacSHA256";

  private static final int HEAD_BYTES = 32;
  private static final int TAG_BYTES = 16;

  /** What sealing adds to a payload. */
  static final int OVERHEAD_BYTES = HEAD_BYTES + TAG_BYTES;

  private static final byte VERSION = 1;
  private static final int SENDER = 2;
  private static final int BOOT = 4;
  private static final int NUMBER = 8;
  private static final int SALT = 16;
  private static final byte[] PURPOSE = "apexkv gossip".getBytes(StandardCharsets.US_ASCII);

  private final ClusterKeys keys;
  private final int node;
  private final int boot;
  private final SecureRandom random = new SecureRandom();
  private final byte[] salt = new byte[HEAD_BYTES - SALT];

  /** Purpose, cluster and receiver. */
  private final ByteBuffer context;

  private final Mac mac;
  private final Cipher cipher;
  private long number;

  /**
   * @param bootCounter of this process
   */
  DatagramSeal(ClusterKeys keys, ClusterId cluster, int node, long bootCounter) {
    this.keys = keys;
    this.node = node;
    this.boot = (int) bootCounter;
    context = ByteBuffer.allocate(PURPOSE.length + 2 * Long.BYTES + Character.BYTES);
    context.put(PURPOSE).putLong(cluster.high()).putLong(cluster.low());
    try {
      mac = Mac.getInstance(DERIVATION);
      cipher = Cipher.getInstance("AES/GCM/NoPadding");
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException("every Java has these algorithms", missing);
    }
  }

  /** Writes a sealed datagram into a heap buffer, and sets its position and limit around it. */
  void seal(int receiver, ByteBuffer payload, int offset, int length, ByteBuffer sealed) {
    random.nextBytes(salt);
    sealed.clear().put(VERSION).put((byte) 0).putChar((char) node);
    sealed.putInt(boot).putLong(++number).put(salt).put(HEAD_BYTES, payload, offset, length);
    byte[] bytes = sealed.array();
    try {
      prepare(Cipher.ENCRYPT_MODE, keys.all().getFirst(), receiver, bytes);
      cipher.doFinal(bytes, HEAD_BYTES, length, bytes, HEAD_BYTES);
    } catch (GeneralSecurityException refused) {
      throw new IllegalStateException("a datagram could not be sealed", refused);
    }
    sealed.position(0).limit(length + OVERHEAD_BYTES);
  }

  /**
   * Opens the datagram that ends at the limit of a heap buffer.
   *
   * @return the length of the payload; -1 unless a server of this cluster sealed it for this one
   */
  int open(ByteBuffer sealed, byte[] payload) {
    if (sealed.limit() < OVERHEAD_BYTES || sealed.get(0) != VERSION) {
      return -1;
    }
    for (SecretKey key : keys.all()) {
      try {
        prepare(Cipher.DECRYPT_MODE, key, node, sealed.array());
        return cipher.doFinal(sealed.array(), HEAD_BYTES, sealed.limit() - HEAD_BYTES, payload);
      } catch (AEADBadTagException notThisKey) {
        // The other key may open it.
      } catch (GeneralSecurityException refused) {
        throw new IllegalStateException("a datagram could not be opened", refused);
      }
    }
    return -1;
  }

  private void prepare(int mode, SecretKey clusterKey, int receiver, byte[] head)
      throws GeneralSecurityException {
    mac.init(clusterKey);
    mac.update(context.putChar(context.capacity() - Character.BYTES, (char) receiver).array());
    mac.update(head, 0, HEAD_BYTES);
    cipher.init(
        mode,
        new SecretKeySpec(mac.doFinal(), "AES"),
        new GCMParameterSpec(TAG_BYTES * Byte.SIZE, head, BOOT, SALT - BOOT));
  }

  static int sender(ByteBuffer sealed) {
    return sealed.getChar(SENDER);
  }

  static int boot(ByteBuffer sealed) {
    return sealed.getInt(BOOT);
  }

  static long number(ByteBuffer sealed) {
    return sealed.getLong(NUMBER);
  }
}
