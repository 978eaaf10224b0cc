package io.apexkv.server.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.server.net.NetBounds;
import org.junit.jupiter.api.Test;

class ClientLimitTest {

  private static final long HEAP = 256L << 20; // as ./apex gives a node

  @Test
  void anOrdinaryProcessHasRoomForTenThousand() throws StartRefused {
    NetBounds bounds = new ClientLimit(20_000, 40, HEAP).applyTo(NetBounds.DEFAULT, 2);
    assertEquals(NetBounds.DEFAULT, bounds);
  }

  @Test
  void whatDiskAndServersNeedIsSetAside() throws StartRefused {
    NetBounds few = new ClientLimit(1024, 40, HEAP).applyTo(NetBounds.DEFAULT, 2);
    assertTrue(few.connections() > 700 && few.connections() < 900, few.toString());
    NetBounds fewer = new ClientLimit(1024, 40, HEAP).applyTo(NetBounds.DEFAULT, 6);
    assertTrue(fewer.connections() < few.connections(), fewer.toString());
  }

  @Test
  void roomForServersThatMayJoinDoesNotRefuseAStart() throws StartRefused {
    assertTrue(new ClientLimit(117, 35, HEAP).applyTo(NetBounds.DEFAULT, 0).connections() > 0);
  }

  @Test
  void aSmallHeapHasRoomForFewer() throws StartRefused {
    NetBounds few = new ClientLimit(20_000, 40, 24L << 20).applyTo(NetBounds.DEFAULT, 2);
    assertEquals(1024, few.connections());
  }

  @Test
  void withoutRoomForOneClientANodeDoesNotStart() {
    StartRefused refused =
        assertThrows(
            StartRefused.class, () -> new ClientLimit(60, 35, HEAP).applyTo(NetBounds.DEFAULT, 2));
    assertTrue(refused.problem().startsWith("this process may open 60 files"), refused.problem());
  }
}
