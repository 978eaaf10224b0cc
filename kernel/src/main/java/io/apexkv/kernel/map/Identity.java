package io.apexkv.kernel.map;

/**
 * What tells a cluster from every other one, also from one with the same id or the same restored
 * data. Both numbers are random and positive, or 0 while the cluster has none.
 *
 * @param lineage the first incarnation. Servers match it, so it never changes
 * @param incarnation what clients match. A refounding draws a new one, because it can lose writes,
 *     and the lost servers may run again as a cluster of their own
 */
public record Identity(long lineage, long incarnation) {

  /** The level of the cluster from which on it has an identity. */
  public static final int LEVEL = 2;

  public static final Identity NONE = new Identity(0, 0);

  /** The identity with a new incarnation, which is made of 64 random bits. */
  public Identity renewed(long randomBits) {
    long drawn = Math.max(1, randomBits >>> 1);
    return new Identity(lineage == 0 ? drawn : lineage, drawn);
  }
}
