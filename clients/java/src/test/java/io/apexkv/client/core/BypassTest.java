package io.apexkv.client.core;

import static io.apexkv.client.core.ScriptedWorld.MILLI;
import static io.apexkv.client.core.ScriptedWorld.N1;
import static io.apexkv.client.core.ScriptedWorld.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.wire.ClientCommand;
import org.junit.jupiter.api.Test;

/** A renewal does not wait behind the other requests of its connection. */
class BypassTest {

  private final ScriptedWorld world = ScriptedWorld.ready();

  private SentFrame read() {
    world.submit(ClientRequest.get(bytes("large")));
    return world.next(ClientCommand.GET, N1);
  }

  private void submitRenewal() {
    world.submit(ClientRequest.transact(new Transaction().renewTicket("lock", 7).asRenewal()));
  }

  private SentFrame renew() {
    submitRenewal();
    return world.next(ClientCommand.TXN, N1);
  }

  @Test
  void anIdleClientOpensNoBypass() {
    int connections = world.connections.size();
    renew();
    assertEquals(connections, world.connections.size());
  }

  @Test
  void renewalsShareOneBypassWhichClosesWithTheClient() {
    long main = read().connection();
    long bypass = renew().connection();
    assertNotEquals(main, bypass);
    assertEquals(bypass, renew().connection());
    assertEquals(main, read().connection());
    world.core.close(world.nowNanos);
    world.core.disconnect();
    assertTrue(world.connections.isEmpty());
  }

  @Test
  void aBypassClosesWithItsMainConnection() {
    SentFrame read = read();
    long bypass = renew().connection();
    world.disconnect(read);
    assertFalse(world.connections.containsKey(bypass));
  }

  @Test
  void aLostBypassIsOpenedAgainAtOnce() {
    long main = read().connection();
    world.disconnect(renew());
    assertNotEquals(main, renew().connection());
    assertEquals(main, read().connection());
  }

  @Test
  void theMainConnectionTakesTheRenewalIfTheBypassIsRefused() {
    long main = read().connection();
    world.refusing.add(N1);
    assertEquals(main, renew().connection());
    assertEquals(main, renew().connection());
  }

  @Test
  void theMainConnectionTakesTheRenewalIfTheBypassIsSilent() {
    long main = read().connection();
    world.silent.add(N1);
    world.leaderBesideSilence = 1;
    submitRenewal();
    world.advanceUntilSent(300 * MILLI);
    assertEquals(main, world.next(ClientCommand.TXN).connection());
  }
}
