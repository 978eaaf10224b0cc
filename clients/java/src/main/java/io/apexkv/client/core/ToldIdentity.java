package io.apexkv.client.core;

import io.apexkv.kernel.base.Mix;
import io.apexkv.kernel.wire.ClusterBits;

/**
 * The cluster identity that a node reports. Operators may give two clusters the same id, so the
 * incarnation counts too. See "The right cluster" in {@code docs/reference/wire-protocol.md}.
 *
 * @param incarnation 0 if the cluster has none, or if the node does not know it yet
 * @param isSure false if the node may not know the incarnation yet
 */
public record ToldIdentity(long high, long low, long incarnation, boolean isSure) {

  /** How long nodes may take to learn the incarnation that their cluster has just got. */
  static final long SETTLING_NANOS = 2_000_000_000L;

  /** How many refoundings a client may miss. */
  private static final int MAX_REFOUNDINGS = 16;

  /** Extracts the identity from a node's cluster description. */
  public static ToldIdentity of(ClusterDescription told) {
    if (told.incarnation() == ClusterDescription.NOT_KNOWN_YET) {
      return new ToldIdentity(told.clusterHigh(), told.clusterLow(), 0, false);
    }
    boolean isSure = told.incarnation() != 0;
    for (ClusterDescription.GroupStatus group : told.groups()) {
      isSure |= group.leader() != 0;
    }
    return new ToldIdentity(told.clusterHigh(), told.clusterLow(), told.incarnation(), isSure);
  }

  /** Whether a client of this cluster may use a node that reports the other identity. */
  public boolean admits(ToldIdentity other) {
    return hasIdOf(other) && (!isSure || incarnation == other.incarnation);
  }

  /** Whether the two can't be of one cluster, now or later. */
  public boolean excludes(ToldIdentity other) {
    return !mayBecome(other) && !other.mayBecome(this) && !admits(other);
  }

  /** Whether a client may use both nodes together. */
  public boolean agreesWith(ToldIdentity other) {
    return admits(other) || other.admits(this);
  }

  /** Whether two nodes that have disagreed for this duration belong to different clusters. */
  public boolean staysApartFrom(ToldIdentity other, long disagreedNanos) {
    return excludes(other) || disagreedNanos >= SETTLING_NANOS;
  }

  /** Whether this may be the same cluster, before it got the other one's incarnation. */
  boolean mayBecome(ToldIdentity other) {
    return hasIdOf(other) && incarnation == 0;
  }

  /** Whether the other is this cluster with its first incarnation, refounded, or restored. */
  boolean leadsTo(ToldIdentity other) {
    if (!hasIdOf(other)) {
      return (int) other.high == digestOfId();
    }
    long refoundings = ((other.incarnation >>> 32) - (incarnation >>> 32)) & Integer.MAX_VALUE;
    return incarnation == 0
        || (other.incarnation != 0 && refoundings >= 1 && refoundings <= MAX_REFOUNDINGS);
  }

  /** Merges in the identity that another node of this cluster has reported. */
  ToldIdentity with(ToldIdentity other) {
    return mayBecome(other) && other.isSure ? other : this;
  }

  /** How a {@link WatchPosition} names this cluster, the same in all clients; never 0. */
  int digest() {
    return incarnation == 0 ? digestOfId() : (int) Mix.mix64(mixedId() ^ incarnation) | 1;
  }

  /** The digest in positions that were created without an incarnation, or by an older client. */
  int digestOfId() {
    return ClusterBits.digest(high, low);
  }

  private long mixedId() {
    return Mix.mix64(Mix.mix64(high) ^ low);
  }

  boolean hasIdOf(ToldIdentity other) {
    return high == other.high && low == other.low;
  }
}
