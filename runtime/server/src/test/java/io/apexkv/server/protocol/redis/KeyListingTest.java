package io.apexkv.server.protocol.redis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.kernel.wire.ScanRange;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** KEYS of two partitions, with scripted pages. */
final class KeyListingTest {
  private long index;
  private long millis = 100;
  private ScriptedConnection client = connect(RedisAtomicity.WHOLE);

  private ScriptedConnection connect(RedisAtomicity atomicity) {
    return new ScriptedConnection(
        new RedisPort(Placement.dealt(2), () -> millis, atomicity, () -> RedisNodeInfo.NONE));
  }

  /** Answers with rows, of which "-k" is a removal. The next group is 0 in the last page. */
  private void page(int options, long nextGroup, String... rows) {
    ByteBuffer page = ByteBuffer.allocate(1024).putLong(index);
    page.put((byte) (ScanRange.ATOMIC | options)).putInt(rows.length);
    for (String row : rows) {
      byte[] key = row.replace("-", "").getBytes(UTF_8);
      page.putInt(key.length).put(key);
      page.putLong(row.startsWith("-") ? ScanRange.REMOVED : ScanRange.NO_TTL);
    }
    page.putInt(nextGroup == 0 ? 0 : Long.BYTES);
    int length = page.position() + (nextGroup == 0 ? 0 : Long.BYTES);
    client.answer(ClientAnswer.PAGE, Arrays.copyOf(page.putLong(nextGroup).array(), length));
  }

  private boolean asksAtomically() {
    return client.requests.getFirst().get(ClientFrame.HEADER_BYTES + Long.BYTES)
        == ScanRange.ATOMIC;
  }

  @Test
  void changesAreMergedInTheOrderOfGroupsAndKeys() {
    client.receive("KEYS\n");
    page(0, 1, "b", "d");
    page(ScanRange.CHANGES, 1, "-d", "g", "x");
    page(0, 2, "g", "h");
    page(0, 1);
    page(ScanRange.CHANGES, 2, "a", "e", "-x", "-h", "z", "-never");
    page(ScanRange.CHANGES, 0, "c");
    assertEquals("KEYS a b e g z c\n", client.replies());
  }

  @Test
  void aRestartForgetsAllKeysAndChangesMustMatchThePattern() {
    client.receive("KEYS *1\r\n");
    page(0, 1, "a1");
    page(ScanRange.CHANGES, 1, "b1");
    page(ScanRange.RESTART, 1);
    page(0, 1, "c1", "d1", "d2");
    page(ScanRange.CHANGES, 0, "-c1", "e1", "e2");
    assertEquals("*2\r\n$2\r\nd1\r\n$2\r\ne1\r\n", client.replies());
  }

  @Test
  void pausesOnlyBesideWriters() {
    client.canNap = true;
    client.receive("KEYS\n");
    page(0, 1, "a");
    page(0, 1, "b");
    index++;
    page(0, 1, "c");
    assertTrue(client.requests.isEmpty());
    client.wake();
    index++;
    page(0, 1, "d");
    assertFalse(client.requests.isEmpty(), "it works for a moment between two pauses");
    millis += 10;
    page(0, 0);
    assertEquals("KEYS a b c d\n", client.replies());
  }

  @Test
  void onlyAHeldLevelAndTheOptionGiveAPlainScan() {
    client.canNap = true;
    client.receive("KEYS *\r\n");
    client.error(ErrorCause.MAP_LOADING.message());
    assertTrue(client.requests.isEmpty());
    client.wake();
    assertTrue(asksAtomically());
    client.error("REFUSED: the scan found no single moment");
    assertEquals("-ERR REFUSED: the scan found no single moment\r\n", client.replies());

    client.receive("KEYS *\r\n");
    client.error(ErrorCause.LEVEL_TOO_LOW.message("an atomic scan needs level 5"));
    assertFalse(asksAtomically());

    client = connect(RedisAtomicity.PARTITION);
    client.receive("KEYS *\r\n");
    assertFalse(asksAtomically());
  }
}
