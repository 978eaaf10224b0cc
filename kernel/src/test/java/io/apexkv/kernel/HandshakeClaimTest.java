package io.apexkv.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Five founders, of which 3, 4 and 5 have founded the cluster. */
final class HandshakeClaimTest {

  private static final HandshakeClaim FOUNDER = claim(3, 7, Set.of(4, 5));

  private static long bootOf(int node) {
    return 1L << 40 | (long) node << 32;
  }

  private static HandshakeClaim claim(int node, long lineage, Set<Integer> heard) {
    return new HandshakeClaim(
        node,
        bootOf(node),
        1,
        new ClusterIdentity(lineage, lineage, List.of()),
        0,
        IntStream.rangeClosed(1, 5)
            .filter(other -> other != node)
            .mapToObj(
                other -> new HandshakeClaim.Heard(other, heard.contains(other) ? bootOf(other) : 0))
            .toList(),
        false,
        RecentBoots.NONE);
  }

  @Test
  void twoFoundersThatHaveOnlyHeardEachOtherAreLetIn() {
    assertEquals("", FOUNDER.rejectionReason(claim(1, 0, Set.of(2))));
  }

  /** Server 1 of a cluster without a lineage. It has heard other servers 2 and 4. */
  private static HandshakeClaim stranger() {
    return new HandshakeClaim(
        1,
        bootOf(1),
        1,
        ClusterIdentity.NONE,
        0,
        IntStream.rangeClosed(2, 5)
            .mapToObj(
                other -> new HandshakeClaim.Heard(other, other % 2 == 0 ? bootOf(other + 10) : 0))
            .toList(),
        false,
        RecentBoots.NONE);
  }

  @Test
  void aServerThatHasHeardAnotherMajorityIsNot() {
    assertTrue(FOUNDER.rejectionReason(stranger()).contains("has run with other servers"));
  }

  /** A witness could say that server 3 has left the cluster. */
  @Test
  void aServerThatNeverHeardANodeIsNoWitnessIfItKnowsOtherDirectories() {
    HandshakeClaim held = claim(3, 0, Set.of(4, 5));
    assertFalse(stranger().isWitnessOf(held));
    assertTrue(claim(1, 0, Set.of(2, 4)).isWitnessOf(held));
  }
}
