package io.apexkv.client.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The bytes of a watch, however frames cut them; and positions as text. */
class EventAssemblerTest {
  private static final String LONG = "x".repeat(9000);

  private static ByteBuffer rows() {
    ByteBuffer rows = ByteBuffer.allocate(20_000);
    string(string(string(rows.putLong(7).put((byte) 1), "a"), LONG).putLong(0), "");
    string(string(string(rows.putLong(8).put((byte) 1), "a"), "").putLong(7), LONG);
    string(string(string(rows.putLong(9).put((byte) 3), "a"), "").putLong(8), "");
    return rows.flip();
  }

  private static ByteBuffer string(ByteBuffer to, String text) {
    return to.putInt(text.length()).put(text.getBytes(UTF_8));
  }

  private static List<String> assemble(EventAssembler assembler, ByteBuffer rows, Random random) {
    List<String> events = new ArrayList<>();
    int at = 0;
    while (at < rows.limit() && !assembler.isBroken()) {
      int length = Math.min(rows.limit() - at, random.nextInt(1 << random.nextInt(15)));
      assembler.add(rows, at, length);
      at += length;
      for (WatchEvent event = assembler.next(); event != null; event = assembler.next()) {
        events.add(event.version() + " " + event);
      }
    }
    return events;
  }

  @Test
  void framesMayEndAnywhere() {
    Random random = new Random(1);
    EventAssembler assembler = new EventAssembler(1, true);
    for (int i = 0; i < 500; i++) {
      assertEquals(
          List.of("7 PUT a " + LONG, "8 PUT a  (was " + LONG + ")", "9 EXPIRED a (was )"),
          assemble(assembler, rows(), random));
      assertFalse(assembler.isBroken());
    }
  }

  @Test
  void damagedBytesThrowNothing() {
    Random random = new Random(2);
    int broken = 0;
    for (int i = 0; i < 2000; i++) {
      EventAssembler assembler = new EventAssembler(1, random.nextBoolean());
      assemble(assembler, rows().put(random.nextInt(20), (byte) random.nextInt()), random);
      broken += assembler.isBroken() ? 1 : 0;
    }
    assertTrue(broken > 100);
  }

  @Test
  void aPositionIsReadAsItIsWritten() {
    assertEquals("1:57,2:13+2", WatchPosition.parse("2:13+2,1:57").toString());
    for (String wrong : List.of("", "7", "1:", "1:-2", "1:2+", "1:2,", "1:99999999999999999999")) {
      assertThrows(IllegalArgumentException.class, () -> WatchPosition.parse(wrong));
    }
  }
}
