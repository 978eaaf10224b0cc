package io.apexkv.bench.rivals;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.apexkv.bench.load.Loads;
import io.apexkv.bench.load.RedisWire;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class RedisWireTest {

  private static final String WAIT = "WAIT 1 9\r\nWAITAOF 1 1 9\r\n";

  private RedisWire wire = new RedisWire(Loads.of(1, 4, 10));
  private final ByteBuffer out = ByteBuffer.allocate(1000);
  private final Heard heard = new Heard();

  @Test
  void aPutIsASetOfTheKeyAndAValueThatBeginsWithIt() {
    wire.put(out, 0, 0x4142434445464748L);
    String text = new String(out.array(), 0, out.position(), StandardCharsets.ISO_8859_1);
    assertEquals(
        "*3\r\n$3\r\nSET\r\n$8\r\nABCDEFGH\r\n$32\r\nABCDEFGH" + "\0".repeat(24) + "\r\n", text);
  }

  @Test
  void answersAreForTheOldestRequests() throws Exception {
    wire.put(out, 2, 1);
    wire.get(out, 0, 1);
    wire.get(out, 1, 2);
    wire.put(out, 3, 1);
    read("+OK\r\n$4\r\nabcd\r\n$-1\r\n-ERR no\r\n");
    assertEquals(
        List.of(
            "done 2",
            "value 0 abcd",
            "failed 1 no value, but the key was written",
            "failed 3 ERR no"),
        heard.said);
  }

  @Test
  void whatIsNotWholeIsLeft() throws Exception {
    wire.get(out, 0, 1);
    ByteBuffer in = ByteBuffer.wrap("$4\r\nabc".getBytes(StandardCharsets.US_ASCII));
    wire.read(in, out, heard);
    assertEquals(0, in.position());
    assertEquals(List.of(), heard.said);
  }

  @Test
  void oneWaitConfirmsOnlyTheSetsBeforeIt() throws Exception {
    wire = new RedisWire(Loads.of(1, 4, 10), WAIT);
    wire.put(out, 0, 1);
    wire.put(out, 1, 2);
    assertEquals(WAIT, pipelineEnd());
    wire.put(out, 2, 3);
    assertEquals("", pipelineEnd());
    read("+OK\r\n+OK\r\n:2\r\n*2\r\n:1\r\n");
    assertEquals(List.of(), heard.said);
    read("*2\r\n:1\r\n:1\r\n+OK\r\n");
    assertEquals(List.of("done 0", "done 1"), heard.said);
    assertNotEquals("", pipelineEnd());
  }

  @Test
  void aSetFailsUnlessThePrimaryAndAReplicaHaveSyncedIt() throws Exception {
    wire = new RedisWire(Loads.of(1, 4, 10), WAIT);
    for (String counts : List.of(":1\r\n:0\r\n", ":0\r\n:1\r\n")) {
      wire.put(out, 0, 1);
      wire.endPipeline(out);
      read("+OK\r\n:2\r\n*2\r\n" + counts);
      assertEquals(
          "failed 0 WAITAOF timed out before a majority had synced", heard.said.removeLast());
    }
  }

  private String pipelineEnd() {
    wire.endPipeline(out.clear());
    return new String(out.array(), 0, out.position(), StandardCharsets.US_ASCII);
  }

  private void read(String text) throws Exception {
    wire.read(ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII)), out, heard);
  }
}
