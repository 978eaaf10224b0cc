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

/** A renewal does not queue on a busy connection. */
class BypassTest {

  private final ScriptedWorld world = ScriptedWorld.ready();

  private SentFrame read() {
    world.submit(ClientRequest.get(bytes("large")));
    return world.next(ClientCommand.GET, N1);
  }

  private SentFrame slowRead() {
    SentFrame read = read();
    world.leaderBesideSilence = 1;
    world.advance(101 * MILLI);
    return read;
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
  void aFewRecentRequestsOpenNoBypass() {
    long main = read().connection();
    for (int i = 1; i < 7; i++) {
      read();
    }
    world.leaderBesideSilence = 1;
    world.advance(100 * MILLI);
    assertEquals(main, renew().connection());
  }

  @Test
  void eightRequestsOpenTheBypass() {
    for (int i = 1; i < 8; i++) {
      read();
    }
    assertNotEquals(read().connection(), renew().connection());
  }

  @Test
  void renewalsShareOneBypassWhichClosesWithTheClient() {
    long main = slowRead().connection();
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
    SentFrame read = slowRead();
    long bypass = renew().connection();
    world.disconnect(read);
    assertFalse(world.connections.containsKey(bypass));
  }

  @Test
  void aLostBypassIsOpenedAgainAtOnce() {
    long main = slowRead().connection();
    world.disconnect(renew());
    assertNotEquals(main, renew().connection());
    assertEquals(main, read().connection());
  }

  @Test
  void theMainConnectionTakesTheRenewalIfTheBypassIsRefused() {
    long main = slowRead().connection();
    world.refusing.add(N1);
    assertEquals(main, renew().connection());
    assertEquals(main, renew().connection());
  }

  @Test
  void theMainConnectionTakesTheRenewalIfTheBypassIsSilent() {
    long main = slowRead().connection();
    world.silent.add(N1);
    submitRenewal();
    world.advanceUntilSent(300 * MILLI);
    assertEquals(main, world.next(ClientCommand.TXN).connection());
  }
}
