package io.apexkv.kernel.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.CorruptRange;
import io.apexkv.kernel.quorum.storage.StoredKey;
import io.apexkv.kernel.store.KeySpan;
import org.junit.jupiter.api.Test;

/** How operators learn which quorum keys are affected by corruption. */
final class CorruptLeavesTextTest {

  private static String describe(KeySpan span) {
    return LeafRepair.describe(
        new CorruptRange(Config.LOCAL_GROUP, span.lower(), span.upper(), true, false));
  }

  @Test
  void aRangeOfWholeLeavesNamesItsHashSlots() {
    assertEquals(
        "some keys of quorum keyspace 2 in hash slot 5", describe(StoredKey.leaves(2, 5, 6)));
    assertEquals(
        "some keys of quorum keyspace 2 in hash slots 5 to 8", describe(StoredKey.leaves(2, 5, 9)));
    assertEquals("a range of quorum copies", describe(KeySpan.ALL));
  }
}
