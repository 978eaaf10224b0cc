package io.apexkv.kernel;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Distinguishes a cluster from all others, even those with the same cluster id or restored data.
 * Both numbers are random and positive, or 0 until the first map is written.
 *
 * @param lineage the first incarnation. It never changes
 * @param incarnation the number that clients check. Disaster recovery (refounding) changes it,
 *     because writes may be lost, and the lost servers may restart as a separate cluster
 * @param formers the incarnations that recent refoundings have ended, oldest first
 */
public record ClusterIdentity(long lineage, long incarnation, List<FormerIncarnation> formers) {

  /**
   * An incarnation that a refounding has ended.
   *
   * @param highestServer the highest server id that the survivors knew. A server with a higher id
   *     has joined the lost servers
   */
  public record FormerIncarnation(long incarnation, int highestServer) {}

  public static final ClusterIdentity NONE = new ClusterIdentity(0, 0, List.of());

  private static final int MAX_FORMERS = 16;

  public ClusterIdentity {
    formers = List.copyOf(formers);
  }

  /**
   * The identity with a new incarnation. The first is random. After that, the upper half counts the
   * refoundings modulo 2^31, so that clients can recognize a descendant.
   */
  public ClusterIdentity renewed(long randomBits, int highestServer) {
    long drawn = Math.max(1, randomBits >>> 1);
    if (lineage == 0) {
      return new ClusterIdentity(drawn, drawn, List.of());
    }
    long count = ((incarnation >>> 32) + 1) & Integer.MAX_VALUE;
    long next = Math.max(1, count << 32 | (drawn & 0xFFFF_FFFFL));
    List<FormerIncarnation> ended = new ArrayList<>(formers);
    ended.add(new FormerIncarnation(incarnation, highestServer));
    return new ClusterIdentity(
        lineage, next, ended.subList(Math.max(0, ended.size() - MAX_FORMERS), ended.size()));
  }

  /** Whether this identity is a successor of {@code earlier}, which {@code server} still has. */
  public boolean succeeds(ClusterIdentity earlier, int server) {
    for (int i = 0; i < formers.size(); i++) { // no iterator: this runs in every flush
      FormerIncarnation former = formers.get(i);
      if (former.incarnation == earlier.incarnation) {
        return server <= former.highestServer;
      }
    }
    return false;
  }

  /** The encoded length in superblocks and claims. */
  public int bytes() {
    return 2 * Long.BYTES + 1 + formers.size() * (Long.BYTES + Character.BYTES);
  }

  /** Encodes the identity at the buffer's position. */
  public void encode(ByteBuffer out) {
    out.putLong(lineage).putLong(incarnation).put((byte) formers.size());
    for (FormerIncarnation former : formers) {
      out.putLong(former.incarnation).putChar((char) former.highestServer);
    }
  }

  /**
   * Decodes an identity at the buffer's position.
   *
   * @throws java.nio.BufferUnderflowException if the input is truncated
   */
  public static ClusterIdentity decode(ByteBuffer in) {
    long lineage = in.getLong();
    long incarnation = in.getLong();
    List<FormerIncarnation> formers = new ArrayList<>();
    for (int left = in.get() & 0xFF; left > 0; left--) {
      formers.add(new FormerIncarnation(in.getLong(), in.getChar()));
    }
    return new ClusterIdentity(lineage, incarnation, formers);
  }
}
