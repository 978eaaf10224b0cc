package io.apexkv.kernel;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * What tells a cluster from every other one, also from one with the same id or the same restored
 * data. Both numbers are random and positive, or 0 below level 2.
 *
 * @param lineage the first incarnation. It never changes
 * @param incarnation what clients match. A refounding draws a new one, because it can lose writes,
 *     and the lost servers may run again as a cluster of their own
 * @param formers the incarnations that the last refoundings have ended, the oldest first
 */
public record Identity(long lineage, long incarnation, List<Former> formers) {

  /**
   * An incarnation that a refounding has ended.
   *
   * @param highestServer that the survivors knew. A server with a higher id has joined the lost
   *     ones
   */
  public record Former(long incarnation, int highestServer) {}

  public static final Identity NONE = new Identity(0, 0, List.of());

  private static final int MOST_FORMERS = 16;

  public Identity {
    formers = List.copyOf(formers);
  }

  /** The identity with a new incarnation, which is made of 64 random bits. */
  public Identity renewed(long randomBits, int highestServer) {
    long drawn = Math.max(1, randomBits >>> 1);
    if (lineage == 0) {
      return new Identity(drawn, drawn, List.of());
    }
    List<Former> ended = new ArrayList<>(formers);
    ended.add(new Former(incarnation, highestServer));
    return new Identity(
        lineage, drawn, ended.subList(Math.max(0, ended.size() - MOST_FORMERS), ended.size()));
  }

  /** Whether this is what became of the cluster of a server that still has an earlier identity. */
  public boolean succeeds(Identity earlier, int server) {
    for (int i = 0; i < formers.size(); i++) { // no iterator: each flush comes here
      Former former = formers.get(i);
      if (former.incarnation == earlier.incarnation) {
        return server <= former.highestServer;
      }
    }
    return false;
  }

  /** The length of its form in superblocks and claims. */
  public int bytes() {
    return 2 * Long.BYTES + 1 + formers.size() * (Long.BYTES + Character.BYTES);
  }

  /** Writes that form at the buffer's position. */
  public void encode(ByteBuffer out) {
    out.putLong(lineage).putLong(incarnation).put((byte) formers.size());
    for (Former former : formers) {
      out.putLong(former.incarnation).putChar((char) former.highestServer);
    }
  }

  /**
   * Reads that form at the buffer's position.
   *
   * @throws java.nio.BufferUnderflowException if the bytes are too few
   */
  public static Identity decode(ByteBuffer in) {
    long lineage = in.getLong();
    long incarnation = in.getLong();
    List<Former> formers = new ArrayList<>();
    for (int left = in.get() & 0xFF; left > 0; left--) {
      formers.add(new Former(in.getLong(), in.getChar()));
    }
    return new Identity(lineage, incarnation, formers);
  }
}
