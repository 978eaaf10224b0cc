package io.apexkv.client.core;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.ClusterIdentity;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The client recognizes the identities that servers give to descendants. */
class DescendantsTest {

  private static ToldIdentity told(ClusterId id, ClusterIdentity identity) {
    return new ToldIdentity(id.high(), id.low(), identity.incarnation(), true);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, -1, 0x1234_5678_9abc_def0L})
  void aClientFollowsRefoundingsAndRestoresInOneDirection(long bits) {
    ClusterId id = new ClusterId(bits, 0x5eed);
    ClusterIdentity first = ClusterIdentity.NONE.renewed(bits, 3);
    ClusterIdentity unrelated = ClusterIdentity.NONE.renewed(1L << 62, 3);
    ToldIdentity own = told(id, first);
    ToldIdentity refounded = told(id, first.renewed(1L << 61, 3).renewed(1L << 60, 3));
    ToldIdentity restored = told(new ClusterId(-1, 7).restoredFrom(id), unrelated);

    assertTrue(own.leadsTo(refounded));
    assertTrue(own.leadsTo(restored));
    assertFalse(refounded.leadsTo(own));
    assertFalse(restored.leadsTo(own));
    assertFalse(own.leadsTo(told(id, unrelated)));
    assertFalse(own.leadsTo(told(new ClusterId(bits, 0x5eee), first)));
  }
}
